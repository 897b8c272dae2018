/** Each kind of mix is found by its evidence, and harmless pools that look similar are not reported. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { Evidence } from "../../../../engine/diagnose/evidence/evidence.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import type { Finding } from "../../../../engine/diagnose/model/finding.ts";
import { parseLane, type Lane } from "../../../../engine/diagnose/census/sides.ts";
import { checksText } from "../../../../engine/diagnose/model/checks.ts";
import { client, evidence, findingsIn, list, member, raftOf, server } from "../answer/lists.ts";
import { worded } from "../../../support/worded.ts";

/** `kind certainty`, the most certain first. */
function told(found: Evidence, lanes: readonly Lane[] = []): string[] {
  return findingsIn(found, lanes).map(({ kind, certainty }) => `${kind} ${certainty}`);
}

function only(found: Evidence): Finding {
  const findings = findingsIn(found);
  expect(findings).toHaveLength(1);
  return findings[0] ?? expect.fail("no finding");
}

function lane(text: string): Lane {
  const parsed = parseLane(text);
  return parsed.ok ? parsed.value : expect.fail(parsed.error);
}

const A = [
  server("s11", "10.1.0.11", "dc1"),
  server("s12", "10.1.0.12", "dc1"),
  server("s13", "10.1.0.13", "dc1"),
  client("c11", "10.1.0.21", "dc1"),
];
const B = [
  server("t11", "10.2.0.11", "dc1"),
  server("t12", "10.2.0.12", "dc1"),
  server("t13", "10.2.0.13", "dc1"),
  client("d11", "10.2.0.21", "dc1"),
];
/** For clusters that are complete with fewer than three servers. */
const ANY_SIZE = { tags: { expect: "0" } };
const FOREIGN = [server("s21", "10.2.0.11", "dc2", ANY_SIZE), client("c21", "10.2.0.21", "dc2")];
const WAN = [
  server("s11.dc1", "10.1.0.11", "dc1", ANY_SIZE),
  server("s12.dc1", "10.1.0.12", "dc1", ANY_SIZE),
];
const WAN_FOREIGN = server("s21.dc2", "10.2.0.11", "dc2", ANY_SIZE);

function at(seenMs: number, members: readonly Member[]): Member[] {
  return members.map((one) => ({ ...one, firstSeenMs: seenMs }));
}

describe("what is no mix", () => {
  it.each([
    ["a datacenter", [A]],
    ["its WAN pool", [WAN]],
    ["a federation", [[...WAN, WAN_FOREIGN], A]],
    ["two datacenters, each with its own list", [A, FOREIGN]],
    ["a plain Serf pool", [[member("a", "10.1.0.1"), member("b", "10.2.0.1")]]],
    ["a Nomad pool of two regions", [[nomad("n1.eu", "eu"), nomad("n2.us", "us")]]],
    [
      "a datacenter whose nodes are named like domains",
      [A.map((one) => ({ ...one, name: `${one.name}.example.com` }))],
    ],
    [
      "somebody of another datacenter who has left",
      [[...A, client("c21", "10.2.0.21", "dc2", { state: "left" })]],
    ],
    ["nothing at all", []],
  ])("%s", (_, lists) => {
    expect(findingsIn(evidence(lists))).toEqual([]);
  });

  it("equal names in two pools that share nobody", () => {
    expect(findingsIn(evidence([[member("web", "10.1.0.1")], [member("web", "10.2.0.1")]]))).toEqual([]);
  });

  it("a new server, a new client and a restart of all while watched", () => {
    const grown = [
      ...at(0, A),
      ...at(60_000, [server("s14", "10.1.0.14", "dc1")]),
      ...at(90_000, [client("c12", "10.3.0.1", "dc1")]),
    ];
    expect(findingsIn(evidence([grown]))).toEqual([]);
  });
});

function nomad(name: string, region: string): Member {
  return member(name, `10.1.${region.charCodeAt(0)}.${name.charCodeAt(1)}`, {
    tags: { role: "nomad", region, dc: region, port: "4647" },
  });
}

describe("kind P, plain pools", () => {
  it("is certain for Consul, which keeps datacenters apart by itself, and reads Raft before a cut", () => {
    const finding = only(evidence([[...A, ...FOREIGN]]));
    expect(finding).toMatchObject({ kind: "pools", certainty: "certain", id: "mix/P/dc1/dc2", checks: [] });
    expect(worded(finding.evidence).join()).toContain("may be merged too");
    expect(finding.step).toBe("readRaft");
    expect(finding.members.map(({ name }) => name)).toEqual(["s21", "c21"]);
  });

  it("offers a cut once Raft was read on both sides", () => {
    const [own, foreign] = [raftOf(A.slice(0, 3)), raftOf(FOREIGN.slice(0, 1))];
    expect(only(evidence([[...A, ...FOREIGN]], { raft: [own] })).step).toBe("readRaft");
    expect(only(evidence([[...A, ...FOREIGN]], { raft: [own, foreign] })).step).toBe("cut");
  });

  const tagged = [
    member("a1", "10.1.0.1", { tags: { dc: "dc1" } }),
    member("a2", "10.1.0.2", { tags: { dc: "dc1" } }),
    member("b1", "10.2.0.1", { tags: { dc: "dc2" } }),
  ];

  it("is likely for plain Serf, which may span datacenters on purpose", () => {
    const finding = only(evidence([tagged]));
    expect(finding).toMatchObject({ kind: "pools", certainty: "likely" });
    expect(worded(checksText(finding.checks, finding.program))).toContain("--lane");
  });

  it("is certain when the pool was watched as one datacenter and became two", () => {
    expect(told(evidence([list(tagged, { beganAs: "dc1" })]))).toEqual(["pools certain"]);
  });

  it("remains likely while the foreign members are failed, as after a cut", () => {
    const cut = tagged.map((one) => (one.name === "b1" ? { ...one, state: "failed" as const } : one));
    expect(told(evidence([list(cut, { beganAs: "dc1" })]))).toEqual(["pools likely"]);
  });

  it("is possible for a whole pool that comes at once, untagged and from elsewhere", () => {
    const own = at(0, [member("a1", "10.1.0.1"), member("a2", "10.1.0.2")]);
    const wave = [...at(60_000, [member("b1", "10.2.0.1")]), ...at(61_000, [member("b2", "10.2.0.2")])];
    expect(told(evidence([[...own, ...wave]]))).toEqual(["pools possible"]);
    expect(told(evidence([[...own, ...wave.slice(0, 1)]]))).toEqual([]);
  });
});

describe("kind P, the rings of two systems", () => {
  const ring = (...names: readonly string[]): Member[] =>
    names.map((name, index) => member(name, `10.8.0.${index + 1}`));

  it("is likely by the names of their hosts, and is mended by labels", () => {
    const finding = only(evidence([ring("loki-write-0-1f2e3d4c", "loki-read-0", "tempo-ingester-0")]));
    expect(finding).toMatchObject({ kind: "pools", certainty: "likely", id: "mix/P/loki/tempo" });
    expect(finding.step).toBe("labelRings");
  });

  it("gets no cut by lanes before somebody says whether it is a ring", () => {
    const lanes = [lane("10.8.0.1/32"), lane("10.8.0.2/32")];
    const listed = (port: number): Evidence =>
      evidence([ring("loki-dev-0", "loki-prod-0").map((each) => ({ ...each, port }))]);
    expect(findingsIn(listed(7946), lanes).map(({ step }) => step)).toEqual(["labelOrCut"]);
    expect(findingsIn(listed(8301), lanes).map(({ step }) => step)).toEqual(["readRaft"]);
  });

  it("is no ring if its list came with Serf's own state", () => {
    const pasted = evidence([ring("i-0e5508b3", "i-0c91d7e0").map((each) => ({ ...each, port: 7946 }))]);
    const live = { ...pasted, lists: pasted.lists.map((list) => ({ ...list, isOfSerf: true })) };
    const lanes = [lane("10.8.0.1/32"), lane("10.8.0.2/32")];
    expect([pasted, live].map((each) => findingsIn(each, lanes)[0]?.step)).toEqual(["labelOrCut", "cut"]);
  });

  it("is not seen in a name that says nothing, nor in tagged pools", () => {
    expect(told(evidence([ring("loki-1", "loki-2", "loki-tempo-gateway", "ingester-3")]))).toEqual([]);
    expect(
      told(evidence([[...A, client("tempo-1", "10.1.0.30", "dc1"), client("loki-1", "10.1.0.31", "dc1")]])),
    ).toEqual([]);
  });
});

describe("kind R, server sets of one datacenter name", () => {
  const arrived = [...at(0, A), ...at(60_000, B)];

  it("is likely when servers and clients come at once from elsewhere, and cuts nothing", () => {
    const finding = only(evidence([arrived]));
    expect(finding).toMatchObject({ kind: "raft", certainty: "likely", id: "mix/R/dc1" });
    expect(worded(finding.evidence).join()).toContain("may be merged too");
    expect(finding.step).toBe("readRaft");
    expect(finding.members.map(({ name }) => name)).toEqual(B.map(({ name }) => name));
  });

  it("stays likely when one Raft holds both: a healed partition would look the same", () => {
    expect(told(evidence([arrived], { raft: [raftOf([...A.slice(0, 3), ...B.slice(0, 3)])] }))).toEqual([
      "raft likely",
    ]);
  });

  it("is certain once somebody says which ranges belong together", () => {
    const raft = [raftOf([...A.slice(0, 3), ...B.slice(0, 3)])];
    expect(told(evidence([[...A, ...B]], { raft }), [lane("10.1.0.0/24"), lane("10.2.0.0/24")])).toEqual([
      "raft certain",
    ]);
    expect(told(evidence([[...A, ...B]]), [lane("10.1.0.0/24"), lane("10.2.0.0/24")])[0]).toBe("raft likely");
  });

  it("is kind P, certain, when two Raft configurations share no server", () => {
    const found = evidence([[...A, ...B]], { raft: [raftOf(A.slice(0, 3)), raftOf(B.slice(0, 3))] });
    expect(told(found)).toEqual(["pools certain"]);
    expect(worded(only(found).sentence)).toContain("one may still overwrite the other's data");
    expect(only(found).step).toBe("saveRaft");
  });

  it("is never excluded by one side's Raft alone", () => {
    const finding = only(evidence([arrived], { raft: [raftOf(A.slice(0, 3))] }));
    expect(finding).toMatchObject({ kind: "raft", certainty: "likely" });
    expect(worded(checksText(finding.checks, finding.program))).toContain("list-peers");
  });

  it("is likely when two servers each elect themselves", () => {
    const bootstrap = { tags: { bootstrap: "1", expect: "1" } };
    const both = [server("s1", "10.1.0.1", "dc1", bootstrap), server("t1", "10.2.0.1", "dc1", bootstrap)];
    expect(told(evidence([both]))).toEqual(["raft likely"]);
  });

  it("is possible where one elects itself beside a whole set that waited for each other", () => {
    const alone = server("u1", "10.1.0.31", "dc1", { tags: { bootstrap: "1", expect: "0" } });
    const finding = only(evidence([[...A, alone]]));
    expect(finding).toMatchObject({ kind: "raft", certainty: "possible", id: "mix/R/dc1" });
    expect(finding.members.map(({ name }) => name)).toEqual(["s11", "s12", "s13", "u1"]);
    expect(worded(checksText(finding.checks, finding.program))).toContain("--lane");
  });

  it("is not seen in a set that grew, though the new servers wait for more", () => {
    const grown = ["14", "15"].map((host) =>
      server(`s${host}`, `10.1.0.${host}`, "dc1", { tags: { expect: "5" } }),
    );
    const silent = server("s16", "10.1.0.16", "dc1", { tags: { expect: "0" } });
    expect(told(evidence([[...A, ...grown]]))).toEqual([]);
    expect(told(evidence([[...A, silent]]))).toEqual([]);
  });

  it("is left to the census in a table without tags, where two whole sets stand in two networks", () => {
    const typed = [...A, ...B].map((one) => ({
      ...one,
      known: "type" as const,
      agent: { ...one.agent, expect: 0 },
    }));
    expect(told(evidence([typed]))).toEqual([]);
    expect(told(evidence([[...A, ...B]]))).toEqual(["raft possible"]);
  });

  it("is seen in a region of Nomad too, and not between regions", () => {
    const region = (names: readonly string[], net: string, name: string): Member[] =>
      names.map((node, index) =>
        member(`${node}.${name}`, `${net}.${index + 1}`, {
          tags: { role: "nomad", region: name, dc: net, port: "4647", expect: "3" },
        }),
      );
    const [own, other] = [
      region(["a", "b", "c"], "10.1.0", "global"),
      region(["d", "e", "f"], "10.2.0", "global"),
    ];
    // A replacement in a new subnet looks the same, so without lanes the census asks.
    expect(told(evidence([[...own, ...other]]))).toEqual([]);
    expect(told(evidence([[...own, ...region(["d", "e", "f"], "10.2.0", "eu")]]))).toEqual([]);
    const lanes = [lane("10.1.0.0/24"), lane("10.2.0.0/24")];
    expect(findingsIn(evidence([[...own, ...other]]), lanes)[0]).toMatchObject({
      kind: "raft",
      certainty: "likely",
      step: "saveNomadRaft",
    });
    expect(told(evidence([[...own, ...region(["d"], "10.2.0", "eu")]]), lanes)).toEqual([
      "federation certain",
    ]);
  });

  it("is left to the census's question for a new generation of servers in other networks", () => {
    const generation = at(60_000, B.slice(0, 3));
    expect(told(evidence([[...at(0, A), ...generation]]))).toEqual([]);
  });
});

describe("kind M, LAN and WAN mingled", () => {
  const double = [...A, server("s12.dc1", "10.1.0.12", "dc1")];

  it.each([
    ["WAN names in the LAN pool", list(double, { plane: "lan" })],
    ["LAN names in the WAN pool", list([...WAN, server("s11", "10.1.0.11", "dc1")], { plane: "wan" })],
    [
      "seen from a federated datacenter",
      list([WAN_FOREIGN, ...WAN, server("s11", "10.1.0.11", "dc1")], { plane: "wan" }),
    ],
  ])("is certain by the node id: %s", (_, pool) => {
    const finding = only(evidence([pool]));
    expect(finding).toMatchObject({ kind: "lan-wan", certainty: "certain", id: "mix/M/dc1" });
    expect(finding.step).toBe("stopTogether");
  });

  it("is likely without ids", () => {
    const typed = double.map((one) => ({
      ...one,
      known: "type" as const,
      agent: { ...one.agent, nodeId: "", wanJoinPort: 0 },
    }));
    expect(told(evidence([typed]))).toEqual(["lan-wan likely"]);
  });

  it("is not two machines whose names happen to fit", () => {
    const other = server("s12.dc1", "10.1.0.12", "dc1", { tags: { id: "another", wan_join_port: "8302" } });
    expect(told(evidence([[...A, other]]))).toEqual([]);
  });

  it("is likely when only WAN names are seen beside clients", () => {
    expect(
      told(evidence([[client("c11", "10.1.0.21", "dc1"), server("x", "10.1.0.9", "dc1"), ...WAN]])),
    ).toEqual(["lan-wan likely"]);
  });
});

describe("kind H, half-mixed", () => {
  it("is likely for LAN names of another datacenter in the WAN pool", () => {
    const pool = list([...WAN, server("h3", "10.3.0.1", "dc3")], { plane: "wan" });
    expect(told(evidence([pool]))).toEqual(["one-sided likely"]);
  });

  const [p, r] = [server("p1", "10.1.0.1", "dc1", ANY_SIZE), server("r1", "10.2.0.1", "dc1", ANY_SIZE)];

  it("is possible when one agent's list lacks members of another's, and not before and after a join", () => {
    const lists = (reporter: string, atMs?: number) => [
      list([p, r], { reporter: "admin-1", atMs: 0 }),
      list([r], { reporter, ...(atMs === undefined ? {} : { atMs }) }),
    ];
    expect(told(evidence(lists("admin-2")))).toEqual(["one-sided possible"]);
    for (const earlier of [lists("admin-1"), lists(""), lists("admin-2", -3_600_000)])
      expect(told(evidence(earlier))).toEqual([]);
  });

  it.each([
    [1, "one-sided likely"],
    [3, "one-sided certain"],
  ])("is told by the log of that side, which refuses them %i times", (times, finding) => {
    const line =
      "    2026-11-23T01:42:27.848Z [WARN]  agent.server.memberlist.lan: memberlist: Rejected node p1 (10.1.0.1): 10.1.0.1 is not allowed\n";
    const { logs } = readPaste(line.repeat(times), "r1.log").evidence;
    expect(told(evidence([[p, r], [r]], { logs }))).toContain(finding);
  });

  it.each([
    [30_000, []],
    [100_000, ["one-sided likely"]],
    [200_000, ["one-sided certain"]],
  ])("between members that were asked is reported only after a while: %i ms", (forMs, findings) => {
    const found = evidence([list([p, client("c", "10.1.0.9", "dc1")], { plane: "lan" })], {
      oneSided: [{ lister: p, unlisting: r, forMs }],
    });
    expect(told(found)).toEqual(findings);
  });

  it("is not a filtered list", () => {
    expect(told(evidence([list([p, r]), list([r], { isPartial: true })]))).toEqual([]);
  });
});

describe("kind B, a member that belongs to neither", () => {
  it("is certain for a member without Consul's tags", () => {
    expect(only(evidence([[...A, member("plain", "10.9.0.1")]]))).toMatchObject({
      kind: "bridge",
      certainty: "certain",
    });
  });

  it("is a bridge when its own list names two datacenters, and no kind P", () => {
    const finding = only(evidence([[...A, ...FOREIGN, member("plain", "10.9.0.1")]]));
    expect(worded(finding.sentence)).toContain("in the LAN pools of dc1 and dc2, which connects them");
  });

  it("is two products on one port when they are many", () => {
    const serfs = Array.from({ length: 5 }, (_, i) => member(`m${i}`, `10.9.0.${i + 1}`));
    expect(worded(only(evidence([[...A, ...serfs]])).sentence)).toContain("Two products share one pool");
    expect(only(evidence([[...A, nomad("n1.eu", "eu")]]))).toMatchObject({ kind: "bridge" });
  });

  it("is not a whole Serf cluster, which is cut off and not stopped", () => {
    const tagged = (dc: string, at: number) => {
      const plain = member(`m${at}`, `10.9.0.${at + 1}`);
      return { ...plain, agent: { ...plain.agent, datacenter: dc } };
    };
    const found = (...dcs: string[]) => only(evidence([[...A, ...dcs.map(tagged)]]));
    expect(found("cache", "cache")).toMatchObject({ kind: "pools", certainty: "certain", step: "cut" });
    for (const dcs of [["cache"], ["cache", "queue"], ["cache", ""], ["dc1", "dc1"]])
      expect(found(...dcs).kind).toBe("bridge");
  });

  it("is not a name of which only the name is known", () => {
    const forgotten = { ...member("old", "", { state: "failed" }), known: "nothing" as const };
    expect(told(evidence([[...A, forgotten]]))).toEqual([]);
  });
});

describe("kind W, a federation", () => {
  it("that began while the pool was watched is possible, and fine if it was meant", () => {
    const pool = list([...at(0, WAN), ...at(60_000, [WAN_FOREIGN])], { plane: "wan" });
    expect(told(evidence([pool]))).toEqual(["federation possible"]);
  });

  it("of regions of Nomad is taken back in their join lists", () => {
    const pool = [...at(0, [nomad("n1.eu", "eu")]), ...at(60_000, [nomad("n2.us", "us")])];
    expect(worded(only(evidence([pool])))).toMatchObject({
      kind: "federation",
      certainty: "possible",
      sentence: expect.stringContaining("us was federated with eu"),
      step: "removeNomadJoins",
    });
  });

  it("is reported by the name of who came later, however many they are", () => {
    const came = [nomad("n1.eu", "eu"), nomad("n2.eu", "eu")];
    const pool = [...at(0, [nomad("n1.us", "us")]), ...at(60_000, came)];
    expect(worded(only(evidence([pool])).sentence)).toContain("eu was federated with us");
  });

  it("is told seconds after the first look too, whichever of the two servers that came ran the join", () => {
    const came = [
      { ...nomad("n1.us", "us"), origin: "brought" as const },
      { ...nomad("n2.us", "us"), origin: "here" as const },
    ];
    const pool = [...at(0, [nomad("n1.eu", "eu")]), ...at(18_000, came)];
    expect(worded(only(evidence([pool])).sentence)).toContain("us was federated with eu");
  });

  it("is certain only when somebody says that the datacenters are to be apart", () => {
    expect(told(evidence([[...WAN, WAN_FOREIGN]]), [lane("dc1"), lane("dc2")])).toEqual([
      "federation certain",
    ]);
  });
});

describe("names", () => {
  it("with two addresses in lists of one pool are reported", () => {
    const found = evidence([
      list([member("a", "10.1.0.1"), member("web", "10.1.0.2")], { reporter: "a" }),
      list([member("a", "10.1.0.1"), member("web", "10.2.0.2")], { reporter: "web" }),
    ]);
    expect(told(found)).toContain("nameConflict likely");
  });

  it("that were gone and came back twice are reported, with who kept them", () => {
    const returned = {
      name: "web",
      id: 3,
      atMs: 9,
      by: "10.1.0.7:8301",
      keptBy: ["10.1.0.7:8301"],
      times: 2,
    };
    const finding = only(evidence([A], { returns: [returned] }));
    expect(finding).toMatchObject({ kind: "deadNameReturns", certainty: "likely" });
    expect(worded(finding.sentence)).toContain("10.1.0.7:8301 re-added it last");
    expect(told(evidence([A], { returns: [{ ...returned, times: 1 }] }))).toEqual([]);
  });
});

it("offers no cut while Raft may be merged too, and none at all in kinds M, H and B, whatever is mixed", async () => {
  const anybody = fc.constantFrom(...A, ...B, ...FOREIGN, ...WAN, WAN_FOREIGN, member("plain", "10.9.0.1"));
  const lists = fc.array(fc.array(anybody, { maxLength: 12 }), { maxLength: 3 });
  await fc.assert(
    fc.property(lists, fc.boolean(), (members, isRaftRead) => {
      const raft = isRaftRead ? [raftOf(A.slice(0, 3))] : [];
      for (const { kind, step, evidence: reasons, checks, certainty } of findingsIn(
        evidence(members, { raft }),
      )) {
        if (
          ["raft", "lan-wan", "one-sided", "bridge"].includes(kind) ||
          reasons.some((text) => textOf(text).includes("may be merged too"))
        ) {
          expect(step).not.toBe("cut");
        }
        expect(checks.length === 0).toBe(certainty === "certain");
      }
    }),
  );
});

describe("rows that may be of several agents", () => {
  const loose = { isLoose: true };
  it.each([
    ["two datacenters", list([...A, ...FOREIGN], loose), "pools likely"],
    ["a server twice", list([...A, server("s12.dc1", "10.1.0.12", "dc1")], loose), "lan-wan likely"],
    ["a plain member", list([...A, member("plain", "10.9.0.1")], loose), "bridge likely"],
  ])("make nothing certain: %s", (_, pool, finding) => {
    expect(told(evidence([pool]))).toEqual([finding]);
  });

  it("make nothing certain with declared lanes either", () => {
    const pool = list([member("a", "10.1.0.1"), member("b", "10.2.0.1")], loose);
    expect(told(evidence([pool]), [lane("10.1.0.0/16"), lane("10.2.0.0/16")])).toEqual(["pools likely"]);
  });
});

it("reads lanes as ranges or datacenters and says what is wrong with one", () => {
  expect(parseLane("10.1.0.0/16, 10.2.0.0/16")).toMatchObject({ ok: true, value: { datacenters: [] } });
  expect(parseLane("dc1,dc2")).toMatchObject({ ok: true, value: { datacenters: ["dc1", "dc2"] } });
  expect(parseLane("10.1.2.3/16")).toMatchObject({ ok: false });
  expect(parseLane(" ")).toMatchObject({ ok: false });
});
