import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { Roster } from "../../../../engine/remediate/firewall/roster.ts";
import type { RosterMember } from "../../../../engine/diagnose/evidence/member.ts";
import { clusterSides, splitMembers, type SideKey } from "../../../../engine/diagnose/census/sides.ts";
import {
  LEAVE_DEFAULTS,
  planForceLeave,
  type AgentList,
  type LeaveOptions,
  type LeavePlan,
} from "../../../../engine/remediate/forceLeave/leavePlan.ts";
import { MEMBER_STATES, type MemberState } from "../../../../engine/view/pool/poolView.ts";
import { member, roster, type MemberPart } from "../firewall/rosters.ts";

const ofA = (id: number, part: MemberPart = {}): RosterMember =>
  member({ id, name: `a${id}`, ip: `10.1.0.${id}`, datacenter: "dc1", ...part });
const ofB = (id: number, part: MemberPart = {}): RosterMember =>
  member({ id, name: `b${id}`, ip: `10.2.0.${id}`, datacenter: "dc2", state: "failed", ...part });

function plan(of: Roster, options: Partial<LeaveOptions> = {}): LeavePlan {
  const split = splitMembers(of.members, clusterSides(["dc1"], ["dc2"]));
  return planForceLeave(of, split, { a: "dc1", b: "dc2" }, { ...LEAVE_DEFAULTS, ...options });
}

/** Side A first. */
const setsOf = ({ sets }: LeavePlan) => sets.toSorted((one, other) => (one.on < other.on ? -1 : 1));
const names = (of: LeavePlan) => setsOf(of).map(({ targets }) => targets.map(({ name }) => name));
const reasons = (of: LeavePlan) =>
  setsOf(of).flatMap(({ refused }) => refused.map(({ name, reason }) => `${name}: ${textOf(reason)}`));
const serf = { kind: "serf" } as const;

it.each(["memberlist", "ring"] as const)("forces nobody out of a pool of kind %s", (kind) => {
  expect(names(plan(roster([ofA(1), ofB(3)], { kind })))).toEqual([[], []]);
});

describe("whom to force out", () => {
  it("after a cut that one side's list shows: each side's failed foreigners, on both sides", () => {
    const result = plan(roster([ofA(1), ofA(2), ofB(3), ofB(4)], serf));
    expect(names(result)).toEqual([
      ["b3", "b4"],
      ["a1", "a2"],
    ]);
    expect(result.settleSeconds).toBe(30);
    expect(result.notes).toEqual([
      "No agent of dc2 was read when this was generated, so only the script itself checks the names for that side.",
    ]);
  });

  it("on the larger side first, which is the first to show the others as failed", () => {
    const result = plan(roster([ofA(1), ofB(2), ofB(3)], serf));
    expect(result.sets.map(({ on, ownCount, otherCount }) => [on, ownCount, otherCount])).toEqual([
      ["b", 2, 1],
      ["a", 1, 2],
    ]);
  });

  it("nobody while the two sides still hear each other", () => {
    const result = plan(roster([ofA(1), ofB(2, { state: "alive" })], serf));
    expect(names(result)).toEqual([[], []]);
    expect(reasons(result)).toEqual(["b2: it is still alive", "a1: it is still alive"]);
  });

  it("not the one that an agent of that side still hears, whatever the others say", () => {
    const list = (side: SideKey, states: Record<number, MemberState>): AgentList => ({
      side,
      stateOf: (id) => states[id],
    });
    const lists = [
      list("a", { 1: "alive", 3: "failed", 4: "failed" }),
      list("a", { 1: "alive", 3: "failed", 4: "suspect" }),
      list("b", { 1: "failed", 3: "alive", 4: "alive" }),
    ];
    const result = plan(roster([ofA(1), ofB(3), ofB(4)], serf), { lists });
    expect(names(result)).toEqual([["b3"], ["a1"]]);
    expect(reasons(result)).toEqual(["b4: it is only suspected"]);
  });

  it("on an agent that hears another own member, of those that have not left", () => {
    const left = ofA(2, { state: "left" });
    expect(plan(roster([ofA(1), left, ofB(3)], serf)).sets.map(({ ownCount }) => ownCount)).toEqual([1, 1]);
  });

  it("no name that means two members, with advice", () => {
    const result = plan(roster([ofA(1, { name: "web" }), ofA(5), ofB(3, { name: "web" }), ofB(4)], serf));
    expect(names(result)).toEqual([["b4"], ["a5"]]);
    expect(reasons(result)[0]).toBe("web: this name means more than one member");
  });

  it("once, who has a line for each of its addresses, unless the lines are on different sides", () => {
    const lines = [
      ofB(3, { name: "web" }),
      ofB(4, { name: "web", ip: "fd00:2::3" }),
      ofB(5, { name: "web" }),
    ];
    expect(names(plan(roster([ofA(1), ...lines], serf)))).toEqual([["web"], ["a1"]]);
    const apart = [ofA(1), ofA(3, { name: "web" }), ofB(4, { name: "web", ip: "fd00:2::3" })];
    expect(names(plan(roster(apart, serf)))).toEqual([[], ["a1"]]);
  });

  it("neither x nor x.dc where both are in the list", () => {
    const result = plan(roster([ofA(1, { name: "x" }), ofB(2, { name: "x.dc2" }), ofB(3)], serf));
    expect(names(result)).toEqual([["b3"], []]);
  });

  it("no name that a table of members can't show", () => {
    const odd = ["a b", "x|failed", "line\nbreak", "", "tab\t"].map((name, index) =>
      ofB(10 + index, { name }),
    );
    expect(names(plan(roster([ofA(1), ...odd], serf)))[0]).toEqual([]);
  });

  it("nobody at all where LAN and WAN are mingled", () => {
    const server = { isServer: true, state: "failed" } as const;
    const lanWanMerge = [
      ofA(1, { ...server, name: "s1" }),
      ofA(2, { ...server, name: "s1.dc1", ip: "10.1.0.1", port: 8302 }),
      ofB(3),
    ];
    const result = plan(roster(lanWanMerge));
    expect(names(result)).toEqual([[], []]);
    expect(reasons(result)[0]).toContain("have merged");
  });

  it.each([
    { builds: ["1.11.0", "1.12.0"], isAllowed: true },
    { builds: ["1.20.1+ent", "2.0.0-beta1"], isAllowed: true },
    { builds: ["1.12.0", "1.8.7"], isAllowed: false },
    { builds: ["1.12.0", ""], isAllowed: false },
    { builds: ["1.10.12", "1.13.0"], isAllowed: false },
  ])(
    "from a WAN pool only where every server knows -wan: $builds",
    ({ builds: [first = "", second = ""], isAllowed }) => {
      const server = { isServer: true, port: 8302 };
      const wan = roster(
        [
          ofA(1, { ...server, name: "s1.dc1", build: first }),
          ofB(2, { ...server, name: "s2.dc2", build: second }),
        ],
        { plane: "wan" },
      );
      const result = plan(wan);
      expect(names(result)).toEqual(isAllowed ? [["s2.dc2"], ["s1.dc1"]] : [[], []]);
      expect(result.settleSeconds).toBe(60);
    },
  );

  it("by the admin partition that the clients name, and nobody from the lists of two partitions", () => {
    const partition = "team-a";
    const one = plan(roster([ofA(1, { partition }), ofB(2, { isServer: true }), ofB(3, { partition })]));
    expect([one.partition, names(one)]).toEqual(["team-a", [["b2", "b3"], ["a1"]]]);
    expect(one.notes[0]).toContain("not tested");
    const two = plan(roster([ofA(1, { partition }), ofB(3, { partition: "team-b" })]));
    expect(reasons(two)[0]).toContain("several admin partitions");
    expect(plan(roster([ofA(1), ofB(3)])).partition).toBe("");
  });

  it("pruned only where the lists of all agents show it as left", () => {
    const lists: AgentList[] = [
      { side: "a", stateOf: (id) => (id === 3 ? "left" : id === 4 ? "failed" : "alive") },
      { side: "b", stateOf: (id) => (id === 3 ? "left" : id === 1 ? "failed" : "left") },
    ];
    const of = roster([ofA(1), ofB(3), ofB(4)], serf);
    const pruned = (options: Partial<LeaveOptions>) =>
      setsOf(plan(of, { lists, ...options }))[0]?.targets.map(({ prune }) => prune);
    expect(pruned({ prune: true, listsAreComplete: true })).toEqual([true, false]);
    expect(pruned({ prune: true })).toEqual([false, false]);
    expect(pruned({ listsAreComplete: true })).toEqual([false, false]);
  });

  it("never an own member, and never one that any list of the side calls heard", async () => {
    const someMembers = fc.array(fc.record({ isA: fc.boolean(), state: fc.constantFrom(...MEMBER_STATES) }), {
      minLength: 2,
      maxLength: 12,
    });
    const someLists = fc.array(
      fc.record({
        side: fc.constantFrom("a" as const, "b" as const),
        states: fc.array(fc.constantFrom(...MEMBER_STATES), { minLength: 12, maxLength: 12 }),
      }),
      { maxLength: 4 },
    );
    await fc.assert(
      fc.property(someMembers, someLists, (members, said) => {
        const all = members.map(({ isA, state }, id) => (isA ? ofA(id, { state }) : ofB(id, { state })));
        const lists = said.map(({ side, states }) => ({ side, stateOf: (id: number) => states[id] }));
        for (const { on, targets } of plan(roster(all, serf), { lists }).sets) {
          for (const { name } of targets) {
            expect(name.startsWith(on)).toBe(false);
            const id = Number(name.slice(1));
            for (const list of lists.filter(({ side }) => side === on)) {
              expect(["failed", "left", "reaped"]).toContain(list.stateOf(id));
            }
          }
        }
      }),
    );
  });
});
