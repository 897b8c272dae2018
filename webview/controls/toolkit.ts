/**
 * The only file that imports the toolkit: registers the elements that the page uses. The toolkit is
 * deprecated; a successor with the same looks is vscode-elements (@vscode-elements/elements).
 */
import { provideVSCodeDesignSystem, vsCodeButton, vsCodeTextField } from "@vscode/webview-ui-toolkit";

/** Defines `<vscode-button>` and `<vscode-text-field>`; call once before mounting. */
export function registerToolkit(): void {
  provideVSCodeDesignSystem().register(vsCodeButton(), vsCodeTextField());
}
