/** What a person waits for when a command starts, as whole processes. Needs a fresh `dist/`. */
import { spawnSync } from "node:child_process";
import { findAgent } from "../support/agents/agents.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const RUNS = 15;
const CONFIG = "test/fixtures/workspace/accident/west.hcl";
const LIST = "test/fixtures/outputs/P-serf.txt";
const LINE = "memberlist: Was able to connect to web-1 but other probes failed, network may be misconfigured";
const NODE = [process.execPath, "-e", "0"];

compare("lint one file", ["lint", CONFIG], "node -e 0", NODE);
compare("diagnose one list", ["diagnose", LIST], "node -e 0", NODE);
compare("explain one line", ["explain", LINE], "node -e 0", NODE);
compare("--help", ["--help"], "node -e 0", NODE);
compare("--version", ["--version"], "node -e 0", NODE);
const consul = findAgent("consul");
if (consul !== undefined)
  compare("lint one file", ["lint", CONFIG], "consul validate", [consul, "validate", CONFIG]);

/** The two take turns, so that other load on the machine slows both. */
function compare(what: string, words: readonly string[], peerName: string, peer: readonly string[]): void {
  const runs = Array.from({ length: RUNS }, () => ({
    ownMs: timeOf([process.execPath, "dist/lanekeeper.cjs", ...words]),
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
