/** What a watched pool shows while others join it; `origins.full.test.ts` plays the same with hundreds of seeds. */
import { expect, it } from "vitest";
import { likelySideArguments } from "../../engine/service/advice/accessArguments.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import { rosterOfView } from "../../engine/remediate/firewall/roster.ts";
import { splitMembers, type Split } from "../../engine/diagnose/census/sides.ts";
import { onlyMerge } from "../../extension/unmix/click.ts";
import { runAlarm, runApiMerge, runMerge, runOrdinary, runPair } from "./meetings.ts";
import { Watched } from "./watched.ts";
import { seedsOf } from "../support/longRun.ts";

const SEEDS = seedsOf(6);

it.each(SEEDS)("merge %i is certain, and the two sides are known", runMerge);

it.each(SEEDS)("ordinary operations of seed %i raise nothing", (seed) => runOrdinary(seed));

it.each(SEEDS)("ordinary operations of seed %i raise nothing over an API either", (seed) =>
  runOrdinary(seed, "api"),
);

it.each(SEEDS)("a pool whose clock is ahead is likely over an API, seed %i", runApiMerge);

it.each(SEEDS)("merge %i is certain within seconds in a pool of up to 64 members", (seed) => {
  expect(runAlarm(seed)).toBeLessThanOrEqual(20_000);
});

it.each(SEEDS)("a pool of two whose later member joins is possible, seed %i", runPair);

it("whoever was there at the first look did not come, however soon after it the pools are joined", () => {
  const watched = new Watched(1, 5);
  const others = watched.other("other", 4);
  watched.watch(5_000);
  watched.one(others).join(watched.one(watched.pool.members.slice(0, 5)).node.address);
  watched.watch(40_000);
  expect(watched.mixes.join()).not.toContain("own-");
});

it("commands and VS Code take both sides from the clock, and ask only for who joined when both were one", () => {
  const watched = new Watched(1, 5);
  const others = watched.other("other", 4);
  watched.watch(40_000);
  watched.one(others).join(watched.one(watched.pool.members.slice(0, 5)).node.address);
  watched.watch(40_000);
  watched.grow("late", 1);
  watched.watch(10_000);
  expect(watched.sides?.either).toEqual(["late-1"]);
  const { view } = watched;
  expect(likelySideArguments(view)).toBe("--a 'own-*' --b 'other-*'");
  const roster = rosterOfView(view);
  const rule = onlyMerge(view);
  if (rule === undefined) throw new Error("no sides");
  const named = (side: keyof Split): string[] =>
    splitMembers(roster.members, rule)[side].map(({ name }) => name);
  expect(named("b")).toEqual(["other-1", "other-2", "other-3", "other-4"]);
  expect(named("unassigned")).toEqual(["late-1"]);
  const refused = buildPolicy(roster, rule, CAREFUL);
  expect(refused).toMatchObject({ ok: false, error: { kind: "unassigned", members: [{ name: "late-1" }] } });
});
