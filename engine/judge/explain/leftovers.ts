/**
 * Keeps Consul clients that failed long ago ("leftovers") from looking like an incident. Consul lists a terminated client
 * as failed for 72 hours, so a cluster with autoscaling always has some. `makeReport` calls this for running clusters, with
 * the problems (`Reason`) found so far. It changes the kind of two sorts of problem:
 * - "web-7 has failed" goes from `failed` to `leftovers`, if web-7 is a client and we didn't see it fail in the last ten
 *   minutes.
 * - "20 of 40 clients in fra are down" goes from `clientsDown` or `networkDown` to `manyLeftovers`, if all 20 had already
 *   failed when Lanekeeper started.
 *
 * There is one exception. If Lanekeeper alerted on those 20 clients and was then restarted, the mass failure is still an
 * open incident, and stays as it is. `Background` has the clients of such incidents.
 */
import { memoize } from "../../base/collections.ts";
import { listed, msg } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import { isWave, NEWS_MS, type Background } from "../../view/report/background.ts";
import { hasNature, isDoubt, isKind, PROBLEMS } from "../../view/kinds/problemKinds.ts";
import { isOrWasMerge } from "../../view/report/report.ts";
import { roleOf } from "../../view/members/role.ts";
import { isKnownClient } from "../../view/cluster/survey.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { idsWith, stateCode } from "../../view/pool/poolView.ts";
import { fullNamesIn, homeOf, type Gathered, type MentionedMember, type Reason } from "../reason.ts";
import { SHARED } from "./sharedSubjects.ts";

export function withLeftovers(gathered: Gathered, background: Background): Gathered {
  const { reasons, survey } = gathered;
  // `survey` summarizes what was read, and `home` is the datacenter whose address the user gave.
  const home = homeOf(survey);
  const keyOf = ({ name, cluster }: MentionedMember): string => fullName(name, cluster || home);
  // In a merged or split datacenter, a member that is listed as failed may be running on the other side.
  const divisions = reasons.filter((reason) => isOrWasMerge(reason) || hasNature(reason, "split"));
  const old = oldFailedClients(gathered, divisions);
  // A mass failure is still old if it is all on our side. Otherwise a merge would page for it.
  const ofOurSide = oldFailedClients(gathered, divisions, isOnNearSide);
  if (ofOurSide.length === 0) return gathered;

  // The clients that had already failed when we began to observe, as `web-7.fra`.
  const failedUnseen = new Set(ofOurSide.filter(({ seenForMs }) => seenForMs === undefined).map(keyOf));
  const failed = new Set(
    reasons.flatMap(({ kind, member }) => (kind === "failed" && member ? keyOf(member) : [])),
  );
  const isUnseenMassFailure = (reason: Reason): boolean => {
    if (!isKind(reason, "clientsDown", "networkDown")) return false;
    // Ignore a client that the problem still names, but that has come back.
    const names = fullNamesIn(reason, home).filter((name) => failed.has(name));
    const seen = names.filter((name) => !failedUnseen.has(name)).length;
    // An agent with an outdated list can make a dead client seem to fail again. A few of those don't make the rest news.
    return seen < names.length && (reason.kind === "clientsDown" ? !isWave(seen, 0) : seen === 0);
  };
  const reclassified = reasons.map((reason): Reason => {
    if (!isUnseenMassFailure(reason)) return reason;
    return ifStillAlerted(reason, background, home) ?? asLeftovers(reason);
  });

  // If a diagnosed problem (a `finding`) still names web-7, such as "web-7 is cut off" or an ongoing mass failure, web-7
  // doesn't become a leftover.
  const diagnosed = new Set(
    reclassified.flatMap((reason) =>
      reason.finding === undefined || reason.kind === "manyLeftovers" ? [] : fullNamesIn(reason, home),
    ),
  );
  const leftovers = new Set(old.map(keyOf).filter((name) => !diagnosed.has(name)));
  const isLeftover = (member: MentionedMember | undefined): boolean =>
    member !== undefined && leftovers.has(keyOf(member));

  return {
    reasons: reclassified.map((reason) =>
      reason.kind === "failed" && isLeftover(reason.member) ? { ...reason, kind: "leftovers" } : reason,
    ),
    survey: { ...survey, down: survey.down.map((member) => ({ ...member, isLeftover: isLeftover(member) })) },
  };
}

/** Changes the kind of a mass failure to `manyLeftovers`. It keeps its status line in the report, and its severity. */
function asLeftovers(massFailure: Reason): Reason {
  const effect = {
    check: PROBLEMS[massFailure.kind].check,
    status: isDoubt(massFailure) ? "warning" : "error",
  } as const;
  return { ...massFailure, kind: "manyLeftovers", effect };
}

/** Whether a client that had failed before we began to observe is of our side. */
function isOnNearSide(division: Reason, { member }: Reason): boolean {
  const { merge, live } = division;
  if (merge !== undefined) return setOf(merge.separation.near.members).has(member?.name ?? "");

  // No sides are remembered, as of a single stray. The client is ours if the stray came later.
  const beganMs = live?.view.columns.firstSeenMs[0] ?? Infinity;
  return isOrWasMerge(division) && (live?.finding.sinceMs ?? 0) > beganMs + SETTLED_MS;
}

const setOf = memoize((names: readonly string[]) => new Set(names));

/**
 * The failed clients that we didn't see fail in the last ten minutes. Leaves out the datacenters of `divisions`, except
 * for the clients that `isUnaffected` accepts.
 */
function oldFailedClients(
  { reasons, survey }: Gathered,
  divisions: readonly Reason[],
  isUnaffected?: (division: Reason, failed: Reason) => boolean,
): MentionedMember[] {
  if (!hasWanPool(survey.kind)) return [];
  const isDivided = (failed: Reason): boolean =>
    divisions.some((each) => SHARED.datacenter(each, failed) && isUnaffected?.(each, failed) !== true);

  return reasons
    .filter((reason) => reason.kind === "failed" && !isDivided(reason))
    .flatMap(({ member }) => member ?? [])
    .filter((member) => (member.seenForMs ?? Infinity) >= NEWS_MS)
    .filter((member) => isKnownClient({ ...member, cluster: member.cluster || homeOf(survey) }, survey));
}

/**
 * Returns the mass failure if an open incident is about its clients, and otherwise undefined.
 *
 * Say 20 clients are listed as failed, and the incident has 12 of them. A `clientsDown` is then reworded to name only those
 * 12. If they are too few to be a mass failure (`isWave`), the result is undefined.
 */
function ifStillAlerted(massFailure: Reason, background: Background, home: string): Reason | undefined {
  const { kind, live, subject } = massFailure;
  const keys = fullNamesIn(massFailure, home);
  // An incident that was restored from an alert knows only its first few clients (`samples`). If this problem names more
  // than half of those, take it for the same failure.
  const { samples = [] } = background;
  if (2 * samples.filter((name) => keys.includes(name)).length > samples.length) return massFailure;

  const inWaves = new Set(background.inWaves);
  const names = (massFailure.names ?? []).filter((_, at) => inWaves.has(keys[at] ?? ""));
  if (names.length === 0) return undefined;
  if (kind !== "clientsDown" || live === undefined || subject?.kind !== "members") return massFailure;

  const { view } = live;
  const running = idsWith(view, view.columns.state, stateCode("alive")).filter(
    (id) => roleOf(view, id) === "client",
  ).length;
  if (!isWave(names.length, running)) return undefined;

  return {
    ...massFailure,
    names,
    subject: { ...subject, names },
    sentence: msg`${names.length} of ${names.length + running} clients in ${listed(subject.datacenters)} are still down.`,
    step: [{ text: msg`Check whether the hosts of ${listed(names)} still exist.` }],
  };
}
