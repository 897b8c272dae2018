/**
 * Makes a problem for the health report of each member whose state is worth reporting: it has failed, is suspected, has just
 * come back, or is a server that has just left. A `Reason` is such a problem before it gets a severity.
 *
 * At first each member has a reason of its own, such as "web-7 has failed.", so that each can be traced to a cause, or be
 * accepted by the user, separately. `makeReport` then calls `joinStates`, which combines them: "web-7 and web-9 have
 * failed."
 *
 * A `view` is a member table: of one gossip pool, or the combined one of the whole cluster. A "row" is a member's index in
 * the combined table, and a "place" is the same member in the table of one pool. A pool's `reporters` are the agents that we
 * asked for their member lists.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { isMissed, isServer, shownDatacenter } from "../../view/members/datacenters.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { sortedNames } from "../../view/text/nameOrder.ts";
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
import { fateOfClient, type DeadClient } from "../../view/cluster/deadClients.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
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

/** The sentence for each kind of state. `leftovers` are clients that failed long ago, or at an unknown time. */
const STATES = {
  failed: (who, count) => msg`${who} ${count}{has|have} failed.`,
  leftovers: (who, count) => msg`${who} ${count}{has|have} failed.`,
  forgotten: (who, count) => msg`${who} failed, and no agent lists ${count}{it|them} any more.`,
  suspect: (who, count) => msg`${who} ${count}{is|are} suspected.`,
  offWan: (who, count) => msg`${who} ${count}{runs, but is|run, but are} out of reach over the WAN.`,
  serverCrashed: (who, count) =>
    msg`${count}{Server|Servers} ${who} failed, and ${count}{is|are} now listed as left.`,
  serverLeft: (who, count) => msg`${count}{Server|Servers} ${who} ${count}{has|have} just left.`,
  returned: (who, count) => msg`${who} failed, and ${count}{has|have} just come back.`,
  unsteady: (who, count) => msg`${who} ${count}{runs, but was|run, but were} suspected.`,
} satisfies Partial<Record<ProblemKind, (who: Message, count: number) => Message>>;

type StateKind = keyof typeof STATES;

/** The reasons for the failed and suspected members in a pasted list, or in the lists that a health check has read. */
export function statesInList({ down }: Survey): Reason[] {
  return down.map((member) => ({ ...aboutMembers(member.state, [member]), member }));
}

/** The reasons for the members of a cluster that is being observed live. */
export function statesInCluster(cluster: WholeCluster): Reason[] {
  const { view, pools } = cluster;
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  // Skips the members that we know only through another datacenter's API. `otherDatacenters.ts` judges those.
  const rowsIn = (state: MemberState): MemberId[] =>
    idsWith(view, view.columns.state, stateCode(state)).filter(
      (row) => !cluster.placeOf(row).view.info.isForwarded,
    );
  const ofRows = (kind: StateKind, rows: readonly MemberId[]): Reason[] =>
    rows.flatMap((row) => stateReason(kind, cluster.placeOf(row), cluster));

  const left = rowsIn("left");
  // Autopilot marks a crashed server as left. If it is already reported as a missing server, it needs no second reason.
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

/** The reasons for the clients that a watch saw fail, and that the agents have forgotten. */
export function forgottenClients(clients: readonly DeadClient[], cluster: WholeCluster): Reason[] {
  const advice = (name: string): Message =>
    msg`An agent that restarts forgets the dead. Start the client again. If it is gone for good, ${withValues(CLI.endAbsence, quoteIfNeeded(name))}.`;
  return clients
    .filter((client) => fateOfClient(client, cluster) === "forgotten")
    .map(({ name, datacenter }) => ({ name, cluster: datacenter, isServer: false, isClient: true }))
    .map((member) => ({
      ...aboutMembers("forgotten", [member]),
      member,
      step: [{ text: advice(member.name) }],
    }));
}

/** The reason for a member's state in one pool. Empty if the member is no longer listed. */
export function stateReason(kind: StateKind, place: MemberRef, cluster: WholeCluster): Reason[] {
  const { view: pool, id } = place;
  // The datacenters of the asked agents that list this member as gone.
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

/**
 * Combines the reasons of members that are in the same state for the same cause. Other reasons pass through unchanged.
 */
export function joinStates(reasons: readonly Reason[]): Reason[] {
  const causes = [...new Set(reasons.map(({ explainedBy }) => explainedBy))];
  const groups = Map.groupBy(reasons, (reason) =>
    reason.member === undefined
      ? reason
      : `${reason.kind} ${reason.effect?.status} ${causes.indexOf(reason.explainedBy)} ${reason.keepsRow}`,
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
  const names = sortedNames(new Set(members.map(({ name }) => name)));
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

/** Looks up members of single pools in the cluster's combined list, and drops those that it doesn't have. */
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

/** Refuted suspicions are ignored up to this share of the members, because a large pool always has a few. */
const REFUTED_SHARE_MAX = 0.02;

/**
 * One reason for the members that run, but were just suspected: they have refuted it, or have answered us since.
 * Without this, a pool with packet loss would look healthy between two suspicions.
 */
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
  if (view.info.plane !== "wan" || view === cluster.own) return [reason];

  // In the WAN pool, the subject names no datacenter, because the fault may be in the accuser's.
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
