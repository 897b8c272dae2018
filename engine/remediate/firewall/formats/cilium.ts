/**
 * Cilium: a deny wins over every allow, and with `enableDefaultDeny` off the policy changes nothing else.
 * Cilium matches pods only by their labels, and ranges only outside the cluster.
 */
import { formatCidr } from "../../../base/address.ts";
import { chunks } from "../../../base/collections.ts";
import { msg } from "../../../base/message.ts";
import type { FirewallFormat } from "../format.ts";
import type { ClosedPorts, Policy, Side } from "../policy.ts";
import { header } from "./header.ts";
import {
  applySteps,
  guardedSides,
  manifestText,
  metadata,
  objectName,
  OUTLASTS,
  SIDE_LABEL,
  type GuardedSide,
} from "./podPolicies.ts";

/** Limit per entry of `toPorts`. Source: the CRD. */
const PORTS_MAX = 40;

export const cilium: FirewallFormat = {
  id: "cilium",
  title: msg`Cilium network policy`,
  group: "Kubernetes",
  isScript: false,
  isTested: false,
  card: msg`denies · needs a label on the pods · IPv4 and IPv6 · Cilium 1.16 or later`,
  render: (policy) => [{ name: "cilium.yaml", languageId: "yaml", text: manifest(policy) }],
};

function manifest(policy: Policy): string {
  const head = header(policy, {
    title: "Cilium network policy",
    isTested: false,
    tried: "such policies separated real agents on a model of Cilium's filter, but Cilium never ran them",
    runsOn: undefined,
    notes: [
      ...applySteps(policy, "In each cluster with such pods: kubectl apply --validate=strict -f THIS-FILE"),
      OUTLASTS,
      "",
      "This needs Cilium 1.16 or later. If kubectl refuses enableDefaultDeny, don't remove it: without it, these policies close every port of the pods.",
      `If you limit the labels that Cilium uses for identities, add ${SIDE_LABEL} to them.`,
      "Not covered: pods that gossip at their node's address, with hostNetwork or hostPort, and pods in other clusters of a Cluster Mesh.",
      "Undo: kubectl delete -f THIS-FILE",
    ],
  });
  return manifestText(
    head,
    guardedSides(policy).map((side) => document(policy, side)),
  );
}

function document(policy: Policy, { own, other, ingress, egress }: GuardedSide): string[] {
  return [
    "apiVersion: cilium.io/v2",
    "kind: CiliumClusterwideNetworkPolicy",
    ...metadata(policy, `${objectName(policy)}-${own.key}`),
    "spec:",
    "  endpointSelector:",
    `    matchLabels: { ${SIDE_LABEL}: ${own.key} }`,
    "  enableDefaultDeny: { ingress: false, egress: false }",
    "  ingressDeny:",
    ...denials("from", other, ingress),
    "  egressDeny:",
    ...denials("to", other, egress),
  ];
}

function denials(way: "from" | "to", other: Side, closed: ClosedPorts | "all"): string[] {
  const ports = toPorts(closed);
  return [
    `    - ${way}Endpoints:`,
    `        - matchLabels: { ${SIDE_LABEL}: ${other.key} }`,
    ...ports,
    "    # For members outside the cluster. Cilium ignores these ranges for pods.",
    `    - ${way}CIDR:`,
    ...other.ranges.map((range) => `        - "${formatCidr(range)}"`),
    ...ports,
  ];
}

function toPorts(closed: ClosedPorts | "all"): string[] {
  if (closed === "all") return [];
  const entries = (["tcp", "udp"] as const).flatMap((protocol) =>
    closed[protocol].map((port) => `            - { protocol: ${protocol.toUpperCase()}, port: "${port}" }`),
  );
  return ["      toPorts:", ...chunks(entries, PORTS_MAX).flatMap((some) => ["        - ports:", ...some])];
}
