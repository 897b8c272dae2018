import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { setWarnings, type FirewallFormat } from "../../../../engine/remediate/firewall/format.ts";
import { calico } from "../../../../engine/remediate/firewall/formats/calico.ts";
import { cilium } from "../../../../engine/remediate/firewall/formats/cilium.ts";
import { networkPolicy } from "../../../../engine/remediate/firewall/formats/networkPolicy.ts";
import { droppedBy, type Packet, type Policy } from "../../../../engine/remediate/firewall/policy.ts";
import { calicoJudge, ciliumJudge, networkPolicyJudge, type Labels } from "./readPodPolicies.ts";
import { mergedRoster, policyOf, someIp, someRoster } from "./rosters.ts";
import { runsOf } from "../../../support/longRun.ts";

const textOf = (format: FirewallFormat, policy: Policy): string => format.render(policy)[0]?.text ?? "";
const pod = (side: string): Labels => ({ "lanekeeper-side": side });

const somePolicy = fc
  .tuple(someRoster, fc.record({ wan: fc.boolean(), serverRpc: fc.boolean(), everything: fc.boolean() }))
  .map(([roster, ports]) => policyOf(roster, { ports }));
const somePacket = fc.record({
  at: fc.constantFrom("a" as const, "b" as const),
  from: someIp,
  protocol: fc.constantFrom("tcp" as const, "udp" as const),
  port: fc.constantFrom(1, 22, 7946, 8300, 8301, 8302, 8303, 8311, 65_535),
});

async function forAll(checkOf: (policy: Policy) => (packet: Packet) => void): Promise<void> {
  const packets = fc.array(somePacket, { minLength: 20, maxLength: 40 });
  await fc.assert(
    fc.property(somePolicy, packets, (policy, all) => all.forEach(checkOf(policy))),
    { numRuns: runsOf(40) },
  );
}

/** Whether the policy drops the packet if a member of the other side sends it. */
function isClosed(policy: Policy, packet: Packet): boolean {
  const senders = policy[packet.at === "a" ? "b" : "a"].ips;
  return senders.some((from) => droppedBy(policy, { ...packet, from }) !== undefined);
}

const otherThan = (side: "a" | "b") => (side === "a" ? "b" : "a");

describe.each([
  { name: "Cilium", format: cilium, judgeOf: ciliumJudge, way: "ingress" },
  { name: "Cilium", format: cilium, judgeOf: ciliumJudge, way: "egress" },
  { name: "Calico", format: calico, judgeOf: calicoJudge, way: "ingress" },
  { name: "Calico", format: calico, judgeOf: calicoJudge, way: "egress" },
] as const)("$name, for $way,", ({ format, judgeOf, way }) => {
  /** The side whose filter is asked: the one that receives the packet, or the one that sends it. */
  const filtering = ({ at }: Packet) => (way === "ingress" ? at : otherThan(at));

  it("blocks the pods of the other side at any address, never its own, and changes no other port", async () => {
    await forAll((policy) => {
      const judge = judgeOf(textOf(format, policy));
      return (packet) => {
        const own = filtering(packet);
        const withPeer = (side: string) =>
          judge({ ...packet, way, pod: pod(own), peer: pod(side), peerIp: packet.from });
        expect([withPeer(own), withPeer(otherThan(own))]).toEqual([
          "unchanged",
          isClosed(policy, packet) ? "blocked" : "unchanged",
        ]);
      };
    });
  });

  it("blocks members outside the cluster by their addresses", async () => {
    await forAll((policy) => {
      const judge = judgeOf(textOf(format, policy));
      return (packet) => {
        const own = filtering(packet);
        const isOther = policy[otherThan(own)].ips.includes(packet.from);
        expect(judge({ ...packet, way, pod: pod(own), peer: undefined, peerIp: packet.from })).toBe(
          isOther && isClosed(policy, packet) ? "blocked" : "unchanged",
        );
      };
    });
  });
});

describe("a NetworkPolicy, which can only allow,", () => {
  const chosen = (policy: Policy, side: string, choice: string): Labels => ({
    ...pod(side),
    "lanekeeper-policy": `${policy.id}-${choice}`,
  });

  it("blocks the pods of the other side at any address, and never its own", async () => {
    await forAll((policy) => {
      const judge = networkPolicyJudge(textOf(networkPolicy, policy));
      return (packet) => {
        const to = chosen(policy, packet.at, "open");
        const from = (side: string) =>
          judge({ ...packet, way: "ingress", pod: to, peer: pod(side), peerIp: packet.from });
        expect([from(packet.at), from(packet.at === "a" ? "b" : "a")]).toEqual([
          "allowed",
          isClosed(policy, packet) ? "blocked" : "allowed",
        ]);
      };
    });
  });

  const policy = policyOf(mergedRoster());
  const judge = networkPolicyJudge(textOf(networkPolicy, policy));
  const gossip = { way: "ingress", peerIp: "10.1.0.10", protocol: "udp", port: 8301 } as const;

  it("says that it can't separate pools that gossip over UDP, and names formats that can", () => {
    const ring = { ...policy, kind: "ring" } as const;
    const peers = policy.a.members.map((each) => ({ ...each, system: "alertmanager" }));
    for (const overUdp of [policy, { ...ring, a: { ...ring.a, members: peers } }])
      expect(setWarnings(overUdp, networkPolicy)[0]).toMatch(/cilium.*calico.*nftables-router/);
    expect(setWarnings(ring, networkPolicy)).toEqual(ring.warnings);
  });

  it("keeps a pod without a label out of gossip, even at an address of its own side", () => {
    expect(judge({ ...gossip, pod: chosen(policy, "a", "open"), peer: {} })).toBe("blocked");
  });

  it("opens other ports only for pods that ask for it, and leaves a pod alone that chose nothing", () => {
    const api = { way: "ingress", peerIp: "10.9.0.1", peer: undefined, protocol: "tcp", port: 8500 } as const;
    const pods = [chosen(policy, "a", "open"), chosen(policy, "a", "only"), pod("a")];
    expect(pods.map((to) => judge({ ...api, pod: to }))).toEqual(["allowed", "blocked", "unchanged"]);
    expect(judge({ ...gossip, pod: chosen(policy, "a", "only"), peer: pod("a") })).toBe("allowed");
  });

  it("isn't undone by the rule set of another pool", () => {
    const wan = policyOf({ ...mergedRoster(), plane: "wan" });
    const to = chosen(policy, "a", "open");
    expect(networkPolicyJudge(textOf(networkPolicy, wan))({ ...gossip, pod: to, peer: pod("b") })).toBe(
      "unchanged",
    );
  });
});
