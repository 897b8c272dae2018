/** Passes the translation that VS Code loaded to the files that do not import VS Code. */
import * as vscode from "vscode";
import { setBundle } from "../webview/l10n.ts";

setBundle(vscode.l10n.bundle ?? {});
