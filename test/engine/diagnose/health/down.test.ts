/** What one member list, with or without Raft's peers, shows to be down. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { Evidence } from "../../../../engine/diagnose/evidence/evidence.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { client, evidence, findingsIn, list, member, raftOf, server } from "../answer/lists.ts";

const STATES = { a: "alive", f: "failed", l: "left" } as const;

/** One letter for each server: alive, failed or left. */
function servers(script: string, expected = 3): Member[] {
  return Array.from(script, (letter, at) =>
    server(`s${at + 1}`, `10.1.0.${at + 1}`, "dc1", {
      state: STATES[letter as keyof typeof STATES],
      tags: { expect: String(expected) },
    }),
  );
}

function clients(script: string, subnet = 0): Member[] {
  return Array.from(script, (letter, at) =>
    client(`c${subnet}-${at + 1}`, `10.1.${subnet}.${at + 101}`, "dc1", {
      state: STATES[letter as keyof typeof STATES],
    }),
  );
}

function told(given: Evidence): string[] {
  return findingsIn(given).map(({ id, certainty }) => `${id} ${certainty}`);
}

function sentenceOf(given: Evidence): string {
  return textOf(findingsIn(given)[0]?.sentence ?? "");
}

describe("servers", () => {
  it.each([
    ["aaf", 3, "serversDown:s3", "2 of 3 servers run, so it probably can't lose"],
    ["aal", 3, "serversDown:s3", "2 of 3 servers run, so it probably can't lose"],
    ["aal", 0, "serversDown:s3", "2 of 3 servers run"],
    ["aaaaf", 3, "serversDown:s5", "4 of 5 servers run."],
    ["aaaff", 0, "serversDown:s4,s5", "3 of 5 servers run, so it probably can't lose"],
    ["aaall", 5, "serversDown:s4,s5", "3 of 5 servers run."],
    ["all", 0, "serversDown:s2,s3", "1 of 3 servers runs"],
    ["aa", 3, "serversDown:dc1", "A server is missing"],
    ["aaaf", 3, "serversDown:s4", "3 of 4 servers run, so it probably can't lose"],
    ["aaaf", 0, "serversDown:s4", "3 of 4 servers run"],
    ["aaaff", 3, "serversDown:s4,s5", "3 of 5 servers run"],
    ["aaafff", 3, "quorumLost:s4,s5,s6", "probably lost: 3 of 6"],
    ["aaaffff", 3, "quorumLost:s4,s5,s6,s7", "probably lost: 3 of 7"],
    ["aff", 3, "quorumLost:s2,s3", "probably lost: 1 of 3"],
    ["aff", 1, "quorumLost:s2,s3", "probably lost: 1 of 3"],
    ["afl", 3, "quorumLost:s2,s3", "probably lost: 1 of 3"],
    ["aafff", 5, "quorumLost:s3,s4,s5", "probably lost: 2 of 5"],
    ["fff", 3, "quorumLost:s1,s2,s3", "probably lost: 0 of 3"],
  ])("%s that expect %i: %s", (script, expected, id, words) => {
    const given = evidence([[...servers(script, expected), ...clients("aa")]]);
    expect(told(given)).toEqual([`${id} likely`]);
    expect(sentenceOf(given)).toContain(words);
  });

  it.each([
    ["aaa", 3],
    ["aaal", 3],
    ["aaalll", 3],
    ["al", 1],
    ["aa", 2],
  ])("%s that expect %i are complete, or were replaced", (script, expected) => {
    expect(told(evidence([[...servers(script, expected), ...clients("aa")]]))).toEqual([]);
  });

  it.each(["aa", "a"])("that the WAN pool never listed beside %s may run, and keep the quorum", (script) => {
    const inWan = servers(script).map(({ name, ip }) => server(`${name}.dc1`, ip, "dc1"));
    const given = evidence([inWan]);
    expect(told(given)).toEqual(["serversDown:dc1 likely"]);
    expect(sentenceOf(given)).toContain(`The WAN pool lists only ${script.length} of the 3 servers of dc1.`);
    expect(textOf(findingsIn(given)[0]?.firstStep ?? "")).toContain("open port 8302");
  });

  it.each(["nonvoter", "read_replica"])("with the tag %s don't count for the quorum", (tag) => {
    const replicas = [4, 5].map((at) => server(`s${at}`, `10.1.0.${at}`, "dc1", { tags: { [tag]: "1" } }));
    expect(sentenceOf(evidence([[...servers("aff"), ...replicas]]))).toContain("probably lost: 1 of 3");
  });

  it("count by their names once gossip has forgotten their tags", () => {
    const forgotten = (...names: string[]): Member[] =>
      names.map((name) => ({ ...member(name, "", { state: "failed" }), known: "nothing" }));
    const running = [...servers("aaa"), ...clients("aa")];
    expect(told(evidence([[...running, ...forgotten("s4", "s5", "s6")]]))).toEqual([
      "quorumLost:s4,s5,s6 likely",
    ]);
    expect(told(evidence([[...running, ...forgotten("c0-4", "c0-5", "c0-6")]]))).toEqual([]);
    expect(sentenceOf(evidence([[...servers("aa"), ...forgotten("x", "y", "z")]]))).toContain("may be lost");
  });

  it("may lack one, or have one too many, if an even number runs", () => {
    expect(told(evidence([servers("aaaal")]))).toEqual(["serversDown:s5 possible"]);
  });

  it("are named from a filtered list, which says nothing about the quorum", () => {
    expect(told(evidence([list(servers("aff"), { isPartial: true })]))).toEqual(["serversDown:s2,s3 likely"]);
    expect(told(evidence([list(servers("a"), { isPartial: true })]))).toEqual([]);
  });

  it("are counted for each of two pools with one name", () => {
    const other = ["t1", "t2", "t3"].map((name, at) => server(name, `10.2.0.${at + 1}`, "dc1"));
    expect(told(evidence([servers("aal"), other]))).toEqual(["serversDown:s3 likely"]);
  });

  it("never go unmentioned while fewer run than they expect", async () => {
    const script = fc.string({ unit: fc.constantFrom("a", "f", "l"), minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(script, fc.constantFrom(3, 5), (others, expected) => {
        const all = servers(`a${others}`, expected);
        fc.pre(all.filter(({ state }) => state === "alive").length < expected);
        expect(told(evidence([[...all, ...clients("aa")]])).join()).toMatch(/^(serversDown|quorumLost):/);
      }),
      { seed: 57 },
    );
  });
});

describe("Raft's peers", () => {
  const withRaft = (script: string, voters: number, hasLeader: boolean): Evidence => {
    const raft = raftOf(servers(script).slice(0, voters));
    const peers = raft.peers.map((peer) => ({ ...peer, leader: peer.leader && hasLeader }));
    return evidence([servers(script)], { raft: [{ ...raft, peers }] });
  };

  it.each([
    ["aff", 3, false, ["quorumLost:s2,s3 certain"]],
    ["all", 3, false, ["quorumLost:s2,s3 certain"]],
    ["aal", 2, true, ["serversDown:s3 certain"]],
    ["aaaf", 4, true, ["serversDown:s4 certain"]],
    ["aaaf", 3, true, []],
    ["aaa", 3, false, ["noLeader:s1,s2,s3 likely"]],
  ])("of %s with %i voters (leader: %s) give %j", (script, voters, hasLeader, findings) => {
    expect(told(withRaft(script, voters, hasLeader))).toEqual(findings);
  });

  it("show that there is no leader by themselves, unless their form never shows one", () => {
    const { raft } = withRaft("aaa", 3, false);
    expect(told(evidence([], { raft }))).toEqual(["noLeader:s1,s2,s3 likely"]);
    const unnamed = raft.map((each) => ({
      ...each,
      peers: each.peers.map((peer) => ({ ...peer, node: "" })),
    }));
    expect(told(evidence([], { raft: unnamed }))).toEqual([]);
  });

  it("lead to a recovery only after the servers", () => {
    const [finding] = findingsIn(withRaft("aff", 3, false));
    expect(textOf(finding?.firstStep ?? "")).toMatch(
      /^Start s2 and s3 with their data, or.*lost for good.*lanekeeper peers-json.*must never return/,
    );
  });

  it("are read before a majority starts with its data, because the others may have been recovered", () => {
    const [finding] = findingsIn(evidence([servers("aff")]));
    expect(textOf(finding?.firstStep ?? "")).toMatch(
      /^Ask s1 who leads: `.*list-peers -stale -datacenter dc1`\. Only if none does, start/,
    );
  });

  it.each([
    ["aaa", { bootstrap: "1" }, /^If laptop joined by mistake, keep it stopped.*unmix plan.*Start laptop/],
    ["aaa", { expect: "3" }, /^Start laptop/],
    ["aa", { bootstrap: "1" }, /^Start laptop/],
  ])("are started unless one may be a stray: %s and %j", (script, tags, step) => {
    const laptop = server("laptop", "10.1.0.99", "dc1", { state: "failed", tags });
    const found = findingsIn(evidence([[...servers(script), laptop]]));
    expect(textOf(found.find(({ kind }) => kind === "serversDown")?.firstStep ?? "")).toMatch(step);
  });

  it.each([
    ["noLeader", 3],
    ["quorumLost", 1],
  ])("have the warning about a stray in an outage too: %s", (kind, voters) => {
    const laptop = server("laptop", "10.1.0.99", "dc1", { state: "failed", tags: { bootstrap: "1" } });
    const raft = raftOf([...servers("aaa").slice(0, voters), laptop]);
    const peers = raft.peers.map((peer) => ({ ...peer, leader: false }));

    const found = findingsIn(evidence([[...servers("aaa"), laptop]], { raft: [{ ...raft, peers }] }));
    expect(textOf(found.find((each) => each.kind === kind)?.firstStep ?? "")).toMatch(
      /^If laptop joined by mistake.*, start laptop/,
    );
  });

  it.each(["a", "aff", "all"])("keep the old servers of %s away once one has been recovered", (script) => {
    const [finding] = findingsIn(withRaft(script, 1, true));
    expect(textOf(finding?.sentence ?? "")).not.toContain("no leader");
    expect(textOf(finding?.firstStep ?? "")).toMatch(/^Raft has gone on.*empty data.*must never return/);
  });
});

describe("a network", () => {
  const up = [...servers("aaa"), ...clients("aaaa", 1)];

  it("whose members have all failed is one finding, whatever its size", () => {
    expect(told(evidence([[...up, ...clients("ff", 2)]]))).toEqual(["networkDown:10.1.2.0/24 likely"]);
    const zone = [...clients("ff", 16), ...clients("f", 23), ...clients("ff", 31)];
    expect(told(evidence([[...up, ...zone]]))).toEqual(["networkDown:10.1.16.0/20 likely"]);
  });

  it("is the cause of a lost quorum, and no second finding", () => {
    const far = ["s2", "s3"].map((name, at) => server(name, `10.1.2.${at + 1}`, "dc1", { state: "failed" }));
    const given = evidence([[...servers("a"), ...far, ...clients("aa"), ...clients("f", 2)]]);
    expect(told(given)).toEqual(["quorumLost:s2,s3 likely"]);
    expect(sentenceOf(given)).toContain("All members in 10.1.2.0/24 are gone");
  });

  it.each([
    ["has a member that runs", clients("fffa", 2)],
    ["has one member", clients("f", 2)],
    ["was emptied by clients that left", clients("lll", 2)],
  ])("is no finding if it %s", (_, others) => {
    expect(told(evidence([[...up, ...others]]))).toEqual([]);
  });

  it("isn't blamed if it is as empty as failures elsewhere explain", () => {
    expect(told(evidence([[...up, ...clients("ff", 2), ...clients("fffffa", 3)]]))).toEqual([
      "clientsDown: likely",
    ]);
  });
});

describe("the only member that a list has as alive", () => {
  it("is probably cut off, unless only the other servers have failed", () => {
    expect(told(evidence([[...servers("aff"), ...clients("ff")]]))).toEqual(["cutOff:s1 likely"]);
    expect(told(evidence([[...servers("fff"), ...clients("af")]]))).toEqual(["cutOff:c0-1 likely"]);
    expect(told(evidence([servers("aff")]))).toEqual(["quorumLost:s2,s3 likely"]);
    expect(told(evidence([[...servers("fff"), ...clients("a")]]))).toEqual(["quorumLost:s1,s2,s3 likely"]);
  });

  it("is no finding beside one failed member", () => {
    const serf = [member("a", "10.1.0.1"), member("b", "10.1.0.2", { state: "failed" })];
    expect(told(evidence([serf]))).toEqual([]);
  });

  it("gets one finding if the list of the others is there too", () => {
    const lists = [servers("aff"), servers("faa")].map((some, at) => [
      ...some,
      ...clients(at === 0 ? "ff" : "aa"),
    ]);
    expect(told(evidence(lists))).toEqual(["cutOff:s1 likely"]);
  });
});

describe("autoscaling", () => {
  const kindsWith = (...others: Member[][]): string[] =>
    findingsIn(evidence([[...servers("aaa"), ...clients("a".repeat(12)), ...others.flat()]])).map(
      ({ kind }) => kind,
    );
  const failed = (count: number, ipOf: (at: number) => string): Member[] =>
    Array.from({ length: count }, (_, at) =>
      client(`old-${at}`, ipOf(at), "dc1", { state: "failed", tags: { id: `old-${at}` } }),
    );

  it.each([1, 2])("may give a new client the address of %i dead ones", (count) => {
    expect(kindsWith(failed(count, () => "10.1.0.101"))).toEqual([]);
  });

  it("may scale a group to zero, of which only some clients leave in time", () => {
    expect(kindsWith(clients("ffffffflllll", 64))).toEqual([]);
    expect(kindsWith(clients("fffffffffffl", 64))).toEqual(["networkDown"]);
  });

  it("doesn't explain that a third of the clients fail, even one by one", () => {
    const third = failed(6, (at) => `10.1.0.${201 + at}`);
    expect(kindsWith(third.slice(1))).toEqual([]);
    expect(kindsWith(third)).toEqual(["clientsDown"]);

    const hourly = third.map((one, at) => ({ ...one, forMs: (at + 1) * 3_600_000 }));
    expect(kindsWith(hourly)).toEqual(["clientsDown"]);
  });

  it.each([
    ["run", 65, "alive", 65, 0, []],
    ["came before, and left soon after", 65, "left", 58, 0, ["clientsDown"]],
    ["came after, and left soon", 55, "left", 50, 0, ["clientsDown"]],
    ["left soon, and were replaced in turn", 55, "left", 50, 6, []],
    ["left much later", 65, "left", 5, 0, []],
  ] as const)(
    "has replaced the clients that failed an hour ago only if new ones lasted: they %s",
    (_, age, state, since, more, found) => {
      const old = failed(6, (at) => `10.1.0.${201 + at}`).map((one) => ({ ...one, forMs: 3_600_000 }));
      const added = (count: number, from: number, ageMin: number, forMin: number, state: Member["state"]) =>
        Array.from({ length: count }, (_, at) => ({
          ...client(`new-${from + at}`, `10.1.0.${from + at}`, "dc1", {
            state,
            tags: { id: `new-${from + at}` },
          }),
          ageMs: ageMin * 60_000,
          forMs: forMin * 60_000,
        }));
      const kinds = kindsWith(old, added(6, 210, age, since, state), added(more, 220, 45, 45, "alive"));
      expect(kinds).toEqual(found);
    },
  );
});
