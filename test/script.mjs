/**
 * Bundles and runs a TypeScript file of `test/`. Node alone can't run it, since our classes have parameter properties.
 *
 *   node test/script.mjs test/scenes/main.ts [WORD …]
 */
import { buildSync } from "esbuild";
import { spawnSync } from "node:child_process";
import { existsSync, symlinkSync } from "node:fs";
import path from "node:path";
import { goOffline } from "./buildScripts/offline.mjs";

if (!process.argv[2]?.startsWith("test/buildScripts/")) goOffline();

const [file = "", ...words] = process.argv.slice(2);
const outfile = file.replace(/^test/, "out/scripts").replace(/\.ts$/, ".mjs");

buildSync({
  entryPoints: [file],
  outfile,
  bundle: true,
  platform: "node",
  format: "esm",
  mainFields: ["module", "main"],
  // These find their own files at run time.
  external: ["esbuild", "playwright-core", "svelte", "typescript", "vitest"],
  logLevel: "error",
  // Bundled CommonJS packages call `require` for Node's own modules.
  banner: {
    js: 'import { createRequire as makeRequire } from "node:module"; const require = makeRequire(import.meta.url);',
  },
});

// `lanekeeper dashboard` reads its page from beside its own bundle. Another script may make this link at the same time.
const page = path.join(path.dirname(outfile), "webview");
try {
  if (existsSync("dist/webview")) symlinkSync(path.resolve("dist/webview"), page, "junction");
} catch (error) {
  if (error.code !== "EEXIST") throw error;
}

process.exitCode =
  spawnSync(process.execPath, ["--expose-gc", outfile, ...words], { stdio: "inherit" }).status ?? 1;
