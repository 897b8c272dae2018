/** What a user can accept. It is always an absence: never a merge, or an outage at home. */
import type { Condition } from "../../view/background.ts";
import { leadershipOf, type Seen } from "../../view/seen.ts";
import { whereIs } from "../../view/subject.ts";
import { fullNamesIn, homeOf, kindOf, type Reason, type ReasonKind } from "../reason.ts";

/** The ways in which a member is absent, for good or on and off. */
const ABSENCES: readonly string[] = [
  "failed",
  "leftovers",
  "suspect",
  "returned",
  "unsteady",
  "serverCrashed",
  "serverLeft",
  "offWan",
  "serversDown",
  "networkDown",
  "clientsDown",
  "wanUnreachable",
  "vanished",
  "peerMissing",
  "strayInstance",
  "cutOff",
  "flapping",
  "crashLoop",
  "unreachableAddress",
] satisfies ReasonKind[];
export const CUTS: readonly string[] = [
  "datacenterCut",
  "forwardingFails",
  "requestFailed",
] satisfies ReasonKind[];

/** Whether the reason says no more than that its members are absent. More servers may be missing than it names. */
export function isAbsence(reason: Reason, seen: Seen): boolean {
  const { subject, names = [] } = reason;
  if (kindOf(reason) !== "serversDown" || subject === undefined) return ABSENCES.includes(kindOf(reason));

  const servers = reason.live?.view.servers ?? seen.servers;
  const { size = 0, running = 0 } = leadershipOf(whereIs(subject).join(), { ...seen, servers });
  return running + names.length >= size;
}

const OFFERED_NAMES_MAX = 3;

/** The conditions that a button offers for this reason. It offers none for what passes by itself. */
export function conditionsFor(reason: Reason, seen: Seen): Condition[] {
  const { kind, subkind, subject, names = [] } = reason;
  if (subkind === "leftovers")
    return [
      { kind: "leftovers", max: Math.max(names.length, seen.down.filter((each) => each.isLeftover).length) },
    ];
  if (
    subject === undefined ||
    subkind === "requestFailed" ||
    ["suspect", "returned", "unsteady"].includes(kind)
  )
    return [];

  if (subkind === "peering" && subject.kind === "link") return [{ kind: "name", name: subject.between[1] }];

  const isCut = CUTS.includes(kindOf(reason));
  if (isCut && subject.kind === "link" && reason.whollyFailed === undefined)
    return [{ kind: "link", between: subject.between }];
  if (isCut || kind === "unheard" || subkind === "unreached")
    return whereIs(subject).flatMap((name) => (name === homeOf(seen) ? [] : { kind: "name", name }));

  if (!isAbsence(reason, seen) || names.length > OFFERED_NAMES_MAX) return [];
  return fullNamesIn(reason, homeOf(seen)).map((name) => ({ kind: "name", name }));
}
