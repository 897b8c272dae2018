/**
 * Keeps an earlier list from speaking for the present. People paste `consul members` from before and after a fault: if
 * srv-1 first lists srv-2 as alive and then as failed, srv-2 has failed. `diagnosis.ts` calls this before any detector.
 *
 * Two lists are in a known order if both name the same agent, and they have times or stand in one text. Otherwise the
 * worse one counts: `health/fromEvidence.ts` picks it among member lists, and this file among lists of Raft's peers.
 */
import type { Evidence, MemberList, RaftConfiguration } from "../evidence/evidence.ts";
import { joinEvidence } from "../evidence/evidence.ts";
import { leaderOf } from "../evidence/raft.ts";
import { memberKey, membersByName } from "../model/comparison.ts";
import { isComplete, toPool, type Pool } from "../model/pools.ts";

/** Where a list stands: the number of its text, and its own number among that text's lists. */
interface Place {
  readonly text: number;
  readonly at: number;
  readonly reporter?: string;
  readonly atMs?: number;
}

/** Joins the evidence of several texts. */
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

/** One shell may ask two clusters in turn, and `consul members | grep alive` says nothing about the others. */
function listsSamePool(later: Pool, earlier: Pool): boolean {
  if (later.kind !== earlier.kind || later.isLoose || !isComplete(later)) return false;
  const known = new Set(earlier.present.map(memberKey));
  return later.present.some((member) => known.has(memberKey(member)));
}

/**
 * The earlier list with the states of the last one. It isn't dropped, because it may have tags that the last one lacks,
 * and shows who has come since. Both can reveal a merge.
 */
function updated(earlier: MemberList, last: Pool): MemberList {
  const members = earlier.members.flatMap(({ isLeader, ...member }) => {
    const now = membersByName(last).get(member.name);
    if (now === undefined) return [];
    return { ...member, state: now.state, ...(isLeader && now.isLeader && { isLeader }) };
  });
  return { ...earlier, members, isOutdated: true };
}

/** Whether `one` counts in place of `other`. It never does if it has a new peer, which may be another cluster's. */
function replacesPeers(one: RaftConfiguration & Place, other: RaftConfiguration & Place): boolean {
  const isRead = one.peers.length > 0 && one.coverage.unread.length === 0 && one.hasOnlyAddresses !== true;
  const hasNoNewPeer = one.peers.every((peer) =>
    other.peers.some(({ id, address }) => id === peer.id && address === peer.address),
  );
  if (!isRead || !hasNoNewPeer || isLater(other, one)) return false;
  if (isLater(one, other)) return true;

  // Two servers may disagree at one moment, which is evidence of its own.
  const areTwoViews = Boolean(one.reporter && other.reporter) && one.reporter !== other.reporter;
  return !areTwoViews && strengthOf(one) < strengthOf(other);
}

/** The number of voters, or 0 without a leader. */
function strengthOf(raft: RaftConfiguration): number {
  return leaderOf(raft) === "" ? 0 : raft.peers.filter(({ voter }) => voter).length;
}
