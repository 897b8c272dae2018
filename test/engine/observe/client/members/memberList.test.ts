import { expect, it } from "vitest";
import {
  withoutObservers,
  type KnownMember,
  type LiveMemberList,
} from "../../../../../engine/observe/client/members/memberList.ts";
import { NO_FACTS } from "../../../../../engine/protocol/products/agentFacts.ts";

function listOf(known: Record<string, KnownMember["known"]>, observers: string[] = []): LiveMemberList {
  const members = Object.entries(known).map(([name, what]): [string, KnownMember] => [
    name,
    { name, ip: "", port: 0, state: "failed", agent: NO_FACTS, known: what, incarnation: 0 },
  ]);
  return { from: "", reporter: "", kind: "serf", members: new Map(members), observers, rings: undefined };
}

it("leaves out a bare name that our memory or another list knows as an observer's, but no agent that has it now", () => {
  const lists = [
    listOf({ old: "nothing", new: "nothing", reused: "tags", observer: "nothing" }),
    listOf({}, ["new"]),
  ];
  const [first] = withoutObservers(lists, ["old", "reused"]);
  expect([...(first?.members.keys() ?? [])]).toEqual(["reused", "observer"]);
});
