/** The part of the engine that only commands need; loaded when the first of them runs, so that activation stays fast. */
import type * as engineTools from "../engine/tools.ts";
import { getBundle } from "../webview/l10n.ts";

export type Tools = typeof engineTools;

export async function loadTools(): Promise<Tools> {
  const loaded = await import("../engine/tools.ts");
  // A bundle of its own, which doesn't know the extension's language.
  loaded.setBundle(getBundle());
  return loaded;
}
