/**
 * `npm start`: builds what is stale, and opens VS Code with the extension and its demo. Ctrl-C ends it.
 *
 *   --port N  --host H  --folder DIR  --browser  --vscode VERSION  --vsix FILE
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, mkdtemp, realpath, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { arePackagesInstalled } from "./packages.mjs";

const { values: flags } = parseArgs({
  options: {
    port: { type: "string" },
    host: { type: "string" },
    folder: { type: "string" },
    browser: { type: "boolean", default: false },
    vscode: { type: "string" },
    vsix: { type: "string" },
  },
});
const started = performance.now();
const endings = [];

process.once("SIGINT", () => void end(0));
process.once("SIGTERM", () => void end(0));

try {
  const isDesktop = onPath("code") && !flags.browser;
  if (!isDesktop && process.platform !== "linux")
    throw new Error(
      "VS Code runs in a browser only on Linux. Put its `code` command on PATH, then run `npm start`.\n" +
        "On macOS, VS Code does that with “Shell Command: Install 'code' command in PATH”.",
    );

  install();
  must("node", ["esbuild.mjs", "--if-stale"], "build");
  const folder = flags.folder === undefined ? await demoFolder() : path.resolve(flags.folder);
  // The extension opens the demo in the window that has this folder.
  if (flags.folder === undefined) process.env.LANEKEEPER_DEMO = folder;
  if (isDesktop) openDesktop(folder);
  else await openServer(folder);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  await end(1);
}

function install() {
  if (arePackagesInstalled()) return;
  say("installing packages");
  must("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], "npm ci");
}

/** A copy of the demo's configs, to edit. */
async function demoFolder() {
  const folder = path.join(await realpath(await mkdtemp(path.join(tmpdir(), "lk-demo-"))), "lanekeeper-demo");
  endings.push(() => rm(path.dirname(folder), { recursive: true, force: true }));
  await cp("extension/demo", folder, { recursive: true });
  return folder;
}

function openDesktop(folder) {
  say("opening VS Code; press Ctrl-C here to remove the demo's folder");
  must("code", [`--extensionDevelopmentPath=${path.resolve(".")}`, "--new-window", folder], "VS Code");
  endings.push(keepRunning());
}

async function openServer(folder) {
  const { bootServer, installServer } = await import("./vscodeServer.mjs");
  const server = await installServer(say, flags.vscode);
  const booted = await bootServer(server, {
    folder,
    ...(flags.port === undefined ? {} : { port: await freePort(Number(flags.port)) }),
    ...(flags.host === undefined ? {} : { host: flags.host }),
    ...(flags.vsix === undefined ? { extension: path.resolve(".") } : { vsix: path.resolve(flags.vsix) }),
  });
  endings.push(() => booted.stop());
  say("VS Code runs; Ctrl-C ends it\n");
  console.log(booted.url());
  endings.push(keepRunning());
}

/** The wanted port, or the next one that is free. */
async function freePort(wanted) {
  for (let port = wanted; port < 65_536; port += 1) {
    const server = createServer();
    const isFree = await new Promise((resolve) => {
      server.once("error", () => resolve(false)).listen(port, flags.host ?? "127.0.0.1", () => resolve(true));
    });
    await new Promise((resolve) => server.close(resolve));
    if (!isFree) continue;
    if (port !== wanted) say(`port ${wanted} is taken; using ${port}`);
    return port;
  }
  throw new Error(`No port from ${wanted} on is free.`);
}

/** Holds the process until it is told to end. */
function keepRunning() {
  const timer = setInterval(() => {}, 60_000);
  return () => clearInterval(timer);
}

async function end(code) {
  for (const ending of endings.splice(0).reverse()) await ending();
  process.exit(code);
}

function must(command, words, what) {
  // On Windows npm and code are scripts, which only a shell starts. It splits at spaces outside quotes.
  const { status } =
    process.platform === "win32"
      ? spawnSync([command, ...words.map((word) => `"${word}"`)].join(" "), { stdio: "inherit", shell: true })
      : spawnSync(command, words, { stdio: "inherit" });
  if (status !== 0) throw new Error(`${what} failed`);
}

function onPath(command) {
  return (process.env.PATH ?? "")
    .split(path.delimiter)
    .some((folder) => existsSync(path.join(folder, command)));
}

function say(step) {
  console.log(`${((performance.now() - started) / 1_000).toFixed(1)} s  ${step}`);
}
