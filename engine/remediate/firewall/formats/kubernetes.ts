/**
 * Kubernetes NetworkPolicy: it can only allow. So this one allows everything except the other side's
 * addresses on the gossip ports. It needs a label on the pods, which only their owner can add.
 */
import { formatCidr } from "../../../base/address.ts";
import { msg } from "../../../base/message.ts";
import type { FirewallFormat } from "../format.ts";
import { closedPorts, type ClosedPorts, type Policy, type Side } from "../policy.ts";
import { header } from "./header.ts";

export const kubernetes: FirewallFormat = {
  id: "kubernetes-networkpolicy",
  title: msg`Kubernetes NetworkPolicy`,
  group: "Kubernetes",
  isScript: false,
  isTested: false,
  canDeny: false,
  card: msg`can't deny: allows all but the other side · needs a label on the pods · IPv4 and IPv6`,
  render: (policy) => [{ name: "networkpolicy.yaml", languageId: "yaml", text: manifest(policy) }],
};

const NOTES = [
  "A NetworkPolicy can't deny. These allow TCP and UDP from everywhere, except for what is listed above from the other side. Other protocols, such as ping, may be dropped.",
  "Look for other policies of these pods. One that allows the other side on these ports undoes this one, because Kubernetes adds policies up.",
  "First label the agents' pods on both sides, best in their template: kubectl label pod NAME lanekeeper-side=a (or b). The policy has no effect on a pod without the label.",
  "Then, in each namespace with such pods: kubectl -n NAMESPACE apply -f networkpolicy.yaml",
  "Try one pod first. The network plugin must enforce policies and port ranges. If it ignores endPort, it closes nearly every port.",
  "Pods with hostNetwork are not covered. Cilium treats them as nodes, which no address range matches, and blocks them on these ports.",
  "Verify on every agent. Some network plugins don't end existing UDP flows.",
  "Undo: kubectl -n NAMESPACE delete -f networkpolicy.yaml",
];

function manifest(policy: Policy): string {
  const head = header(policy, {
    title: "Kubernetes NetworkPolicy",
    isTested: false,
    tried:
      "an API server of Kubernetes 1.34 accepts these policies, but they were not tried with a network plugin",
    runsOn: undefined,
    notes: NOTES,
  });
  return `${[...head, ...document(policy, policy.a, policy.b), "---", ...document(policy, policy.b, policy.a)].join("\n")}\n`;
}

function document(policy: Policy, side: Side, there: Side): string[] {
  const closed = closedPorts(policy.statements.filter(({ on }) => on === side.key));
  return [
    "apiVersion: networking.k8s.io/v1",
    "kind: NetworkPolicy",
    "metadata:",
    `  name: lanekeeper-${policy.id.replaceAll("_", "-")}-${side.key}`,
    "  annotations:",
    `    lanekeeper/revision: "${policy.revision}"`,
    "spec:",
    "  podSelector:",
    "    matchLabels:",
    `      lanekeeper-side: ${side.key}`,
    "  policyTypes: [Ingress]",
    "  ingress:",
    `    # ${closed === "all" ? "Everything" : "The gossip ports"}: from everywhere but the other side.`,
    "    - from:",
    ...([4, 6] as const).flatMap((family) => addresses(family, rangesOf(policy, side, family))),
    "        # Some network plugins, such as Cilium, know pods by their labels only.",
    "        - namespaceSelector: {}",
    "          podSelector:",
    "            matchExpressions:",
    `              - { key: lanekeeper-side, operator: NotIn, values: [${there.key}] }`,
    ...(closed === "all" ? [] : portLines(closed)),
  ];
}

/** Allows every address of a family except the given ranges. */
function addresses(family: 4 | 6, except: readonly string[]): string[] {
  return [
    "        - ipBlock:",
    `            cidr: ${family === 4 ? "0.0.0.0/0" : '"::/0"'}`,
    ...(except.length === 0 ? [] : ["            except:"]),
    ...except.map((range) => `              - "${range}"`),
  ];
}

function portLines(closed: ClosedPorts): string[] {
  return [
    "      ports:",
    ...(["tcp", "udp"] as const).flatMap((protocol) =>
      closed[protocol].map((port) => `        - { protocol: ${protocol.toUpperCase()}, port: ${port} }`),
    ),
    "    # Every other port: from everywhere.",
    "    - ports:",
    ...(["tcp", "udp"] as const).flatMap((protocol) =>
      gaps(closed[protocol]).map(
        ([from, to]) => `        - { protocol: ${protocol.toUpperCase()}, port: ${from}, endPort: ${to} }`,
      ),
    ),
  ];
}

/** Addresses of the other side in one family. */
function rangesOf(policy: Policy, side: Side, family: 4 | 6): string[] {
  const from = policy.statements
    .filter((each) => each.on === side.key && each.family === family)
    .flatMap((each) => each.from);
  return [...new Set(from.map(formatCidr))];
}

/** The port ranges between the closed ones. */
function gaps(closed: readonly number[]): [from: number, to: number][] {
  const found: [number, number][] = [];
  let from = 1;
  for (const port of [...closed, 65_536]) {
    if (port > from) found.push([from, port - 1]);
    from = port + 1;
  }
  return found;
}
