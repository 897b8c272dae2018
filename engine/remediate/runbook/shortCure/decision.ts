/**
 * Decides from the servers' reports which side stays, and from which file the other side is restored. A side can stay
 * if each of its servers holds that side's data, isn't frozen, and is a voter or a read replica. If both can, the leader's side stays.
 */
import { listed, msg, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, otherSide, SIDES, type CaseMember } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import type { DataState, SurvivorChoice, Journal } from "../state/journal.ts";
import { dataOn, judgeData, marksDoubt } from "./sideData.ts";
import { runningServers, runningVoters } from "./members.ts";
import { currentFile, replicasIn, reportsOn, type ServerReport } from "../state/serverReport.ts";
import { bestOfEachServer, choiceAmong, ownSnapshots } from "./snapshots.ts";

/** The error says why no agent may be stopped. Every running server must have reported. */
export function decide(journal: Journal, reports: readonly ServerReport[]): Result<SurvivorChoice, Message> {
  const sides = new Sides(journal, reports);
  const doubt = sides.doubt();
  if (doubt !== undefined) return fail(doubt);
  const able = SIDES.filter((side) => sides.whyNotStay(side) === undefined);
  const stays = able.find((side) => side === sides.leader?.side) ?? able[0];
  if (stays === undefined)
    return fail(msg`Neither side can stay. ${sides.whyNotStay("a") ?? ""} ${sides.whyNotStay("b") ?? ""}`);

  const leaves = otherSide(stays);
  const obstacle = sides.whyNoNewKey(leaves) ?? sides.whyNotLeave(leaves);
  return obstacle === undefined ? decideFor(journal, reports, stays) : fail(obstacle);
}

/** The rest of the decision, once it is known which side stays. */
export function decideFor(
  journal: Journal,
  reports: readonly ServerReport[],
  stays: SideKey,
): Result<SurvivorChoice, Message> {
  const sides = new Sides(journal, reports);
  const leaves = otherSide(stays);
  const obstacle = sides.unknownServer() ?? sides.whyNoNewKey(leaves);
  if (obstacle !== undefined) return fail(obstacle);

  const snapshots = ownSnapshots(journal.case, reports, leaves);
  const choice = choiceAmong(snapshots);
  if (choice === undefined) return fail(sides.withoutFileText(leaves));

  const data = judgeData(journal.case, reports);
  return ok({
    stays,
    ...choice,
    spareFiles: bestOfEachServer(snapshots),
    isOverwritten: data[leaves].state === "replaced",
    order: sides.leavingOrder(leaves),
    cleanIndex: { a: data.a.cleanFile?.index ?? 0, b: data.b.cleanFile?.index ?? 0 },
    datacenters: [...new Set(reports.flatMap(({ datacenters }) => datacenters))],
    replicas: sides.replicas,
    alsoClients: sides
      .of(leaves)
      .filter(({ isAlsoClient }) => isAlsoClient)
      .map(({ agent }) => agent),
  });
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
    private readonly reports: readonly ServerReport[],
  ) {
    this.members = journal.case.members;
    this.names = journal.case.names;
    this.replicas = replicasIn(reports);
    const named = reports.flatMap(({ peers }) => peers.filter(({ leader }) => leader));
    const [id = -1, ...others] = new Set(named.map((peer) => peer.id));
    this.leader = others.length === 0 ? this.members[id] : undefined;
  }

  of(side: SideKey): ServerReport[] {
    return reportsOn(this.journal.case, this.reports, side);
  }

  /** Why the reports prove nothing. */
  doubt(): Message | undefined {
    const refused = this.holding(this.reports, "unknown").filter(({ isRefused }) => isRefused);
    if (refused.length > 0)
      return msg`The token was refused on ${this.namesOf(refused)}, but nothing there shows the other side's data. Check the token and the marks. If they are right, give cure.sh the other side's token there.`;
    const doubt = marksDoubt(this.journal.case, this.reports) ?? this.unknownServer();
    if (doubt !== undefined) return doubt;

    return this.leader === undefined
      ? msg`The servers don't agree on one leader. Run cure.sh again in a minute.`
      : undefined;
  }

  unknownServer(): Message | undefined {
    return this.reports.some(({ peers }) => peers.some(({ id }) => id === undefined))
      ? msg`Raft has a server that isn't in this runbook. If it runs, start a new runbook that gives it a side. If it is gone, remove it from Raft.`
      : undefined;
  }

  whyNotStay(side: SideKey): Message | undefined {
    const reports = this.of(side);
    if (this.voters(side).length === 0) return msg`No voting server of ${this.names[side]} runs.`;
    const without = this.holding(reports, "replaced", "unknown");
    if (without.length > 0)
      return msg`The data of ${this.names[side]} wasn't found in a new snapshot of ${this.namesOf(without)}.`;
    const frozen = this.holding(reports, "frozen");
    if (frozen.length > 0) return msg`The data on ${this.namesOf(frozen)} froze at the merge.`;

    // A server whose log has stalled keeps an old configuration, in which the leader doesn't vote.
    const following = reports.filter(hasVotingLeader);
    const hasItsPlace = ({ agent }: ServerReport): boolean =>
      following.every(({ peers }) =>
        peers.some(({ id, voter }) => id === agent && (voter || this.replicas.includes(agent))),
      );
    const behind = reports.filter((report) => !following.includes(report) || !hasItsPlace(report));
    if (behind.length > 0)
      return msg`Not yet voters under the leader, by its Raft configuration or by their own: ${this.namesOf(behind)}.`;

    const silent = this.peersOn(side).filter(
      ({ id }) => !this.replicas.includes(id) && !reports.some(({ agent }) => agent === id),
    );
    return silent.length === 0
      ? undefined
      : msg`The quorum of ${this.names[side]} may need ${memberNames(silent)}: start it, or remove it from Raft.`;
  }

  whyNoNewKey(side: SideKey): Message | undefined {
    const shared = sharedCluster(caseSplit(this.journal.case));
    const regions = this.members.filter(
      (member) => member.side === side && isServer(member) && clusterName(member) !== shared,
    );
    return regions.length === 0
      ? undefined
      : msg`${this.names[side]} would have to leave, but a new gossip key would cut it off from ${listed([...new Set(regions.map(clusterName))])}.`;
  }

  whyNotLeave(side: SideKey): Message | undefined {
    const frozenLeader = this.holding(this.of(side), "frozen").filter(
      ({ agent }) => agent === this.leader?.id,
    );
    if (frozenLeader.length > 0)
      return msg`${this.namesOf(frozenLeader)} leads, but applies no writes, so it can't remove a server. Its data is saved now. Restart it, to start an election, and run cure.sh again on every server.`;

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

  private holding(reports: readonly ServerReport[], ...states: DataState[]): ServerReport[] {
    return reports.filter((report) => states.includes(dataOn(this.journal.case, this.reports, report)));
  }

  /** The side's servers in the leader's Raft, in the order of `list-peers`. */
  private peersOn(side: SideKey): CaseMember[] {
    const { peers = [] } = this.reports.find(hasVotingLeader) ?? {};
    return peers.flatMap(({ id = -1 }) => this.members[id] ?? []).filter((member) => member.side === side);
  }

  private namesOf(reports: readonly ServerReport[]): Message {
    return memberNames(reports.flatMap(({ agent }) => this.members[agent] ?? []));
  }
}

function hasVotingLeader({ peers }: ServerReport): boolean {
  return peers.some(({ leader, voter }) => leader && voter);
}
