/** What a user can accept. It is always an absence: never a merge, or an outage at home. */
import type { Condition } from "../../view/report/background.ts";
import { hasNature, isKind, isLeftovers, isPeering } from "../../view/kinds/problemKinds.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { whereIs } from "../../view/kinds/subject.ts";
import { fullNamesIn, homeOf, type Reason } from "../reason.ts";

/** A cut between datacenters, or a request that didn't get across. */
export function isSignOfCut(reason: Reason): boolean {
  return hasNature(reason, "cut") || reason.kind === "requestFailed";
}

/** Whether the reason says no more than that its members are absent. More servers may be missing than it names. */
export function isAbsence(reason: Reason, survey: Survey): boolean {
  const { subject, names = [] } = reason;
  if (reason.kind !== "serversDown" || subject === undefined) return hasNature(reason, "absence");

  const servers = reason.live?.view.servers ?? survey.servers;
  const { size = 0, running = 0 } = leadershipOf(whereIs(subject).join(), { ...survey, servers });
  return running + names.length >= size;
}

const OFFERED_NAMES_MAX = 3;

/** The conditions that a button offers for this reason. It offers none for what passes by itself. */
export function conditionsFor(reason: Reason, survey: Survey): Condition[] {
  const { kind, subject, names = [] } = reason;
  if (isLeftovers(reason))
    return [
      {
        kind: "leftovers",
        max: Math.max(names.length, survey.down.filter((each) => each.isLeftover).length),
      },
    ];
  if (subject === undefined || isKind(reason, "requestFailed", "suspect", "returned", "unsteady")) return [];

  if (isPeering(reason) && subject.kind === "link") return [{ kind: "name", name: subject.between[1] }];

  const isCut = isSignOfCut(reason);
  if (isCut && subject.kind === "link" && reason.allMembersFailed === undefined)
    return [{ kind: "link", between: subject.between }];
  if (isCut || kind === "unheard" || kind === "unreached")
    return whereIs(subject).flatMap((name) => (name === homeOf(survey) ? [] : { kind: "name", name }));

  if (!isAbsence(reason, survey) || names.length > OFFERED_NAMES_MAX) return [];
  return fullNamesIn(reason, homeOf(survey)).map((name) => ({ kind: "name", name }));
}
