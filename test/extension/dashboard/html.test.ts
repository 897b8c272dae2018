import { expect, it } from "vitest";
import { pageHtml } from "../../../extension/dashboard/html.ts";

const assets = {
  cspSource: "https://webview.example",
  scriptUri: "https://webview.example/main.js",
  styleUri: "https://webview.example/main.css",
  nonce: "N0nce",
  title: 'dc1 <b>"LAN"</b>',
  poolId: 'lan/10.1.0.1:8301/"x"',
};
const html = pageHtml(assets);

it("allows nothing but its own style and the script with the nonce", () => {
  expect(html).toContain("default-src 'none'");
  expect(html).toContain("script-src 'nonce-N0nce'");
  expect(html).not.toMatch(/unsafe-inline|unsafe-eval|\*;/);
  expect(html).not.toMatch(/ style=/);
});

it("has the nonce before the script that reads it", () => {
  expect(html.indexOf('property="csp-nonce" content="N0nce"')).toBeGreaterThan(0);
  expect(html.indexOf("csp-nonce")).toBeLessThan(html.indexOf("main.js"));
});

it("escapes a pool's name", () => {
  expect(html).toContain("<title>dc1 &lt;b&gt;&quot;LAN&quot;&lt;/b&gt;</title>");
});

it("names its pool even before there is a view", () => {
  expect(html).toContain('<div id="app" data-pool="lan/10.1.0.1:8301/&quot;x&quot;"></div>');
});

it("brings the page its translation, as data and not as a script", () => {
  const bundle = { Keys: '<b>"Tasten"' };
  const translated = pageHtml({ ...assets, translation: { language: "de", bundle } });
  expect(translated).toContain('<html lang="de">');
  expect(translated).toContain('data-words="{&quot;Keys&quot;:&quot;&lt;b&gt;\\&quot;Tasten\\&quot;&quot;}"');
});
