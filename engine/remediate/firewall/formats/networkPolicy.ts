/**
 * Kubernetes NetworkPolicy. It can only allow, and the first policy of a pod closes every port that it doesn't
 * name. So whether the other ports must be opened depends on the pod's other policies, which only the user
 * knows. They choose with a label, and a pod without it stays as it is. As a label has one value, a pod can't
 * get two rule sets, each of which would open the ports of the other.
 *
 * It leaves egress alone: there, a wrong choice would cut a pod off from DNS and its storage, or lift its restrictions.
 */
import { formatCidr } from "../../../base/address.ts";
import { msg, t } from "../../../base/message.ts";
import type { FirewallFormat } from "../format.ts";
import type { ClosedPorts, Policy } from "../policy.ts";
import { header } from "./header.ts";
import {
  applySteps,
  gossipsOverUdp,
  guardedSides,
  manifestText,
  metadata,
  objectName,
  SIDE_LABEL,
  type GuardedSide,
} from "./podPolicies.ts";

const CHOICE_LABEL = "lanekeeper-policy";
const PROTOCOLS = ["tcp", "udp"] as const;

export const networkPolicy: FirewallFormat = {
  id: "kubernetes-networkpolicy",
  title: msg`Kubernetes NetworkPolicy`,
  group: "Kubernetes",
  isScript: false,
  isTested: false,
  card: msg`can't deny · separates only Loki, Tempo, and Mimir · needs labels on the pods`,
  shortcoming,
  render: (policy) => [{ name: "networkpolicy.yaml", languageId: "yaml", text: manifest(policy) }],
};

function shortcoming(policy: Policy): string | undefined {
  return gossipsOverUdp(policy)
    ? t`A NetworkPolicy only keeps these pools from merging. It can't separate them, because their gossip over UDP passes as replies. Use the format \`cilium\` or \`calico\`, or with another network plugin \`nftables-router\` on every node.`
    : undefined;
}

function choices({ id }: Policy): { readonly open: string; readonly only: string } {
  return { open: `${id}-open`, only: `${id}-only` };
}

function manifest(policy: Policy): string {
  const { open, only } = choices(policy);
  const sides = guardedSides(policy);

  const notes = [
    shortcoming(policy) ??
      "A NetworkPolicy can't deny. With Cilium or Calico, use their formats instead, which change nothing else.",
    sides.some(({ ingress }) => ingress === "all")
      ? "These policies let only pods connect, and none of the other side."
      : "These policies let only pods of the same side reach the ports above.",
    "THEY ALSO BLOCK YOUR OWN MEMBERS THAT AREN'T PODS OF THIS CLUSTER: machines, pods with hostNetwork, other datacenters, and Lanekeeper itself. Allow those first, where it says ipBlock.",
    "",
    "Choose what happens to the other ports. To see the policies that you have: kubectl get networkpolicy -A",
    `  ${open}  for pods that no ingress policy selects yet. It allows all other TCP and UDP ports from everywhere, so it LIFTS the restrictions of any other policy.`,
    `  ${only}  for pods that have an ingress policy. It opens no other port, so it CLOSES ALL OF THEM on a pod that has none. Make sure that your policy doesn't allow the other side on the ports above: Kubernetes adds policies up.`,
    "",
    ...applySteps(
      policy,
      "In each namespace with such pods: kubectl -n NAMESPACE apply -f THIS-FILE",
      ` ${CHOICE_LABEL}=CHOICE`,
    ),
    "",
    "The network plugin must enforce policies and port ranges. If it ignores endPort, it closes nearly every port.",
    "Pods with hostNetwork aren't protected. Protocols other than TCP and UDP, such as ping, may be dropped.",
    "Undo: kubectl -n NAMESPACE delete -f THIS-FILE",
  ];

  const head = header(policy, {
    title: "Kubernetes NetworkPolicy",
    isTested: false,
    tried:
      "an API server of Kubernetes 1.34 accepts these policies, but they were not tried with a network plugin",
    runsOn: undefined,
    notes,
  });
  return manifestText(
    head,
    sides.flatMap((side) => [
      document(policy, side, "", [open, only], ownSideRule(side)),
      document(policy, side, "-open", [open], otherPortsRule(side)),
    ]),
  );
}

function document(
  policy: Policy,
  { own }: GuardedSide,
  suffix: string,
  chosen: readonly string[],
  rule: readonly string[],
): string[] {
  return [
    "apiVersion: networking.k8s.io/v1",
    "kind: NetworkPolicy",
    ...metadata(policy, `${objectName(policy)}-${own.key}${suffix}`),
    "spec:",
    "  podSelector:",
    `    matchLabels: { ${SIDE_LABEL}: ${own.key} }`,
    "    matchExpressions:",
    `      - { key: ${CHOICE_LABEL}, operator: In, values: [${chosen.join(", ")}] }`,
    "  policyTypes: [Ingress]",
    "  ingress:",
    ...rule,
  ];
}

function ownSideRule({ own, ingress: closed }: GuardedSide): string[] {
  return [
    ...fromPods("In", own.key),
    "        # Add the addresses that aren't those of pods. A pod's address may later go to the other side.",
    ...own.ranges.map((range) => `        # - ipBlock: { cidr: "${formatCidr(range)}" }`),
    ...(closed === "all" ? [] : ["      ports:", ...portLines(closed, (ports) => ports.map(String))]),
  ];
}

function otherPortsRule({ other, ingress: closed }: GuardedSide): string[] {
  return closed === "all" ? fromPods("NotIn", other.key) : ["    - ports:", ...portLines(closed, gaps)];
}

function fromPods(operator: "In" | "NotIn", side: string): string[] {
  return [
    "    - from:",
    "        - namespaceSelector: {}",
    "          podSelector:",
    `            matchExpressions: [{ key: ${SIDE_LABEL}, operator: ${operator}, values: [${side}] }]`,
  ];
}

function portLines(closed: ClosedPorts, values: (ports: readonly number[]) => string[]): string[] {
  return PROTOCOLS.flatMap((protocol) =>
    values(closed[protocol]).map(
      (port) => `        - { protocol: ${protocol.toUpperCase()}, port: ${port} }`,
    ),
  );
}

/** The port ranges between the closed ones, such as `1, endPort: 8300`. */
function gaps(closed: readonly number[]): string[] {
  return [...closed, 65_536].flatMap((port, at) => {
    const from = (closed[at - 1] ?? 0) + 1;
    return port > from ? [`${from}, endPort: ${port - 1}`] : [];
  });
}
