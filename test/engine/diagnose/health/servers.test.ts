import { expect, it } from "vitest";
import { memberByName } from "../../../../engine/diagnose/evidence/member.ts";
import { serversIn } from "../../../../engine/diagnose/health/servers.ts";

it("takes an observer and a member that has lost its tags for no cluster", () => {
  const gone = { ...memberByName("web-1"), state: "left" } as const;
  const agent = { ...gone.agent, isObserver: true } as const;
  const observer = { ...gone, name: "observer", ip: "10.1.0.9", state: "alive", agent } as const;
  expect(serversIn({ kind: "states", members: [gone, observer], isComplete: true, raft: [] })).toEqual([]);
});
