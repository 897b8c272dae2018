/** Places Raft's peers on two sides of a member list, so that raftState.ts can tell whether those may be cut apart. */
import { hasLeft } from "../../view/members/memberStates.ts";
import type { RaftPeer } from "../../view/pool/poolView.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { isServer, type Member } from "../evidence/member.ts";
import { isSameServer, leaderOf, peerName } from "../evidence/raft.ts";
import {
  hasOneLeaderEach,
  isListedTogether,
  isShared,
  soleSide,
  stateOfRafts,
  type ServerSide,
  type PlacedRaft,
  type RaftState,
} from "./raftState.ts";
import { isInLane, peerPlace, type Lane, type SideKey } from "./sides.ts";

interface Sides extends Readonly<Record<SideKey, readonly Member[]>> {
  /** All other members. If given, a configuration that matches no member counts too: its addresses may be old. */
  readonly apart?: readonly Member[];
  /** Only if a user has declared the sides. */
  readonly lanes?: Readonly<Record<SideKey, Lane>>;
}

/** A configuration, with the names of its servers on each side. */
export type SidedRaft = RaftConfiguration & Readonly<Record<SideKey, readonly string[]>>;

const KEYS = ["a", "b"] as const;

export function stateBetween(sides: Sides, raft: readonly RaftConfiguration[]): RaftState {
  const state = stateOfRafts(raft.map((each) => onSides(each, sides)));
  if (isListedTogether(state)) return state;

  const read = withSides(sides, raft).filter(({ a, b }) => a.length + b.length > 0);
  if (read.length === 0) return "unread";
  const isUnread = (key: SideKey): boolean =>
    sides[key].some(isServer) && read.every((each) => each[key].length === 0);
  // An unread row may be a peer of the other side.
  if (KEYS.some(isUnread) || raft.some(({ coverage }) => coverage.unread.length > 0)) return "oneSide";
  if (silentServers(sides, raft).length > 0) return "oneSide";

  // Only a listed member proves whose a peer is. A name or an address in a lane doesn't.
  const groupOf = (peer: RaftPeer): ServerSide => groupWith(sides, (member) => isSameServer(peer, member));
  const counted = sides.apart === undefined ? read : raft;
  return stateOfRafts(counted.map((each) => placeRaft(each, groupOf, groupOfOwner(each, sides))));
}

/** Whether there is a list for every server, and each shows a Raft that one side has to itself. */
export function hasOwnLeaders(sides: Sides, raft: readonly RaftConfiguration[]): boolean {
  const placed = raft.map((each) => ({ raft: onSides(each, sides), leader: leaderOf(each) }));
  const isAllRead = raft.every(({ coverage }) => coverage.unread.length === 0);
  if (!isAllRead || silentServers(sides, raft).length > 0 || !hasOneLeaderEach(placed)) return false;

  // A pasted list doesn't say whose it is. But a server that follows the other side leaves its own side one short.
  return KEYS.every((key) => {
    const servers = new Set(sides[key].filter(mayBePeer).map(({ name }) => name));
    return placed.filter((each) => soleSide(each.raft) === key).length >= servers.size;
  });
}

export function placeRaft(
  raft: RaftConfiguration,
  groupOf: (peer: RaftPeer) => ServerSide,
  owner?: ServerSide,
): PlacedRaft {
  const leader = leaderOf(raft);
  const hasOnlyAddresses = raft.hasOnlyAddresses ?? raft.peers.every(({ id, node }) => id + node === "");
  const peers = raft.peers.map((peer) => ({
    ...peer,
    group: groupOf(peer),
    leader: peer.address === leader,
    voter: hasOnlyAddresses ? undefined : peer.voter,
  }));
  return { owner, peers };
}

function onSides(raft: RaftConfiguration, sides: Sides): PlacedRaft {
  return placeRaft(raft, (peer) => sideOf(peer, sides), groupOfOwner(raft, sides));
}

function groupOfOwner(raft: RaftConfiguration, sides: Sides): ServerSide {
  return groupWith(sides, (member) => member.name === raft.member && isServer(member));
}

function groupWith(sides: Sides, fits: (member: Member) => boolean): ServerSide {
  const fitting = [...KEYS, "apart" as const].filter((key) => sides[key]?.some(fits));
  return fitting.length === 1 ? fitting[0] : undefined;
}

/** The servers of a live pool that gave no Raft answer. Any of them may be a peer of the other side. */
export function silentServers({ a, b }: Sides, raft: readonly RaftConfiguration[]): Member[] {
  if (raft.every(({ member }) => member === undefined)) return [];
  const servers = [...a, ...b].filter(mayBePeer);
  return servers.filter(({ name }) => !raft.some(({ member }) => member === name));
}

function mayBePeer(member: Member): boolean {
  return isServer(member) && !hasLeft(member.state);
}

/** A Raft in which both sides take part. It outranks a user's word that Raft is apart. */
export function sharedRaft(sides: Sides, raft: readonly RaftConfiguration[] = []): SidedRaft | undefined {
  const shared = withSides(sides, raft).find((each) => isShared(onSides(each, sides)));
  return shared && withOwner(shared, sides);
}

/** A server that lists only the other side's peers has their Raft, although it is no peer itself. */
function withOwner(raft: SidedRaft, sides: Sides): SidedRaft {
  const own = groupOfOwner(raft, sides);
  if (own === undefined || own === "apart" || raft[own].length > 0) return raft;
  return { ...raft, [own]: [raft.member] };
}

function withSides(sides: Sides, raft: readonly RaftConfiguration[]): SidedRaft[] {
  return raft.map((each) => {
    const on = (key: SideKey): string[] =>
      each.peers.filter((peer) => sideOf(peer, sides) === key).map(peerName);
    return { ...each, a: on("a"), b: on("b") };
  });
}

/**
 * The side of a Raft peer, by the first test that matches exactly one side. With declared lanes, a peer that matches
 * no listed server is placed by name, then by address, because Raft may keep an old address.
 */
function sideOf(peer: RaftPeer, { lanes, ...members }: Sides): SideKey | undefined {
  const { name, ip } = peerPlace(peer);
  const signs = [(key: SideKey) => members[key].some((member) => isSameServer(peer, member))];
  if (lanes !== undefined)
    signs.push(
      (key) => name !== "" && members[key].some((member) => member.name === name),
      (key) => ip !== "" && members[key].some((member) => member.ip === ip),
      (key) => ip !== "" && isInLane(lanes[key], { ip }),
    );
  return signs.map((fits) => KEYS.filter(fits)).find(({ length }) => length === 1)?.[0];
}
