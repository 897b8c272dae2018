/**
 * Finds out whether two merged clusters (the sides) that seem to share a Raft have one each after all. If so, `driver.ts`
 * switches to the runbook that only separates the gossip pools, and no agent has to stop.
 *
 * A leader adds every server that it meets in gossip as a peer, even one that TLS keeps it from reaching. So prod's Raft
 * may list stage-1, and stage's Raft prod-1, while each has only voters of its own. A real merge can look the same at
 * first, so every server must show this in two readings, two minutes apart. The first ones are kept in the runbook's
 * journal, as `ownLeaders`.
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

/** One server's Raft peers. A reading without a time can't count as first or second, since it may be a copy of another. */
type Reading = Pick<RaftReading, "peers"> & { readonly server: number; readonly atMs: number | undefined };

/** Whether every server has a leader of its own side, and lists no peer of the other. */
export function hasOwnPeersOnly(context: RunbookContext): boolean {
  const readings = withOwnLeaders(context);
  return readings !== undefined && stateOfReadings(context.journal.case, readings) === "apart";
}

/**
 * Updates `ownLeaders`. It keeps a server's first reading that shows a leader of its own side, until a later reading
 * names another leader or none.
 */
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

/**
 * Checks whether a second reading has confirmed two separate Rafts, and otherwise says which servers to read. Undefined
 * unless the newest readings show that each side has its own leader and voters.
 */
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

/**
 * Whether the readings leave two separate Rafts possible: each lists peers, and in none do both sides take part. A side
 * without a leader may only be holding an election.
 */
export function mayBeTwoRafts(context: RunbookContext): boolean {
  const readings = newestReadings(context);
  const isAllRead = readings.length > 0 && readings.every(({ peers }) => peers.length > 0);
  return isAllRead && stateOfReadings(context.journal.case, readings) !== "merged";
}

/**
 * Whether the runbook can still switch to two Rafts: no side was chosen to keep the shared one, and no firewall rules
 * were applied.
 */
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

/** The id of the reading's leader, if only one side takes part in that Raft. */
function ownLeader(journal: Journal, reading: Reading): number | undefined {
  if (soleSide(placedReading(journal.case, reading)) === undefined) return undefined;
  return reading.peers.find(({ leader }) => leader)?.id;
}

/** Servers that gave no reading, although the Raft of their own side still lists them. */
function unreadPeers({ case: { members } }: Journal, readings: readonly Reading[]): CaseMember[] {
  const isOwnPeer = ({ id, side }: CaseMember): boolean =>
    readings.some(
      ({ server, peers }) => members[server]?.side === side && peers.some((peer) => peer.id === id),
    );
  return members.filter(
    (member) => isOwnPeer(member) && !readings.some(({ server }) => server === member.id),
  );
}

/**
 * Each server's newest Raft reading. In the short cure, these come from the reports of `cure.sh save`, and are dated by
 * the snapshot taken for the report. So pasting the same output twice doesn't make a second reading.
 */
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
