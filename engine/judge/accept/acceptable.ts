/**
 * Decides which reasons (problems that aren't rated yet) a user can accept as known, so that they no longer mark the
 * report. Only absences can be accepted: of a member (`--accept web-7`), of another datacenter (`ams`), of the link
 * between two (`fra:ams`), or of a number of clients that failed long ago (`leftovers=20`). Each of these is a
 * `Condition`.
 *
 * A merge of two pools can never be accepted, and neither can an outage of the home datacenter, whose address the user
 * gave.
 */
import type { Condition } from "../../view/report/background.ts";
import { hasNature, isKind, isLeftovers, isPeering } from "../../view/kinds/problemKinds.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { whereIs } from "../../view/kinds/subject.ts";
import { fullNamesIn, homeOf, type Reason } from "../reason.ts";

/** Whether the reason says that datacenters don't reach each other, or that a request of ours to one has failed. */
export function isSignOfCut(reason: Reason): boolean {
  return hasNature(reason, "cut") || reason.kind === "requestFailed";
}

/**
 * Whether the reason says only that the members which it names are absent. A `serversDown` says more than that if more
 * servers are missing than it names.
 */
export function isAbsence(reason: Reason, survey: Survey): boolean {
  const { subject, names = [] } = reason;
  if (reason.kind !== "serversDown" || subject === undefined) return hasNature(reason, "absence");

  const servers = reason.live?.view.servers ?? survey.servers;
  const { size = 0, running = 0 } = leadershipOf(whereIs(subject).join(), { ...survey, servers });
  return running + names.length >= size;
}

const OFFERED_NAMES_MAX = 3;

/**
 * The conditions that would set this reason aside, which the button “Accept as Known” offers. None for trouble that
 * passes by itself, such as a suspicion.
 */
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
