/**
 * Tells old failures of Consul clients from new ones. Consul lists a terminated client as failed for 72 hours, so a cluster
 * with autoscaling always has some, and they shouldn't look like an incident. `makeReport` calls this for running clusters.
 * Such a client is a "leftover", and its problem (a `Reason`) changes from the kind `failed` to `leftovers`. A failed member
 * is a leftover if all of these hold:
 * - It is known to be a client.
 * - We didn't see it fail in the last ten minutes.
 * - It isn't part of a "wave" that is still being alerted on. A wave is the failure of at least five clients and a third of
 *   all. `Background` remembers the waves from earlier reports.
 *
 * A "count" below is a problem that says that many clients are down: `clientsDown` or `networkDown`. The `survey` summarizes
 * what was read of the cluster, and `home` is the datacenter whose address the user gave.
 */
import { listed, msg } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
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
  const home = homeOf(survey);
  const keyOf = ({ name, cluster }: MentionedMember): string => fullName(name, cluster || home);
  const old = oldFailedClients(gathered);
  if (old.length === 0) return gathered;

  // If we saw none of a count's clients fail, they are leftovers, unless an earlier run of Lanekeeper saw them fail in
  // a wave.
  const undated = new Set(old.filter(({ seenForMs }) => seenForMs === undefined).map(keyOf));
  const failed = new Set(
    reasons.flatMap(({ kind, member }) => (kind === "failed" && member ? keyOf(member) : [])),
  );
  const isUndatedCount = (reason: Reason): boolean => {
    if (!isKind(reason, "clientsDown", "networkDown")) return false;
    // Only clients that are still failed matter: the source of the count may not have heard yet that one of them is
    // back.
    const names = fullNamesIn(reason, home).filter((name) => failed.has(name));
    return names.length > 0 && names.every((name) => undated.has(name));
  };
  const sorted = reasons.map((reason): Reason => {
    if (!isUndatedCount(reason)) return reason;
    return inheritedWave(reason, background, home) ?? asLeftovers(reason);
  });

  // A client that another diagnosed problem (a `finding`) names is no leftover, because that one knows more about it.
  const named = new Set(
    sorted.flatMap((reason) =>
      reason.finding === undefined || reason.kind === "manyLeftovers" ? [] : fullNamesIn(reason, home),
    ),
  );
  const leftovers = new Set(old.map(keyOf).filter((name) => !named.has(name)));
  const isLeftover = (member: MentionedMember | undefined): boolean =>
    member !== undefined && leftovers.has(keyOf(member));

  return {
    reasons: sorted.map((reason) =>
      reason.kind === "failed" && isLeftover(reason.member) ? { ...reason, kind: "leftovers" } : reason,
    ),
    survey: { ...survey, down: survey.down.map((member) => ({ ...member, isLeftover: isLeftover(member) })) },
  };
}

/** Changes the kind of a count to `manyLeftovers`. It keeps its place in the report, and its severity. */
function asLeftovers(count: Reason): Reason {
  const effect = { check: PROBLEMS[count.kind].check, status: isDoubt(count) ? "warning" : "error" } as const;
  return { ...count, kind: "manyLeftovers", effect };
}

/**
 * The failed clients that we didn't see fail in the last ten minutes. Leaves out merged or split datacenters, where a
 * member that is listed as failed may be running on the other side.
 */
function oldFailedClients({ reasons, survey }: Gathered): MentionedMember[] {
  if (!hasWanPool(survey.kind)) return [];
  const divisions = reasons.filter((reason) => isOrWasMerge(reason) || hasNature(reason, "split"));

  return reasons
    .filter(
      (reason) => reason.kind === "failed" && !divisions.some((each) => SHARED.datacenter(each, reason)),
    )
    .flatMap(({ member }) => member ?? [])
    .filter((member) => (member.seenForMs ?? Infinity) >= NEWS_MS)
    .filter((member) => isKnownClient({ ...member, cluster: member.cluster || homeOf(survey) }, survey));
}

/**
 * Keeps a count as a fresh problem if its clients belong to a wave that is still being alerted on, as after a restart of
 * Lanekeeper. A `clientsDown` is narrowed to the clients of that wave. Undefined if too few of those are still failed.
 */
function inheritedWave(count: Reason, background: Background, home: string): Reason | undefined {
  const { kind, live, subject } = count;
  const keys = fullNamesIn(count, home);
  // For a large wave, only the first few names may be known. If the count has more than half of them, it is that wave.
  const { samples = [] } = background;
  if (2 * samples.filter((name) => keys.includes(name)).length > samples.length) return count;

  const inWaves = new Set(background.inWaves);
  const names = (count.names ?? []).filter((_, at) => inWaves.has(keys[at] ?? ""));
  if (names.length === 0) return undefined;
  if (kind !== "clientsDown" || live === undefined || subject?.kind !== "members") return count;

  const { view } = live;
  const running = idsWith(view, view.columns.state, stateCode("alive")).filter(
    (id) => roleOf(view, id) === "client",
  ).length;
  if (!isWave(names.length, running)) return undefined;

  return {
    ...count,
    names,
    subject: { ...subject, names },
    sentence: msg`${names.length} of ${names.length + running} clients have failed, and haven't come back.`,
    step: [{ text: msg`Check whether the hosts of ${listed(names)} still exist.` }],
  };
}
