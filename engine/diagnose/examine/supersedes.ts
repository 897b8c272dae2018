/**
 * Chooses between rival readings of the same members or the same log lines: a member that keeps crashing also looks as if
 * it flaps. If both findings are true, and one causes the other, use `judge/explain/explanations.ts` instead.
 */
import type { Certainty, FindingKind } from "../../view/kinds/findingKinds.ts";
import type { Member } from "../evidence/member.ts";
import { areElsewhere, compareCertainty, type Candidate } from "../model/finding.ts";

/** A finding with certainty `atLeast` or higher replaces findings of `kinds` with certainty `atMost` or lower. */
interface Rule {
  readonly kinds: readonly FindingKind[];
  /**
   * `signals`: the loser's detector looks again, without the signals by or about the winner's members.
   * The others compare two finished findings, by the test of that name in `SAME`.
   */
  readonly same: "signals" | keyof typeof SAME;
  readonly atLeast?: Certainty;
  readonly atMost?: Certainty;
}

const SAME = {
  /** The winner has every member of the loser, by its name or by its address. */
  members: (winner, loser) =>
    loser.members.length > 0 && loser.members.every((each) => isAmong(each, winner.members)),
  /** Both are about one merge. Each detector names its sides in its own way, or names none. */
  merge: (winner, loser) =>
    winner.members.length === 0 ||
    loser.members.length === 0 ||
    loser.members.some((each) => isAmong(each, winner.members)),
  /** The one list that the loser has counted is that of the member that is cut off. */
  list: ({ scope }) => scope === "datacenter",
  /** Both describe how the same members' lists differ. */
  difference: () => true,
  /** The loser rests on gossip that couldn't be decrypted. */
  undecrypted: (_, { otherExplanation }) => otherExplanation === "otherKey",
  /** The loser is a member that hasn't heard of the winner's merge yet. */
  spreading: (_, { otherExplanation }) => otherExplanation === "spreading",
  /** The loser has only a log's word for what the winner has read. */
  outage: (winner, loser) => loser.isEffect === true && winner.isEffect !== true,
} satisfies Record<string, (winner: Candidate, loser: Candidate) => boolean>;

/** An agent with a wrong name or address is missed, and comes back. */
const UNREACHABLE = {
  kinds: ["unreachableAddress", "flapping", "crashLoop"],
  same: "members",
  atLeast: "likely",
  atMost: "likely",
} as const;

const SPREADING = { kinds: ["one-sided"], same: "spreading", atLeast: "likely" } as const;

// An unhealthy member shows more than one symptom, and accuses healthy ones. Each group includes the one above it.
const UNSTEADY = ["flapping", "clientsDown", "notReporting"] as const;
const ON_PATHS = ["linkCut", "tcpBlocked", "largePacketsDropped", ...UNSTEADY] as const;
const UNRELIABLE = [
  "highLatency",
  "slowMember",
  "packetLoss",
  "udpBlocked",
  "thisMachine",
  ...ON_PATHS,
] as const;
const DOWN = ["networkDown", "serversDown", "notFollowing", "vanished", ...UNRELIABLE] as const;
const APART = ["split", "cutOff", "wanUnreachable", "notJoined", "viewsDiffer", ...DOWN] as const;

/** Nothing else explains why a member is missed, so its address may be wrong. */
const GUESSED_ADDRESS = { ...ofItsMembers("unreachableAddress"), atMost: "possible" } as const;
const GUESSED_WAN = { ...ofItsMembers("wanUnreachable"), atMost: "possible" } as const;

function ofItsMembers(...kinds: readonly FindingKind[]): Rule {
  return { kinds, same: "signals" };
}

/** A member that has stopped seems to lose packets, or to be slow. But it can't seem to answer only the small ones. */
function butForMtu(kinds: readonly FindingKind[]): FindingKind[] {
  return kinds.filter((kind) => kind !== "largePacketsDropped");
}

function surerMerge(atLeast: Certainty, atMost: Certainty, ...kinds: readonly FindingKind[]): Rule {
  return { kinds, same: "merge", atLeast, atMost };
}

const SUPERSEDES: Readonly<Partial<Record<FindingKind, readonly Rule[]>>> = {
  // It never replaces a merged Raft, whose first step is more careful.
  pools: [surerMerge("certain", "likely", "pools"), SPREADING],
  raft: [
    surerMerge("certain", "likely", "pools", "raft"),
    SPREADING,
    surerMerge("likely", "possible", "raft", "one-sided"),
  ],
  "lan-wan": [
    surerMerge("certain", "likely", "lan-wan"),
    surerMerge("likely", "possible", "lan-wan", "one-sided"),
  ],

  nameConflict: [UNREACHABLE],
  sharedAddress: [UNREACHABLE, { kinds: ["ringAddress"], same: "members" }],
  renamed: [UNREACHABLE],
  boundToLoopback: [UNREACHABLE],
  otherNetwork: [UNREACHABLE],

  quorumLost: [ofItsMembers(...DOWN), GUESSED_WAN],
  noLeader: [{ kinds: ["noLeader"], same: "outage" }, ofItsMembers(...DOWN), GUESSED_WAN],
  // What was measured at a server that gossips stays, since it may be why the server doesn't follow.
  notFollowing: [ofItsMembers("thisMachine", ...UNSTEADY)],
  serversDown: [ofItsMembers(...butForMtu(UNRELIABLE))],
  networkDown: [ofItsMembers("serversDown", "vanished", ...UNRELIABLE), GUESSED_WAN],
  cutOff: [
    { kinds: ["quorumLost", "serversDown", "networkDown", "clientsDown"], same: "list", atLeast: "likely" },
    ofItsMembers("wanUnreachable", "notJoined", "viewsDiffer", ...butForMtu(DOWN)),
  ],
  crashLoop: [ofItsMembers("unreachableAddress", ...APART)],
  vanished: [ofItsMembers(...UNRELIABLE)],
  // A member that can't decrypt its own pool refuses gossip, but nothing has merged.
  missingKey: [
    { kinds: ["one-sided", "foreignJoin"], same: "undecrypted", atLeast: "likely", atMost: "likely" },
    ofItsMembers("crashLoop", "unreachableAddress", ...APART),
  ],
  unreachableAddress: [
    { ...ofItsMembers(...APART), atLeast: "likely" },
    { ...GUESSED_ADDRESS, atLeast: "likely" },
    ofItsMembers("wanUnreachable", "networkDown", "serversDown", "clientsDown", "thisMachine"),
  ],
  wanUnreachable: [
    { ...ofItsMembers("notJoined", "viewsDiffer", "networkDown"), atLeast: "likely" },
    { ...GUESSED_WAN, atLeast: "likely" },
    ofItsMembers("serversDown", "notFollowing", ...UNRELIABLE),
  ],
  split: [ofItsMembers("cutOff", "wanUnreachable", "notJoined", "viewsDiffer", ...DOWN)],
  notJoined: [{ kinds: ["viewsDiffer"], same: "difference" }],
  slowMember: [ofItsMembers("packetLoss", "udpBlocked", ...ON_PATHS), GUESSED_ADDRESS],
  highLatency: [ofItsMembers("slowMember", "packetLoss", "udpBlocked", ...ON_PATHS), GUESSED_ADDRESS],
  packetLoss: [ofItsMembers("udpBlocked", "thisMachine", ...ON_PATHS), GUESSED_ADDRESS],
  udpBlocked: [ofItsMembers(...ON_PATHS), GUESSED_ADDRESS],
  tcpBlocked: [ofItsMembers(...UNSTEADY)],
  largePacketsDropped: [ofItsMembers(...UNSTEADY)],
  linkCut: [ofItsMembers("tcpBlocked", "largePacketsDropped", ...UNSTEADY)],
  flapping: [ofItsMembers("clientsDown"), GUESSED_ADDRESS],
};

export function withoutSuperseded(candidates: readonly Candidate[]): Candidate[] {
  const replaces = (winner: Candidate, loser: Candidate): boolean =>
    !areElsewhere(winner, loser) &&
    rulesFor(winner, loser).some(({ same }) => same !== "signals" && SAME[same](winner, loser));
  return candidates.filter((loser) => !candidates.some((winner) => replaces(winner, loser)));
}

type Ranked = Pick<Candidate, "kind" | "certainty">;

/** Whether the loser's detector must look again, without the signals of the winner's members. */
export function takesSignalsFrom(winner: Ranked, loser: Ranked): boolean {
  return rulesFor(winner, loser).some(({ same }) => same === "signals");
}

function rulesFor(winner: Ranked, loser: Ranked): Rule[] {
  return (SUPERSEDES[winner.kind] ?? []).filter(
    ({ kinds, atLeast = "possible", atMost = "certain" }) =>
      kinds.includes(loser.kind) &&
      compareCertainty(winner, { certainty: atLeast }) <= 0 &&
      compareCertainty(loser, { certainty: atMost }) >= 0,
  );
}

function isAmong({ name, ip }: Member, members: readonly Member[]): boolean {
  return members.some((each) => each.name === name || (ip !== "" && each.ip === ip));
}
