/**
 * Hands the translation bundle that VS Code has loaded to the `t` template tag, which also serves files that don't
 * import VS Code. It adds `editorWords`, which makes the engine's advice name editor commands ("Check Pool Health")
 * instead of shell commands (`lanekeeper check-pool`).
 *
 * Import this file first, for its side effect: other modules translate their constants as they load.
 */
import * as vscode from "vscode";
import { editorWords } from "../../engine/view/text/commandWords.ts";
import { setBundle } from "../../webview/l10n.ts";

const { bundle = {} } = vscode.l10n;
// The bundle is set twice, because `editorWords` itself calls `t` and so needs the plain bundle in place.
setBundle(bundle);
setBundle({ ...bundle, ...editorWords() });
