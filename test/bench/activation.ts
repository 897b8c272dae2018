/**
 * How long VS Code takes to start the extension, and how large it is. A fresh process with a
 * stand-in for `vscode` loads the bundle and activates it, in turn with a yardstick, `require("jsonc-parser")`. Medians of
 * processor time. Run after `npm run build`, for the size after `npm run package`:
 *
 *     npm run bench -- --only=activation [rounds]
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import Module, { createRequire } from "node:module";
import path from "node:path";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";
import { standIn } from "../support/vscode/standIn.ts";

const [, script = "", mode = "15"] = process.argv;
const require = createRequire(path.resolve("package.json"));

/** ms of processor time that the work takes in this process. */
function cost(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function activate(): number {
  const stub = standIn();
  // As in a new window. A stand-in would pass for stored runbooks, and the engine would be loaded to resume them.
  const state = {
    keys: () => [],
    get: (_name: string, otherwise: unknown) => otherwise,
    update: () => undefined,
  };
  const context: unknown = Object.create(stub as object, {
    workspaceState: { value: state },
    globalState: { value: state },
  });
  const loader = Module as unknown as { _load: (id: string, ...rest: unknown[]) => unknown };
  const load = loader._load;
  loader._load = (id, ...rest) => (id === "vscode" ? stub : load(id, ...rest));
  return cost(() => {
    const extension = require(path.resolve("dist/extension.cjs")) as { activate(context: unknown): void };
    extension.activate(context);
  });
}

function inFreshProcess(what: "activate" | "yardstick"): number {
  const { stdout, stderr } = spawnSync(process.execPath, [script, what], { encoding: "utf8" });
  const ms = Number(stdout);
  if (stdout.trim() === "" || Number.isNaN(ms)) throw new Error(`${what}: ${stderr.slice(-600)}`);
  return ms;
}

function size(): void {
  const vsix = "dist/lanekeeper.vsix";
  if (!existsSync(vsix)) return console.log("not packed yet: npm run package");
  const files = readdirSync("dist", { recursive: true, encoding: "utf8" });
  const native = files.filter((file) => file.endsWith(".node")).length;
  const kilobytes = Math.round(statSync(vsix).size / 1_000);
  report({
    what: "size of the extension",
    measured: `${kilobytes} kB`,
    beside: `${native} native modules`,
  });
}

if (mode === "activate" || mode === "yardstick") {
  const ms = mode === "activate" ? activate() : cost(() => void require("jsonc-parser"));
  process.stdout.write(`${ms}\n`, () => process.exit(0));
} else {
  const ours: number[] = [];
  const theirs: number[] = [];
  for (let round = 0; round < Math.max(3, Number(mode)); round += 1) {
    ours.push(inFreshProcess("activate"));
    theirs.push(inFreshProcess("yardstick"));
  }
  const [us, them] = [median(ours), median(theirs)];
  report({
    what: "activate the extension",
    measured: `${us.toFixed(1)} ms`,
    beside: `${(us / them).toFixed(2)} times require("jsonc-parser"), ${them.toFixed(1)} ms`,
  });
  size();
}
