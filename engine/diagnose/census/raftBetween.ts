/** May two sides be cut apart? Findings, firewall rules and runbooks all take Raft's answer from here. */
import { hasLeft } from "../../view/memberStates.ts";
import type { RaftPeer } from "../../view/view.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { isServer, type Member } from "../evidence/member.ts";
import { isSameServer, peerName } from "../evidence/raft.ts";
import { isInLane, peerPlace, type Lane, type SideKey } from "./sides.ts";

/** Only `apart` shows that a cut leaves each Raft its quorum. `Facts` of view/findingKinds.ts explains the others. */
export type RaftState = "unread" | "oneSide" | "strayPeer" | "apart" | "merged";

interface Sides extends Readonly<Record<SideKey, readonly Member[]>> {
  /** All other members. If given, a configuration that matches no member counts too: its addresses may be old. */
  readonly apart?: readonly Member[];
  /** Only if a user has declared the sides. */
  readonly lanes?: Readonly<Record<SideKey, Lane>>;
}

/** A configuration, with the names of its servers on each side. */
export type SidedRaft = RaftConfiguration & Readonly<Record<SideKey, readonly string[]>>;

/** Where a server is: on a side, among the other members, or unknown. */
type Group = SideKey | "apart" | undefined;

const KEYS = ["a", "b"] as const;

export function stateBetween(sides: Sides, raft: readonly RaftConfiguration[]): RaftState {
  if (sharedRaft(sides, raft) !== undefined) return "merged";
  const read = withSides(sides, raft).filter(({ a, b }) => a.length + b.length > 0);
  if (read.length === 0) return "unread";
  const isUnread = (key: SideKey): boolean =>
    sides[key].some(isServer) && read.every((each) => each[key].length === 0);
  // An unread row may be a peer of the other side.
  if (KEYS.some(isUnread) || raft.some(({ coverage }) => coverage.unread.length > 0)) return "oneSide";
  if (silentServers(sides, raft).length > 0) return "oneSide";
  return stateOfRafts((sides.apart === undefined ? read : raft).map((each) => groupsIn(each, sides)));
}

/** Takes, for each configuration, the groups of its peers and of the server that has it. */
export function stateOfRafts(rafts: readonly (readonly Group[])[]): "merged" | "strayPeer" | "apart" {
  if (rafts.some(hasBothSides)) return "merged";
  const hasStrayPeer = rafts.some((groups) => groups.includes(undefined) || new Set(groups).size > 1);
  return hasStrayPeer ? "strayPeer" : "apart";
}

function hasBothSides(groups: readonly Group[]): boolean {
  return groups.includes("a") && groups.includes("b");
}

function groupsIn(raft: RaftConfiguration, sides: Sides): Group[] {
  const ofPeers = raft.peers.map((peer) => groupWith(sides, (member) => isSameServer(peer, member)));
  const own = groupOfOwner(raft, sides);
  return own === undefined ? ofPeers : [own, ...ofPeers];
}

function groupOfOwner(raft: RaftConfiguration, sides: Sides): Group {
  return groupWith(sides, (member) => member.name === raft.member && isServer(member));
}

function groupWith(sides: Sides, fits: (member: Member) => boolean): Group {
  const fitting = [...KEYS, "apart" as const].filter((key) => sides[key]?.some(fits));
  return fitting.length === 1 ? fitting[0] : undefined;
}

/** The servers of a live pool that gave no Raft answer. Any of them may be a peer of the other side. */
export function silentServers({ a, b }: Sides, raft: readonly RaftConfiguration[]): Member[] {
  if (raft.every(({ member }) => member === undefined)) return [];
  const servers = [...a, ...b].filter((member) => isServer(member) && !hasLeft(member.state));
  return servers.filter(({ name }) => !raft.some(({ member }) => member === name));
}

export function areTwoRafts(state: RaftState): boolean {
  return state === "apart" || state === "strayPeer";
}

/** A configuration with servers of both sides. It outranks a user's word that Raft is apart. */
export function sharedRaft(sides: Sides, raft: readonly RaftConfiguration[] = []): SidedRaft | undefined {
  const shared = withSides(sides, raft).find((each) =>
    hasBothSides([groupOfOwner(each, sides), ...each.peers.map((peer) => sideOf(peer, sides))]),
  );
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
