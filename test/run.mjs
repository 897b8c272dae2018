/**
 * Installs what is missing, builds, and runs a suite, or only the parts that are named. Needs nothing but Node.
 * Each part's output is in out/results. REQUIRE=interop,netns,vscode turns a skip of those tests into a failure.
 *
 *   node test/run.mjs [--real | --full] [PART …]
 */
import { parseArgs } from "node:util";
import { arePackagesInstalled } from "./buildScripts/packages.mjs";
import { forgetParts, runPart, vitestCommand } from "./runner/parts.mjs";
import { printSummary } from "./runner/summary.mjs";

const { values: flags, positionals: named } = parseArgs({
  options: { real: { type: "boolean" }, full: { type: "boolean" } },
  allowPositionals: true,
});
process.env.LK_FULL = flags.full ? "1" : "0";

const PROJECTS = ["unit", "smoke", "long", "netns", "interop", "e2e", "package"];
const COMMANDS = {
  install: "npm ci --ignore-scripts --no-audit --no-fund",
  agents: `node test/support/agents/install.mjs${flags.full ? " --full" : ""}`,
  vscode: "node test/support/vscode/install.mjs",
  build: "node esbuild.mjs --notices",
  check: "node test/buildScripts/check.mjs code",
  components: "node test/buildScripts/check.mjs components",
  ...Object.fromEntries(PROJECTS.map((name) => [name, vitestCommand(name)])),
};

const unknown = named.find((name) => !(name in COMMANDS));
if (unknown !== undefined) {
  console.error(`There is no part "${unknown}". The parts are ${Object.keys(COMMANDS).join(", ")}.`);
  process.exit(2);
}
const chosen = new Set(named.length > 0 ? named : ["install", "agents", "vscode", "build", ...suite()]);
if (arePackagesInstalled()) chosen.delete("install");
if (process.platform !== "linux") chosen.delete("vscode");

forgetParts(chosen);
const [isBuilt] = await Promise.all([
  run("install").then((ok) => ok && run("build")),
  run("agents"),
  run("vscode"),
]);
if (isBuilt) {
  // What computes runs beside what waits for agents. Only the scenes of a full run need both cores.
  const scenes = ["netns", "interop"];
  await Promise.all([
    runInTurn("check", "components"),
    runInTurn("unit", ...(flags.full ? [] : ["long"])),
    runInTurn("smoke", ...(flags.full ? [] : scenes)),
  ]);
  if (flags.full) await runInTurn(...scenes);
  // The editor and the browser need both cores.
  await run("e2e");
  // These are seeded and rarely fail, so a full run shows the results of the real agents first.
  if (flags.full) await run("long");
  await run("package");
}
process.exitCode = printSummary([...chosen]);

function suite() {
  if (flags.full) return ["check", "components", ...PROJECTS];
  return flags.real ? ["components", "long", "netns", "interop", "e2e"] : ["check", "unit", "smoke"];
}

async function run(name) {
  return !chosen.has(name) || runPart(name, COMMANDS[name]);
}

async function runInTurn(...names) {
  for (const name of names) await run(name);
}
