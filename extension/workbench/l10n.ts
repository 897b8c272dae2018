/** Passes the translation that VS Code loaded to the files that do not import VS Code. */
import * as vscode from "vscode";
import { editorWords } from "../../engine/view/text/commandWords.ts";
import { setBundle } from "../../webview/l10n.ts";

const { bundle = {} } = vscode.l10n;
// Set twice, because `editorWords` translates with the first bundle.
setBundle(bundle);
setBundle({ ...bundle, ...editorWords() });
