/** The dashboard's HTML for a plain browser, with a strict policy: nothing inline, nothing from other sites. */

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
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
} as const;

/** It needs no login, so it names no cluster and no file. `browser.js` loads the rest once it has logged in. */
export const BROWSER_PAGE = `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta property="csp-nonce" content="${NONCE}">
<title>Lanekeeper</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="browser.css">
<link rel="stylesheet" href="dashboard.css">
</head>
<body>
<main id="login" hidden>
<form>
<h1>Log in to Lanekeeper</h1>
<label for="secret">Secret</label>
<input id="secret" type="password" autocomplete="current-password" aria-describedby="where" required>
<p id="where" class="quiet">It is in the file <code>dashboard-login</code>, in the state folder of
<code>lanekeeper dashboard</code>. This browser needs it only once.</p>
<p id="refusal" role="alert"></p>
<button>Log In</button>
</form>
</main>
<div id="app" data-host="browser"></div>
<script src="browser.js"></script>
</body>
</html>`;
