/**
 * Finds the problems in a health report that the user has accepted as known. Each accepted condition, such as `--accept
 * web-7`, `ams`, `fra:ams` or `leftovers=20`, yields one `SetAside` with the problems that it covers. `remainder.ts` then
 * takes those out of the report. A `Reason` is a problem that has no severity yet, and the `survey` summarizes what was
 * read of the cluster.
 *
 * Each condition also gets a state, for the report's "Accepted:" line:
 * - `applies`: the condition is in effect.
 * - `back`: the member, datacenter or link is there again.
 * - `unknown`: no member list has this name.
 * - `home`: it names the datacenter whose address the user gave, which can't be accepted.
 * - `exceeded`: more clients failed long ago ("leftovers") than `leftovers=20` allows.
 */
import type { Condition } from "../../view/report/background.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import { isDoubt, isLeftovers, isPeering } from "../../view/kinds/problemKinds.ts";
import type { Accepted } from "../../view/report/report.ts";
import { leadershipOf } from "../../view/cluster/survey.ts";
import { whereIs } from "../../view/kinds/subject.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { peeringsIn } from "../gather/peerings.ts";
import { fullNamesIn, homeOf, type Gathered, type Reason } from "../reason.ts";
import { isSignOfCut, isAbsence } from "./acceptable.ts";
import { datacentersOf, listedMembers, memberCalled, type MemberInList } from "./names.ts";

export interface SetAside extends Pick<Accepted, "condition" | "state" | "datacenter"> {
  readonly reasons: readonly Reason[];
  /** The accepted member, such as `web-7.fra`, if the condition names one. */
  readonly member?: string;
}

export function setAside(
  conditions: readonly Condition[],
  gathered: Gathered,
  cluster: WholeCluster | undefined,
): SetAside[] {
  const { survey } = gathered;
  const names = conditions.flatMap((condition) => (condition.kind === "name" ? condition.name : []));
  const listed = names.length === 0 ? [] : listedMembers(gathered, cluster);
  const members = new Set(names.flatMap((name) => memberCalled(name, listed)?.key ?? []));

  return conditions.map((condition): SetAside => {
    if (condition.kind === "leftovers")
      return { condition, ...ofLeftovers(condition.max, members, gathered) };
    if (condition.kind === "link") return { condition, ...ofLink(condition.between, gathered) };
    if (condition.name === homeOf(survey)) return { condition, state: "home", reasons: [] };
    if (datacentersOf(gathered).includes(condition.name))
      return { condition, ...ofDatacenter(condition.name, names, gathered) };
    if (peeringsIn(survey).some(({ name }) => name === condition.name))
      return { condition, ...ofPeering(condition.name, gathered) };
    return { condition, ...ofMember(memberCalled(condition.name, listed), members, gathered) };
  });
}

type Outcome = Omit<SetAside, "condition">;

/**
 * For `leftovers=max`. The `members` that are accepted by name don't count toward `max`.
 *
 * Say `max` is 20, and 25 clients are listed as failed. They are then reported as a warning again. If 18 of them also make
 * up the error that many clients have failed (the reason with a `finding`), that error stays hidden, because 18 is within
 * `max`.
 */
function ofLeftovers(max: number, members: ReadonlySet<string>, { reasons, survey }: Gathered): Outcome {
  const all = reasons.filter(isLeftovers);
  const countIn = (some: readonly Reason[]): number =>
    new Set(
      some.flatMap((reason) => fullNamesIn(reason, homeOf(survey))).filter((name) => !members.has(name)),
    ).size;
  if (countIn(all) <= max) return { state: "applies", reasons: all };

  const errors = all.filter(({ finding }) => finding !== undefined);
  return { state: "exceeded", reasons: countIn(errors) <= max ? errors : [] };
}

/** For a link such as `fra:ams`, in either direction. It is `back` only if a ping or a request was seen to cross it. */
function ofLink(between: readonly string[], gathered: Gathered): Outcome {
  const { survey } = gathered;
  const reasons = gathered.reasons.filter((reason) => {
    const ends = reason.subject?.kind === "link" ? reason.subject.between : (reason.route ?? []);
    return isSignOfCut(reason) && between.every((end) => ends.includes(end));
  });

  // Say the user gave an address in fra, and accepts `fra:ams`. If we see ams only through fra, return ams as `datacenter`,
  // so that the report leaves it out.
  const far = between.includes(homeOf(survey))
    ? between.find((end) => survey.remote.includes(end))
    : undefined;
  if (reasons.length > 0) return { state: "applies", reasons, ...(far !== undefined && { datacenter: far }) };
  if (!between.every((end) => datacentersOf(gathered).includes(end))) return { state: "unknown", reasons };

  const { all = 0, passing = 0 } = survey.links ?? {};
  const isProved =
    (all > 0 && passing === all) || (far !== undefined && leadershipOf(far, survey).proof === "reached");
  return { state: isProved ? "back" : "applies", reasons };
}

/**
 * For an accepted datacenter. `accepted` are all accepted names. As long as the datacenter's LAN pool answers, it isn't
 * gone: the problems inside it stay in the report. We set aside only that other datacenters don't reach it, and that we
 * fail to read it (the subject "source").
 */
function ofDatacenter(name: string, accepted: readonly string[], gathered: Gathered): Outcome {
  const { reasons, survey } = gathered;
  const home = homeOf(survey);
  const isAt = (place: string, { subject }: Reason): boolean =>
    subject !== undefined && whereIs(subject).join() === place;

  // If all other datacenters are gone, it looks as if home were cut off. Accepting all of them covers that problem too.
  const isHomeAlone = datacentersOf(gathered).every((each) => each === home || accepted.includes(each));
  const isCut = (reason: Reason): boolean =>
    isSignOfCut(reason) &&
    (isAt(name, reason) || (isHomeAlone && reason.finding !== undefined && isAt(home, reason)));

  const isRead = survey.lists?.some((list) => list.plane === "lan" && list.datacenter === name) === true;
  const { running = 0, leader } = leadershipOf(name, survey);
  const isUnreachable = reasons.some(
    (reason) => isCut(reason) && reason.kind === "datacenterCut" && !isDoubt(reason),
  );
  const isGone = !isRead && (isUnreachable || (running === 0 && leader === undefined));

  const covered = reasons.filter((reason) => {
    // Never set aside that nothing answers at all (`silent`), or that two pools have or may have merged.
    if (reason.kind === "silent" || reason.kind === "question" || (reason.finding && isMerge(reason.finding)))
      return false;
    return isCut(reason) || (isAt(name, reason) && (isGone || reason.subject?.kind === "source"));
  });
  const isOutOfSight = isGone || (!isRead && covered.length > 0);
  return {
    state: isGone || covered.length > 0 ? "applies" : "back",
    reasons: covered,
    ...(isOutOfSight && { datacenter: name }),
  };
}

function ofPeering(name: string, gathered: Gathered): Outcome {
  const reasons = gathered.reasons.filter(
    ({ kind, subject }) => isPeering({ kind }) && subject?.kind === "link" && subject.between[1] === name,
  );
  return { state: reasons.length > 0 ? "applies" : "back", reasons };
}

/**
 * For an accepted member. A reason is set aside only if all its members are accepted. With only srv-2 accepted, "srv-2
 * and srv-3 are down" is reported in full.
 */
function ofMember(
  member: MemberInList | undefined,
  accepted: ReadonlySet<string>,
  { reasons, survey }: Gathered,
): Outcome {
  if (member === undefined) return { state: "unknown", reasons: [] };

  const covered = reasons.filter((reason) => {
    const names = fullNamesIn(reason, homeOf(survey));
    return (
      names.includes(member.key) && names.every((name) => accepted.has(name)) && isAbsence(reason, survey)
    );
  });
  // The Alertmanager that is left has no peers, because its last one is the accepted member.
  const effects = covered.length > 0 ? reasons.filter(({ kind }) => kind === "alone") : [];
  return {
    state: member.isAlive && covered.length === 0 ? "back" : "applies",
    reasons: [...covered, ...effects],
    member: member.key,
  };
}
