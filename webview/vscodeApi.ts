/** VS Code's webview API, acquired once; and what the page keeps across reloads. */
import type { SheetSubject } from "./protocol.ts";

interface VsCodeApi {
  postMessage(message: unknown): void;
  getState(): unknown;
  setState(state: unknown): void;
}
declare function acquireVsCodeApi(): VsCodeApi;

/** Kept in the webview's state: what the user chose, never data of the pool. A browser has the first four in its address. */
export interface PageState {
  readonly page?: string | undefined;
  readonly filter?: string | undefined;
  /** The time that the Timeline shows, such as `24h`. */
  readonly range?: string | undefined;
  /** The id of the incident that is shown. */
  readonly incident?: string | undefined;
  readonly poolId?: string;
  /** Id of the runbook that the Separate page shows. */
  readonly runbook?: string;
  /** The open sheet, if it opens ports. The others name members by ids, which a reload may change. */
  readonly sheet?: (SheetSubject & { readonly kind: "allow" }) | undefined;
  /** Pictures are shown as tables. */
  readonly isTable?: boolean;
  /** Columns of the member table. */
  readonly columns?: readonly string[];
  /** Whether single keys, without Ctrl or Alt, are shortcuts. */
  readonly arePlainKeysOn?: boolean;
}

/** The host is `lanekeeper dashboard`, which has no editor, and keeps no runbooks. */
export const IS_BROWSER = document.getElementById("app")?.dataset["host"] === "browser";
/** In a browser: the cluster that the page shows. Undefined on the first page. */
export const SHOWN_CLUSTER = document.getElementById("app")?.dataset["cluster"];
/** In a browser: the account that a proxy passes on, or "". */
export const PROXY_ACCOUNT = document.getElementById("app")?.dataset["account"] ?? "";

const api = acquireVsCodeApi();

export function postMessage(message: unknown): void {
  api.postMessage(message);
}

export function keptState(): PageState {
  const state = api.getState();
  return typeof state === "object" && state !== null ? state : {};
}

export function keepState(change: PageState): void {
  api.setState({ ...keptState(), ...change });
}
