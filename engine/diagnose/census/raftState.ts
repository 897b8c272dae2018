/**
 * Do two sides share a Raft? Leaders and voters decide that, not who is listed: a leader lists every server that it
 * meets in gossip, even one that TLS or a firewall keeps it from reaching.
 */
import type { SideKey } from "./sides.ts";

/** Only `apart` shows that a cut leaves each Raft its quorum. `Facts` of view/kindRow.ts explains the others. */
export type RaftState = "unread" | "oneSide" | "strayPeer" | "apart" | "undecided" | "merged";

/** Where a server is: on a side, among the other members, or unknown. */
export type ServerSide = SideKey | "apart" | undefined;

/** One server's list of peers, in terms of the sides. */
export interface PlacedRaft {
  /** The group of the server that gave the list. */
  readonly owner: ServerSide;
  readonly peers: readonly PlacedPeer[];
}

export interface PlacedPeer {
  readonly group: ServerSide;
  readonly leader: boolean;
  /** Undefined if the list has only addresses. */
  readonly voter: boolean | undefined;
  readonly hasEntries?: boolean;
}

/** A real merge can look like two Rafts until the leaders reach each other, so a second reading must be this much later. */
export const BETWEEN_RAFT_READINGS_MS = 120_000;

export function stateOfRafts(rafts: readonly PlacedRaft[]): Exclude<RaftState, "unread" | "oneSide"> {
  if (rafts.some(isShared)) return "merged";
  if (rafts.some(listsBothSides)) return "undecided";

  const hasStrayPeer = rafts.some(
    (raft) => raft.peers.some(({ group }) => group === undefined) || groupsIn(raft).size > 1,
  );
  return hasStrayPeer ? "strayPeer" : "apart";
}

/**
 * Servers of both sides take part in this Raft: they lead, vote, have entries, or give this list as their own.
 *
 *     prod-1  leader    voter
 *     test-1  follower  non-voter  index 57
 */
export function isShared({ owner, peers }: PlacedRaft): boolean {
  const active = peers.filter(({ leader, voter, hasEntries }) => leader || voter === true || hasEntries);
  const lacksOwnSide = !peers.some(({ group }) => group === owner);
  return listsBothSides({ owner, peers: lacksOwnSide && owner !== undefined ? peers : active });
}

export function listsBothSides(raft: PlacedRaft): boolean {
  const groups = groupsIn(raft);
  return groups.has("a") && groups.has("b");
}

/**
 * The side that has this Raft to itself, whatever else it lists. Undefined if the list doesn't show that.
 *
 *     prod-1  leader    voter
 *     test-1  follower  non-voter  index 0
 */
export function soleSide(raft: PlacedRaft): SideKey | undefined {
  const side = raft.peers.find(({ leader, voter }) => leader && voter === true)?.group;
  if (side === undefined || side === "apart" || isShared(raft)) return undefined;
  return raft.peers.every(({ group }) => group === "a" || group === "b") ? side : undefined;
}

/** Whether every list shows a Raft that one side has to itself, and the lists of each side name one leader. */
export function hasOneLeaderEach(rafts: readonly { raft: PlacedRaft; leader: unknown }[]): boolean {
  const leaders = { a: new Set(), b: new Set() };
  for (const { raft, leader } of rafts) {
    const side = soleSide(raft);
    if (side === undefined) return false;
    leaders[side].add(leader);
  }
  return leaders.a.size === 1 && leaders.b.size === 1;
}

/** Whether any list names servers of both sides, with or without a vote. */
export function isListedTogether(state: RaftState): boolean {
  return state === "merged" || state === "undecided";
}

export function areTwoRafts(state: RaftState): boolean {
  return state === "apart" || state === "strayPeer";
}

function groupsIn({ owner, peers }: PlacedRaft): Set<ServerSide> {
  return new Set([owner, ...peers.map(({ group }) => group)].filter((group) => group !== undefined));
}
