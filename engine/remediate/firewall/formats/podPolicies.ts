/**
 * What the formats for Kubernetes share. They know the pods of a side by a label, because a pod that is
 * replaced gets a new address, and its old one may go to a pod of the other side.
 *
 * Network plugins let replies pass before any policy. UDP gossip goes from the gossip port to the gossip port, so
 * whatever the other side sends looks like a reply while a pod may still send to it. Both directions must be denied.
 * Source: Calico's felix/rules/endpoints.go; Cilium's bpf/bpf_lxc.c.
 */
import { isAlertmanager } from "../../../view/members/ringRoles.ts";
import { closedPorts, type ClosedPorts, type Policy, type Side } from "../policy.ts";

export const SIDE_LABEL = "lanekeeper-side";

/** The name of a rule set in Kubernetes, which allows no `_`. */
export function objectName({ id }: Policy): string {
  return `lanekeeper-${id.replaceAll("_", "-")}`;
}

export function metadata({ revision }: Policy, name: string): string[] {
  return ["metadata:", `  name: ${name}`, "  annotations:", `    lanekeeper/revision: "${revision}"`];
}

/** One side's view of a policy. */
export interface GuardedSide {
  readonly own: Side;
  readonly other: Side;
  /** Its own ports that it closes to the other side. */
  readonly ingress: ClosedPorts | "all";
  /** The other side's ports that it may not send to. */
  readonly egress: ClosedPorts | "all";
}

export function guardedSides({ a, b, statements }: Policy): GuardedSide[] {
  return [a, b].map((own) => ({
    own,
    other: own === a ? b : a,
    ingress: closedPorts(statements.filter(({ on }) => on === own.key)),
    egress: closedPorts(statements.filter(({ on }) => on !== own.key)),
  }));
}

export function manifestText(head: readonly string[], documents: readonly (readonly string[])[]): string {
  return `${[...head, documents.map((lines) => lines.join("\n")).join("\n---\n")].join("\n")}\n`;
}

/** False for Loki, Tempo and Mimir, which open a TCP connection for each message. */
export function gossipsOverUdp({ kind, a }: Policy): boolean {
  return kind !== "ring" || isAlertmanager(a.members);
}

/**
 * The steps to apply the policies. The restart comes last, because only a pod that starts under the policies has no
 * older flows. `more` holds extra labels, with a leading space.
 */
export function applySteps({ a, b }: Policy, apply: string, more = ""): string[] {
  return [
    "1. Label every pod of both sides that gossips:",
    ...[a, b].map(
      ({ key, name }) =>
        `     kubectl -n NAMESPACE label pods -l SELECTOR ${SIDE_LABEL}=${key}${more}  # ${name}`,
    ),
    `2. ${apply}`,
    "3. Add the same labels to the pod templates. A replaced pod that lacks them can connect the pools again.",
    "   Changing a template restarts its pods, so do it one workload at a time, and wait until each is ready.",
    "   With the update strategy OnDelete, delete the pods yourself, one at a time.",
  ];
}

export const OUTLASTS =
  "   Until this restart, the pools may stay merged: open connections and running gossip over UDP outlast a new policy.";
