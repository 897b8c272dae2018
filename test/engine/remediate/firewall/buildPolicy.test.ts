import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatCidr } from "../../../../engine/base/address.ts";
import { textOf } from "../../../../engine/base/message.ts";
import { ALL_READ } from "../../../../engine/diagnose/evidence/evidence.ts";
import { copyRaft } from "../../../../engine/diagnose/steps/steps.ts";
import type { Roster } from "../../../../engine/remediate/firewall/roster.ts";
import type { RosterMember } from "../../../../engine/diagnose/evidence/member.ts";
import { buildPolicy, CAREFUL } from "../../../../engine/remediate/firewall/buildPolicy.ts";
import { GOSSIP_ONLY, trafficText } from "../../../../engine/remediate/firewall/ports.ts";
import { assign, clusterSides, membersAgainstRest } from "../../../../engine/diagnose/census/sides.ts";
import { droppedBy, type Policy, type PolicyOptions } from "../../../../engine/remediate/firewall/policy.ts";
import { roster, member, mergedRoster, someRoster, someIp } from "./rosters.ts";

const SIDES = clusterSides(["dc1"], ["dc2"]);

function policyOf(of: Roster, options: Partial<PolicyOptions> = {}, sides = SIDES): Policy {
  const policy = buildPolicy(of, sides, { ...CAREFUL, ...options });
  if (!policy.ok) throw new Error(textOf(policy.error.message));
  return policy.value;
}

function refusal(of: Roster, sides = SIDES): unknown {
  const policy = buildPolicy(of, sides, CAREFUL);
  return policy.ok
    ? undefined
    : { kind: policy.error.kind, members: policy.error.members.map(({ name }) => name) };
}

it("writes no rules from a list that was cut at our limit", () => {
  const exceededLimit = { kind: "tooLarge", message: "The limit is 4 members.", advice: "" } as const;
  expect(refusal({ ...mergedRoster(), exceededLimit })).toEqual({ kind: "cutList", members: [] });
});

describe("a cut between two datacenters", () => {
  it("drops on each side what the other side's addresses send to this side's own gossip ports", () => {
    const shown = policyOf(mergedRoster()).statements.map(({ on, from, traffic }) => ({
      on,
      from: from.map(formatCidr).join(" "),
      to: trafficText(traffic),
    }));
    expect(shown).toEqual([
      { on: "a", from: "10.2.0.10/31", to: "tcp+udp to port 8301" },
      { on: "a", from: "fd00:2::6/128", to: "tcp+udp to port 8301" },
      { on: "b", from: "10.1.0.10/31 10.1.0.12/32", to: "tcp+udp to port 8301, 8311" },
      { on: "b", from: "fd00:1::6/128", to: "tcp+udp to port 8301, 8311" },
    ]);
  });

  it("leaves the WAN edge between the servers open, and their RPC, unless more was chosen", () => {
    const wan = { at: "a", from: "10.2.0.10", protocol: "udp", port: 8302 } as const;
    const rpc = { at: "a", from: "10.2.0.10", protocol: "tcp", port: 8300 } as const;
    const careful = policyOf(mergedRoster());
    expect([droppedBy(careful, wan), droppedBy(careful, rpc)]).toEqual([undefined, undefined]);
    const wide = policyOf(mergedRoster(), { ports: { wan: true, serverRpc: true, everything: false } });
    expect(droppedBy(wide, wan)?.reason).toBe("WAN gossip of dc2 must not reach dc1.");
    expect(droppedBy(wide, rpc)?.reason).toBe("Server RPC of dc2 must not reach dc1.");
    expect(droppedBy(wide, { ...rpc, protocol: "udp" })).toBeUndefined();
  });

  it("drops everything between the two sides only when whole addresses were chosen, and says what that costs", () => {
    const ports = { ...GOSSIP_ONLY, everything: true };
    const ssh = { at: "a", from: "10.2.0.10", protocol: "tcp", port: 22 } as const;
    expect(droppedBy(policyOf(mergedRoster()), ssh)).toBeUndefined();
    const whole = policyOf(mergedRoster(), { ports, observerIps: ["10.2.0.11"] });
    expect(droppedBy(whole, ssh)?.reason).toBe("No packet of dc2 may reach dc1.");
    expect(droppedBy(whole, { ...ssh, from: "10.2.0.99" })).toBeUndefined();
    const warnings = whole.warnings.join("\n");
    expect(warnings).toMatch(/lose every connection to each other, including SSH.*WAN federation/);
    expect(warnings).toContain(
      "The address of your machine, 10.2.0.11, is in dc2: you lose SSH to the hosts of dc1",
    );
  });

  it("never drops what a side sends to itself, and always what crosses to a member's own port", async () => {
    await fc.assert(
      fc.property(someRoster, (random) => {
        const policy = policyOf(random);
        const side = (datacenter: string) => (datacenter === "dc1" ? "a" : "b");
        for (const to of random.members) {
          for (const from of random.members) {
            const packet = {
              at: side(to.agent.datacenter),
              from: from.ip,
              protocol: "udp",
              port: to.port,
            } as const;
            const isOwn = from.agent.datacenter === to.agent.datacenter;
            const isSameFamily = from.ip.includes(":") === to.ip.includes(":");
            if (isOwn) expect(droppedBy(policy, packet)).toBeUndefined();
            else if (isSameFamily) expect(droppedBy(policy, packet)).toBeDefined();
          }
        }
      }),
    );
  });

  it("never drops what comes from an address of nobody in the pool", async () => {
    await fc.assert(
      fc.property(someRoster, someIp, fc.constantFrom("a" as const, "b" as const), (random, from, at) => {
        fc.pre(!random.members.some(({ ip }) => ip === from));
        for (const port of [8301, 7946]) {
          expect(droppedBy(policyOf(random), { at, from, protocol: "tcp", port })).toBeUndefined();
        }
      }),
    );
  });

  it("keeps its name when members come and go, and tells the versions apart", () => {
    const before = policyOf(mergedRoster());
    const after = policyOf({ ...mergedRoster(), members: mergedRoster().members.slice(0, 6) });
    expect(after.id).toBe(before.id);
    expect(after.revision).not.toBe(before.revision);
    expect(before.id).toMatch(/^[a-z][a-z0-9_]{0,16}$/);
  });

  it("is one version in whatever order a pool lists its members", async () => {
    await fc.assert(
      fc.property(someRoster, (random) => {
        const turned = { ...random, members: random.members.toReversed() };
        expect(policyOf(turned).revision).toBe(policyOf(random).revision);
      }),
    );
  });
});

describe("a cut is refused, and nothing guessed,", () => {
  it("while a member has no side", () => {
    const odd = member({ id: 7, name: "odd", ip: "10.3.0.1" });
    const third = member({ id: 8, name: "third", ip: "10.3.0.2", datacenter: "dc3" });
    const all = roster([...mergedRoster().members, odd, third]);
    expect(refusal(all)).toEqual({ kind: "unassigned", members: ["odd", "third"] });
    expect(refusal(all, assign(assign(SIDES, [7], "b"), [8], "apart"))).toBeUndefined();
    expect(policyOf(all, {}, assign(assign(SIDES, [7], "b"), [8], "apart")).warnings.join()).toContain(
      "third is on neither side, as you chose",
    );
  });

  it("when one address is on both sides", () => {
    const twin = member({ id: 7, name: "old-web", ip: "10.1.0.11", datacenter: "dc2", state: "left" });
    expect(refusal(roster([...mergedRoster().members, twin]))).toEqual({
      kind: "sharedAddress",
      members: ["old-web"],
    });
  });

  it("when LAN and WAN of one datacenter are mingled, since that would take servers out of Raft", () => {
    const lanWanMerge = member({
      id: 7,
      name: "srv-1.dc1",
      ip: "10.1.0.10",
      datacenter: "dc1",
      port: 8302,
      isServer: true,
    });
    expect(refusal(roster([...mergedRoster().members, lanWanMerge]))).toEqual({
      kind: "lanWanMerge",
      members: ["srv-1.dc1"],
    });
  });

  it("when a side is empty", () => {
    expect(refusal(mergedRoster(), clusterSides(["dc1"], ["dc9"]))).toEqual({
      kind: "unassigned",
      members: ["srv-9", "edge-1", "edge-6"],
    });
    expect(refusal(mergedRoster(), { ...clusterSides(["dc1"], ["dc9"]), rest: "a" })).toEqual({
      kind: "emptySide",
      members: [],
    });
  });

  it("when the sides have no address family in common", () => {
    const apart = [
      member({ id: 0, name: "four", ip: "10.1.0.1", datacenter: "dc1" }),
      member({ id: 1, name: "six", ip: "fd00::1", datacenter: "dc2" }),
    ];
    expect(refusal(roster(apart))).toEqual({ kind: "noCommonFamily", members: [] });
  });

  it("when somebody put members on both sides, until they are assigned again", () => {
    const both = { ...SIDES, a: { ...SIDES.a, members: [1] }, b: { ...SIDES.b, members: [1] } };
    expect(refusal(mergedRoster(), both)).toEqual({ kind: "contested", members: ["web-1"] });
    expect(refusal(mergedRoster(), assign(both, [1], "a"))).toBeUndefined();
  });
});

describe("a warning is given", () => {
  it("when members of the sides advertise different families, until both addresses of each are known", () => {
    const [four, six, own] = [
      member({ id: 0, name: "four", ip: "10.1.0.1", datacenter: "dc1" }),
      member({ id: 1, name: "six", ip: "fd00:2::1", datacenter: "dc2" }),
      member({ id: 2, name: "four-2", ip: "10.2.0.1", datacenter: "dc2" }),
    ];
    const warnings = (...more: RosterMember[]): string =>
      policyOf(roster([four, six, own, ...more])).warnings.join();
    expect(warnings()).toContain("advertise only IPv6 (four, six)");
    const others = [
      { ...four, id: 3, ip: "fd00:1::1" },
      { ...six, id: 4, ip: "10.2.0.9" },
    ];
    expect(warnings(...others)).toBe("");
  });

  it("when a name stands at two addresses of one family, which may be two machines", () => {
    const moved = member({ id: 9, name: "web-1", ip: "10.1.0.99", datacenter: "dc1" });
    const { warnings } = policyOf(roster([...mergedRoster().members, moved]));
    expect(warnings.join()).toContain("web-1 of dc1 is listed at 10.1.0.11 and 10.1.0.99");
  });

  it("when the asking machine stands in a side", () => {
    const { warnings } = policyOf(mergedRoster(), { observerIps: ["10.2.0.11", "10.9.0.1"] });
    expect(warnings).toContain(
      "The address of your machine, 10.2.0.11, is in dc2: what you send to the gossip ports of dc1 is dropped too. SSH still works.",
    );
  });

  it("when the list of members was filtered, before all others", () => {
    const { warnings } = policyOf({ ...mergedRoster(), isPartial: true });
    expect(warnings[0]).toContain("A single missing member keeps the pools connected");
  });

  it("when members of one side share an address", () => {
    const shared = ["x", "y"].map((name, index) =>
      member({ id: 7 + index, name, ip: "10.2.0.99", datacenter: "dc2" }),
    );
    expect(policyOf(roster([...mergedRoster().members, ...shared])).warnings.join()).toContain(
      "2 members of dc2 share 10.2.0.99 (x, y)",
    );
  });

  it("when a WAN pool is cut: that un-federates", () => {
    expect(policyOf({ ...mergedRoster(), plane: "wan" }).warnings[0]).toContain(
      "end the federation of the two datacenters",
    );
  });

  it("in Nomad's words for its servers", () => {
    const server = { isServer: true, port: 4648, rpcPort: 4647 };
    const regions = (...names: readonly string[]): Roster =>
      roster(
        names.map((datacenter, id) =>
          member({ ...server, id, name: `s${id}.${datacenter}`, ip: `10.${id}.0.1`, datacenter }),
        ),
        { kind: "nomad", plane: "wan" },
      );
    const sides = membersAgainstRest("these", [1]);
    expect(policyOf(regions("eu", "us"), {}, sides).warnings).toEqual([
      expect.stringContaining("end the federation of the two regions"),
    ]);
    expect(refusal(regions("global", "global"), sides)).toMatchObject({ kind: "raftUnread" });
  });

  it("when a LAN port of some is the WAN port of others", () => {
    const odd = member({ id: 7, name: "odd", ip: "10.1.0.77", datacenter: "dc1", port: 8302 });
    expect(policyOf(roster([...mergedRoster().members, odd])).warnings.join()).toContain(
      "block WAN gossip to srv-1",
    );
  });
});

describe.each([{}, { serverRpc: true }, { everything: true }])(
  "servers of one datacenter name, ports %j",
  (more) => {
    const servers = [1, 2].map((id) =>
      member({ id, name: `s${id}`, ip: `10.${id}.0.1`, datacenter: "dc1", isServer: true, rpcPort: 8300 }),
    );
    const raftOf = (...ids: number[]) => ({
      from: "peers.txt",
      peers: ids.map((id) => ({
        id: "",
        node: `s${id}`,
        address: `10.${id}.0.1:8300`,
        voter: true,
        leader: false,
      })),
      coverage: ALL_READ,
    });
    const damaged = {
      ...raftOf(2),
      coverage: { ...ALL_READ, unread: [{ from: "peers.txt", line: 3, text: "s1" }] },
    };
    const build = (raft: NonNullable<Roster["raft"]>, isRaftChecked: boolean) =>
      buildPolicy(roster(servers, { raft }), membersAgainstRest("these", [2]), {
        ...CAREFUL,
        ports: { ...GOSSIP_ONLY, ...more },
        isRaftChecked,
      });

    it.each([
      ["wasn't read", [], false, "raftUnread"],
      ["was read on one side", [raftOf(1)], false, "raftUnread"],
      ["has a row that wasn't understood", [raftOf(1), damaged], false, "raftUnread"],
      ["has a peer of neither side", [raftOf(1, 3), raftOf(2)], false, "raftUnread"],
      ["has both", [raftOf(1, 2)], false, "raftHoldsBoth"],
      ["has both, whatever the user says", [raftOf(1, 2)], true, "raftHoldsBoth"],
      [
        "of one side has only the other, whatever the user says",
        [{ ...raftOf(2), member: "s1" }],
        true,
        "raftHoldsBoth",
      ],
    ])("get no rules, but the advice to copy, if Raft %s", (_, raft, isRaftChecked, kind) => {
      const built = build(raft, isRaftChecked);
      expect(built).toMatchObject({ ok: false, error: { kind } });
      expect(built.ok ? "" : textOf(built.error.advice).split("`")[1]).toBe(copyRaft("consul"));
    });

    it("get rules if each side's Raft was read, or the user has checked it", () => {
      expect([build([raftOf(1), raftOf(2)], false).ok, build([], true).ok]).toEqual([true, true]);
    });
  },
);
