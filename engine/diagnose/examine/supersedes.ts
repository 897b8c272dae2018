/**
 * Chooses between findings that read one source's evidence differently: a member that keeps crashing also looks as if
 * it flaps. None replaces a finding about another datacenter. If both are true, and one causes the other, use
 * `judge/explanations.ts` instead.
 */
import type { Certainty, Facts, FindingKind } from "../../view/findingKinds.ts";
import { areElsewhere, compareCertainty, type Candidate } from "../model/finding.ts";

/** A finding with certainty `atLeast` or higher hides findings of `kinds` with certainty `atMost` or lower. */
interface Rule {
  readonly kinds: readonly FindingKind[];
  /** Hides only findings with `isEffect`, and only if this one is none. */
  readonly onlyEffects?: true;
  /** Hides only what follows from the signals by or about this finding's members. */
  readonly onlyItsMembers?: true;
  /** Hides only findings whose detector has named this as another reading of its evidence. */
  readonly onlyIfMayBe?: Facts["mayBe"];
  /** Applies only if this finding has that scope. */
  readonly onlyInScope?: Facts["scope"];
  readonly atLeast?: Certainty;
  readonly atMost?: Certainty;
}

/** What the members and their lists show explains the failed calls in a log. */
const EFFECTS = {
  kinds: ["cutOffHost", "noAnswer", "nothingListens", "connectionCut", "joinFailed", "noPath", "loggedError"],
  onlyEffects: true,
} as const;
/** The finding is about the same log lines as the catalog's own words, and knows more. */
const ITS_LINES = { kinds: ["loggedError"] } as const;
const WRITES_FAIL = ["repeatedElections", "commitsStalled", "leaderUnreachable"] as const;
/** The symptoms of a merge. */
const SYMPTOMS = {
  kinds: [
    "foreignJoin",
    "raftStranger",
    "quorumLost",
    "noLeader",
    ...WRITES_FAIL,
    "notFollowing",
    "serversDown",
    "ringUnusable",
    "loggedError",
  ],
} as const;
/** A runbook splits merged pools on purpose, and gives them different keys. */
const SEPARATION = {
  kinds: [
    "split",
    "cutOff",
    "networkDown",
    "clientsDown",
    "notJoined",
    "viewsDiffer",
    "missingKey",
    "wanUnreachable",
  ],
} as const;
/** The symptoms of a wrong name or address. */
const UNREACHABLE = {
  kinds: ["unreachableAddress", "flapping", "crashLoop"],
  atLeast: "likely",
  atMost: "likely",
} as const;

/** The symptoms of a split pool, in which members that are listed as failed are still running. */
const SPLIT = {
  kinds: ["quorumLost", "serversDown", "networkDown", "clientsDown"],
  atLeast: "likely",
} as const;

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
  return { kinds, onlyItsMembers: true };
}

export const SUPERSEDES: Readonly<Partial<Record<FindingKind, readonly Rule[]>>> = {
  // It never hides a merged Raft, whose first step is more careful.
  pools: [EFFECTS, SYMPTOMS, SEPARATION, { kinds: ["pools"], atLeast: "certain", atMost: "likely" }],
  raft: [
    EFFECTS,
    { ...SYMPTOMS, atLeast: "likely" },
    // If nothing has merged, the outage is still there.
    { kinds: SYMPTOMS.kinds.filter((kind) => kind !== "quorumLost") },
    SEPARATION,
    { kinds: ["pools", "raft"], atLeast: "certain", atMost: "likely" },
    { kinds: ["raft", "one-sided"], atLeast: "likely", atMost: "possible" },
  ],
  federation: [
    { ...EFFECTS, atLeast: "likely" },
    { ...SYMPTOMS, atLeast: "likely" },
    { ...SEPARATION, atLeast: "likely" },
  ],
  "lan-wan": [
    EFFECTS,
    SYMPTOMS,
    SEPARATION,
    { kinds: ["lan-wan"], atLeast: "certain", atMost: "likely" },
    { kinds: ["lan-wan", "one-sided"], atLeast: "likely", atMost: "possible" },
  ],
  "one-sided": [EFFECTS, SYMPTOMS],
  bridge: [EFFECTS, SYMPTOMS, SEPARATION],

  nameConflict: [EFFECTS, ITS_LINES, UNREACHABLE],
  moved: [EFFECTS, ITS_LINES],
  splitRaft: [EFFECTS, ITS_LINES, { kinds: ["notJoined", "quorumLost", "serversDown", "repeatedElections"] }],
  foreignJoin: [EFFECTS, ITS_LINES],
  sharedAddress: [EFFECTS, ITS_LINES, UNREACHABLE],
  rpcAddress: [EFFECTS],
  renamed: [EFFECTS, ITS_LINES, UNREACHABLE],
  raftStranger: [EFFECTS],
  sharedNodeId: [EFFECTS, ITS_LINES],
  strayInstance: [EFFECTS, ITS_LINES],
  goneInstance: [EFFECTS],

  quorumLost: [
    EFFECTS,
    { kinds: ["noLeader", "raftStranger", "mixedPeerIds", ...WRITES_FAIL] },
    ofItsMembers(...DOWN),
    GUESSED_WAN,
  ],
  noLeader: [
    EFFECTS,
    { kinds: ["noLeader"], onlyEffects: true },
    { kinds: ["raftStranger", "mixedPeerIds", ...WRITES_FAIL] },
    ofItsMembers(...DOWN),
    GUESSED_WAN,
  ],
  repeatedElections: [EFFECTS, { kinds: ["commitsStalled", "leaderUnreachable", "notFollowing"] }],
  commitsStalled: [EFFECTS, { kinds: ["leaderUnreachable", "notFollowing"] }],
  notFollowing: [EFFECTS, ofItsMembers(...UNRELIABLE)],
  serversDown: [EFFECTS, ofItsMembers(...UNRELIABLE)],
  networkDown: [EFFECTS, ofItsMembers("serversDown", "vanished", ...UNRELIABLE), GUESSED_WAN],
  // The others' states are in doubt only if they were counted from the list of the member that is cut off.
  cutOff: [
    EFFECTS,
    { ...SPLIT, onlyInScope: "datacenter" },
    ofItsMembers("wanUnreachable", "notJoined", "viewsDiffer", ...DOWN),
  ],
  crashLoop: [EFFECTS, ofItsMembers("unreachableAddress", ...APART)],
  vanished: [EFFECTS, ofItsMembers(...UNRELIABLE)],
  // A member that can't decrypt its own pool refuses gossip, but nothing has merged.
  missingKey: [
    EFFECTS,
    ITS_LINES,
    { kinds: ["one-sided"], onlyIfMayBe: "otherKey", atLeast: "likely", atMost: "likely" },
    { kinds: ["foreignJoin"], atLeast: "likely", atMost: "likely" },
    ofItsMembers("crashLoop", "unreachableAddress", ...APART),
  ],
  unreachableAddress: [
    EFFECTS,
    { ...ofItsMembers(...APART), atLeast: "likely" },
    { ...GUESSED_ADDRESS, atLeast: "likely" },
    ofItsMembers("wanUnreachable", "networkDown", "serversDown", "clientsDown", "thisMachine"),
  ],
  wanUnreachable: [
    EFFECTS,
    { ...ofItsMembers("notJoined", "viewsDiffer", "networkDown"), atLeast: "likely" },
    { ...GUESSED_WAN, atLeast: "likely" },
    ofItsMembers("serversDown", "notFollowing", ...UNRELIABLE),
  ],
  split: [EFFECTS, SPLIT, ofItsMembers("cutOff", "wanUnreachable", "notJoined", "viewsDiffer", ...DOWN)],
  notJoined: [EFFECTS, SPLIT, { kinds: ["viewsDiffer"] }],
  slowMember: [EFFECTS, ofItsMembers("packetLoss", "udpBlocked", ...ON_PATHS), GUESSED_ADDRESS],
  highLatency: [
    EFFECTS,
    ofItsMembers("slowMember", "packetLoss", "udpBlocked", ...ON_PATHS),
    GUESSED_ADDRESS,
  ],
  packetLoss: [EFFECTS, ofItsMembers("udpBlocked", "thisMachine", ...ON_PATHS), GUESSED_ADDRESS],
  udpBlocked: [EFFECTS, ofItsMembers(...ON_PATHS), GUESSED_ADDRESS],
  tcpBlocked: [EFFECTS, ofItsMembers(...UNSTEADY)],
  largePacketsDropped: [EFFECTS, ofItsMembers(...UNSTEADY)],
  linkCut: [EFFECTS, ofItsMembers("tcpBlocked", "largePacketsDropped", ...UNSTEADY)],
  flapping: [EFFECTS, ofItsMembers("clientsDown"), GUESSED_ADDRESS],
  clientsDown: [EFFECTS],
  viewsDiffer: [EFFECTS],
  thisMachine: [EFFECTS],

  boundToLoopback: [UNREACHABLE],
  otherNetwork: [UNREACHABLE],
  ringUnusable: [EFFECTS],
};

export function withoutSuperseded(candidates: readonly Candidate[]): Candidate[] {
  return candidates.filter(
    (candidate) =>
      !candidates.some((other) => supersedes(other, candidate) && !areElsewhere(other, candidate)),
  );
}

type Ranked = Pick<Candidate, "kind" | "certainty" | "isEffect" | "mayBe" | "scope">;

/** Whether `winner` hides `loser`: as a whole, or as far as it follows from the winner's members. */
export function supersedes(winner: Ranked, loser: Ranked, extent: "whole" | "itsMembers" = "whole"): boolean {
  return (SUPERSEDES[winner.kind] ?? []).some(
    ({
      kinds,
      onlyEffects,
      onlyIfMayBe,
      onlyInScope,
      onlyItsMembers,
      atLeast = "possible",
      atMost = "certain",
    }) =>
      kinds.includes(loser.kind) &&
      extent === (onlyItsMembers ? "itsMembers" : "whole") &&
      (onlyIfMayBe === undefined || loser.mayBe === onlyIfMayBe) &&
      (onlyInScope === undefined || winner.scope === onlyInScope) &&
      (!onlyEffects || (loser.isEffect && !winner.isEffect)) &&
      compareCertainty(winner, { certainty: atLeast }) <= 0 &&
      compareCertainty(loser, { certainty: atMost }) >= 0,
  );
}
