/**
 * Checks over the Raft configurations of two clusters, the sides, that have merged by accident. The steps of a runbook, the
 * guided procedure that separates them, ask here whether Raft is shared, who leads, and whether a server can be removed
 * without losing the majority. For example, `ownPeersOnly` fails with "Raft still holds servers of the other side on
 * prod-1."
 *
 * A reading (`RaftReading`) is the peer list that one server gave at one moment. A `RunbookContext` has the readings
 * (`seen`), and the runbook's saved state (`journal`), whose `case` lists the members with their sides.
 */
import { msg } from "../../../base/message.ts";
import { stateOfRafts, type PlacedRaft, type RaftState } from "../../../diagnose/census/raftState.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { CaseMember, RunbookCase } from "../state/case.ts";
import type { RaftMember, RaftReading } from "../state/observation.ts";
import type { StepCheck, RunbookContext } from "../state/step.ts";
import { agentsToRead, memberNames } from "./listChecks.ts";

/** The servers that may be running, on `side` or on both sides. */
export function serversOf({ journal }: Pick<RunbookContext, "journal">, side?: SideKey): CaseMember[] {
  return agentsToRead(journal).filter(
    (member) => isServer(member) && (side === undefined || member.side === side),
  );
}

/** The newest configuration of each server, if it was read after `sinceMs`. */
export function raftSince({ seen }: RunbookContext, sinceMs: number): Map<number, RaftReading> {
  const newest = new Map<number, RaftReading>();
  for (const reading of seen.raft) {
    if (reading.server === undefined || reading.atMs <= sinceMs) continue;
    const known = newest.get(reading.server);
    if (known === undefined || known.atMs < reading.atMs) newest.set(reading.server, reading);
  }
  return newest;
}

/** The peers that don't belong to `side`, including those that the runbook doesn't know. */
export function otherSidePeers(
  { journal }: RunbookContext,
  { peers }: RaftReading,
  side: SideKey,
): RaftMember[] {
  return peers.filter(({ id }) => id === undefined || journal.case.members[id]?.side !== side);
}

/** The side's servers, and which of them weren't read after `sinceMs`, list the other side, or name no leader. */
function serversByRaft(context: RunbookContext, side: SideKey, sinceMs: number) {
  const servers = serversOf(context, side);
  const read = raftSince(context, sinceMs);
  const unread = servers.filter(({ id }) => !read.has(id));
  const merged = servers.filter(({ id }) => {
    const reading = read.get(id);
    return reading !== undefined && otherSidePeers(context, reading, side).length > 0;
  });
  const leaderless = servers.filter(({ id }) => read.get(id)?.peers.every(({ leader }) => !leader) ?? false);
  return { servers, unread, merged, leaderless };
}

/** Like `ownPeersOnly`, but only for the servers that were read. One must have been. */
export function looksRecovered(context: RunbookContext, side: SideKey, sinceMs: number): boolean {
  const { servers, unread, merged, leaderless } = serversByRaft(context, side, sinceMs);
  return unread.length < servers.length && merged.length + leaderless.length === 0;
}

/** Checks that every server of the side was read after `sinceMs`, names a leader, and lists only peers of that side. */
export function ownPeersOnly(context: RunbookContext, side: SideKey, sinceMs: number): StepCheck {
  const { servers, unread, merged, leaderless } = serversByRaft(context, side, sinceMs);
  const isDone = servers.length > 0 && unread.length + merged.length + leaderless.length === 0;
  const sideName = context.journal.case.names[side];
  return {
    isDone,
    progress: msg`${servers.length - unread.length - merged.length} of ${servers.length} servers of ${sideName} have own peers only`,
    missing: [
      ...(unread.length === 0
        ? []
        : [msg`Raft was not read since this step began on ${memberNames(unread)}.`]),
      ...(merged.length === 0
        ? []
        : [msg`Raft still holds servers of the other side on ${memberNames(merged)}.`]),
      ...(leaderless.length === 0 ? [] : [msg`No leader is seen by ${memberNames(leaderless)}.`]),
    ],
  };
}

/** Whether servers were read after `sinceMs` and none of them names a leader. */
export function isLeaderless(context: RunbookContext, sinceMs: number): boolean {
  const read = [...raftSince(context, sinceMs).values()];
  return read.length > 0 && read.every(({ peers }) => peers.every(({ leader }) => !leader));
}

/**
 * The leader that the servers read after `sinceMs` agree on. Undefined if they name different ones, or if the leader
 * hasn't confirmed it itself. Servers that name no leader are ignored, since they may be stuck (see `stalledServers`).
 * With `side`, only that side's servers are considered, because the other side may have its own leader by now.
 */
export function agreedLeader(
  context: RunbookContext,
  sinceMs: number,
  side?: SideKey,
): CaseMember | undefined {
  const read = raftSince(context, sinceMs);
  const named = [...read.values()]
    .filter(({ server }) => side === undefined || isOn(context, server, side))
    .flatMap(({ peers }) => peers.filter(({ leader }) => leader));
  const [id, ...others] = new Set(named.map((peer) => peer.id));
  if (id === undefined || others.length > 0) return undefined;
  return read.get(id)?.peers.some(({ leader }) => leader) === true
    ? context.journal.case.members[id]
    : undefined;
}

/**
 * The servers of `side` that are stuck with an old Raft configuration, while `leader` is on the other side. Such a server
 * lists servers of the leader's side, but doesn't have the leader as a voter.
 *
 * The cause is that its log is longer than the leader's and in the same term. So it acknowledges the leader's entries, but
 * stores none.
 */
export function stalledServers(
  context: RunbookContext,
  leader: CaseMember,
  side: SideKey,
  sinceMs: number,
): CaseMember[] {
  const read = raftSince(context, sinceMs);
  const isWithLeader = ({ id }: RaftMember): boolean => isOn(context, id, leader.side);
  return serversOf(context, side).filter(({ id }) => {
    const peers = read.get(id)?.peers ?? [];
    const voters = peers.filter(({ voter }) => voter);
    return (
      peers.some(isWithLeader) && !voters.every(isWithLeader) && !voters.some((peer) => peer.id === leader.id)
    );
  });
}

/**
 * Whether `peer` may be removed from the Raft that `side` leads. The voters that answered must be a majority with one to
 * spare, since one may die before the command has run. That must hold among all remaining voters, and among those of
 * `side` alone.
 */
export function keepsQuorum(context: RunbookContext, side: SideKey, peer: number, sinceMs: number): boolean {
  const leader = agreedLeader(context, sinceMs, side);
  if (leader?.side !== side) return false;
  const read = raftSince(context, sinceMs);
  const voters = (read.get(leader.id)?.peers ?? []).filter(({ voter, id }) => voter && id !== peer);
  const hasSafeMajority = (group: readonly RaftMember[]): boolean => {
    const answering = group.filter(({ id }) => id !== undefined && read.has(id)).length;
    const majority = Math.floor(group.length / 2) + 1;
    // A Raft of one or two voters has none to spare.
    const spare = group.length > 2 ? 1 : 0;
    return answering >= majority + spare;
  };
  const ownVoters = voters.filter(({ id }) => isOn(context, id, side));
  return hasSafeMajority(voters) && hasSafeMajority(ownVoters);
}

type ServerPeers = Pick<RaftReading, "server" | "peers">;

/** Adds the side of the server and of each peer to a reading, as `diagnose/census/raftState.ts` needs it. */
export function placedReading({ members }: RunbookCase, { server = -1, peers }: ServerPeers): PlacedRaft {
  return {
    owner: members[server]?.side,
    peers: peers.map((peer) => ({ ...peer, group: members[peer.id ?? -1]?.side })),
  };
}

export function stateOfReadings(runbookCase: RunbookCase, readings: readonly ServerPeers[]): RaftState {
  return stateOfRafts(readings.map((reading) => placedReading(runbookCase, reading)));
}

/**
 * Whether Raft is shared, separate, or undecided, by the configurations read after `sinceMs`. Unread servers are ignored.
 */
export function raftState(context: RunbookContext, sinceMs: number): RaftState {
  return stateOfReadings(context.journal.case, [...raftSince(context, sinceMs).values()]);
}

/**
 * Whether to treat Raft as shared. Merely listing the other side's servers counts too, unless two readings have shown
 * that each side has a Raft of its own (`hasForeignPeers`).
 */
export function isMerged(context: RunbookContext, sinceMs: number): boolean {
  const state = raftState(context, sinceMs);
  return state === "merged" || (state === "undecided" && context.journal.case.hasForeignPeers !== true);
}

export function isOn({ journal }: RunbookContext, id: number | undefined, side: CaseMember["side"]): boolean {
  return id !== undefined && journal.case.members[id]?.side === side;
}
