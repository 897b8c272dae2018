/**
 * Builds dist/: the command line, the worker threads, the extension, the dashboard and the man page.
 *
 *   node esbuild.mjs             production: minified, without source maps
 *   node esbuild.mjs --dev       readable, with source maps
 *   node esbuild.mjs --if-stale  does nothing if dist/ is newer than every source
 *   node esbuild.mjs --notices   compares ThirdPartyNotices.txt with what is bundled (--write renews it)
 */
import { build, transform } from "esbuild";
import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { compile, compileModule } from "svelte/compiler";
import { checkNotices } from "./test/buildScripts/notices.mjs";

const dev = process.argv.includes("--dev");
const SOURCES = ["engine", "extension", "webview", "esbuild.mjs", "package.json"];

/** Compiles Svelte 5 components and `*.svelte.ts` modules. CSS goes to its own file, because the CSP forbids style tags. */
const sveltePlugin = {
  name: "svelte",
  setup(bundle) {
    const styles = new Map();
    bundle.onResolve({ filter: /^svelte-style:/ }, ({ path: id }) => ({
      path: id,
      namespace: "svelte-style",
    }));
    bundle.onLoad({ filter: /.*/, namespace: "svelte-style" }, ({ path: id }) => ({
      contents: styles.get(id) ?? "",
      loader: "css",
    }));
    // Without the namespace, this would also load the virtual style sheets, and their CSS would be lost.
    bundle.onLoad({ filter: /\.svelte$/, namespace: "file" }, async ({ path: file }) => {
      const { js, css, warnings } = compile(await readFile(file, "utf8"), {
        filename: file,
        generate: "client",
        css: "external",
        dev: false,
      });
      const id = `svelte-style:${path.relative(process.cwd(), file)}.css`;
      if (css?.code) styles.set(id, css.code);
      return {
        contents: css?.code ? `import ${JSON.stringify(id)};\n${js.code}` : js.code,
        warnings: warnings.map(({ message }) => ({ text: `${file}: ${message}` })),
      };
    });
    bundle.onLoad({ filter: /\.svelte\.ts$/, namespace: "file" }, async ({ path: file }) => {
      const { code } = await transform(await readFile(file, "utf8"), { loader: "ts", target: "es2024" });
      return { contents: compileModule(code, { filename: file, generate: "client" }).js.code };
    });
  },
};

/** Leaves an entry point of the engine out of another bundle, which then imports the built file. */
const importBuilt = (source, built) => ({
  name: "import-built",
  setup(bundle) {
    bundle.onResolve({ filter: new RegExp(`/${path.basename(source)}$`) }, ({ path: file, resolveDir }) =>
      path.resolve(resolveDir, file) === path.resolve(source)
        ? { path: `./${built}`, external: true }
        : undefined,
    );
  },
});

/** MCP's server always creates an Ajv, but uses it only to check forms that it has sent to the user. We send none. */
const withoutAjv = {
  name: "without-ajv",
  setup(bundle) {
    bundle.onLoad({ filter: /@modelcontextprotocol.+ajv-provider\.js$/ }, () => ({
      contents: "export class AjvJsonSchemaValidator {}",
    }));
  },
};

/** An `import` of node:http reads all its exports, and that loads a whole WebSocket client. `require` doesn't. */
const requireHttp = {
  name: "require-http",
  setup(bundle) {
    bundle.onResolve({ filter: /^node:http$/, namespace: "file" }, () => ({
      path: "http",
      namespace: "required",
    }));
    bundle.onLoad({ filter: /.*/, namespace: "required" }, () => ({
      contents: 'module.exports = require("node:http");',
    }));
  },
};

/**
 * Bundled CommonJS packages call `require` for Node's own modules, through a helper that esbuild puts into one chunk.
 * Only that chunk gets a `require`, because a banner in all of them would slow every start.
 */
const defineRequire = {
  name: "define-require",
  setup(bundle) {
    const definition =
      'import { createRequire as makeRequire } from "node:module"; const require = makeRequire(import.meta.url);';
    bundle.onEnd(async ({ metafile }) => {
      for (const file of Object.keys(metafile?.outputs ?? {}).filter((name) => name.endsWith(".mjs"))) {
        const code = await readFile(file, "utf8");
        if (code.includes("typeof require")) await writeFile(file, definition + code);
      }
    });
  },
};

const shared = {
  bundle: true,
  outdir: "dist",
  minify: !dev,
  sourcemap: dev,
  metafile: true,
  logLevel: "warning",
  legalComments: "none",
};
const node = {
  ...shared,
  platform: "node",
  target: "node22",
  // Prefer `module`: jsonc-parser's main file is UMD, and esbuild cannot follow the `require` calls in it.
  mainFields: ["module", "main"],
  // yaml's build for browsers is the same code as ES modules, so that unused parts are left out.
  alias: { yaml: path.resolve("node_modules/yaml/browser/index.js") },
};
const esm = { format: "esm", outExtension: { ".js": ".mjs" } };
const cjs = { format: "cjs", outExtension: { ".js": ".cjs" } };

/** What the extension loads of the engine. These share chunks, and each loads only those that it imports. */
const FOR_EDITOR = {
  tools: "engine/tools.ts",
  poolWorker: "engine/workers/poolWorker.ts",
  clusterWorker: "engine/workers/clusterWorker.ts",
  lintWorker: "engine/workers/lintWorker.ts",
  recordingWorker: "engine/workers/recordingWorker.ts",
};

const CLI = "engine/cli/cli.ts";

/**
 * The command line is one file, because a check would otherwise open 130 chunks. esbuild turns each `import()`
 * into a function, so a command still runs only its own modules. CommonJS keeps Node's own modules just as lazy.
 */
const commandLine = {
  ...node,
  ...cjs,
  entryPoints: [CLI],
  define: { "import.meta.url": "importMetaUrl" },
  banner: { js: '"use strict"; const importMetaUrl = require("node:url").pathToFileURL(__filename).href;' },
  plugins: [withoutAjv],
};

const commandLineWorkers = {
  ...node,
  ...esm,
  entryPoints: ["engine/workers/experimentWorker.ts", "engine/workers/progressWorker.ts"],
  plugins: [defineRequire],
};

/** A Node that is too old for the engine must still parse the file that says so. */
const launcher = {
  ...node,
  ...cjs,
  entryPoints: ["engine/cli/lanekeeper.ts"],
  target: "node12.22",
  // An `import()` would first search the whole file for its exports.
  supported: { "dynamic-import": false },
  plugins: [importBuilt(CLI, "cli.cjs")],
};

const BUNDLES = [
  {
    ...node,
    ...esm,
    entryPoints: FOR_EDITOR,
    splitting: true,
    chunkNames: "chunk-[hash]",
    plugins: [requireHttp, defineRequire],
  },
  commandLine,
  commandLineWorkers,
  launcher,
  {
    ...node,
    ...cjs,
    entryPoints: { extension: "extension/main.ts" },
    external: ["vscode"],
    plugins: [importBuilt(FOR_EDITOR.tools, "tools.mjs")],
  },
  {
    ...shared,
    platform: "browser",
    target: "es2024",
    format: "iife",
    // `browser` replaces VS Code in a plain browser, and `wall` is its first page; only the command line needs them.
    entryPoints: {
      dashboard: "webview/main.ts",
      browser: "webview/browser/host.ts",
      wall: "webview/wall/main.ts",
    },
    outdir: "dist/webview",
    conditions: ["module", "svelte", "browser", dev ? "development" : "production"],
    plugins: [sveltePlugin],
  },
];

if (process.argv.includes("--if-stale") && newest(["dist/lanekeeper.1"]) > newest(SOURCES)) process.exit(0);
// What `npm run package` has made stays.
for (const name of await readdir("dist").catch(() => []))
  if (!/\.(?:vsix|tgz)$/.test(name)) await rm(path.join("dist", name), { recursive: true, force: true });
const results = await Promise.all(BUNDLES.map((bundle) => build(bundle)));
await writeFile("dist/lanekeeper.1", execFileSync(process.execPath, ["dist/lanekeeper.cjs", "manual"]));
if (process.argv.includes("--notices")) await checkNotices(results, process.argv.includes("--write"));

/** Time of the newest file below the given paths, in ms; 0 when there is none. */
function newest(paths) {
  let time = 0;
  for (const place of paths) {
    const stat = statSync(place, { throwIfNoEntry: false });
    if (stat === undefined) continue;
    const inside = stat.isDirectory()
      ? newest(readdirSync(place).map((name) => path.join(place, name)))
      : stat.mtimeMs;
    time = Math.max(time, inside);
  }
  return time;
}
