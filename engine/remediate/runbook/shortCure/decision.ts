/**
 * Decides from the servers' reports which side stays, and from which file the other side is restored. A side can stay
 * if each of its servers holds that side's data, and is a voter or a read replica. If both can, the leader's side stays.
 */
import { listed, msg, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, otherSide, type CaseMember } from "../case.ts";
import { memberNames } from "../checks.ts";
import type { Decision, Journal } from "../journal.ts";
import { runningServers, runningVoters } from "./members.ts";
import type { Report, SavedFile } from "./report.ts";
import { choiceAmong, newestClean, ownSnapshots } from "./snapshots.ts";

const SIDES = ["a", "b"] as const;

/** The error says why no agent may be stopped. Every running server must have reported. */
export function decide(journal: Journal, reports: readonly Report[]): Result<Decision, Message> {
  const sides = new Sides(journal, reports);
  const doubt = sides.doubt();
  if (doubt !== undefined) return fail(doubt);
  const able = SIDES.filter((side) => sides.whyNotStay(side) === undefined);
  const stays = able.find((side) => side === sides.leader?.side) ?? able[0];
  if (stays === undefined)
    return fail(msg`Neither side can stay. ${sides.whyNotStay("a") ?? ""} ${sides.whyNotStay("b") ?? ""}`);
  const leaves = otherSide(stays);
  const obstacle = sides.whyNotLeave(leaves);
  if (obstacle !== undefined) return fail(obstacle);

  const snapshotsOf = (side: SideKey) => ownSnapshots(journal.case, reports, side);
  const choice = choiceAmong(snapshotsOf(leaves));
  if (choice === undefined) return fail(sides.withoutFileText(leaves));

  const cleanIndex = (side: SideKey): number => newestClean(snapshotsOf(side))?.index ?? 0;
  return ok({
    stays,
    ...choice,
    isOverwritten: sides.of(leaves).every((report) => isOverwritten(report, leaves)),
    order: sides.leavingOrder(leaves),
    cleanIndex: { a: cleanIndex("a"), b: cleanIndex("b") },
    datacenters: [...new Set(reports.flatMap(({ datacenters }) => datacenters))],
    replicas: sides.replicas,
    alsoClients: sides
      .of(leaves)
      .filter(({ isAlsoClient }) => isAlsoClient)
      .map(({ agent }) => agent),
  });
}

function currentFile({ files }: Report): SavedFile | undefined {
  return files.find(({ isCurrent }) => isCurrent);
}

/** A refused token may be a typo, so it counts only beside a snapshot of the other side's data. */
function isOverwritten(report: Report, side: SideKey): boolean {
  const isForeign = ({ marks }: SavedFile): boolean =>
    marks.includes(otherSide(side)) && !marks.includes(side);
  return report.files.some((file) => (report.isRefused || file.isCurrent) && isForeign(file));
}

/** The reports, by side. */
class Sides {
  /** The leader, if all servers that name one agree. */
  readonly leader: CaseMember | undefined;
  readonly replicas: readonly number[];
  private readonly members: readonly CaseMember[];
  private readonly names: Readonly<Record<SideKey, string>>;

  constructor(
    private readonly journal: Journal,
    private readonly reports: readonly Report[],
  ) {
    this.members = journal.case.members;
    this.names = journal.case.names;
    this.replicas = [...new Set(reports.flatMap(({ replicas = [] }) => replicas))];
    const named = reports.flatMap(({ peers }) => peers.filter(({ leader }) => leader));
    const [id = -1, ...others] = new Set(named.map((peer) => peer.id));
    this.leader = others.length === 0 ? this.members[id] : undefined;
  }

  of(side: SideKey): Report[] {
    return this.reports.filter(({ agent }) => this.members[agent]?.side === side);
  }

  /** Why the reports prove nothing. */
  doubt(): Message | undefined {
    if (SIDES.every((side) => this.hasOnlyOtherMark(side)))
      return msg`The marks look swapped. Set MARK_A to a name in the data of ${this.names.a}, and MARK_B to one of ${this.names.b}. Then run cure.sh again on every server.`;
    const refused = SIDES.flatMap((side) =>
      this.of(side).filter((report) => report.isRefused && !isOverwritten(report, side)),
    );
    if (refused.length > 0)
      return msg`The token was refused on ${this.namesOf(refused)}, but nothing there shows the other side's data. Check the token and the marks. If they are right, give cure.sh the other side's token there.`;
    const current = this.reports.flatMap((report) => currentFile(report) ?? []);
    if (current.length > 0 && current.every(({ marks }) => marks.length === 2))
      return msg`Both marks are in the data of every server, so they show nothing. Choose longer ones, which only one side had and nothing has written since the merge.`;
    if (this.reports.some(({ peers }) => peers.some(({ id }) => id === undefined)))
      return msg`Raft has a server that isn't in this runbook. If it runs, start a new runbook that gives it a side. If it is gone, remove it from Raft.`;
    return this.leader === undefined
      ? msg`The servers don't agree on one leader. Run cure.sh again in a minute.`
      : undefined;
  }

  whyNotStay(side: SideKey): Message | undefined {
    const reports = this.of(side);
    if (this.voters(side).length === 0) return msg`No voting server of ${this.names[side]} runs.`;
    const without = reports.filter((report) => currentFile(report)?.marks.includes(side) !== true);
    if (without.length > 0)
      return msg`The data of ${this.names[side]} wasn't found in a new snapshot of ${this.namesOf(without)}.`;

    // A server whose log has stalled keeps an old configuration, in which the leader doesn't vote.
    const following = reports.filter(hasVotingLeader);
    const hasItsPlace = ({ agent }: Report): boolean =>
      following.every(({ peers }) =>
        peers.some(({ id, voter }) => id === agent && (voter || this.replicas.includes(agent))),
      );
    const behind = reports.filter((report) => !following.includes(report) || !hasItsPlace(report));
    if (behind.length > 0) return msg`Not yet voters under the leader: ${this.namesOf(behind)}.`;

    const silent = this.peersOn(side).filter(
      ({ id }) => !this.replicas.includes(id) && !reports.some(({ agent }) => agent === id),
    );
    return silent.length === 0
      ? undefined
      : msg`The quorum of ${this.names[side]} may need ${memberNames(silent)}: start it, or remove it from Raft.`;
  }

  whyNotLeave(side: SideKey): Message | undefined {
    const shared = sharedCluster(caseSplit(this.journal.case));
    const regions = this.members.filter(
      (member) => member.side === side && isServer(member) && clusterName(member) !== shared,
    );
    if (regions.length > 0)
      return msg`${this.names[side]} would have to leave, but a new gossip key would cut it off from ${listed([...new Set(regions.map(clusterName))])}.`;
    // A leaving server must run until Raft has removed it, and could elect itself meanwhile.
    const isOneOnOne = SIDES.every((each) => this.voters(each).length === 1);
    const hasOwnRaft = this.of(side).some((report) => !report.isRefused && !hasVotingLeader(report));
    return isOneOnOne && hasOwnRaft
      ? msg`The server of ${this.names[side]} kept a Raft of its own, and could overwrite the other side while it leaves.`
      : undefined;
  }

  withoutFileText(side: SideKey): Message {
    const name = this.names[side];
    const stalled = this.of(side).filter((report) => !report.isRefused && currentFile(report) === undefined);
    return stalled.length > 0
      ? msg`${this.namesOf(stalled)} can't take a snapshot, and no file holds the data of ${name}. It may be only in memory and in Raft's log, so don't stop those servers. The firewall runbook keeps them running until it is saved.`
      : msg`No snapshot holds the data of ${name}, so all of it may be lost: keys, tokens, jobs. Check that the marks are right, and not swapped. If you have a backup, put it on one of its servers, and add its path to the command there. Keep the copies of Raft: single values may still be in their log. Without a file, ${name} can only get the other side's data.`;
  }

  leavingOrder(side: SideKey): number[] {
    const running = runningServers(this.journal, side).map(({ id }) => id);
    const inRaft = this.peersOn(side).flatMap(({ id }) => (running.includes(id) ? [id] : []));
    const isLast = (id: number): number => Number(id === this.leader?.id);
    return [...new Set([...inRaft, ...running])].sort((one, other) => isLast(one) - isLast(other));
  }

  private voters(side: SideKey): CaseMember[] {
    return runningVoters(this.journal, side, this.replicas);
  }

  /** Whether a snapshot of this side has only the other side's mark. A merge can't do that to both sides. */
  private hasOnlyOtherMark(side: SideKey): boolean {
    return this.of(side).some(({ files }) =>
      files.some(({ marks, servers }) => isOnly(marks, otherSide(side)) && servers.includes(side)),
    );
  }

  /** The side's servers in the leader's Raft, in the order of `list-peers`. */
  private peersOn(side: SideKey): CaseMember[] {
    const { peers = [] } = this.reports.find(hasVotingLeader) ?? {};
    return peers.flatMap(({ id = -1 }) => this.members[id] ?? []).filter((member) => member.side === side);
  }

  private namesOf(reports: readonly Report[]): Message {
    return memberNames(reports.flatMap(({ agent }) => this.members[agent] ?? []));
  }
}

function hasVotingLeader({ peers }: Report): boolean {
  return peers.some(({ leader, voter }) => leader && voter);
}

function isOnly(sides: readonly SideKey[], side: SideKey): boolean {
  return sides.length === 1 && sides[0] === side;
}
