/** What the view of a mixed pool shows: edges, findings with rows, one event. */
import { expect, it } from "vitest";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import type { AgentReading } from "../../../../../engine/observe/client/members/answer.ts";
import type { ListedMember } from "../../../../../engine/protocol/serf/tags.ts";
import type { PoolInfo, RaftPeer } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "dc1 LAN",
  kind: "consul",
  plane: "lan",
  attach: "api",
  environment: "unknown",
  encrypted: undefined,
};

function agent(name: string, ip: string, tags: Readonly<Record<string, string>>): ListedMember {
  const versions = [1, 5, 2, 2, 5, 4];
  return { name, ip, port: 8301, status: "alive", tags: Object.entries(tags), versions };
}

function server(name: string, ip: string, dc: string): ListedMember {
  const shared = {
    role: "consul",
    port: "8300",
    vsn: "2",
    build: "1.8.7:",
    expect: "2",
    wan_join_port: "8302",
  };
  return agent(name, ip, { ...shared, dc, id: `id-${name}` });
}

function reading(members: readonly ListedMember[], raft?: readonly RaftPeer[]): AgentReading {
  return {
    reporter: "10.1.0.1:8500",
    self: members[0]?.name,
    members,
    partial: undefined,
    isEncrypted: undefined,
    problems: [],
    raft,
    coordinates: [],
  };
}

const OWN = [
  server("s1", "10.1.0.1", "dc1"),
  server("s2", "10.1.0.2", "dc1"),
  agent("c1", "10.1.0.9", { role: "node", dc: "dc1" }),
];
const SAME_NAME = [
  server("t1", "10.2.0.1", "dc1"),
  server("t2", "10.2.0.2", "dc1"),
  agent("d1", "10.2.0.9", { role: "node", dc: "dc1" }),
];

it("names the foreign rows and draws the edge", () => {
  const observer = new Observer(INFO);
  observer.handleReading(0, reading(OWN));
  expect(observer.viewBuilder.get("findings")).toEqual([]);
  observer.handleReading(1_000, reading([...OWN, agent("x", "10.2.0.1", { role: "node", dc: "dc2" })]));
  expect(observer.viewBuilder.get("findings")).toMatchObject([
    { kind: "pools", certainty: "certain", members: [3], sinceMs: 1_000 },
  ]);
  expect(observer.viewBuilder.get("edges")).toEqual([
    {
      id: "edge/lan/dc1/dc2",
      plane: "lan",
      from: "dc1",
      to: "dc2",
      members: [3],
      firstSeenMs: 1_000,
      address: "10.2.0.1:8301",
      expected: false,
    },
  ]);
  expect(worded(observer.viewBuilder.takeEvents().filter(({ kind }) => kind === "mixFound"))).toEqual([
    {
      atMs: 1_000,
      kind: "mixFound",
      member: "x",
      by: "",
      incarnation: 0,
      detail: "One member of dc2 is in the LAN pool of dc1.",
      finding: "mix/P/dc1/dc2",
    },
  ]);
});

it("ends the finding when the foreign members have left", () => {
  const observer = new Observer(INFO);
  observer.handleReading(0, reading(OWN));
  observer.handleReading(1_000, reading([...OWN, agent("x", "10.2.0.1", { role: "node", dc: "dc2" })]));
  const left = { ...agent("x", "10.2.0.1", { role: "node", dc: "dc2" }), status: "left" as const };
  observer.handleReading(5_000, reading([...OWN, left]));
  expect(observer.viewBuilder.get("findings")).toEqual([]);
  expect(observer.viewBuilder.get("edges")).toEqual([]);
});

it("uses Raft's own list to decide whether two sets of servers have become one", () => {
  const peers = (members: readonly ListedMember[]): RaftPeer[] =>
    members.slice(0, 2).map(({ name, ip }, i) => ({
      id: `id-${name}`,
      node: name,
      address: `${ip}:8300`,
      voter: true,
      leader: i === 0,
    }));
  const observer = new Observer(INFO);
  observer.handleReading(0, reading(OWN, peers(OWN)));
  observer.handleReading(30_000, reading([...OWN, ...SAME_NAME], peers(OWN)));
  expect(worded(observer.viewBuilder.get("findings"))).toMatchObject([
    {
      kind: "raft",
      certainty: "likely",
      members: [3, 4, 5],
      sentence: expect.stringContaining("not read on all the others"),
    },
  ]);
  observer.handleReading(60_000, reading([...OWN, ...SAME_NAME], [...peers(OWN), ...peers(SAME_NAME)]));
  expect(worded(observer.viewBuilder.get("findings"))).toMatchObject([
    { kind: "raft", sentence: expect.stringContaining("One Raft configuration names servers of both") },
  ]);
});

it("reports nothing twice: a view that did not change brings no news", () => {
  const observer = new Observer(INFO);
  const mixed = reading([...OWN, agent("x", "10.2.0.1", { role: "node", dc: "dc2" })]);
  observer.handleReading(0, mixed);
  observer.viewBuilder.snapshot(0);
  observer.handleReading(5_000, mixed);
  const delta = observer.viewBuilder.takeDelta(5_000);
  expect(delta?.findings).toBeUndefined();
  expect(delta?.edges).toBeUndefined();
});

it("reports a mix again when it was undone and has come back", () => {
  const observer = new Observer(INFO);
  const mixed = [...OWN, agent("x", "10.2.0.1", { role: "node", dc: "dc2" })];
  const told = (): number =>
    observer.viewBuilder.takeEvents().filter(({ kind }) => kind === "mixFound").length;
  const at = (minute: number, members: readonly ListedMember[]): number => {
    observer.handleReading(minute * 60_000, reading(members));
    return told();
  };
  expect([at(0, OWN), at(1, mixed), at(2, OWN), at(2.5, mixed)]).toEqual([0, 1, 0, 0]);
  expect([at(3, OWN), at(8, mixed), at(9, mixed)]).toEqual([0, 1, 0]);
});

it("does not mistake members that joined while nobody watched for a second pool", () => {
  const told = (pauseMs: number): unknown[] => {
    const observer = new Observer(INFO);
    for (const atMs of [1_000, 30_000]) observer.handleReading(atMs, reading(OWN));
    const late = [server("s3", "10.2.0.1", "dc1"), agent("c2", "10.2.0.9", { role: "node", dc: "dc1" })];
    observer.handleReading(30_000 + pauseMs, reading([...OWN, ...late]));
    return observer.viewBuilder.get("findings").map(({ kind, certainty }) => [kind, certainty]);
  };
  expect(told(5_000)).toEqual([["raft", "likely"]]);
  expect(told(8 * 3_600_000)).toEqual([]);
});
