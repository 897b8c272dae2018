/**
 * Finds out whether a runbook for a shared Raft has two Rafts after all, so that only the pools need separating. Sides
 * that list each other's servers must show that twice.
 */
import { msg } from "../../base/message.ts";
import { BETWEEN_RAFT_READINGS_MS, hasOneLeaderEach, soleSide } from "../../diagnose/census/raftState.ts";
import { isShortCure, type CaseMember } from "./state/case.ts";
import { memberNames } from "./readings/listChecks.ts";
import type { Journal, OwnLeader } from "./state/journal.ts";
import type { RaftReading } from "./state/observation.ts";
import { placedReading, raftSince, serversOf, stateOfReadings } from "./readings/raftChecks.ts";
import { runningServers, savedReports } from "./shortCure/members.ts";
import type { StepCheck, RunbookContext } from "./state/step.ts";
import { waitText } from "../waitTimes.ts";

/** Without a time, a reading can't be told from a copy of an earlier one. */
type Reading = Pick<RaftReading, "peers"> & { readonly server: number; readonly atMs: number | undefined };

/** Whether every server has a leader of its own side, and lists no peer of the other. */
export function hasOwnPeersOnly(context: RunbookContext): boolean {
  const readings = withOwnLeaders(context);
  return readings !== undefined && stateOfReadings(context.journal.case, readings) === "apart";
}

/** Keeps each server's first reading for as long as it names the same leader. */
export function noteOwnLeaders(context: RunbookContext): Journal {
  const { journal } = context;
  const ownLeaders = new Map(journal.ownLeaders?.map((first) => [first.server, first]));

  for (const reading of newestReadings(context)) {
    const { server, atMs } = reading;
    const leader = ownLeader(journal, reading);
    if (ownLeaders.get(server)?.leader !== leader) ownLeaders.delete(server);
    if (leader !== undefined && atMs !== undefined && !ownLeaders.has(server))
      ownLeaders.set(server, { server, leader, atMs });
  }

  const isUnchanged = JSON.stringify([...ownLeaders.values()]) === JSON.stringify(journal.ownLeaders ?? []);
  return isUnchanged ? journal : { ...journal, ownLeaders: [...ownLeaders.values()] };
}

/** Undefined unless each side has its own leader and voters. Done once a second reading has shown the same. */
export function secondReading(context: RunbookContext): StepCheck | undefined {
  const { journal } = context;
  const readings = withOwnLeaders(context);
  if (readings === undefined) return undefined;
  const progress = msg`whether Raft is shared is not yet known: each side has its own leader, so read them again in two minutes`;

  const silent = unreadPeers(journal, readings);
  if (silent.length > 0) {
    const start = msg`Every server must be read. Start ${memberNames(silent)}, or force-leave it on its own side if it is gone for good.`;
    return { isDone: false, progress, missing: [start] };
  }

  const readOnce = readings
    .filter((reading) => !journal.ownLeaders?.some((first) => confirms(journal, first, reading)))
    .flatMap(({ server }) => journal.case.members[server] ?? []);
  if (readOnce.length === 0) return { isDone: true, progress: msg`each side has its own Raft`, missing: [] };

  const wait = waitText(BETWEEN_RAFT_READINGS_MS);
  const outlook = msg`If nothing has changed, no agent has to stop.`;
  if (isShortCure(journal.case))
    return {
      isDone: false,
      progress,
      missing: [msg`Wait ${wait}, then run the command again on ${memberNames(readOnce)}. ${outlook}`],
    };

  return {
    isDone: false,
    progress,
    missing: [msg`Wait ${wait}, then read Raft again on ${memberNames(readOnce)}. ${outlook}`],
    untilMs: Math.max(0, ...(journal.ownLeaders ?? []).map(({ atMs }) => atMs + BETWEEN_RAFT_READINGS_MS)),
  };
}

/** Whether every server showed its peers, and in no list both sides take part. A side may only be holding an election. */
export function mayBeTwoRafts(context: RunbookContext): boolean {
  const readings = newestReadings(context);
  const isAllRead = readings.length > 0 && readings.every(({ peers }) => peers.length > 0);
  return isAllRead && stateOfReadings(context.journal.case, readings) !== "merged";
}

/** Whether the runbook is still to find out whose Raft it is: no side was chosen to stay, and nothing is blocked. */
function isRaftInQuestion({ case: { kind }, verified, survivor }: Journal): boolean {
  return kind === "raft" && (verified.isolate ?? verified.survivor ?? survivor) === undefined;
}

function confirms(journal: Journal, first: OwnLeader, second: Reading): boolean {
  const isSame = first.server === second.server && first.leader === ownLeader(journal, second);
  return isSame && second.atMs !== undefined && second.atMs >= first.atMs + BETWEEN_RAFT_READINGS_MS;
}

/** The readings, if every running server gave one, and each names a leader of its own side. */
function withOwnLeaders(context: RunbookContext): Reading[] | undefined {
  const { journal } = context;
  const readings = newestReadings(context);
  const servers = isShortCure(journal.case) ? runningServers(journal) : serversOf(context);
  if (!servers.every(({ id }) => readings.some(({ server }) => server === id))) return undefined;

  const rafts = readings.map((reading) => ({
    raft: placedReading(journal.case, reading),
    leader: ownLeader(journal, reading),
  }));
  return hasOneLeaderEach(rafts) ? readings : undefined;
}

function ownLeader(journal: Journal, reading: Reading): number | undefined {
  if (soleSide(placedReading(journal.case, reading)) === undefined) return undefined;
  return reading.peers.find(({ leader }) => leader)?.id;
}

/** Servers that are down, and that their own side's Raft still has. */
function unreadPeers({ case: { members } }: Journal, readings: readonly Reading[]): CaseMember[] {
  const isOwnPeer = ({ id, side }: CaseMember): boolean =>
    readings.some(
      ({ server, peers }) => members[server]?.side === side && peers.some((peer) => peer.id === id),
    );
  return members.filter(
    (member) => isOwnPeer(member) && !readings.some(({ server }) => server === member.id),
  );
}

/** A report of `cure.sh` is dated by its new snapshot, so that saving the same output again proves nothing. */
function newestReadings(context: RunbookContext): Reading[] {
  const { journal } = context;
  if (!isRaftInQuestion(journal)) return [];
  if (!isShortCure(journal.case))
    return [...raftSince(context, journal.stepSinceMs)].map(([server, reading]) => ({ ...reading, server }));

  return savedReports(journal).map(({ agent, peers, files }) => ({
    server: agent,
    peers,
    atMs: files.find(({ isCurrent }) => isCurrent)?.takenAtMs,
  }));
}
