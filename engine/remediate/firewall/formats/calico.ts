/**
 * Calico: the deny rules get their own tier, which passes all other traffic on to the policies of later tiers. In the
 * default tier, a policy would close every port that no rule allows.
 */
import { formatCidr } from "../../../base/address.ts";
import { chunks } from "../../../base/collections.ts";
import { msg } from "../../../base/message.ts";
import { familyOf } from "../cidrs.ts";
import type { FirewallFormat } from "../format.ts";
import { closedPorts, type ClosedPorts, type Policy } from "../policy.ts";
import { header } from "./header.ts";
import {
  applySteps,
  gossipsOverUdp,
  guardedSides,
  manifestText,
  metadata,
  objectName,
  OUTLASTS,
  SIDE_LABEL,
  type GuardedSide,
} from "./podPolicies.ts";

/** Limits per rule. Source: the CRD. */
const RANGES_MAX = 256;
const PORTS_MAX = 50;
/** Puts our tier before Calico's built-in tiers, whose order starts at 1,000. */
const TIER_ORDER = 10;

export const calico: FirewallFormat = {
  id: "calico",
  title: msg`Calico network policy`,
  group: "Kubernetes",
  isScript: false,
  isTested: false,
  card: msg`denies · needs a label on the pods · IPv4 and IPv6 · Calico 3.29 or later`,
  render: (policy) => [{ name: "calico.yaml", languageId: "yaml", text: manifest(policy) }],
};

function manifest(policy: Policy): string {
  const head = header(policy, {
    title: "Calico network policy",
    isTested: false,
    tried: "such policies separated real agents on a model of Calico's filter, but Calico never ran them",
    runsOn: undefined,
    notes: [
      ...applySteps(policy, "In each cluster with such pods: kubectl apply --validate=strict -f THIS-FILE"),
      OUTLASTS,
      ...flushNotes(policy),
      "",
      "If kubectl doesn't know projectcalico.org/v3, use calicoctl apply -f THIS-FILE.",
      "This needs Calico 3.29 or later. Don't remove the tier or its defaultAction: without them, these policies close every port of the pods.",
      `A tier with an order below ${TIER_ORDER} comes first, and may allow what these policies deny.`,
      "Not covered: pods that gossip at their node's address, with hostNetwork or hostPort.",
      "Undo: kubectl delete -f THIS-FILE. Run it twice if the tier is refused, which happens while it has policies.",
    ],
  });

  const tier = [
    "apiVersion: projectcalico.org/v3",
    "kind: Tier",
    ...metadata(policy, objectName(policy)),
    "spec:",
    `  order: ${TIER_ORDER}`,
    "  defaultAction: Pass",
  ];
  return manifestText(head, [tier, ...guardedSides(policy).map((side) => document(policy, side))]);
}

function flushNotes(policy: Policy): string[] {
  if (!gossipsOverUdp(policy)) return [];
  const closed = closedPorts(policy.statements);
  const members = [...policy.a.members, ...policy.b.members];
  const ports = closed === "all" ? [...new Set(members.map(({ port }) => port))] : closed.udp;
  return [
    "   To end that gossip right after step 2, run this on every node. It has no effect with Calico's eBPF data plane.",
    ...ports.map((port) => `     conntrack -D -p udp --dport ${port}`),
  ];
}

function document(policy: Policy, side: GuardedSide): string[] {
  const tier = objectName(policy);
  return [
    "apiVersion: projectcalico.org/v3",
    "kind: GlobalNetworkPolicy",
    // A policy's name must begin with that of its tier.
    ...metadata(policy, `${tier}.side-${side.own.key}`),
    "spec:",
    `  tier: ${tier}`,
    `  selector: ${SIDE_LABEL} == '${side.own.key}'`,
    "  types: [Ingress, Egress]",
    "  ingress:",
    ...denials(side, side.ingress, (peer, ports) => [
      "      source:",
      ...peer,
      ...(ports.length === 0 ? [] : ["      destination:", ...ports]),
    ]),
    "  egress:",
    ...denials(side, side.egress, (peer, ports) => ["      destination:", ...peer, ...ports]),
  ];
}

function denials(
  side: GuardedSide,
  closed: ClosedPorts | "all",
  ends: (peer: readonly string[], ports: readonly string[]) => string[],
): string[] {
  return peers(side).flatMap((peer) =>
    closed === "all"
      ? ["    - action: Deny", ...ends(peer, [])]
      : (["tcp", "udp"] as const).flatMap((protocol) =>
          chunks(closed[protocol], PORTS_MAX).flatMap((ports) => [
            "    - action: Deny",
            `      protocol: ${protocol.toUpperCase()}`,
            ...ends(peer, [`        ports: [${ports.join(", ")}]`]),
          ]),
        ),
  );
}

/** Matches the other side's pods, and its addresses except those that a pod of this side has since taken over. */
function peers({ own, other }: GuardedSide): string[][] {
  // Calico refuses a rule with ranges of both families.
  const families = [4, 6].map((family) => other.ranges.filter((range) => familyOf(range) === family));
  return [
    [`        selector: ${SIDE_LABEL} == '${other.key}'`],
    ...families
      .flatMap((ranges) => chunks(ranges, RANGES_MAX))
      .map((ranges) => [
        `        notSelector: ${SIDE_LABEL} == '${own.key}'`,
        "        nets:",
        ...ranges.map((range) => `          - "${formatCidr(range)}"`),
      ]),
  ];
}
