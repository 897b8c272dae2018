/**
 * What a browser loads before its login: the HTML, and the dashboard's code. The HTML holds the small host, so a page that
 * has arrived can always load the rest again. That is compressed, and named after its content, so browsers keep it.
 */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { gzipSync } from "node:zlib";
import { CODE_FILES, codeFile, type CodeName } from "../../../webview/browser/contract.ts";

export interface BrowserPage {
  /** Changes with the code. */
  readonly version: string;
  readonly html: string;
  /** Allows no script but our own, and nothing from other sites. */
  readonly policy: string;
  readonly files: ReadonlyMap<string, CodeFile>;
}

export interface CodeFile {
  readonly type: string;
  readonly plain: string;
  readonly gzipped: Buffer;
}

/** The built files in `dist/webview`. */
interface Bundles extends Readonly<Record<CodeName, string>> {
  readonly hostScript: string;
  readonly hostStyles: string;
}

export async function readBrowserPage(): Promise<BrowserPage> {
  const read = (name: string) => readFile(new URL(`./webview/${name}`, import.meta.url), "utf8");
  return browserPageOf({
    hostScript: await read("browser.js"),
    hostStyles: await read("browser.css"),
    "wall.js": await read("wall.js"),
    "dashboard.js": await read("dashboard.js"),
    "dashboard.css": await read("dashboard.css"),
  });
}

export function browserPageOf(bundles: Bundles): BrowserPage {
  const sha256 = (text: string) => createHash("sha256").update(text);
  const version = sha256(JSON.stringify(bundles)).digest("hex").slice(0, 16);
  const file = (name: CodeName): CodeFile => ({
    type: `text/${name.endsWith(".css") ? "css" : "javascript"}; charset=utf-8`,
    plain: bundles[name],
    gzipped: gzipSync(bundles[name]),
  });
  // The UI toolkit puts it on its style elements too.
  const nonce = crypto.randomUUID();

  return {
    version,
    html: htmlOf(bundles, version, nonce),
    policy: [
      "default-src 'none'",
      `script-src 'self' 'sha256-${sha256(bundles.hostScript).digest("base64")}'`,
      `style-src 'self' 'nonce-${nonce}'`,
      "connect-src 'self'",
      "img-src data:",
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
    ].join("; "),
    files: new Map(CODE_FILES.map((name) => [codeFile(version, name), file(name)])),
  };
}

/** It needs no login, so it names no cluster and no file. */
function htmlOf({ hostScript, hostStyles }: Bundles, version: string, nonce: string): string {
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta property="csp-nonce" content="${nonce}">
<title>Lanekeeper</title>
<link id="icon" rel="icon" href="data:,">
<style nonce="${nonce}">${hostStyles}</style>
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
<p id="retrying" role="alert" hidden>Lanekeeper can't be reached. This page keeps trying.</p>
<div id="app" data-host="browser" data-version="${version}"></div>
<script>${hostScript}</script>
</body>
</html>`;
}
