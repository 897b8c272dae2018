import { expect, it } from "vitest";
import { missingAccess, type AccessFacts } from "../../../extension/unmix/missingAccess.ts";
import { KNOWN_POOL } from "../samplePool.ts";
import { sampleJournal } from "./sampleJournal.ts";

const { members } = sampleJournal().case;
const servers = members.filter(({ name }) => name.startsWith("srv-"));
const allowed: AccessFacts = {
  withoutList: members,
  withoutRaft: [],
  gossipPool: { ...KNOWN_POOL, confirmedCidrs: ["10.0.0.0/8"] },
  apiProblem: undefined,
};

it("asks for nothing while the agents that it may ask are still being read", () => {
  expect(missingAccess(allowed)).toBeUndefined();
  expect(missingAccess({ ...allowed, withoutRaft: servers, apiProblem: "" })).toBeUndefined();
});

it("asks only for the ranges of agents that it may not contact yet", () => {
  const gossipPool = { ...KNOWN_POOL, confirmedCidrs: ["10.1.0.0/16"] };
  expect(missingAccess({ ...allowed, gossipPool })).toMatchObject({
    kind: "ranges",
    ranges: [expect.stringMatching(/^10\.2\./)],
  });
});

it("asks for a gossip port if the pool is observed through one agent's API", () => {
  expect(missingAccess({ ...allowed, gossipPool: undefined })?.kind).toBe("gossip");
});

it("asks for the servers' API, and again with the reason if it doesn't answer", () => {
  expect(missingAccess({ ...allowed, withoutRaft: servers })?.text).toContain("Raft peers of srv-1");
  expect(missingAccess({ ...allowed, withoutRaft: servers, apiProblem: "Refused." })).toMatchObject({
    kind: "api",
    text: expect.stringContaining("Refused.") as string,
  });
});
