import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import {
  expectedAt,
  firstList,
  nextList,
  type ClusterReading,
} from "../../../../engine/observe/monitor/serverList.ts";
import type { MemberState } from "../../../../engine/view/pool/poolView.ts";
import { LivedIn, named } from "../../judge/livedIn.ts";

/**
 * `a b c:failed`: the servers that a pool lists. Those that are gone have lost their vote, unless they end in `!`.
 * `c:leaves` has left gracefully, and `c:pruned` is no longer listed.
 */
function reading(text: string, more: Partial<ClusterReading> = {}): ClusterReading {
  const all = text.split(" ").map((word) => {
    const [name = "", state = "alive"] = word.replace("!", "").split(":");
    return { name, state, isVoter: state === "alive" || word.endsWith("!") };
  });
  const namesOf = (wanted: string) => all.filter(({ state }) => state === wanted).map(({ name }) => name);
  const servers = all
    .filter(({ state }) => state !== "pruned")
    .map(({ state, ...server }) => ({
      ...server,
      ip: server.name,
      state: state.replace("leaves", "left") as MemberState,
      isDown: state !== "alive",
    }));
  return {
    ...{ datacenter: "fra", size: servers.length, expected: 3, servers, mayBeMerged: false, successors: [] },
    ...{ isHealthy: !text.includes("!"), leftGracefully: namesOf("leaves"), pruned: namesOf("pruned") },
    ...more,
  };
}

/** Each step is a reading, or a number of seconds for which the last one lasts. Returns the size, and who doesn't run. */
function after(first: string | ClusterReading, ...steps: (string | number | ClusterReading)[]): string {
  const readingOf = (step: string | ClusterReading) => (typeof step === "string" ? reading(step) : step);
  let last = readingOf(first);
  let list = firstList(last);
  let nowMs = 0;
  for (const step of steps) {
    nowMs += 1_000 * (typeof step === "number" ? step : 1);
    if (typeof step !== "number") last = readingOf(step);
    list = nextList(list, last, nowMs);
  }
  const gone = list.servers.filter(({ state }) => state !== "running");
  return [list.size, ...gone.map(({ name, state }) => `${name} ${state}`)].join(", ");
}

const FIVE = "a b c d e";

describe("a crashed server", () => {
  it.each([
    ["Consul's Autopilot marks it as left", "a b c d:left e:left"],
    ["Nomad 2's Autopilot drops it from Raft", "a b c d:failed e:failed"],
    ["a restarted agent forgets it", "a b c"],
  ])("of a grown cluster is missed for ten minutes if %s", (_, gone) => {
    expect(after("a b c", FIVE, gone, 599)).toBe("5, d crashed, e crashed");
    expect(after("a b c", FIVE, gone, 600)).toBe("3, d removed, e removed");
  });

  it("begins its ten minutes anew when the rest isn't healthy", () => {
    const unhealthy = reading("a b c", { isHealthy: false });
    expect(after(FIVE, "a b c", 500, unhealthy, "a b c", 500)).toBe("5, d crashed, e crashed");
  });

  it("stays missing if fewer run than `bootstrap_expect`, or an even number", () => {
    expect(after(FIVE, reading("a b c", { expected: 5 }), 3_600)).toBe("5, d crashed, e crashed");
    expect(after(FIVE, "a b c d", 3_600)).toBe("5, e crashed");
  });

  it("is replaced by a new voter once it has lost its own vote", () => {
    expect(after("a b c", "a b c:failed! d")).toBe("3, c crashed");
    expect(after("a b c", "a b c:failed! d", "a b c:failed d")).toBe("3, c replaced");
  });

  it("isn't replaced by a retired server that returns, nor by another cluster's", () => {
    expect(after("a b c", "a b c:leaves d", "a b:left c:left d", "a b:left c d")).toBe("4, b crashed");
    expect(after("a b c", reading("a b x y z", { mayBeMerged: true }), 3_600)).toBe("3, c crashed");
    expect(after("a b c", reading("x y z", { successors: ["x", "y", "z"] }))).toBe(
      "3, a crashed, b crashed, c crashed",
    );
  });

  it("is removed by a prune, unless that leaves two", () => {
    expect(after(FIVE, "a b c d:pruned e:pruned")).toBe("3, d removed, e removed");
    expect(after("a b c", "a b c:pruned", 100 * 3_600)).toBe("3, c crashed");
  });
});

describe("a server that leaves gracefully", () => {
  it("has five minutes to return in a watch, and none in a single check", () => {
    const list = nextList(firstList(reading("a b c")), reading("a b c:leaves"), 0);
    const mayReturn = (nowMs: number) => expectedAt(list, nowMs).servers.some((each) => each.mayBeRestarting);
    expect([299_000, 300_000, Infinity].map(mayReturn)).toEqual([true, false, false]);
  });

  it("gets no more time when the clock is set back", () => {
    const gone = reading("a b c:leaves");
    const list = nextList(nextList(firstList(reading("a b c")), gone, 3_600_000), gone, 0);
    expect(expectedAt(list, 300_000).servers.some((each) => each.mayBeRestarting)).toBe(false);
  });

  it("counts as crashed if it went during a gap in the watch", () => {
    const afterGap = reading("a b c:leaves", { isAfterGap: true });
    expect(after("a b c", afterGap, "a b c:leaves", 60)).toBe("3, c crashed");
    expect(after("a b c", afterGap, "a b c", "a b c:leaves")).toBe("3, c left");
    expect(after("a b c", "a b c:leaves", afterGap)).toBe("3, c left");
  });

  it("stays so for a reader that hasn't seen how it went", () => {
    expect(after("a b c", "a b c:leaves", "a b c:left", "a b")).toBe("3, c left");
  });

  it("is replaced, whether the new one comes first or last", () => {
    expect(after("a b c", "a b c d", "a:leaves b c d")).toBe("3, a removed");
    expect(after("a b c", "a:leaves b c", "a:left b c d")).toBe("3, a replaced");
  });

  it("stays missing if only another cluster's voters make the set odd", () => {
    const merged = reading("a b c:leaves x y z", { mayBeMerged: true, expected: 0 });
    expect(after("a b c", merged, 60)).toBe("3, c left");
  });

  it("is removed once an odd, healthy set remains, whatever `bootstrap_expect` says", () => {
    const three = reading("a b c d:leaves e:left", { expected: 5 });
    expect(after(FIVE, "a b c d e:leaves", three)).toBe("3, d removed, e removed");
  });

  it("stays missing while another server is behind", () => {
    const behind = reading("a b c d e f:leaves", { isHealthy: false });
    expect(after("a b c d e f", behind, 60)).toBe("6, f left");
    expect(after("a b c d e f", behind, "a b c d e f:left")).toBe("5, f removed");
  });

  it("is neither removed nor mistaken for one that has crashed meanwhile", () => {
    expect(after(FIVE, "a b c d:left e:leaves")).toBe("5, d crashed, e left");
    expect(after(FIVE, "a b c d:left e:leaves", "a b c f")).toBe("5, d crashed, e replaced");
  });
});

it("a first list names no server if it can't tell which of two is missing", () => {
  const first = reading("a:left b c:left d", { size: 3 });
  expect(after(first)).toBe("3");
  expect(after(first, "a:left b c d")).toBe("3");
});

describe("a watch", () => {
  const grown = (): LivedIn => {
    const consul = new LivedIn(2);
    consul.watch(1);
    consul.set("alive", "srv-4").watch(1);
    consul.set("alive", "srv-5").watch(1);
    return consul;
  };

  it("alerts once for two of five servers that Autopilot removes at once, and ends that after ten minutes", () => {
    const consul = grown().set("left", ...named("srv", 4, 5));
    expect(consul.watch(9)).toEqual(["opened: Server down: srv-4, srv-5"]);
    expect(consul.watch(3)).toEqual(["ended"]);
  });

  it("still names them after it has restarted, and the agent has forgotten them", () => {
    const consul = grown().set("left", ...named("srv", 4, 5));
    consul.watch(1);
    expect(consul.prune("srv-4", "srv-5").restart().watch(3)).toEqual([]);
    expect(textOf(consul.report.headline)).toBe("Servers srv-4 and srv-5 are down");
  });

  it("gives a server no time to return if it went while the watch was frozen", () => {
    const alertsAfter = (frozenS: number): string[] => {
      const consul = new LivedIn(2);
      consul.watch(1);
      // The first answer after the gap is from before it.
      consul.freeze(frozenS).watch(1 / 6);
      return consul.leave("srv-3").watch(2);
    };
    expect(alertsAfter(0)).toEqual([]);
    expect(alertsAfter(104)).toEqual(["opened: Server down: srv-3"]);
  });

  it("ends the alert for a crash while another server restarts as planned", () => {
    const consul = new LivedIn(2);
    consul.watch(1);
    expect(consul.set("failed", "srv-2").watch(1)).toEqual(["opened: Server down: srv-2"]);
    expect(consul.set("alive", "srv-2").leave("srv-3").watch(2)).toEqual(["ended"]);
  });

  it("never names a replaced server as down", () => {
    const consul = new LivedIn(2);
    consul.watch(1);
    consul.set("left", "srv-2").set("alive", "srv-4").watch(3);
    expect(consul.set("left", "srv-3").restart().watch(1)).toEqual(["opened: Server down: srv-3"]);
  });
});

it.each([
  [3, "3"],
  [1, "2"],
])("a list that begins with two servers that expect %i has the size %s", (expected, size) => {
  expect(after(reading("a b", { expected }), 3_600)).toBe(size);
});
