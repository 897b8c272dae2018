import { expect, it } from "vitest";
import { RaftAnswers } from "../../../../../engine/observe/client/raft/raftAnswers.ts";

it.each([
  ["10.1.0.1:8300", "broken"],
  ["", "unchecked"],
])("with the leader '%s' at home, a failing path to another datacenter is %s", (leader, outcome) => {
  const home = {
    reporter: "api",
    self: "s1",
    status: { leader, peers: [] },
    proof: { outcome: "unchecked" },
  } as const;
  const abroad = {
    reporter: "api, ams",
    self: "",
    forwardedTo: "ams",
    proof: { outcome: "broken" },
  } as const;
  expect(new RaftAnswers().update(0, [home, abroad], () => [])[1]?.proof).toEqual({ outcome });
});

const PEERS = ["10.1.0.1:8300", "10.1.0.2:8300", "10.1.0.3:8300"] as const;

/** What the three servers say at their RPC ports, a second after they last heard of a leader. */
function firstLook(...leaders: string[]) {
  const reports = PEERS.map((reporter, at) => ({
    reporter,
    self: `srv-${at + 1}`,
    status: { leader: leaders[at] ?? "", peers: PEERS, lastContactMs: 1_000 },
  }));
  return new RaftAnswers().update(100_000, reports, () => []);
}

it("believes a leader that has stepped down, and not the followers that still name it", () => {
  const none = { leader: "", isRecent: true };
  expect(firstLook("", PEERS[0], PEERS[0])).toMatchObject([none, none, none]);
});

it("keeps the leader if only a follower knows none", () => {
  expect(firstLook(PEERS[0], "", PEERS[0]).map(({ leader }) => leader)).toEqual([PEERS[0], "", PEERS[0]]);
});
