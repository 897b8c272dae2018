/**
 * Installs what is missing, builds, and runs a suite, one of its shards, or only the parts that are named. Needs nothing but
 * Node. Each part's output is in out/results. REQUIRE=interop,netns,vscode turns a skip of those tests into a failure.
 *
 *   node test/run.mjs [--real | --full] [PART …]
 *   node test/run.mjs --full --shard NAME
 *   node test/run.mjs --list-shards
 */
import { parseArgs } from "node:util";
import { arePackagesInstalled } from "./buildScripts/packages.mjs";
import { forgetParts, runPart, vitestCommand } from "./runner/parts.mjs";
import { SHARDS } from "./runner/shards.mjs";
import { printSummary } from "./runner/summary.mjs";

const { values: flags, positionals: named } = parseArgs({
  options: {
    real: { type: "boolean" },
    full: { type: "boolean" },
    shard: { type: "string" },
    "list-shards": { type: "boolean" },
  },
  allowPositionals: true,
});
const isFull = flags.full === true || flags.shard !== undefined;
process.env.LK_FULL = isFull ? "1" : "0";

const shards = Object.keys(SHARDS);
if (flags["list-shards"]) {
  console.log(JSON.stringify(shards));
  process.exit(0);
}

const PROJECTS = ["unit", "smoke", "long", "netns", "interop", "e2e", "package"];
const COMMANDS = {
  install: "npm ci --ignore-scripts --no-audit --no-fund",
  agents: `node test/support/agents/install.mjs${isFull ? " --full" : ""}`,
  vscode: "node test/support/vscode/install.mjs",
  build: "node esbuild.mjs --notices",
  check: "node test/buildScripts/check.mjs code",
  imports: "node test/buildScripts/check.mjs imports",
  components: "node test/buildScripts/check.mjs components",
  ...Object.fromEntries(PROJECTS.map((name) => [name, vitestCommand(name)])),
  ...(isFull && Object.fromEntries(shards.map((name) => [name, vitestCommand(name, SHARDS[name])]))),
};

for (const name of named) refuseUnknown("part", name, Object.keys(COMMANDS));
if (flags.shard !== undefined) refuseUnknown("shard", flags.shard, shards);

const chosen = new Set(named.length > 0 ? named : ["install", "agents", "vscode", "build", ...suite()]);
if (arePackagesInstalled()) chosen.delete("install");
if (process.platform !== "linux") chosen.delete("vscode");

forgetParts(chosen);
const [isBuilt] = await Promise.all([
  run("install").then((ok) => ok && run("build")),
  run("agents"),
  run("vscode"),
]);
if (isBuilt && isFull) await runInTurn("check", "imports", "components", ...PROJECTS, ...shards);
else if (isBuilt) {
  // What computes runs beside what waits for agents.
  await Promise.all([
    runInTurn("check", "imports", "components"),
    runInTurn("unit", "long"),
    runInTurn("smoke", "netns", "interop"),
  ]);
  // The editor and the browser need both cores.
  await runInTurn("e2e", "package");
}
process.exitCode = printSummary([...chosen]);

function suite() {
  if (flags.shard !== undefined) return [flags.shard];
  if (isFull) return ["check", "imports", "components", ...shards];
  return flags.real
    ? ["imports", "components", "long", "netns", "interop", "e2e"]
    : ["check", "unit", "smoke"];
}

function refuseUnknown(kind, name, known) {
  if (known.includes(name)) return;
  console.error(`There is no ${kind} "${name}". The ${kind}s are ${known.join(", ")}.`);
  process.exit(2);
}

async function run(name) {
  return !chosen.has(name) || runPart(name, COMMANDS[name]);
}

async function runInTurn(...names) {
  for (const name of names) await run(name);
}
