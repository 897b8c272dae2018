/**
 * The page's HTML: a strict CSP with one nonce, no inline script or style, and no files from other places.
 */
import { escapeHtml } from "../../engine/index.ts";
import type { Bundle } from "../../webview/l10n.ts";

export interface PageAssets {
  /** VS Code's `Webview.cspSource`: where the webview's own files come from. */
  readonly cspSource: string;
  readonly scriptUri: string;
  readonly styleUri: string;
  /** A new random text for each page. */
  readonly nonce: string;
  readonly title: string;
  /** The page keeps it in its state, so that VS Code can restore the panel, even if no view ever came. */
  readonly poolId: string;
  /** The translation that VS Code loaded, and its language; undefined for English. */
  readonly translation?: { readonly language: string; readonly bundle: Bundle } | undefined;
}

/** The meta element with the nonce comes before the script, which reads it while it loads. */
export function pageHtml(assets: PageAssets): string {
  const { cspSource, scriptUri, styleUri, nonce, title, poolId, translation } = assets;
  const csp = [
    "default-src 'none'",
    `img-src ${cspSource} data:`,
    `font-src ${cspSource}`,
    `style-src ${cspSource} 'nonce-${nonce}'`,
    `script-src 'nonce-${nonce}'`,
  ].join("; ");

  return `<!DOCTYPE html>
<html lang="${translation?.language ?? "en"}">
<head>
<meta charset="UTF-8">
<meta http-equiv="Content-Security-Policy" content="${csp}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta property="csp-nonce" content="${nonce}">
<title>${escapeHtml(title)}</title>
<link rel="stylesheet" nonce="${nonce}" href="${styleUri}">
</head>
<body>
<div id="app" data-pool="${escapeHtml(poolId)}"${translation === undefined ? "" : ` data-words="${escapeHtml(JSON.stringify(translation.bundle))}"`}></div>
<script nonce="${nonce}" src="${scriptUri}"></script>
</body>
</html>`;
}
