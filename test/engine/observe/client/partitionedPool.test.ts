/** A guest that still reaches both sides of a cut shows one side, and keeps apart what the other one says. */
import { describe, expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { handleGuestEvent } from "../../../../engine/observe/client/guest/guestEvents.ts";
import { memberRow, stateOf, type PoolInfo } from "../../../../engine/view/pool/poolView.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};
const NAMES = ["a1", "a2", "b1", "b2"];
const addressOf = (name: string): string => `10.${name.startsWith("a") ? 1 : 2}.0.${name.slice(1)}`;

class Pool {
  readonly observer = new Observer(INFO);
  /** The addresses whose lists it has asked for. */
  readonly wanted: string[] = [];
  private nowMs = 0;

  constructor() {
    this.observer.partition.onListWanted = (address) => this.wanted.push(address);
  }

  /** The member's whole list; those in `dead` are dead in it. */
  answers(from: string, dead: readonly string[], as: PushPullNode["state"] = "dead"): this {
    const nodes = NAMES.map((name): PushPullNode => {
      const state = dead.includes(name) ? as : "alive";
      const place = { ip: addressOf(name), port: 7946, meta: new Uint8Array(0) };
      return { name, ...place, incarnation: 1, state, versions: [1, 5, 2, 2, 5, 4] };
    });
    const rows = decodePushPullColumns(
      encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) }),
    );
    if (!rows.ok) throw new Error(rows.error.message);
    this.observer.handleState((this.nowMs += 1_000), `${addressOf(from)}:7946`, rows.value, undefined);
    return this;
  }

  /** A list of `from` in which only `name` is suspect. */
  suspects(from: string, name: string): this {
    return this.answers(from, [name], "suspect");
  }

  /** `a1 alive, …`. */
  get shown(): string {
    const view = this.observer.viewBuilder.snapshot(this.nowMs);
    return NAMES.map((_, id) => memberRow(view, id))
      .map(({ name, state }) => `${name} ${state}`)
      .join(", ");
  }

  /** What one member's own list says about another member. */
  said(by: string, of: string): string {
    const view = this.observer.viewBuilder.snapshot(this.nowMs);
    const reporter = view.reporters.find(({ address }) => address === `${addressOf(by)}:7946`);
    return stateOf(reporter?.states[NAMES.indexOf(of)]);
  }
}

const CUT = "a1 alive, a2 alive, b1 failed, b2 failed";

it("shows the side of the first member that answered, whoever speaks last", () => {
  const pool = new Pool().answers("a1", []).answers("b1", []);
  pool.answers("a1", ["b1", "b2"]).answers("b1", ["a1", "a2"]);
  expect(pool.shown).toBe(CUT);
  expect([pool.said("a2", "b1"), pool.said("a1", "b1"), pool.said("b1", "a1")]).toEqual([
    "unknown",
    "failed",
    "failed",
  ]);
});

describe("a failure that the followed member hasn't heard of", () => {
  const WELL = "a1 alive, a2 alive, b1 alive, b2 alive";
  const FAILED = "a1 alive, a2 failed, b1 alive, b2 alive";

  /** b1 has given up on a2, and says so by gossip. */
  function afterGossip(from = "b1", node = "a2"): Pool {
    const pool = new Pool().answers("a1", []).answers("b1", []);
    pool.observer.viewBuilder.takeEvents();
    pool.observer.handleGossip(2_000, `${addressOf(from)}:7946`, {
      kind: "dead",
      node,
      from: "b1",
      incarnation: 1,
    });
    return pool;
  }

  it("isn't shown, however many others list it, and has that member read until it answers", () => {
    const pool = new Pool().answers("a1", []).answers("b1", ["a2"]).answers("b2", ["a2"]);
    expect([pool.shown, pool.wanted]).toEqual([WELL, ["10.1.0.1:7946", "10.1.0.1:7946"]]);
    expect(pool.answers("a1", []).answers("a2", []).wanted).toHaveLength(2);
  });

  it("leaves no event if it was the other side's", () => {
    const pool = afterGossip().answers("b1", ["a1", "a2"]).answers("a1", ["b1", "b2"]);
    expect(pool.shown).toBe(CUT);
    expect(pool.observer.viewBuilder.takeEvents().map(({ member }) => member)).toEqual(["b1", "b2"]);
  });

  it.each(["suspect", "dead"] as const)(
    "counts, with its accuser, once that member lists it as %s",
    (state) => {
      const pool = afterGossip();
      expect(pool.shown).toBe(WELL);
      expect(pool.answers("a1", ["a2"], state).observer.viewBuilder.takeEvents()).toMatchObject([
        { kind: "memberFailed", member: "a2", by: "b1", isAccusation: true },
      ]);
    },
  );

  it("counts at once if that member passes it on, or has the suspicion", () => {
    expect(afterGossip("a1").shown).toBe(FAILED);
    expect(new Pool().suspects("a1", "a2").answers("b1", ["a2"]).shown).toBe(FAILED);
  });

  it("waits if that member's suspicion was an earlier one", () => {
    const pool = new Pool().suspects("a1", "a2");
    pool.observer.handleGossip(2_000, "10.2.0.1:7946", {
      kind: "dead",
      node: "a2",
      from: "b1",
      incarnation: 2,
    });
    expect(pool.shown).toBe("a1 alive, a2 suspect, b1 alive, b2 alive");
  });

  it("counts once that member no longer answers", () => {
    const pool = afterGossip();
    pool.observer.reporterFailed(3_000, "10.1.0.1:7946", { kind: "noListener", message: "", advice: "" });
    expect(pool.shown).toBe(FAILED);
  });

  it("is that member's own, and counts once it misses a ping of ours", () => {
    const pool = afterGossip("b1", "a1");
    pool.observer.handleProbe(3_000, "a1", { over: "udp", outcome: "answered" });
    expect(pool.shown).toBe(WELL);
    pool.observer.handleProbe(4_000, "a1", { over: "udp", outcome: "silent" });
    expect(pool.shown).toBe("a1 failed, a2 alive, b1 alive, b2 alive");
  });
});

it("has the followed member read when another lists it as failed, until its own list shows the cut", () => {
  const pool = new Pool().answers("a1", []).answers("b1", []).answers("b1", ["a1"]);
  expect(pool.wanted).toEqual(["10.1.0.1:7946"]);
  expect(pool.answers("a1", ["b1"]).answers("b1", ["a1"]).wanted).toHaveLength(1);
});

it("takes back a failure that counted while it followed a member of the other side, and invents no join", () => {
  const pool = new Pool().answers("a1", []);
  const silent = { kind: "noListener", message: "", advice: "" } as const;
  pool.observer.reporterFailed(1, "10.1.0.1:7946", silent);
  pool.answers("b1", ["a2"]).observer.reporterFailed(2_000, "10.2.0.1:7946", silent);
  expect(pool.shown).toBe("a1 alive, a2 failed, b1 alive, b2 alive");
  pool.observer.viewBuilder.takeEvents();

  expect(pool.answers("a1", []).answers("b1", ["a1", "a2"]).answers("a1", ["b1", "b2"]).shown).toBe(CUT);
  const events = pool.observer.viewBuilder.takeEvents().filter(({ member }) => member === "a2");
  expect(events.map(({ kind }) => kind)).toEqual(["memberCorrected"]);
});

it("takes a member that another list has as left for gone only once the followed member agrees", () => {
  const pool = new Pool().answers("a1", []).answers("b1", []).answers("b1", ["a2"], "left");
  expect(pool.shown).toBe("a1 alive, a2 alive, b1 alive, b2 alive");
  expect(pool.answers("a1", ["b1", "b2"]).shown).toBe(CUT);

  expect(pool.answers("a1", ["a2"], "left").shown).toContain("a2 left");
});

it.each([
  ["b1", "a2 alive"],
  ["a1", "a2 leaving"],
])("after a force-leave of a2 that %s gossips behind the cut, it shows %s", (by, shown) => {
  const pool = new Pool().answers("a1", []).answers("b1", []).answers("a1", ["b1", "b2"]);
  const intent = { kind: "leave", node: "a2", time: 9, prune: false } as const;
  handleGuestEvent(pool.observer, 9_000, { kind: "leave", from: `${addressOf(by)}:7946`, intent });
  expect(pool.shown).toContain(shown);
});

it("shows a restarted member as joined, even if it answers before the others list it", () => {
  const pool = new Pool().answers("a1", []).answers("b2", []).answers("a1", ["b2"]).answers("a2", ["b2"]);
  pool.observer.viewBuilder.takeEvents();
  const events = pool.answers("b2", []).answers("a1", []).observer.viewBuilder.takeEvents();
  expect(events.map(({ kind, member }) => [kind, member])).toEqual([["memberJoined", "b2"]]);
});

it("reports a split once both sides have answered, and blames no member", () => {
  const pool = new Pool().answers("a1", []).answers("b1", ["a1", "a2"]);
  pool.answers("a1", ["b1", "b2"]).answers("b1", ["a1", "a2"]).answers("a1", ["b1", "b2"]);
  expect(pool.observer.viewBuilder.get("findings")).toMatchObject([{ kind: "split", members: [] }]);
});

it("reports no suspicion that it didn't see before a failure", () => {
  const pool = new Pool().answers("a1", []);
  pool.observer.viewBuilder.takeEvents();
  const events = pool.answers("a1", ["b2"]).observer.viewBuilder.takeEvents();
  expect(events.map(({ kind, member }) => [kind, member])).toEqual([["memberFailed", "b2"]]);
});

it("reports each risen incarnation, and tells the accuser from the reporter", () => {
  const { observer } = new Pool().answers("a1", []);
  const by = `${addressOf("a1")}:7946`;
  observer.viewBuilder.takeEvents();
  const identity = { ip: addressOf("a2"), port: 7946, meta: new Uint8Array(0), versions: undefined };
  observer.handleGossip(2_000, by, { kind: "alive", node: "a2", incarnation: 2, ...identity });
  observer.handleGossip(3_000, by, { kind: "suspect", node: "a2", incarnation: 2, from: "b1" });
  observer.handleGossip(4_000, by, { kind: "suspect", node: "a2", incarnation: 3, from: "b2" });
  expect(
    observer.viewBuilder.takeEvents().map((event) => [event.kind, event.by, event.isAccusation]),
  ).toEqual([
    ["memberUpdated", by, undefined],
    ["memberSuspected", "b1", true],
    ["memberRefuted", by, undefined],
    ["memberSuspected", "b2", true],
  ]);
});

it("takes back a suspicion too, but not one of its own side", () => {
  const pool = new Pool().answers("a1", []).answers("b1", []);
  for (const [from, node] of [
    ["b1", "a2"],
    ["a1", "b2"],
  ] as const)
    pool.observer.handleGossip(2_000, `${addressOf("a1")}:7946`, {
      kind: "suspect",
      from,
      node,
      incarnation: 1,
    });
  expect(pool.shown).toBe("a1 alive, a2 suspect, b1 alive, b2 suspect");
  expect(pool.answers("b1", ["a1"]).answers("a1", ["b1"]).shown).toBe(
    "a1 alive, a2 alive, b1 failed, b2 suspect",
  );
});

it("takes back no suspicion that its own side just hasn't heard of yet", () => {
  const { observer } = new Pool()
    .answers("a1", [])
    .answers("b1", ["a1"])
    .suspects("a2", "b2")
    .answers("a1", []);
  expect(observer.viewBuilder.takeEvents().at(-1)).toMatchObject({ kind: "memberSuspected", member: "b2" });
});

it("goes on with another member's view when the first one no longer answers", () => {
  const pool = new Pool().answers("a1", []).answers("a2", []);
  const problem = { kind: "noListener", message: "gone", advice: "" } as const;
  pool.observer.reporterFailed(1, `${addressOf("a1")}:7946`, problem);
  expect(pool.answers("a2", ["a1"]).shown).toBe("a1 failed, a2 alive, b1 alive, b2 alive");
});

it("gives up the view of the member that took over, once that one is cut off from all others", () => {
  const pool = new Pool().answers("a1", []);
  pool.observer.reporterFailed(1, `${addressOf("a1")}:7946`, { kind: "noListener", message: "", advice: "" });
  pool.answers("a2", []).answers("a2", ["a1", "b1", "b2"]);
  pool.answers("a1", ["a2"]).answers("b1", ["a2"]).answers("b2", ["a2"]);
  expect(pool.shown).toBe("a1 alive, a2 failed, b1 alive, b2 alive");
});

it("names the member whose side is shown, if it alone sees nothing wrong", () => {
  const pool = new Pool().answers("a1", []);
  const findingsAfter = (rounds: number): string[] => {
    for (let round = 0; round < rounds; round += 1)
      pool.answers("a2", ["a1"]).answers("b1", ["a1"], "left").answers("a1", []);
    return pool.observer.viewBuilder.get("findings").map(({ id }) => id);
  };
  expect([findingsAfter(5), findingsAfter(5)]).toEqual([[], ["cutOff:a1"]]);
});

it("takes no list from while a member was down as a sign that it is cut off", () => {
  const pool = new Pool().answers("a1", []).answers("b2", []);
  for (let round = 0; round < 10; round += 1)
    pool.answers("a1", ["b2"], "left").answers("a2", ["b2"], "left");
  for (let times = 0; times < 10; times += 1) pool.answers("b2", []);
  expect(pool.observer.viewBuilder.get("findings").map(({ id }) => id)).toEqual([]);
});
