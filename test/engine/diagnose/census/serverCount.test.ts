/** What a watcher of a URL reports while servers called node-1 to node-9 come and go in one subnet. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { examine, toExamined } from "../../../../engine/diagnose/examine/examine.ts";
import type { Departure, SecondSet } from "../../../../engine/view/pool/census.ts";
import { censusesOf, censusOf, nextSecondSet } from "../../../../engine/diagnose/examine/poolCensus.ts";
import type { MemberList, RaftConfiguration } from "../../../../engine/diagnose/evidence/evidence.ts";
import { memberByName, type Member } from "../../../../engine/diagnose/evidence/member.ts";
import type { Pool } from "../../../../engine/diagnose/model/pools.ts";
import { client, evidence, list, raftOf, server } from "../answer/lists.ts";

const STATES: Readonly<Record<string, Member["state"]>> = { f: "failed", l: "left" };

/** "3 3f 1l" are servers that expect 3, 3 and 1; the second has failed, and the third has left. */
function servers(text: string, first = 1, seenMs = 0): Member[] {
  return text.split(" ").map(([count = "", state = ""], at) =>
    server(`node-${first + at}`, `10.1.0.${first + at}`, "dc1", {
      state: STATES[state] ?? "alive",
      seenMs,
      tags: count === "1" ? { expect: "1", bootstrap: "1" } : { expect: count },
    }),
  );
}

function examined(
  members: readonly Member[],
  rest: Partial<MemberList> = {},
  raft: RaftConfiguration[] = [],
) {
  return examine(evidence([list(members, { plane: "lan", ...rest })], { raft }));
}

it.each([
  ["3 3 3 3 3 3f", "warning"],
  ["3 3 3 3 3f 3f", "warning"],
  ["3 3 3 1f", "warning"],
  ["1 1f", "warning"],
  ["3 3 3l 1", "error"],
  ["3 3 3 3 3 3l", "unchecked"],
  ["3 3 3 1l", "unchecked"],
  ["3l 3l 3l 3 3 3", "ok"],
  ["3 3 3 3 3f", "ok"],
  ["3 3 3 5 5", "ok"],
])("servers %s make the Merges row %s", (text, status) => {
  const { rows } = makeReport({ examined: toExamined(examined(servers(text))) });
  expect(rows.find(({ check }) => check === "merges")?.status).toBe(status);
});

it.each([
  ["3 3 3 3 3", "unchecked"],
  ["3 3 3", "ok"],
  ["5 5 5 5 5", "ok"],
])("servers %s and a dead member whose role gossip has forgotten make it %s", (text, status) => {
  const dead: Member = { ...memberByName("node-9"), state: "left" };
  const { rows } = makeReport({ examined: toExamined(examined([...servers(text), dead])) });
  expect(rows.find(({ check }) => check === "merges")?.status).toBe(status);
});

it.each(["3l 3 3 3 3 3", "3l 3l 3 3 3 3", "3l 3l 3l 5 5 5 5 5", "1l 3 3 3", "3 3l 3l 5l 5 5 5 5"])(
  "a replacement that leaves %s raises no problem",
  (text) => {
    const { problems } = makeReport({ examined: toExamined(examined(servers(text))) });
    expect(problems.filter(({ check }) => check === "merges")).toEqual([]);
  },
);

function arrival(before: string, came: string, rest: Partial<MemberList> = { isFromApi: true }) {
  const newcomers = [...servers(came, 4, 60_000), client("node-9", "10.1.0.9", "dc1", { seenMs: 60_000 })];
  const joined = newcomers.map((member): Member => ({ ...member, origin: "here" }));
  const question = censusesOf(examined([...servers(before), ...joined], rest).all)[0]?.question;
  return question?.arrived && question;
}

it("asks about a second whole set that arrives, with sides, until the first has left", () => {
  expect(arrival("3 3 3", "3 3 3")).toMatchObject({
    arrived: ["node-4", "node-5", "node-6"],
    sides: ["10.1.0.1,10.1.0.2,10.1.0.3", "10.1.0.4,10.1.0.5,10.1.0.6,10.1.0.9"],
  });
  expect(arrival("3 3 3", "3 3 3l")).toBeDefined();
  expect(arrival("3l 3l 3l", "3 3 3")).toBeUndefined();
});

/** The question after each list of a watch, one a minute. Its first list has node-1 to node-3, and the second set that joined them. */
function questionsAfter(...lists: readonly (readonly Member[])[]) {
  let known: SecondSet | undefined;
  const seen = new Map<string, Departure>();
  return [[...FIRST, ...SECOND], ...lists].flatMap((members, minute) => {
    const atMs = 60_000 * (minute + 1);
    for (const { name, state } of members)
      if (state !== "alive" && !seen.has(name)) seen.set(name, { name, atMs, hasFailed: state === "failed" });

    const { all } = examined(members, { isFromApi: true, atMs });
    return all.pools.map((pool) => {
      known = nextSecondSet(pool, all.evidence, known, seen);
      return censusOf(pool, all.evidence, [], known).question;
    });
  });
}

const FIRST = servers("3 3 3");
const SECOND = servers("3 3 3", 4, 60_000);
const FIVE = [...FIRST, ...SECOND.slice(1)];
const REPLACED = [...servers("3l 3l 3l"), ...SECOND];

it("calls two sets by their Kubernetes releases, and still asks about the one that came", () => {
  const members = [
    ...FIRST.map((member) => ({ ...member, release: "prod/consul" })),
    ...SECOND.map((member) => ({ ...member, release: "dev/consul" })),
  ];
  const { all } = examined(members, { isFromApi: true, atMs: 60_000 });
  const [census] = all.pools.map((pool) => censusOf(pool, all.evidence));

  expect(census?.groups.map(({ label }) => label)).toEqual(["prod/consul", "dev/consul"]);
  expect(census?.question?.arrived).toEqual(["node-4", "node-5", "node-6"]);
});

it.each([
  ["one is pruned", [FIVE]],
  ["only three run", [[...servers("3 3f 3f"), ...servers("3 3 3f", 4, 60_000)]]],
  ["the first set is listed as left after one has failed", [[...servers("3f 3 3"), ...SECOND], REPLACED]],
  ["the first set has vanished unseen", [SECOND]],
  ["the asked agent has listed only itself", [FIRST.slice(0, 1), FIVE]],
])("a watch keeps the same question if %s", (_, lists) => {
  const questions = questionsAfter(...lists);
  expect(questions.at(-1)).toMatchObject({ id: questions[0]?.id, arrived: ["node-4", "node-5", "node-6"] });
});

it.each([
  ["3 3 3", "3 3 3 3 3 3", ["node-4", "node-5", "node-6"]],
  ["3 3 3 3", "3 3 3 3 3 3", undefined],
  ["3 3 3", "3l 3l 3l 3 3 3", undefined],
  ["3 3 3", "3 3 3 3 3l 3l", undefined],
])("a watch that stops at %s and starts at %s asks about %j", (before, after, arrived) => {
  let known: SecondSet | undefined;
  const questions = [before, after].flatMap((list) => {
    const { all } = examined(servers(list), { isFromApi: true });
    return all.pools.map((pool) => {
      known = nextSecondSet(pool, all.evidence, known, new Map());
      return censusOf(pool, all.evidence, [], known).question;
    });
  });
  expect(questions[1]?.arrived).toEqual(arrived);
});

it.each([
  ["first", REPLACED],
  ["second", FIRST],
])("the question ends when the %s set has left, and returns if it does within ten minutes", (_, parted) => {
  const areAsked = (awayMinutes: number): boolean[] =>
    questionsAfter(...Array.from({ length: awayMinutes }, () => parted), FIVE).map(
      (each) => each !== undefined,
    );
  expect(areAsked(1)).toEqual([true, false, true]);
  expect(areAsked(10).slice(1)).not.toContain(true);
});

it("the question about a first set that may have crashed lasts for three days", () => {
  const { all } = examined([...FIRST, ...SECOND], { isFromApi: true, atMs: 60_000 });
  const arrived = nextSecondSet(all.pools[0] as Pool, all.evidence, undefined, new Map()) as SecondSet;
  const keptAfter = (hours: number): readonly string[] | undefined => {
    const later = examined(REPLACED, { isFromApi: true, atMs: hours * 3_600_000 }).all;
    return nextSecondSet(later.pools[0] as Pool, later.evidence, { ...arrived, lostAtMs: 0 }, new Map())
      ?.came;
  };
  expect([71, 72].map(keptAfter)).toEqual([["node-4", "node-5", "node-6"], []]);
});

it.each([
  ["alive", true],
  ["failed", true],
  ["left", false],
] as const)(
  "once the second set has left, its client being %s keeps the question open: %s",
  (state, isOpen) => {
    const theirs = client("node-9", "10.1.0.9", "dc1", { seenMs: 65_000 });
    const after = [...FIRST, ...servers("3l 3l 3l", 4, 60_000), { ...theirs, state }];
    expect(questionsAfter([...FIRST, ...SECOND, theirs], after).at(-1)?.arrived !== undefined).toBe(isOpen);
  },
);

it("the question's step has its own condition, since another problem's page may begin with it", () => {
  const text = arrival("3 3 3", "3 3 3")?.step?.[0]?.text ?? "";
  expect(textOf(text)).toMatch(/^If nobody added node-4, node-5 and node-6 on purpose, copy/);
});

it("doesn't for growth, for the servers that the first waited for, or if gossip saw them join this pool", () => {
  expect(arrival("3 3 3", "3 3")).toBeUndefined();
  expect(arrival("3", "3 3 3")).toBeUndefined();
  expect(arrival("3 3 3", "3 3 3", {})).toBeUndefined();
});

it.each([
  [1_000, "saveRaft"],
  [119_000, "saveRaft"],
  [121_000, "cut"],
])("two Rafts whose servers met %i ms ago get the step %s", (agoMs, step) => {
  const sets = [servers("3 3 3"), servers("3 3 3", 4, 60_000)];
  const { findings } = examined(sets.flat(), { atMs: 60_000 + agoMs }, sets.map(raftOf));
  expect(findings.map((finding) => finding.step)).toEqual([step]);
});

it("two of three servers and one that elects itself are two sets, if gossip has forgotten what a dead member was", () => {
  const dead: Member = { ...memberByName("node-9"), state: "failed" };
  expect(examined([...servers("3 3 1"), dead]).findings.map(({ kind }) => kind)).toContain("raft");
  expect(examined(servers("3 3 1")).findings).toEqual([]);
});

it("a watch that began with two Rafts in one pool calls them separate only after two minutes", () => {
  const sets = [servers("3 3 3"), servers("3 3 3", 4)];
  const stepAt = (atMs: number): string | undefined => {
    const signals = [{ kind: "consul", plane: "lan", members: sets.flat(), signals: [] } as const];
    const lists = [list(sets.flat(), { atMs })];
    return examine(evidence(lists, { raft: sets.map(raftOf), signals })).findings[0]?.step;
  };
  expect([1_000, 121_000].map(stepAt)).toEqual(["saveRaft", "cut"]);
});

it("servers that don't follow the leader get no open port while they may be another cluster's", () => {
  const stepFor = (others: string, voters = 3): string => {
    const own = servers("3 3 3");
    const all = [...own, ...servers(others, 4)];
    const raft = raftOf(all.filter(({ state }) => state === "alive"));
    const peers = raft.peers.map((peer, at) => ({ ...peer, voter: at < voters }));
    const health = peers.map(({ address }, at) => ({ address, isHealthy: at < own.length }));
    const report = makeReport({ examined: toExamined(examined(all, {}, [{ ...raft, peers, health }])) });
    return report.step.map(({ text }) => textOf(text)).join(" ");
  };
  for (const others of ["3 3 3", "3 3 3l", "3 3"]) expect(stepFor(others)).toContain("open no port");
  for (const step of [stepFor("3"), stepFor("5 5"), stepFor("3 3", 5)])
    expect(step).toMatch(/^Check TCP port 8300/);
});
