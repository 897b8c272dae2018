import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { RunbookMerge } from "../../../../engine/incidents/merges.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { wholeOf } from "../../view/judged.ts";
import { CACHE, MergedWatch, QUEUE } from "./mergedWatch.ts";
import { withKnownAddresses } from "../../../../engine/remediate/firewall/roster.ts";
import { member, roster } from "../../remediate/firewall/rosters.ts";
import { knownMergesIn, mergesIn, overallTone, shareOf } from "../../../../engine/view/report/report.ts";
import { poolOf, withMerge } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

const WERE_MERGED = "Pools cache and queue were merged, and aren't fully separated yet";

/** A watch that has paged for the merge. */
function merged(...asked: string[]): MergedWatch {
  const watch = new MergedWatch();
  watch.asked.push(...asked);
  expect(watch.watch(30)).toEqual([expect.stringMatching(/^opened: 2 members of another pool joined/)]);
  return watch;
}

function sentence({ report }: MergedWatch): string {
  return textOf(report.problems[0]?.sentence ?? "");
}

function runbook({ nowMs }: MergedWatch, isApplied: boolean): RunbookMerge {
  const sides = [
    { name: "cache", members: CACHE },
    { name: "queue", members: QUEUE },
  ] as const;
  const cure = { runbook: "r", nextStep: isApplied ? "Force-leave" : "Isolate", alarm: "", isApplied };
  return { plane: "lan", datacenters: [], sides, sinceMs: nowMs, untilMs: nowMs, cure };
}

describe("a merge that was seen", () => {
  it("keeps its words and its sides while the other side's members fail one by one", () => {
    const watch = merged();
    const before = [watch.headline, sentence(watch)];

    expect(watch.set("cache", "failed", ["queue-1"]).watch(60)).toEqual([]);
    expect([watch.headline, sentence(watch)]).toEqual(before);
    expect(watch.problems).toContain("failed: queue-1");
  });

  it("gets no end in the incident that the other side's source has opened", () => {
    expect(merged().takeOverFromQueue().watch(300)).toEqual([]);
  });

  it("is back if sides that the user has called clean meet again", () => {
    const watch = merged();
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).reload().watch(60);
    expect(watch.say("clean").watch(600)).toEqual([expect.stringMatching(/^ended/)]);
    expect(watch.problems).toEqual([]);

    expect(watch.set("cache", "alive", QUEUE).watch(30)).toEqual([expect.stringMatching(/^opened/)]);
    expect(watch.headline).toMatch(/cache and queue have.* merged/);
  });

  it("ends with its finding if the user says that the sides belong together, however late that goes", () => {
    const watch = merged();
    watch.say("one").watch(10);
    expect(watch.headline).toMatch(/cache and queue have.* merged/);

    // The sides still gossip, but a new guest can't tell them apart.
    watch.reload().watch(60);
    expect(watch.headline).not.toContain("merged");
  });

  it("keeps the addresses that a later runbook needs", () => {
    const watch = merged();
    watch.block().watch(60);
    const names = roster([member({ id: 0, name: "queue-1", ip: "", port: 0 })]);
    const [placed] = withKnownAddresses(names, knownMergesIn(watch.reload().report)).members;
    expect(placed).toMatchObject({ ip: expect.stringMatching(/^10\./) as string, port: 7946 });
  });

  it("isn't ended by a block, which is no network outage", () => {
    const watch = merged();

    expect(watch.block().watch(600)).toEqual([expect.stringMatching(/^changed: The pools were merged/)]);
    expect(watch.headline).toBe(WERE_MERGED);
    expect(sentence(watch)).toContain("Agents of cache still list queue-1 and queue-2");
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2", "failed: queue-1 queue-2"]);
  });

  it("explains the failures and the split once the other side is seen to run", () => {
    const watch = merged("queue-1");
    watch.block().watch(120);

    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it.each([
    ["cache", "cache-3"],
    ["queue", "queue-2"],
  ] as const)("hides no failure within %s", (side, name) => {
    const watch = merged("queue-1");
    watch.block().watch(120);
    watch.set(side, "failed", [name]).watch(120);

    expect(watch.problems).toContain(`failed: ${name}`);
    expect(watch.problems.join()).not.toContain("networkDown");
  });

  it("takes no member for cut off because most that are asked are on the other side", () => {
    const watch = merged(...QUEUE);
    watch.block().watch(120);

    expect(watch.set("cache", "left", QUEUE).watch(300)).toEqual([]);
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it("isn't ended by cleaning one side, and says what is left", () => {
    const watch = merged("queue-1");
    watch.block().watch(60);

    expect(watch.set("cache", "left", QUEUE).watch(600)).toEqual([]);
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
    expect(overallTone(watch.report)).toBe("trouble");
    expect(sentence(watch)).toContain("Agents of queue still list cache-1, cache-2 and cache-3");
  });

  it("outlasts a reload, and says that the other side can't be read", () => {
    const watch = merged("queue-1");
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).reload().watch(600);

    expect(watch.headline).toBe(WERE_MERGED);
    expect(sentence(watch)).toContain("queue can't be read from here");
    expect(textOf(watch.report.step.at(-1)?.text ?? "")).toContain(
      "If queue is clean, or gone for good, run `lanekeeper accept CLUSTER both-clean`",
    );
  });

  it("is over once both sides were read clean", () => {
    const watch = merged("queue-1");
    watch.block().watch(60);

    const events = watch.set("cache", "left", QUEUE).set("queue", "left", CACHE).watch(600);
    expect(events).toEqual([expect.stringMatching(/^ended: Over: /)]);
    expect(watch.headline).toBe("This pool is healthy");
  });

  it("pages again if the pools merge again", () => {
    const watch = merged();
    watch.block().watch(600);

    expect(watch.set("cache", "alive", QUEUE).watch(30)).toContainEqual(expect.stringMatching(/^worsened/));
    expect(watch.headline).toMatch(/Pools cache and queue have (probably )?merged/);
  });

  it("is forgotten after 72 hours, without an Over", () => {
    const watch = merged();
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).watch(60);

    watch.nowMs += 71 * 3_600_000;
    watch.watch(60);
    expect(watch.headline).toBe(WERE_MERGED);

    watch.nowMs += 2 * 3_600_000;
    expect(watch.watch(600)).toEqual([expect.stringMatching(/^ended: No longer listed/)]);
    expect(watch.problems).toEqual([]);
  });
});

describe("a merge with a runbook", () => {
  it("has the next step in its headline", () => {
    const watch = merged();
    watch.runbooks = [runbook(watch, true)];
    watch.block().watch(120);

    expect(watch.headline).toBe("Separating cache and queue. Next: Force-leave");
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it("takes no failure for the work of rules that were only saved", () => {
    const watch = merged();
    watch.runbooks = [runbook(watch, false)];
    watch.block().watch(120);

    expect(watch.problems).toContain("failed: queue-1 queue-2");
  });

  it("stays until the runbook is finished, and then is green", () => {
    const watch = merged("queue-1");
    const open = runbook(watch, true);
    watch.runbooks = [open];
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).set("queue", "left", CACHE).watch(120);
    expect(watch.headline).toMatch(/^Separating/);

    watch.runbooks = [{ ...open, cure: undefined, endedAtMs: watch.nowMs }];
    watch.watch(5);
    expect(watch.headline).toBe("This pool is healthy");
  });

  it("is ended by a finished runbook even if one side was never read, but a later merge isn't", () => {
    const watch = merged();
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).watch(60);
    watch.runbooks = [{ ...runbook(watch, true), cure: undefined, endedAtMs: watch.nowMs }];
    watch.watch(120);
    expect(watch.headline).toBe("This pool is healthy");

    watch.set("cache", "alive", QUEUE).watch(30);
    watch.block().watch(120);
    expect(watch.headline).toBe(WERE_MERGED);
  });
});

it("sides whose names tell nothing are called after their members", () => {
  const { headline } = reportOn(withMerge(poolOf("lan", { dc1: "a-1 a-2 a-3" }), "dc1", "dc1", /3/));
  expect(textOf(headline)).toMatch(/^Pools side A \(a-1 and 1 more\) and a-3 have/);
});

it("a merge of Consul agents names Consul's command, although the pool was observed as Serf's", () => {
  const east = poolOf("lan", { east: "east-s1 east-c1" });
  const build = east.strings.length;
  const tagSets = east.tagSets.map((set) => [...set, build, build + 1]);
  const pool = { ...east, tagSets, strings: [...east.strings, "build", "1.21.4"] };
  const sides = [
    { name: "ours", members: ["east-s1"] },
    { name: "theirs", members: ["stray"] },
  ] as const;
  const merges = [{ plane: "lan", datacenters: ["east"], sides, sinceMs: 0, untilMs: Infinity }] as const;

  const cluster = wholeOf({ ...pool, info: { ...pool.info, kind: "serf" } });
  const { step } = makeReport({ cluster, background: { accepted: [], inWaves: [], merges } });
  expect(textOf(step.at(-1)?.text ?? "")).toContain("`consul force-leave`");
});

it.each([false, true])("each reading of the pool has its remembered merge (silent: %s)", (isFailing) => {
  const gossip = poolOf("lan", { east: "east-s1 east-c1 stray:failed" });
  const api = { ...gossip, info: { ...gossip.info, id: "api", attach: "api" } } as const;
  const west = poolOf("lan", { west: "west-s1 west-c1" });
  const { findings } = withMerge(gossip, "east", "east", /stray/);
  const sides = [
    { name: "ours", members: ["east-s1", "east-c1"] },
    { name: "theirs", members: ["stray"] },
  ] as const;
  const merges = [
    { plane: "lan", datacenters: ["east"], sides, sinceMs: 0, untilMs: Infinity, finding: findings[0] },
  ] as const;

  const cluster = wholeOf(gossip, { view: api, isFailing }, west);
  const report = makeReport({ cluster, background: { accepted: [], inWaves: [], merges } });
  expect([gossip, api, west].map((view) => mergesIn(shareOf(report, view)).length)).toEqual([1, 1, 0]);
});
