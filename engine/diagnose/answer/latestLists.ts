/**
 * Brings older member lists up to date, so that only the latest state counts. People paste `consul members` from before and
 * after a fault: if srv-1 first lists srv-2 as alive and then as failed, srv-2 has failed. `diagnosis.ts` calls this before
 * it looks for problems. A "text" is one pasted input, such as a file.
 *
 * The order of two lists is known only if they were taken on the same agent (`reporter`), and either have timestamps or are
 * in the same text. If the order is unknown, the list that looks worse counts. `health/fromEvidence.ts` makes that choice
 * for member lists, and this file for lists of Raft peers.
 */
import type { Evidence, MemberList, RaftConfiguration } from "../evidence/evidence.ts";
import { joinEvidence } from "../evidence/evidence.ts";
import { leaderOf } from "../evidence/raft.ts";
import { memberKey, membersByName } from "../model/comparison.ts";
import { isComplete, toPool, type Pool } from "../model/pools.ts";

/** The position of a list: the index of its text, and its index (`at`) among that text's lists. */
interface Place {
  readonly text: number;
  readonly at: number;
  readonly reporter?: string;
  readonly atMs?: number;
}

/** Combines what was parsed from several texts. Older member lists are updated, and superseded Raft lists dropped. */
export function withLatestLists(texts: readonly Evidence[]): Evidence {
  const lists = texts.flatMap(({ lists }, text) =>
    lists.map((list, at) => ({ list, ...toPool(list), text, at })),
  );
  const raft = texts.flatMap(({ raft }, text) => raft.map((list, at) => ({ list, ...list, text, at })));

  return {
    ...joinEvidence(texts),
    lists: lists.map((one) => {
      const later = lists.filter((other) => isLater(other, one) && listsSamePool(other, one));
      const last = later.find((each) => !later.some((other) => isLater(other, each)));
      return last === undefined ? one.list : updated(one.list, last);
    }),
    raft: raft.filter((one) => !raft.some((other) => replacesPeers(other, one))).map(({ list }) => list),
  };
}

function isLater(one: Place, other: Place): boolean {
  if (!one.reporter || one.reporter !== other.reporter) return false;
  if (one.atMs !== undefined && other.atMs !== undefined && one.atMs !== other.atMs)
    return one.atMs > other.atMs;
  return one.text === other.text && one.at > other.at;
}

/**
 * Whether `later` is a complete list of the same pool. Being from the same shell isn't enough: it may have asked two
 * clusters in turn, and `consul members | grep alive` says nothing about the members that it leaves out.
 */
function listsSamePool(later: Pool, earlier: Pool): boolean {
  if (later.kind !== earlier.kind || later.isLoose || !isComplete(later)) return false;
  const known = new Set(earlier.present.map(memberKey));
  return later.present.some((member) => known.has(memberKey(member)));
}

/**
 * The earlier list with the states of the last one. The earlier list isn't dropped, because it may have tags that the last
 * one lacks, and shows who has joined since. Both can reveal that two pools have merged.
 */
function updated(earlier: MemberList, last: Pool): MemberList {
  const members = earlier.members.flatMap(({ isLeader, ...member }) => {
    const now = membersByName(last).get(member.name);
    if (now === undefined) return [];
    return { ...member, state: now.state, ...(isLeader && now.isLeader && { isLeader }) };
  });
  return { ...earlier, members, isOutdated: true };
}

/**
 * Whether the Raft list `one` supersedes `other`: it is later, or the order is unknown and it looks worse. It never does if
 * it has a new peer, which may be another cluster's.
 */
function replacesPeers(one: RaftConfiguration & Place, other: RaftConfiguration & Place): boolean {
  const isRead = one.peers.length > 0 && one.coverage.unread.length === 0 && one.hasOnlyAddresses !== true;
  const hasNoNewPeer = one.peers.every((peer) =>
    other.peers.some(({ id, address }) => id === peer.id && address === peer.address),
  );
  if (!isRead || !hasNoNewPeer || isLater(other, one)) return false;
  if (isLater(one, other)) return true;

  // Lists from two different servers are both kept: that they disagree may itself show a problem.
  const areTwoViews = Boolean(one.reporter && other.reporter) && one.reporter !== other.reporter;
  return !areTwoViews && strengthOf(one) < strengthOf(other);
}

/** The number of voters, or 0 without a leader. */
function strengthOf(raft: RaftConfiguration): number {
  return leaderOf(raft) === "" ? 0 : raft.peers.filter(({ voter }) => voter).length;
}
