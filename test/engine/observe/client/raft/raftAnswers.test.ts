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
