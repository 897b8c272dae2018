/** Sets aside the reasons that the user has accepted. Only an absence can be accepted: never a merge, or an outage at home. */
import type { Condition } from "../view/background.ts";
import { shownDatacenter } from "../view/datacenters.ts";
import { isMerge } from "../view/findingKinds.ts";
import type { Accepted } from "../view/report/report.ts";
import { leadershipOf, type Seen } from "../view/seen.ts";
import { fullName, whereIs, withoutDatacenter } from "../view/subject.ts";
import { shownName, stateOf } from "../view/view.ts";
import type { WholeCluster } from "../view/wholeCluster.ts";
import {
  fullNamesIn,
  homeOf,
  isAbout,
  kindOf,
  type Gathered,
  type Reason,
  type ReasonKind,
} from "./reason.ts";

export interface SetAside extends Pick<Accepted, "condition" | "state" | "datacenter"> {
  readonly reasons: readonly Reason[];
  /** The member that the rows leave out, as `name.datacenter`. */
  readonly member?: string;
}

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
  "cutOff",
  "flapping",
  "crashLoop",
  "unreachableAddress",
] satisfies ReasonKind[];
const CUTS: readonly string[] = ["datacenterCut", "forwardingFails", "requestFailed"] satisfies ReasonKind[];

export function setAside(
  conditions: readonly Condition[],
  gathered: Gathered,
  cluster: WholeCluster | undefined,
): SetAside[] {
  const { seen } = gathered;
  const names = conditions.flatMap((condition) => (condition.kind === "name" ? condition.name : []));
  const listed = names.length === 0 ? [] : listedMembers(gathered, cluster);
  const members = new Set(names.flatMap((name) => memberCalled(name, listed)?.key ?? []));

  return conditions.map((condition): SetAside => {
    if (condition.kind === "leftovers")
      return { condition, ...ofLeftovers(condition.max, members, gathered) };
    if (condition.kind === "link") return { condition, ...ofLink(condition.between, gathered) };
    if (condition.name === homeOf(seen)) return { condition, state: "home", reasons: [] };
    if (datacentersOf(gathered).includes(condition.name))
      return { condition, ...ofDatacenter(condition.name, names, gathered) };
    return { condition, ...ofMember(memberCalled(condition.name, listed), members, gathered) };
  });
}

type Outcome = Omit<SetAside, "condition">;

/** More leftovers than accepted are a warning again. They are an error only if those of unknown age are too many. */
function ofLeftovers(max: number, members: ReadonlySet<string>, { reasons, seen }: Gathered): Outcome {
  const all = reasons.filter(({ subkind }) => subkind === "leftovers");
  const countIn = (some: readonly Reason[]): number =>
    new Set(some.flatMap((reason) => fullNamesIn(reason, homeOf(seen))).filter((name) => !members.has(name)))
      .size;
  if (countIn(all) <= max) return { state: "applies", reasons: all };

  const errors = all.filter(({ finding }) => finding !== undefined);
  return { state: "exceeded", reasons: countIn(errors) <= max ? errors : [] };
}

function ofLink(between: readonly string[], gathered: Gathered): Outcome {
  const { seen } = gathered;
  const reasons = gathered.reasons.filter((reason) => {
    const ends = reason.subject?.kind === "link" ? reason.subject.between : (reason.route ?? []);
    return CUTS.includes(kindOf(reason)) && between.every((end) => ends.includes(end));
  });

  // A datacenter that is known only through this link is out of sight.
  const far = between.includes(homeOf(seen)) ? between.find((end) => seen.remote.includes(end)) : undefined;
  if (reasons.length > 0) return { state: "applies", reasons, ...(far !== undefined && { datacenter: far }) };
  if (!between.every((end) => datacentersOf(gathered).includes(end))) return { state: "unknown", reasons };

  const { all = 0, passing = 0 } = seen.links ?? {};
  const isProved =
    (all > 0 && passing === all) || (far !== undefined && leadershipOf(far, seen).proof === "reached");
  return { state: isProved ? "back" : "applies", reasons };
}

/** `accepted` are all accepted names. What the datacenter's own pool still shows is no part of its absence. */
function ofDatacenter(name: string, accepted: readonly string[], gathered: Gathered): Outcome {
  const { reasons, seen } = gathered;
  const home = homeOf(seen);
  const isAt = (place: string, { subject }: Reason): boolean =>
    subject !== undefined && whereIs(subject).join() === place;

  // If all other datacenters are gone, home looks cut off.
  const isHomeAlone = datacentersOf(gathered).every((each) => each === home || accepted.includes(each));
  const isCut = (reason: Reason): boolean =>
    CUTS.includes(kindOf(reason)) &&
    (isAt(name, reason) || (isHomeAlone && reason.finding !== undefined && isAt(home, reason)));

  const isRead = seen.lists?.some((list) => list.poolType === "lan" && list.datacenter === name) === true;
  const { running = 0, leader } = leadershipOf(name, seen);
  const isUnreachable = reasons.some(
    (reason) => isCut(reason) && reason.subkind === "datacenterCut" && reason.kind === "problem",
  );
  const isGone = !isRead && (isUnreachable || (running === 0 && leader === undefined));

  const covered = reasons.filter((reason) => {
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

/** A reason is set aside only if all its members are accepted, so a second dead server brings back the first. */
function ofMember(
  member: Listed | undefined,
  accepted: ReadonlySet<string>,
  { reasons, seen }: Gathered,
): Outcome {
  if (member === undefined) return { state: "unknown", reasons: [] };

  const covered = reasons.filter((reason) => {
    const names = fullNamesIn(reason, homeOf(seen));
    return names.includes(member.key) && names.every((name) => accepted.has(name)) && isAbsence(reason, seen);
  });
  return {
    state: member.isAlive && covered.length === 0 ? "back" : "applies",
    reasons: covered,
    member: member.key,
  };
}

/** Whether the reason says no more than that its members are absent. More servers may be missing than it names. */
function isAbsence(reason: Reason, seen: Seen): boolean {
  const { subject, names = [] } = reason;
  if (kindOf(reason) !== "serversDown" || subject === undefined) return ABSENCES.includes(kindOf(reason));

  const servers = reason.live?.view.servers ?? seen.servers;
  const { size = 0, running = 0 } = leadershipOf(whereIs(subject).join(), { ...seen, servers });
  return running + names.length >= size;
}

interface Listed {
  readonly name: string;
  readonly datacenter: string;
  /** `name.datacenter` */
  readonly key: string;
  readonly isAlive: boolean;
}

/** A product may forget its dead, so those that only a reason names count too. */
function listedMembers({ reasons, seen }: Gathered, cluster: WholeCluster | undefined): Listed[] {
  const named = reasons.flatMap(({ names = [], subject }) => {
    const [datacenter = homeOf(seen), other] = subject === undefined ? [] : whereIs(subject);
    return other === undefined ? names.map((name) => ({ name, datacenter, isAlive: false })) : [];
  });
  const rows = (cluster === undefined ? [] : [cluster.view]).flatMap((view) =>
    Array.from({ length: view.count }, (_, row) => ({
      name: shownName(view, row),
      datacenter: shownDatacenter(view, row) || homeOf(seen),
      isAlive: stateOf(view.columns.state[row]) === "alive",
    })),
  );

  const all = [...named, ...rows].map((each) => ({ ...each, key: fullName(each.name, each.datacenter) }));
  return [...new Map(all.map((each) => [each.key, each])).values()];
}

/** `srv-1` never stands for several members. It means `srv-1.ams` only if no other datacenter has that name. */
function memberCalled(name: string, listed: readonly Listed[]): Listed | undefined {
  const [only, namesake] = listed.filter((each) => withoutDatacenter(each.name, [each.datacenter]) === name);
  return (
    listed.find((each) => each.key === name || each.name === name) ??
    (namesake === undefined ? only : undefined)
  );
}

function datacentersOf({ reasons, seen }: Gathered): string[] {
  const cutOff = reasons.flatMap((reason) =>
    CUTS.includes(kindOf(reason)) && reason.subject ? whereIs(reason.subject) : [],
  );
  return [...seen.clusters, ...seen.remote, ...cutOff];
}

/** The reasons that weren't set aside. A check's note about failed members goes with the last of them. */
export function stillOpen({ reasons, seen }: Gathered, accepted: readonly SetAside[]): Reason[] {
  const aside = new Set(accepted.flatMap((each) => each.reasons));
  const members = new Set([...aside].flatMap(({ member }) => member?.name ?? []));
  const open = reasons.filter(
    (reason) => !aside.has(reason) && reason.aboutFailed?.every((name) => members.has(name)) !== true,
  );

  // An accepted cut must not take trouble with the leader at home along as its effect.
  return open.map((reason) => {
    const { explainedBy, ...unexplained } = reason;
    const isOfHomeLeader = reason.effect?.check === "leader" && isAbout(reason, homeOf(seen));
    return isOfHomeLeader && explainedBy !== undefined && aside.has(explainedBy) ? unexplained : reason;
  });
}

/** What was seen, without the accepted members, datacenters and links, so that they mark no row. */
export function withoutAccepted(seen: Seen, accepted: readonly SetAside[]): Seen {
  if (accepted.length === 0) return seen;

  const home = homeOf(seen);
  const reasons = [...new Set(accepted.flatMap((each) => each.reasons))];
  const members = new Set(
    reasons.filter(({ member }) => member !== undefined).flatMap((reason) => fullNamesIn(reason, home)),
  );
  const isShown = (name: string): boolean => !accepted.some(({ datacenter }) => datacenter === name);

  const cuts = reasons.filter((reason) => CUTS.includes(kindOf(reason)));
  const isBehindCut = (name: string): boolean =>
    name !== home && cuts.some(({ route }) => route?.at(-1) === name);
  const servers = seen.servers
    .filter(({ cluster }) => isShown(cluster))
    .map(({ proof, failure, ...rest }) =>
      isBehindCut(rest.cluster)
        ? rest
        : { ...rest, ...(proof && { proof }), ...(failure !== undefined && { failure }) },
    );

  const gone = new Map(
    servers.flatMap(({ cluster, gone = [] }) => gone.map((name) => [fullName(name, cluster), cluster])),
  );
  return {
    ...seen,
    clusters: seen.clusters.filter(isShown),
    remote: seen.remote.filter(isShown),
    withoutClients: seen.withoutClients?.filter(isShown),
    down: seen.down.filter(
      ({ name, cluster }) => isShown(cluster) && !members.has(fullName(name, cluster || home)),
    ),
    servers,
    acceptedServers: accepted.flatMap(({ member = "", reasons }) =>
      reasons.length > 0 ? (gone.get(member) ?? []) : [],
    ),
    acceptedDatacenters: accepted.flatMap(({ datacenter }) => datacenter ?? []),
    links: withoutCutLinks(seen, cuts),
  };
}

function withoutCutLinks({ links, clusters, remote }: Seen, cuts: readonly Reason[]): Seen["links"] {
  if (links === undefined) return undefined;

  const count = cuts
    .filter(({ subkind, whollyFailed }) => subkind === "datacenterCut" && whollyFailed === undefined)
    .reduce(
      (sum, { subject }) => sum + (subject?.kind === "link" ? 1 : clusters.length + remote.length - 1),
      0,
    );
  const accepted = Math.min(count, links.failing);
  return { ...links, all: links.all - accepted, failing: links.failing - accepted };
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

  const isCut = CUTS.includes(kindOf(reason));
  if (isCut && subject.kind === "link" && reason.whollyFailed === undefined)
    return [{ kind: "link", between: subject.between }];
  if (isCut || kind === "unheard" || subkind === "unreached")
    return whereIs(subject).flatMap((name) => (name === homeOf(seen) ? [] : { kind: "name", name }));

  if (!isAbsence(reason, seen) || names.length > OFFERED_NAMES_MAX) return [];
  return fullNamesIn(reason, homeOf(seen)).map((name) => ({ kind: "name", name }));
}
