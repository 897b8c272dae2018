/** What a person waits for when a command starts, as whole processes. Needs a fresh `dist/`. */
import { spawnSync } from "node:child_process";
import { findAgent } from "../support/agents/agents.ts";
import { OTHER_NODE, otherNode } from "../support/agents/otherNode.ts";
import { compareWithEarlierBuild } from "./earlierBuild.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const RUNS = 15;
const CONFIG = "test/fixtures/workspace/accident/west.hcl";
const LIST = "test/fixtures/outputs/P-serf.txt";
const LINE = "memberlist: Was able to connect to web-1 but other probes failed, network may be misconfigured";
const ANSWERS = { "diagnose one list": ["diagnose", LIST], "explain one line": ["explain", LINE] };
const COMMANDS = { ...ANSWERS, "--help": ["--help"], "--version": ["--version"] };
const CLI = "dist/lanekeeper.cjs";

const nodes = new Map([[parseInt(process.versions.node), process.execPath]]);
const older = otherNode();
if ("binary" in older) nodes.set(OTHER_NODE, older.binary);
else console.log(`No Node ${OTHER_NODE}: ${older.reason}`);
for (const [version, node] of nodes)
  for (const [what, words] of Object.entries(COMMANDS))
    compare(`${what}, Node ${version}`, [node, CLI, ...words], "node -e 0", [node, "-e", "0"]);
const consul = findAgent("consul");
if (consul !== undefined)
  compare("lint one file", [process.execPath, CLI, "lint", CONFIG], "consul validate", [
    consul,
    "validate",
    CONFIG,
  ]);
for (const [what, words] of Object.entries({ ...ANSWERS, "lint one file": ["lint", CONFIG] }))
  await compareWithEarlierBuild(what, (dist) =>
    timeOf([process.execPath, `${dist}/lanekeeper.cjs`, ...words]),
  );

/** The two take turns, so that other load on the machine slows both. */
function compare(what: string, own: readonly string[], peerName: string, peer: readonly string[]): void {
  const runs = Array.from({ length: RUNS }, () => ({
    ownMs: timeOf(own),
    peerMs: timeOf(peer),
  }));
  const ratio = median(runs.map(({ ownMs, peerMs }) => ownMs / peerMs));
  report({
    what,
    measured: `${median(runs.map(({ ownMs }) => ownMs)).toFixed(0)} ms`,
    beside: `${ratio.toFixed(1)} times \`${peerName}\``,
  });
}

/** Without the environment: NODE_EXTRA_CA_CERTS alone can take Node longer than a command, which flatters the ratio. */
function timeOf([program = "", ...words]: readonly string[]): number {
  const startMs = performance.now();
  spawnSync(program, words, { env: {}, stdio: "ignore" });
  return performance.now() - startMs;
}
