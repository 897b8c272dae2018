/** Loads the part of the engine that only commands need, on first use, so that activation stays fast. */
import type * as engineTools from "../engine/tools.ts";
import { getBundle } from "../webview/l10n.ts";

export type Tools = typeof engineTools;

export async function loadTools(): Promise<Tools> {
  const loaded = await import("../engine/tools.ts");
  // It is a separate bundle, so it needs the translation too.
  loaded.setBundle(getBundle());
  return loaded;
}
