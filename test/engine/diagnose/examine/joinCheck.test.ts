import { describe, expect, it } from "vitest";
import { checkJoin, type JoinSide } from "../../../../engine/diagnose/examine/joinCheck.ts";
import { memberByName, type Member } from "../../../../engine/diagnose/evidence/member.ts";
import { client, list, member, server } from "../answer/lists.ts";
import { worded } from "../../../support/worded.ts";

/** The pool as its first member lists it. */
function side(members: readonly Member[], more: Partial<JoinSide> = {}): JoinSide {
  const [self] = members;
  const place = `${self?.ip}:${self?.port}`;
  return {
    place,
    list: list(members),
    self,
    isRing: false,
    isEncrypted: false,
    label: "",
    leader: undefined,
    hasRaftData: undefined,
    ...more,
  };
}

const OWN = [
  server("s1", "10.1.0.1", "dc1"),
  server("s2", "10.1.0.2", "dc1"),
  client("c1", "10.1.0.3", "dc1"),
];
const OTHER = [server("t1", "10.1.0.11", "dc1"), server("t2", "10.1.0.12", "dc1")];
const wan = (name: string, dc: string, ip: string): Member => server(`${name}.${dc}`, ip, dc);

it("two clusters with the same datacenter name, in the same network, are two, with their sizes and leaders", () => {
  expect(worded(checkJoin(side(OWN, { leader: "s1" }), side(OTHER, { leader: "t2" })))).toMatchObject({
    verdict: "twoClusters",
    effect: "merges",
    sentence:
      "Two clusters: dc1 at 10.1.0.1:8301 (3 members, leader s1), and dc1 at 10.1.0.11:8301 (2 members, leader t2). The join would make them one with two leaders.",
  });
});

it("members that list each other are one cluster already", () => {
  const [s1, s2, c1] = OWN as [Member, Member, Member];
  expect(checkJoin(side(OWN), side([s2, s1, c1]))).toMatchObject({
    verdict: "oneCluster",
    effect: "nothing",
  });
});

it.each([
  ["of the same machines are one cluster", "a-1", "a-1", "oneCluster"],
  ["of other machines with the same names and addresses are two", "a-1", "b-1", "twoClusters"],
  ["without node ids can't be told apart", "", "", "unknown"],
])("two forwarded ports %s", (_, id, otherId, verdict) => {
  const behind = (nodeId: string): JoinSide => {
    const tags = { id: nodeId };
    const members = ["2", "3"].map((at) => server(`s${at}`, `172.18.0.${at}`, "dc1", { tags }));
    return side(members, { self: undefined });
  };
  expect(checkJoin(behind(id), behind(otherId)).verdict).toBe(verdict);
});

it("datacenters whose servers meet in the WAN pool are meant to", () => {
  const [east, west] = [side([wan("s1", "east", "10.1.0.1")]), side([wan("t1", "west", "10.2.0.1")])];
  expect(checkJoin(east, west)).toMatchObject({ verdict: "meant", effect: "federates" });
});

it("two datacenters of one name don't belong in one WAN pool", () => {
  const sides = ["10.1.0.1", "10.2.0.1"].map((ip, at) =>
    side([wan(`s${at}`, "dc1", ip), wan(`t${at}`, "dc1", `${ip}0`)]),
  ) as [JoinSide, JoinSide];
  expect(checkJoin(...sides).verdict).toBe("twoClusters");
});

it("a LAN pool never joins a WAN pool", () => {
  expect(checkJoin(side(OWN), side([wan("t1", "dc1", "10.2.0.1")]))).toMatchObject({
    verdict: "twoClusters",
    effect: "merges",
  });
});

it("a server that was rebuilt for another cluster is still in the old list, and no bridge", () => {
  const rebuilt = server("s2", "10.1.0.2", "dc1", { tags: { id: "rebuilt" } });
  expect(checkJoin(side(OWN), side([rebuilt, ...OTHER])).verdict).toBe("twoClusters");
});

it("clients that know no living server are a question beside a pool of their name, and of no other", () => {
  const stranded = side([
    client("c1", "10.1.0.3", "dc1"),
    server("s1", "10.1.0.1", "dc1", { state: "failed" }),
  ]);
  expect(worded(checkJoin(stranded, side(OTHER, { leader: "t2" })))).toMatchObject({
    verdict: "unknown",
    advice: expect.stringMatching(
      /^If t2 replaces s1.*`consul join 10.1.0.12:8301`.*never start s1/,
    ) as string,
  });
  expect(
    checkJoin(stranded, side([server("t1", "10.2.0.1", "dc2"), server("t2", "10.2.0.2", "dc2")])).verdict,
  ).toBe("twoClusters");
});

it("members in both lists may be a merge that is under way", () => {
  const [, , c1] = OWN as [Member, Member, Member];
  expect(worded(checkJoin(side(OWN), side([...OTHER, c1])))).toMatchObject({
    verdict: "unknown",
    sentence: expect.stringContaining("both sides list c1") as string,
  });
});

it.each([
  ["a client", client("new", "10.1.0.9", "dc1"), undefined, "meant"],
  ["a server without Raft data", server("new", "10.1.0.9", "dc1"), false, "meant"],
  ["a server with Raft data", server("new", "10.1.0.9", "dc1"), true, "twoClusters"],
  ["a server that was asked by gossip", server("new", "10.1.0.9", "dc1"), undefined, "unknown"],
  [
    "a server that elects itself",
    server("new", "10.1.0.9", "dc1", { tags: { expect: "1" } }),
    undefined,
    "twoClusters",
  ],
  ["a client of another datacenter", client("new", "10.1.0.9", "dc2"), undefined, "twoClusters"],
])("%s that is alone gets the answer that fits", (_, alone, hasRaftData, verdict) => {
  expect(checkJoin(side([alone], { hasRaftData }), side(OWN)).verdict).toBe(verdict);
});

it("a member that remembers failed ones is no new one: they would come along", () => {
  const failed = client("gone", "10.9.0.1", "dc1", { state: "failed" });
  expect(checkJoin(side([client("left", "10.9.0.2", "dc1"), failed]), side(OWN)).verdict).toBe("unknown");
});

it.each([
  ["a gossip key on one side only", { isEncrypted: true }, "only 10.1.0.11:8301 encrypts its gossip"],
  ["a label on one side only", { label: "b" }, 'their labels differ: none and "b"'],
])("%s lets the join fail, and the clusters stay two", (_, more, why) => {
  expect(worded(checkJoin(side(OWN), side(OTHER, more)))).toMatchObject({
    verdict: "twoClusters",
    effect: "refused",
    sentence: expect.stringContaining(why) as string,
  });
});

it("rings without labels would merge, and a single process may be a whole system", () => {
  const loki = side([member("loki-0", "10.1.0.1"), member("loki-1", "10.1.0.2")], { isRing: true });
  const tempo = side([member("tempo-0", "10.1.0.3"), member("tempo-1", "10.1.0.4")], { isRing: true });
  expect(checkJoin(loki, tempo)).toMatchObject({ verdict: "twoClusters", effect: "merges" });
  expect(checkJoin(loki, side([member("tempo-0", "10.1.0.3")], { isRing: true })).verdict).toBe("unknown");
});

it("a list that ACLs have filtered proves nothing", () => {
  const filtered = side(OTHER);
  expect(checkJoin(side(OWN), { ...filtered, list: { ...filtered.list, isPartial: true } }).verdict).toBe(
    "unknown",
  );
});

describe("after a cut", () => {
  const set = (first: number, tags = {}): Member[] =>
    [0, 1, 2].map((at) => server(`node-${first + at}`, `10.1.0.${first + at}`, "dc1", { tags }));
  const [own, other] = [set(1), set(4)];
  const web = client("web", "10.1.0.9", "dc1");
  const failed = (members: readonly Member[]): Member[] =>
    members.map((one) => ({ ...one, state: "failed" }));
  const byApi = (members: readonly Member[], more: Partial<JoinSide> = {}): JoinSide =>
    side(members, { list: list(members, { isFromApi: true }), ...more });
  const verdictOf = (from: JoinSide, to: readonly Member[]): string => {
    const { verdict } = checkJoin(from, side(to));
    expect(checkJoin(side(to), from).verdict).toBe(verdict);
    return verdict;
  };

  it("a client, or one of three servers, may return", () => {
    expect(verdictOf(byApi([web, ...failed(own)]), [...own, ...failed([web])])).toBe("oneCluster");
    const [one, rest] = [own.slice(0, 1), own.slice(1)];
    expect(verdictOf(byApi([...one, ...failed(rest)]), [...rest, ...failed(one)])).toBe("oneCluster");
  });

  it("a server that was recovered, and leads itself, may not", () => {
    const [one, rest] = [own.slice(0, 1), own.slice(1)];
    const recovered = byApi([...one, ...failed(rest)], { leader: "node-1" });
    expect(verdictOf(recovered, [...rest, ...failed(one)])).toBe("twoClusters");
  });

  it("a client whose failed servers only have the same names and addresses is stopped", () => {
    expect(verdictOf(byApi([web, ...failed(set(1, { id: "another" }))]), own)).toBe("unknown");
  });

  it("neither side of a separated merge may return, nor its clients while their servers are down", () => {
    const here = [...own, ...failed([...other, web])];
    expect(verdictOf(byApi([web, ...other, ...failed(own)]), here)).toBe("twoClusters");
    expect(verdictOf(byApi([web, ...failed([...other, ...own])]), here)).toBe("twoClusters");
  });

  it("can't tell once gossip has only the servers' names", () => {
    const names = failed(own.map(({ name }) => memberByName(name)));
    expect(verdictOf(side([web, ...names]), own)).toBe("unknown");
  });

  it("new servers that found only each other may join, unless one has had a leader", () => {
    const fresh = set(4, { expect: "" });
    expect(verdictOf(byApi(fresh, { hasRaftData: false }), own)).toBe("meant");
    expect(verdictOf(byApi(fresh, { hasRaftData: true }), own)).toBe("twoClusters");
    expect(verdictOf(byApi(other, { hasRaftData: false }), own)).toBe("twoClusters");
  });
});
