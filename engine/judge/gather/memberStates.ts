/** The reasons that members' states give. There is one for each member, until `joinStates` puts them together. */
import { groupBy } from "../../base/collections.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { isMissed, isServer, shownDatacenter } from "../../view/members/datacenters.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { compareNames } from "../../view/members/nameOrder.ts";
import {
  accusedReporters,
  hasCrashed,
  hasServerJustLeft,
  refutedIds,
  returnedIds,
  seenForMs,
} from "../../view/members/poolFacts.ts";
import { isKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import { roleOf, rpcAddressOf } from "../../view/members/role.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import {
  idsWith,
  shownName,
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
} from "../../view/pool/poolView.ts";
import {
  stateAt,
  type ClusterPool,
  type MemberRef,
  type WholeCluster,
} from "../../view/cluster/wholeCluster.ts";
import type { MentionedMember, Reason } from "../reason.ts";

const STATES = {
  failed: (who, count) => msg`${who} ${count}{has|have} failed.`,
  leftovers: (who, count) => msg`${who} ${count}{has|have} failed.`,
  suspect: (who, count) => msg`${who} ${count}{is|are} suspected.`,
  offWan: (who, count) => msg`${who} ${count}{runs, but is|run, but are} out of reach over the WAN.`,
  serverCrashed: (who, count) =>
    msg`${count}{Server|Servers} ${who} failed, and ${count}{is|are} now listed as left.`,
  serverLeft: (who, count) => msg`${count}{Server|Servers} ${who} ${count}{has|have} just left.`,
  returned: (who, count) => msg`${who} failed, and ${count}{has|have} just come back.`,
  unsteady: (who, count) => msg`${who} ${count}{runs, but was|run, but were} suspected.`,
} satisfies Partial<Record<ProblemKind, (who: Message, count: number) => Message>>;

type StateKind = keyof typeof STATES;

/** From a pasted list, or the lists that a check has read. */
export function statesInList({ down }: Survey): Reason[] {
  return down.map((member) => ({ ...aboutMembers(member.state, [member]), member }));
}

export function statesInCluster(cluster: WholeCluster): Reason[] {
  const { view, pools } = cluster;
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  // `otherDatacenters.ts` judges the members that no pool lists.
  const rowsIn = (state: MemberState): MemberId[] =>
    idsWith(view, view.columns.state, stateCode(state)).filter(
      (row) => !cluster.placeOf(row).view.info.isForwarded,
    );
  const ofRows = (kind: StateKind, rows: readonly MemberId[]): Reason[] =>
    rows.flatMap((row) => stateReason(kind, cluster.placeOf(row), cluster));

  const left = rowsIn("left");
  const crashed = left.filter((row) => hasCrashed(view, row, nowMs) && !isMissed(view, row));
  const justLeft = left.filter((row) => hasServerJustLeft(view, row, nowMs) && !hasCrashed(view, row, nowMs));
  const removed = rowsIn("leaving").filter((row) => isOutOfRaft(cluster.placeOf(row)));
  const returned = pools
    .filter((pool) => !cluster.isOutdated(pool.view))
    .flatMap((pool) => returnedIds(pool.view, nowMs).map((id) => ({ view: pool.view, id })))
    .filter((place) => stateAt({ view, id: cluster.rowOf(place) ?? -1 }) === "alive");

  return [
    ...ofRows("failed", rowsIn("failed")),
    ...ofRows("suspect", rowsIn("suspect")),
    ...ofRows("serverCrashed", crashed),
    ...ofRows("serverLeft", [...justLeft, ...removed]),
    ...returned.flatMap((place) => stateReason("returned", place, cluster)),
    ...pools.filter(({ isStale }) => !isStale).flatMap((pool) => unsteadyIn(pool, cluster)),
  ];
}

/** The reason for a member's state in one pool. Empty if the member is no longer listed. */
export function stateReason(kind: StateKind, place: MemberRef, cluster: WholeCluster): Reason[] {
  const { view: pool, id } = place;
  const accusers = pool.reporters.flatMap(({ member, states }) =>
    member !== undefined && isGone(stateOf(states[id])) ? shownDatacenter(pool, member) : [],
  );
  return membersAt([place], cluster).map((member) => ({
    ...aboutMembers(kind, [member]),
    member,
    pool,
    accusers,
  }));
}

/** Makes one reason of the members that are in the same state for the same cause: `web-7 and web-9 have failed.` */
export function joinStates(reasons: readonly Reason[]): Reason[] {
  const causes = [...new Set(reasons.map(({ explainedBy }) => explainedBy))];
  const groups = groupBy(reasons, (reason) =>
    reason.member === undefined
      ? reason
      : `${reason.kind} ${reason.effect?.status} ${causes.indexOf(reason.explainedBy)}`,
  );

  return [...groups.values()].flatMap((alike): Reason[] => {
    const [first] = alike;
    if (first?.member === undefined || !isStateKind(first.kind)) return alike;

    const { member: _member, pool: _pool, ...common } = first;
    return [
      {
        ...common,
        ...aboutMembers(
          first.kind,
          alike.flatMap(({ member }) => member ?? []),
        ),
      },
    ];
  });
}

function isStateKind(kind: ProblemKind): kind is StateKind {
  return kind in STATES;
}

function aboutMembers(kind: StateKind, members: readonly MentionedMember[]): Reason {
  const names = [...new Set(members.map(({ name }) => name))].sort(compareNames);
  const datacenters = distinctDatacenters(members.map(({ cluster }) => cluster));
  const sentence = STATES[kind](listed(names), names.length);
  const isOfClients = !members.some((member) => member.isServer);
  const failedForMs = members.reduce((longest, { seenForMs = 0 }) => Math.max(longest, seenForMs), 0);
  return {
    kind,
    sentence,
    names,
    isOfClients,
    subject: { kind: "members", names, datacenters },
    ...(isKind({ kind }, "failed", "leftovers", "serverCrashed") && failedForMs > 0 && { failedForMs }),
  };
}

/** The members as the cluster's combined list has them. */
function membersAt(places: readonly MemberRef[], cluster: WholeCluster): MentionedMember[] {
  const { view } = cluster;
  return places
    .flatMap((place) => cluster.rowOf(place) ?? [])
    .map((row) => ({
      name: shownName(view, row),
      cluster: shownDatacenter(view, row),
      isServer: isServer(view, row),
      isClient: roleOf(view, row) === "client",
      seenForMs: seenForMs(view, row, cluster.pools[0]?.nowMs ?? view.atMs),
    }));
}

/** In a large pool, some member has always just refuted a suspicion. */
const REFUTED_SHARE_MAX = 0.02;

/** The members that run, but were just suspected. Without this, a lossy pool would look healthy between two suspicions. */
function unsteadyIn({ view, nowMs }: ClusterPool, cluster: WholeCluster): Reason[] {
  const refuted = refutedIds(view, nowMs);
  const ids = [
    ...(refuted.length > REFUTED_SHARE_MAX * view.count ? refuted : []),
    ...accusedReporters(view, nowMs),
  ];
  const members = membersAt(
    ids.map((id) => ({ view, id })),
    cluster,
  );
  if (members.length === 0) return [];

  const reason = { ...aboutMembers("unsteady", members), pool: view };
  if (view.info.poolType !== "wan" || view === cluster.own) return [reason];

  // Blame no datacenter, because the accuser's may be the one at fault.
  return [
    { ...reason, subject: { kind: "sides", datacenters: [] }, effect: { check: "wan", status: "warning" } },
  ];
}

/** Whether Raft has dropped this server. Autopilot does that long before the WAN pool misses a dead one. */
function isOutOfRaft({ view, id }: MemberRef): boolean {
  const answer = view.raftAnswers?.find(({ forwardedTo }) => forwardedTo === shownDatacenter(view, id));
  return (
    isServer(view, id) && answer?.peers.every(({ address }) => address !== rpcAddressOf(view, id)) === true
  );
}
