/**
 * Members whose node in Consul's catalog contradicts gossip. The catalog is read rarely, so a difference counts only
 * while the member is still listed as it was then.
 */
import { msg, type Message } from "../../base/message.ts";
import type { Evidence, NodeDifference } from "../evidence/evidence.ts";
import { clusterName, isPresent, type Member } from "../evidence/member.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { QUOTES_MAX } from "../model/finding.ts";
import { grouped } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

/** The catalog has a living member's name under another node ID, as after rebuilding its host. */
export const reservedName: Detector = {
  *inPool({ present }, { evidence }) {
    const refused = withNodes(present, evidence, "otherId");
    for (const [datacenter, group] of grouped(refused, ({ member }) => clusterName(member))) {
      const members = group.map(({ member }) => member);
      yield {
        id: `reserved/${datacenter}`,
        kind: "reservedName",
        subject: aboutMembers(members),
        certainty: "certain",
        sentence: msg`The catalog has ${namesOf(members)} under another node ID, so ${members.length}{it can't register its|they can't register their} services.`,
        evidence: group
          .slice(0, QUOTES_MAX)
          .map(
            ({ name, id, node }) => msg`${name} has the ID ${id} in gossip, and ${node.id} in the catalog`,
          ),
        members,
        oldNodes: group.map(({ name, node }) => ({ name, id: node.id })),
      };
    }
  },
};

/** A client reaches the servers, but their gossip has it as failed, as after a restart at a new address. */
export const outOfGossip: Detector = {
  *inPool({ members: listed }, { evidence }) {
    const shutOut = withNodes(listed, evidence, "outOfGossip").filter(
      ({ member, node }) => isPresent(member) || (member.state === "failed" && member.ip !== node.ip),
    );
    for (const [datacenter, group] of grouped(shutOut, ({ member }) => clusterName(member))) {
      const members = group.map(({ member }) => member);
      const [only, another] = group;
      yield {
        id: `outOfGossip/${datacenter}`,
        kind: "outOfGossip",
        subject: aboutMembers(members),
        // One that doesn't answer us itself may have stopped since it registered.
        certainty: members.every(isPresent) ? "certain" : "likely",
        sentence:
          only !== undefined && another === undefined
            ? msg`${contradiction(only)}. So its services count as down.`
            : msg`${namesOf(members)} have reached the servers, but gossip has them as failed. So their services count as down.`,
        evidence: another === undefined ? [] : group.slice(0, QUOTES_MAX).map(contradiction),
        members,
      };
    }
  },
};

type Differing = NodeDifference & { readonly member: Member };

function withNodes(
  members: readonly Member[],
  evidence: Evidence,
  kind: NodeDifference["kind"],
): Differing[] {
  const differences = evidence.nodeDifferences.filter((each) => each.kind === kind);
  if (differences.length === 0) return [];

  const byName = new Map(differences.map((each) => [each.name, each]));
  return members.flatMap((member) => {
    const difference = byName.get(member.name);
    return difference?.id === member.agent.nodeId ? { ...difference, member } : [];
  });
}

function contradiction({ name, member, node }: Differing): Message {
  return isPresent(member)
    ? msg`${name} runs at ${member.ip}, but the servers have it as failed`
    : msg`${name} has registered from ${node.ip}, but gossip has it as failed at ${member.ip}`;
}
