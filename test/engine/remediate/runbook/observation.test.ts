import { expect, it } from "vitest";
import { combineObservations, NOTHING_SEEN } from "../../../../engine/remediate/runbook/observation.ts";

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
