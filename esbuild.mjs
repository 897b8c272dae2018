/**
 * Builds dist/: the bundles of the extension, its worker threads, the command line and the dashboard, and the man page.
 *
 *   node esbuild.mjs             production: minified, no source maps in the package
 *   node esbuild.mjs --dev       readable, with source maps
 *   node esbuild.mjs --portable  without what only makes commands start faster: their own bundles, and V8's compiled code
 *   node esbuild.mjs --compile   only adds that
 *   node esbuild.mjs --if-stale  does nothing if dist/ is newer than every source
 *   node esbuild.mjs --notices   compares ThirdPartyNotices.txt with what is bundled (--write renews it)
 */
import { build, transform } from "esbuild";
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { compile, compileModule } from "svelte/compiler";
import { checkNotices } from "./test/packaging/notices.mjs";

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
      const { code } = await transform(await readFile(file, "utf8"), { loader: "ts", target: "es2022" });
      return { contents: compileModule(code, { filename: file, generate: "client" }).js.code };
    });
  },
};

const shared = {
  bundle: true,
  minify: !dev,
  sourcemap: dev ? "linked" : false,
  metafile: true,
  target: "node20",
  logLevel: "warning",
  legalComments: "none",
};
// Prefer `module`: jsonc-parser's main file is UMD, and esbuild cannot follow the `require` calls in it.
const node = {
  ...shared,
  platform: "node",
  format: "cjs",
  mainFields: ["module", "main"],
  // yaml is CommonJS for Node; its other build is the same code as ES modules, without the parts that we don't use.
  alias: { yaml: path.resolve("node_modules/yaml/browser/index.js") },
};

/** The extension takes its tools from the engine's bundle, when a command first needs them. */
const toolsApart = {
  name: "tools-apart",
  setup(bundle) {
    bundle.onResolve({ filter: /engine\/tools\.ts$/ }, () => ({ path: "./engine.cjs", external: true }));
  },
};

/** Loading a file of the engine does nothing by itself, so one whose exports the extension doesn't use is left out whole. */
const pureEngine = {
  name: "pure-engine",
  setup(bundle) {
    bundle.onResolve({ filter: /^\..*\.ts$/ }, ({ path: file, resolveDir }) => {
      const whole = path.join(resolveDir, file);
      return whole.startsWith(path.resolve("engine")) ? { path: whole, sideEffects: false } : undefined;
    });
  },
};

/** Activation reads no address, so ipaddr.js is a file of its own. */
const lateIpaddr = {
  name: "late-ipaddr",
  setup(bundle) {
    bundle.onResolve({ filter: /^ipaddr\.js$/, namespace: "file" }, () => ({
      path: "ipaddr",
      namespace: "late",
    }));
    bundle.onLoad({ filter: /./, namespace: "late" }, () => ({
      contents:
        'let own; export default new Proxy({}, { get: (_, name) => (own ??= require("./extension-ipaddr.cjs"))[name] });',
    }));
  },
};

/** VS Code loads CommonJS, and esbuild splits only ES modules: so they are split first, and converted then. */
const asCommonJs = {
  name: "as-common-js",
  setup(bundle) {
    bundle.onEnd(async ({ metafile }) => {
      for (const file of Object.keys(metafile?.outputs ?? {})) {
        const module = `const vscodeApi = require("vscode");${await readFile(file, "utf8")}`
          // Converted, each of these would copy the whole API.
          .replaceAll(/import ?\* ?as ([\w$]+) from ?"vscode";/g, "const $1 = vscodeApi;")
          // What `loadBundle.ts` loads has no `import()`.
          .replaceAll('import("./engine.cjs")', 'require("./engine.cjs").tools()')
          .replaceAll(/\bimport\(("[^"]+")\)/g, "Promise.resolve(require($1))");
        const options = { format: "cjs", target: "node20", minify: !dev, sourcemap: dev && "inline" };
        await writeFile(file, (await transform(module, options)).code);
        await seal(file);
      }
    });
  },
};

/** Leaves out the files of all other commands, which are loaded only when they are called. */
const onlyCommand = (own) => ({
  name: "only-command",
  setup(bundle) {
    bundle.onResolve({ filter: /\.ts$/ }, ({ path: file, kind, importer }) => {
      const isCommand = kind === "dynamic-import" && /\bcli\.ts$/.test(importer);
      // `lanekeeper.ts` takes the whole engine for `--against`.
      return (isCommand && !own.test(file)) || file.endsWith("/against.ts") ? { external: true } : undefined;
    });
  },
});

const engine = {
  ...node,
  supported: { "dynamic-import": false },
  define: { "import.meta.url": "bundle.url" },
  banner: {
    js: '"use strict";const bundle={get url(){return require("node:url").pathToFileURL(__filename).href}};',
  },
};

/** Commands that people wait for get a bundle of their own: the files that add and run them, and samples to compile it on. */
const QUICK = {
  lint: { files: /\blint\b/, samples: ["test/support/vscode/demo"] },
  diagnose: {
    files: /diagnose/,
    samples: ["test/fixtures/outputs/P-serf.txt", "test/fixtures/outputs/M.txt"],
  },
  explain: { files: /explain/, samples: ["serf: EventMemberJoin: web-1 10.1.0.4"] },
};

const BUNDLES = [
  {
    ...node,
    entryPoints: { "extension-main": "extension/main.ts" },
    outdir: "dist",
    outExtension: { ".js": ".cjs" },
    format: "esm",
    splitting: true,
    chunkNames: "extension-[hash]",
    sourcemap: dev && "inline",
    external: ["vscode", "./extension-ipaddr.cjs"],
    plugins: [toolsApart, pureEngine, lateIpaddr, asCommonJs],
  },
  { ...node, entryPoints: ["ipaddr.js"], outfile: "dist/extension-ipaddr.cjs" },
  { ...engine, entryPoints: ["engine/cli/programs.ts"], outfile: "dist/engine.cjs" },
  { ...node, entryPoints: ["engine/cli/loadBundle.ts"], outfile: "dist/loadBundle.cjs" },
  // An old Node can't read the engine, but it has to read the file that says so.
  { ...node, entryPoints: ["engine/cli/lanekeeper.ts"], outfile: "dist/lanekeeper.cjs", target: "node12" },
  {
    ...shared,
    platform: "browser",
    target: "es2022",
    format: "iife",
    // `browser` replaces VS Code in a plain browser; only the command line needs it.
    entryPoints: { dashboard: "webview/main.ts", browser: "webview/browser/host.ts" },
    outdir: "dist/webview",
    conditions: ["module", "svelte", "browser", dev ? "development" : "production"],
    plugins: [sveltePlugin],
  },
];

if (process.argv.includes("--if-stale") && newest(["dist/lanekeeper.1"]) > newest(SOURCES)) process.exit(0);
if (process.argv.includes("--compile")) {
  await speedUpCommands();
  process.exit(0);
}
await rm("dist", { recursive: true, force: true });
await mkdir("dist/webview", { recursive: true });
const results = await Promise.all(BUNDLES.map((bundle) => build(bundle)));
await seal("dist/engine.cjs");
await seal("dist/extension-ipaddr.cjs");
await writeEntries();
await writeFile("dist/lanekeeper.1", execFileSync(process.execPath, ["dist/lanekeeper.cjs", "manual"]));
await rm("dist/compiled", { recursive: true });
if (!dev && !process.argv.includes("--portable")) await speedUpCommands();
if (process.argv.includes("--notices")) await checkNotices(results, process.argv.includes("--write"));

/**
 * Makes a bundle as `loadBundle.ts` wants it: ASCII, with its hash at the end. esbuild escapes strings, but leaves regular
 * expressions and the raw templates that they are made of.
 */
async function seal(file) {
  const escaped = (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const code = (await readFile(file, "utf8")).replace(/[\u0080-\uffff]/g, escaped);
  await writeFile(file, `${code}// ${createHash("sha256").update(code).digest("hex").slice(0, 12)}`);
}

/** The files that are started as a thread or as a module. Each runs one program of `engine/cli/programs.ts`. */
async function writeEntries() {
  const head =
    'import { createRequire } from "node:module";\nconst require = createRequire(import.meta.url);\n';
  const write = (name, code) => writeFile(`dist/${name}.mjs`, `${head}${code}\n`);
  for (const name of ["poolWorker", "clusterWorker", "lintWorker", "recordingWorker", "experimentWorker"])
    await write(name, `await require("./loadBundle.cjs").loadBundle("engine", "${name}").${name}();`);
  // A debugger finds source maps only in what Node loads itself.
  const main = dev
    ? 'require("./extension-main.cjs")'
    : 'require("./loadBundle.cjs").loadBundle("extension-main")';
  await writeFile("dist/extension.cjs", `module.exports = ${main};\n`);
  await write("lanekeeper", 'require("./lanekeeper.cjs").start();');
}

async function speedUpCommands() {
  spawnSync(process.execPath, ["dist/lanekeeper.cjs", "--help"]);
  for (const [command, { files, samples }] of Object.entries(QUICK)) {
    const outfile = `dist/engine.${command}.cjs`;
    await build({
      ...engine,
      entryPoints: ["engine/cli/cli.ts"],
      outfile,
      plugins: [onlyCommand(files), pureEngine],
    });
    await seal(outfile);
    spawnSync(process.execPath, ["dist/lanekeeper.cjs", command, ...samples]);
  }
}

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
