/**
 * The only file that imports the toolkit: registers the elements that the page uses. The toolkit is
 * deprecated; a successor with the same looks is vscode-elements (@vscode-elements/elements).
 */
import { provideVSCodeDesignSystem, vsCodeButton, vsCodeTextField } from "@vscode/webview-ui-toolkit";
import type { Attachment } from "svelte/attachments";

/** Defines `<vscode-button>` and `<vscode-text-field>`; call once before mounting. */
export function registerToolkit(): void {
  provideVSCodeDesignSystem().register(vsCodeButton(), vsCodeTextField());
}

/** Names a `<vscode-text-field>` for screen readers. When it is mounted, it replaces any `aria-label` by "Text field". */
export function fieldLabel(label: string): Attachment {
  return (field) => field.setAttribute("aria-label", label);
}
