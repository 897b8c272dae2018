/**
 * Kafka's partitions in Mimir and Tempo. A query asks one owner of every partition, and fails if one has none that runs.
 * Source: dskit ring/partition_instance_ring.go, GetReplicationSetsForOperation.
 */
import { joinMessages, listed, msg } from "../../base/message.ts";
import { ringOfRole } from "../../view/members/ringRoles.ts";
import type { KafkaPartition } from "../../view/pool/ringCopy.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { memberByName, type Member } from "../evidence/member.ts";
import { isOutOfRing } from "../evidence/pods.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { Detection } from "../model/finding.ts";
import { namesOf } from "../model/words.ts";
import { aboutOtherCopies, EVIDENCE_MAX, type JudgedRing } from "./ringStates.ts";

export function partitionTroubles(ring: JudgedRing): Detection[] {
  return [...withoutOwner(ring, "active"), ...withoutOwner(ring, "inactive"), ...noneActive(ring)];
}

/** The instances for lack of which queries fail. */
export function ownersInOutage(ring: JudgedRing): Member[] {
  return ownersOf(ownerless(ring, "active"), ring);
}

function ownerless(
  { partitions = [], instances, idle }: JudgedRing,
  state: KafkaPartition["state"],
): KafkaPartition[] {
  const running = new Set(instances.map(({ name }) => name));
  // An active member serves queries before its pod is ready.
  const isOnlyUnready = (each: (typeof idle)[number]): boolean =>
    each.isReady === false && !each.isDown && !isOutOfRing(each);
  for (const each of idle) if (!isOnlyUnready(each)) running.delete(each.name);

  return partitions
    .filter((each) => each.state === state && !each.owners.some((name) => running.has(name)))
    .sort((a, b) => a.number - b.number);
}

/** An owner that has stopped in order may no longer be in its ring. */
function ownersOf(partitions: readonly KafkaPartition[], { idle }: JudgedRing): Member[] {
  const byName = new Map(idle.map((each) => [each.name, each]));
  const names = partitions.flatMap(({ owners }) => owners).sort(compareNames);
  return names.map((name) => byName.get(name) ?? memberByName(name));
}

function withoutOwner(ring: JudgedRing, state: "active" | "inactive"): Detection[] {
  const partitions = ownerless(ring, state);
  const { length: count } = partitions;
  if (count === 0) return [];

  const { from, role, page } = ring;
  const members = ownersOf(partitions, ring);
  const apart = aboutOtherCopies([ring], members);
  const numbers = listed(partitions.map(({ number }) => String(number)));
  const isActive = state === "active";
  return [
    {
      id: `ownerlessPartition/${role}/${state}`,
      kind: "ownerlessPartition",
      subject: aboutDatacenter(""),
      certainty: isActive ? "certain" : "possible",
      sentence: joinMessages([
        isActive
          ? msg`Queries fail: ${count}{partition|partitions} ${numbers} ${count}{has|have} no running owner.`
          : msg`The inactive ${count}{partition|partitions} ${numbers} ${count}{has|have} no running owner. Queries fail for as long as they still ask ${count}{it|them}.`,
        apart?.sentence ??
          (members.length === 0 ? "" : msg`${count}{It belongs|They belong} to ${namesOf(members)}.`),
      ]),
      evidence: [
        from,
        ...partitions
          .slice(0, EVIDENCE_MAX)
          .map(({ number, owners }) =>
            owners.length === 0
              ? msg`partition ${number}: no owner`
              : msg`partition ${number}: ${listed(owners)}`,
          ),
      ],
      checks: isActive ? [] : [msg`look for "too many unhealthy instances" in the logs of the queriers`],
      members,
      who: numbers,
      ...apart?.facts,
      ...(page !== undefined && { page }),
    },
  ];
}

/** A pending partition becomes active by itself. */
function noneActive({ from, role, partitions = [] }: JudgedRing): Detection[] {
  if (partitions.length === 0 || partitions.some(({ state }) => state !== "inactive")) return [];
  return [
    {
      id: "ringUnusable/partitions",
      kind: "ringUnusable",
      subject: aboutDatacenter(""),
      certainty: "certain",
      sentence: msg`Writes fail: every partition is inactive.`,
      evidence: [from],
      ringPage: ringOfRole(role)?.partitions?.page,
    },
  ];
}
