import { expect, it } from "vitest";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import {
  combineObservations,
  NOTHING_SEEN,
  observeEvidence,
} from "../../../../../engine/remediate/runbook/state/observation.ts";
import { caseOf, NOW } from "../shortCure/outputs.ts";

it("a list that was read before the clock was set back proves nothing", () => {
  const [nowMs, hour] = [1_790_000_000_000, 3_600_000];
  const lists = [nowMs - hour, nowMs + 500, nowMs + hour].map((atMs, agent) => ({
    agent,
    atMs,
    stateOf: () => "left" as const,
  }));
  const raft = lists.map(({ agent, atMs }) => ({ server: agent, atMs, peers: [] }));
  const seen = combineObservations([{ ...NOTHING_SEEN, lists, raft }], nowMs);
  expect([seen.lists, seen.raft].map(({ length }) => length)).toEqual([2, 2]);
});

const RAFT_STATS =
  "raft:\n\tlatest_configuration = [{Suffrage:Voter ID:1 Address:10.1.0.1:8300} {Suffrage:Voter ID:2 Address:10.1.0.2:8300}]\n\tstate = Follower\n";

it.each([
  [
    "names the leader",
    `consul:\n\tleader_addr = 10.1.0.2:8300\n\tserver = true\n${RAFT_STATS}`,
    [[false, true]],
  ],
  ["has no leader", `consul:\n\tleader_addr = \n\tserver = true\n${RAFT_STATS}`, [[false, false]]],
  ["doesn't say who leads", RAFT_STATS, []],
])("reads a shared Raft from `consul info` that %s", (_, text, leaders) => {
  const { evidence } = readPaste(text, "info");
  expect(evidence.raft).toHaveLength(1);
  const { raft } = observeEvidence([{ evidence, reporter: "a1" }], caseOf(), NOW);
  expect(raft.map(({ peers }) => peers.map(({ leader }) => leader))).toEqual(leaders);
});
