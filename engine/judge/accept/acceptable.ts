/**
 * Decides which problems in a cluster's health report the user can accept as known, so that they are no longer reported.
 * Only absences can be accepted, each as a `Condition`:
 * - of a member: `--accept web-7`
 * - of another datacenter: `--accept ams`
 * - of the link between two datacenters: `--accept fra:ams`
 * - of a number of "leftovers", which are clients that failed long ago: `--accept leftovers=20`
 *
 * An accidental merge of two gossip pools can never be accepted. Nor can an outage of the "home" datacenter, which is the
 * one whose address the user gave.
 *
 * A `Reason` is a problem that has no severity yet, and its `subject` is what it is about. The `Survey` summarizes what was
 * read of the cluster, such as how many servers run.
 */
import type { Condition } from "../../view/report/background.ts";
import { hasNature, isKind, isLeftovers, isPeering } from "../../view/kinds/problemKinds.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { whereIs } from "../../view/kinds/subject.ts";
import { ALERTMANAGER } from "../../view/members/ringRoles.ts";
import { fullNamesIn, homeOf, type Reason } from "../reason.ts";

/** Whether the reason says that datacenters don't reach each other, or that a request of ours to one has failed. */
export function isSignOfCut(reason: Reason): boolean {
  return hasNature(reason, "cut") || reason.kind === "requestFailed";
}

/**
 * Whether the reason says only that the members which it names are absent. A `serversDown` says more than that if more
 * servers are missing than it names: with 5 servers and 3 running, naming only srv-2 leaves one unaccounted for.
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
 * What the user would have to accept to silence this problem; the button “Accept as Known” offers these conditions. Empty
 * for trouble that passes by itself, such as a suspicion.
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

  // A Consul cluster peering is accepted by its name.
  if (isPeering(reason) && subject.kind === "link") return [{ kind: "name", name: subject.between[1] }];

  // If two datacenters don't reach each other, offer their link. If all servers at the far end have failed, or our address
  // there doesn't answer (`unheard`, `unreached`), offer that whole datacenter instead.
  const isCut = isSignOfCut(reason);
  if (isCut && subject.kind === "link" && reason.allMembersFailed === undefined)
    return [{ kind: "link", between: subject.between }];
  if (isCut || kind === "unheard" || kind === "unreached")
    return whereIs(subject).flatMap((name) => (name === homeOf(survey) ? [] : { kind: "name", name }));

  if (!isAbsence(reason, survey) || names.length > OFFERED_NAMES_MAX) return [];
  // Alertmanager's peers have no datacenter to tell them apart.
  const home = homeOf(survey);
  return (home === ALERTMANAGER ? names : fullNamesIn(reason, home)).map((name) => ({ kind: "name", name }));
}
