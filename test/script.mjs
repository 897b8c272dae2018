/**
 * Bundles and runs a TypeScript file of `test/`. Node alone can't run it, since our classes have parameter properties.
 *
 *   node test/script.mjs test/scenes/main.ts [WORD …]
 */
import { buildSync } from "esbuild";
import { spawnSync } from "node:child_process";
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

process.exitCode =
  spawnSync(process.execPath, ["--expose-gc", outfile, ...words], { stdio: "inherit" }).status ?? 1;
