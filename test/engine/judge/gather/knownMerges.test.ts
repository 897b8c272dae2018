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
  const cure = {
    runbook: "r",
    nextStep: isApplied ? "Force-leave" : "Isolate",
    alarm: "",
    rulesGone: "The rules are gone.",
  };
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
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
    expect(watch.marks).toEqual(["queue-1: not read", "queue-2: not read"]);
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
    expect(watch.report.problems.filter(({ explainedBy }) => explainedBy)).toEqual([]);
    expect(watch.problems.join()).not.toContain("networkDown");
  });

  it("shows a failure within the other side after our side has force-left all of that", () => {
    const watch = merged("queue-1");
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).set("queue", "failed", ["queue-2"]).watch(60);

    expect(watch.problems).toContain("failed: queue-2");
    expect(watch.marks).toEqual(["queue-2: failed"]);
  });

  it("shows no member as alive by a list that is long out of date", () => {
    const watch = merged("queue-1");
    watch.asked = ["cache-1"];
    watch.block().watch(300);

    expect(watch.marks).toEqual(["queue-1: not read", "queue-2: not read"]);
  });

  it("takes no member for cut off because most that are asked are on the other side", () => {
    const watch = merged(...QUEUE);
    watch.block().watch(120);

    expect(watch.set("cache", "left", QUEUE).watch(300)).toEqual([]);
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it("never follows the other side when the asked agent misses a turn", () => {
    const watch = merged("queue-1");
    watch.block().timeOut("cache-1").asked = ["queue-1"];
    const events = watch.watch(10);
    watch.asked = ["queue-1", "cache-1"];
    events.push(...watch.watch(120));

    expect(events.filter((event) => /^(opened|worsened|ended)/.test(event))).toEqual([]);
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it("says that nobody answers if only the other side does", () => {
    const watch = merged("queue-1");
    watch.block().watch(60);
    watch.set("cache", "left", QUEUE).set("queue", "left", CACHE).watch(600);
    watch.timeOut("cache-1").asked = ["queue-1"];
    watch.watch(60);

    expect(watch.problems).toEqual(["silent: "]);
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
    expect(watch.headline).toMatch(/Pools cache and queue have merged again/);
  });

  it.each([
    ["blocked", "failed", false, /undone too early, or never confirmed/],
    ["blocked by a runbook", "failed", true, /The rules are gone/],
    ["clean", "left", true, /joined again, through its config/],
  ] as const)(
    "has merged again as soon as sides that were %s list each other as alive",
    (_, state, hasRunbook, why) => {
      const watch = merged(...QUEUE);
      if (hasRunbook) watch.runbooks = [runbook(watch, false)];
      watch.block().watch(20);
      watch.set("cache", state, QUEUE).set("queue", state, CACHE).watch(20);
      watch.set("cache", "alive", QUEUE).set("queue", "alive", CACHE);

      for (const seconds of [5, 30, 120]) {
        watch.watch(seconds);
        expect(watch.headline).toBe("Pools cache and queue have merged again");
        expect(sentence(watch)).toMatch(why);
      }
      watch.block().watch(30);
      expect(watch.headline).not.toContain("again");
    },
  );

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

describe("while the rules go on", () => {
  /** The other side still reaches cache-2. */
  const withHole = (watch: MergedWatch): MergedWatch =>
    watch.set("cache", "failed", QUEUE).set("queue", "failed", ["cache-1", "cache-3"]);

  it("the sides are partly apart, and each member is as its own side lists it", () => {
    const watch = merged(...QUEUE);
    watch.set("cache", "failed", ["queue-1"]).set("queue", "failed", ["cache-1"]);

    expect(watch.watch(120).filter((event) => !event.startsWith("changed"))).toEqual([]);
    expect(watch.report.problems.map(({ kind }) => kind)).toEqual(["pools"]);
    expect(watch.report.survey).toMatchObject({ alive: 5, down: [] });
    expect(watch.marks.filter((mark) => mark !== "queue-2: without rules")).toEqual([]);
  });

  it("a host without rules is named once the other side has had the time to miss it", () => {
    const watch = merged(...QUEUE);
    withHole(watch).watch(15);
    expect(watch.headline).toBe("Pools cache and queue have merged, and are partly apart");

    expect(watch.watch(30)).toEqual([]);
    expect(watch.headline).toBe("cache-2 lacks the rules that separate cache and queue");
    expect(watch.marks).toEqual(["cache-2: without rules"]);
    expect(textOf(watch.report.step[0]?.text ?? "")).toContain("Apply the rules on cache-2 (10.64.4.2)");

    watch.block().watch(15);
    expect([watch.headline, watch.marks]).toEqual([WERE_MERGED, []]);
  });

  it("an accusation that came through the hole is no failure, but a death is", () => {
    const watch = merged(...QUEUE);
    withHole(watch).watch(60);
    watch.set("queue", "failed", ["queue-2"]).set("cache", "failed", ["cache-3"]).watch(30);

    expect(watch.problems.slice(1)).toEqual(["failed: cache-3"]);
  });

  it("an accusation that outlasts the hole is no split, unless it stays", () => {
    const watch = merged(...QUEUE);
    withHole(watch).watch(30);
    watch.block().set("queue", "failed", ["queue-2"]).watch(30);
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);

    watch.watch(45);
    expect(watch.problems.length).toBeGreaterThan(1);
  });

  it("members that have died on their own side don't put the blame on the survivor", () => {
    const watch = merged(...QUEUE);
    for (const side of ["cache", "queue"] as const) watch.set(side, "failed", ["cache-2", "cache-3"]);
    watch.watch(120);

    expect(watch.headline).not.toMatch(/lacks|partly/);
    expect(watch.marks).toEqual(["cache-2: failed", "cache-3: failed"]);
  });

  it("our running member isn't shown as leaving when the other side force-leaves it", () => {
    const watch = merged("queue-1");
    watch.block().watch(120);
    watch.hearForceLeave("cache-2").watch(5);
    expect(watch.marks).toEqual([]);
  });

  it("sides that meet again and again through a hole page only once, and keep their sizes", () => {
    const watch = merged();
    const events = [1, 2, 3].flatMap(() => [
      ...watch.block().watch(45),
      ...watch.set("cache", "alive", ["queue-1"]).watch(10),
    ]);

    expect(events.filter((event) => !event.startsWith("changed"))).toEqual([]);
    expect(textOf(watch.merge?.finding?.sentence ?? "")).toMatch(
      /^2 members of another pool joined this pool of 3/,
    );
  });

  it("a rollback makes them one pool again", () => {
    const watch = merged(...QUEUE);
    withHole(watch).watch(60);
    watch.set("cache", "alive", QUEUE).set("queue", "alive", CACHE).watch(90);

    expect(watch.headline).toBe("Pools cache and queue have merged");
  });

  it("an agent that hasn't heard of the merge yet shows no separation", () => {
    const watch = merged();
    watch.asked = ["cache-2"];
    watch.unlist("cache", QUEUE).watch(5);
    watch.set("cache", "alive", QUEUE).watch(10);

    expect(watch.headline).toBe("Pools cache and queue have merged");
  });

  it("an undo shows no split while some lists are still from behind the block", () => {
    const watch = merged("cache-2", ...QUEUE);
    watch.block().watch(60);
    watch.asked = ["cache-1"];
    watch.set("cache", "alive", QUEUE).watch(5);
    watch.asked = ["queue-2"];
    watch.watch(5);
    watch.asked = ["cache-1", "queue-1"];
    watch.set("queue", "alive", CACHE).watch(5);

    expect(watch.headline).toContain("merged again");
    expect(watch.report.problems.map(({ kind }) => kind)).toEqual(["pools"]);
  });

  it("a split still pages if the merge is only possible", () => {
    const watch = merged(...QUEUE);
    watch.block().watch(5);
    watch.doubt();

    expect(watch.watch(120)).toContainEqual(expect.stringMatching(/^opened: .*split in two/));
  });
});

it("a merge keeps its time across a reload, and a second one has its own", () => {
  const watch = merged();
  const firstMs = watch.merge?.beganAtMs;
  expect(firstMs).toBe(watch.nowMs - 25_000);
  watch.reload().watch(30);
  expect(watch.merge?.beganAtMs).toBe(firstMs);

  watch.block().watch(600);
  watch.set("cache", "alive", QUEUE).watch(30);
  expect(watch.merge?.beganAtMs).toBe(watch.nowMs - 25_000);
});

describe("a merge with a runbook", () => {
  it("has the next step in its headline", () => {
    const watch = merged();
    watch.runbooks = [runbook(watch, true)];
    watch.block().watch(120);

    expect(watch.headline).toBe("Separating cache and queue. Next: Force-leave");
    expect(watch.problems).toEqual(["pastMerge: queue-1 queue-2"]);
  });

  it("doesn't wait for Mark as Done", () => {
    const watch = merged();
    watch.runbooks = [runbook(watch, false)];
    watch.set("cache", "failed", ["queue-1"]).watch(120);

    expect(watch.problems).toEqual(["pools: queue-1 queue-2"]);
    expect(watch.marks).toEqual(["queue-1: not read"]);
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

it("sides whose names tell nothing have a letter in the headline", () => {
  const { headline } = reportOn(withMerge(poolOf("lan", { dc1: "a-1 a-2 a-3" }), "dc1", "dc1", /3/));
  expect(textOf(headline)).toMatch(/^Pools side A and a-3 have/);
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

it("the cluster's own side comes first, also if the other side's pool has seen the merge first", () => {
  const east = poolOf("lan", { east: "east-s1 east-c1" });
  const merged = poolOf("lan", { cache: "cache-1 cache-2", east: "east-s1 east-c1" });

  const [merge] = knownMergesIn(reportOn(east, withMerge(merged, "cache", "east", /east/)));
  expect(merge?.sides.map(({ name }) => name)).toEqual(["east", "cache"]);
});
