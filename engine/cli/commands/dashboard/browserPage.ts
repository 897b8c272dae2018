/** The dashboard's HTML for a plain browser, with a strict policy: nothing inline, nothing from other sites. */
import { escapeHtml } from "../../../base/escape.ts";

/** The UI toolkit puts this nonce on its style elements; the policy allows no other inline styles. */
const NONCE = crypto.randomUUID();

export const PAGE_HEADERS = {
  "content-security-policy": [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${NONCE}'`,
    "connect-src 'self'",
    "img-src data:",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join("; "),
  // The page's address contains the token.
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
} as const;

export function browserPage(title: string): string {
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta property="csp-nonce" content="${NONCE}">
<title>${escapeHtml(title)} — Lanekeeper</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="browser.css">
<link rel="stylesheet" href="dashboard.css">
</head>
<body>
<div id="app"></div>
<script src="browser.js"></script>
<script src="dashboard.js"></script>
</body>
</html>`;
}
