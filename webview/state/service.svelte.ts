/** What only `lanekeeper dashboard` tells a page. In VS Code it stays empty. */
import type { Hints } from "../../engine/view/report/inputs.ts";
import type { ShownRow } from "../feeds/shownRow.ts";
import type { AcceptedBy, AlertStatus, PostedPush } from "../protocol.ts";

/** A request that fails says so sooner. This is for a page that sent none, as while its machine slept. */
const SILENT_MS = 30_000;

export class ServiceState {
  /** All of its clusters, the worst first. */
  rows = $state.raw<readonly ShownRow[]>([]);
  alerts = $state.raw<AlertStatus>({ route: "", receivers: [], isFailing: false, troubles: [] });
  /** This browser's clock. */
  private clockMs = $state(Date.now());
  /** When it last answered, by that clock. */
  heardAtMs = $state(0);
  /** How far that clock is ahead of the process's. */
  private aheadMs = $state(0);
  /** The process's time. It moves each second. */
  readonly nowMs = $derived(this.clockMs - this.aheadMs);
  readonly silentMs = $derived(this.clockMs - this.heardAtMs);
  isOffline = $state(false);
  /** While it is offline: the cause is a proxy that wants a new sign-in. */
  isSignedOut = $state(false);
  /** The commands for the report's advice. */
  hints = $state.raw<Hints>({});
  accepted = $state.raw<readonly AcceptedBy[]>([]);
  /** The conditions for which the user is being asked a reason. */
  toAccept = $state.raw<readonly string[] | undefined>();

  /** Call it each second. */
  tick(nowMs: number): void {
    this.clockMs = nowMs;
    if (this.heardAtMs > 0 && this.silentMs >= SILENT_MS) this.isOffline = true;
  }

  handle(push: PostedPush): void {
    if (push.kind === "offline") {
      this.isOffline = true;
      this.isSignedOut = push.isSignedOut === true;
    } else if (push.kind === "clusters") {
      this.rows = push.rows;
      this.alerts = push.alerts;
      this.heardAtMs = Date.now();
      this.aheadMs = this.heardAtMs - push.atMs;
      this.isOffline = false;
    } else if (push.kind === "commands") {
      this.hints = push.hints;
      this.accepted = push.accepted;
    }
  }
}

export const service = new ServiceState();
