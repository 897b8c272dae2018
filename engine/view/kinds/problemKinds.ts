/**
 * The kinds of problem, one row each. Most findings are problems of their own kind, and `findingKinds.ts` has those rows,
 * with their titles and steps. `publicNames.ts` maps a kind to what JSON and stored incidents call it.
 */
import { KINDS, type Certainty } from "./findingKinds.ts";
import type { Nature, ProblemRow } from "./kindRow.ts";

const MEMBERS_WARNING = { check: "members", status: "warning" } as const;
const SERVERS_WARNING = { check: "servers", status: "warning" } as const;
const LISTED_DOWN = { ...MEMBERS_WARNING, nature: "absence", isMissing: true, isListedDown: true } as const;
const SERVER_GONE = { ...SERVERS_WARNING, nature: "absence", isMissing: true } as const;
const UNREAD = { nature: "gap", check: "members", status: "unchecked" } as const;

const ROWS = {
  ...KINDS,

  // These come from findings too. `judge/reason.ts` and `judge/explain/leftovers.ts` tell them apart.

  /** A `wanUnreachable` that is about a whole datacenter or a link, and not about single servers. */
  datacenterCut: { nature: "cut", check: "wan", isMissing: true },
  /** The two sides no longer gossip, but still list each other's members. */
  pastMerge: { nature: "fault", check: "merges", rank: 3, released: "pastMerge" },
  /** A `federation` that is only possible. Most are intended, and an alarm that never ends gets turned off. */
  newFederation: { nature: "question", check: "merges" },
  /** A count of failed clients, none of which we saw fail. */
  manyLeftovers: { nature: "absence", check: "members", stored: "leftovers" },
  /** From a recording of a later release. */
  unknownFinding: { nature: "fault", check: "members" },

  // The others have no finding. They stand in the order of their ranks.

  /** Two members that run have each other's side as failed. */
  disagreement: { nature: "split", check: "network", rank: 1, released: "split" },
  /** Peers that the user has named answer, but don't all list each other. */
  peersApart: { nature: "split", check: "network", rank: 1, released: "split" },
  /** A peer that the user has named doesn't answer, and runs in no list. */
  peerMissing: { nature: "absence", check: "members", released: "problem" },
  /** A client lists no server, not even a failed one. */
  noServer: { nature: "fault", check: "servers", released: "problem" },
  /** An agent's data folder would join strangers at the next start. */
  joinsAtStart: { nature: "fault", check: "members", released: "problem" },
  /** A peering of Consul. The far end of its link is the peering's name, and no datacenter. */
  peeringFails: {
    nature: "fault",
    check: "wan",
    released: "problem",
    stored: "peering",
    alarm: "wanUnreachable",
  },
  /** Servers that run, but that the WAN pool has lost. */
  offWan: {
    nature: "absence",
    check: "wan",
    isMissing: true,
    rank: 4,
    released: "offWan",
    alarm: "wanUnreachable",
  },
  /** The servers have no leader, and no finding says so yet. */
  election: { nature: "outage", check: "leader", rank: 5, released: "election", alarm: "noLeader" },
  /** A server was seen to fail, and has just been marked as left. */
  serverCrashed: { ...SERVER_GONE, rank: 5, released: "serverCrashed" },
  /** A server has just left and may be restarting. Autopilot also marks a crashed server as left. */
  serverLeft: { ...SERVER_GONE, rank: 5, released: "serverLeft" },
  failed: { ...LISTED_DOWN, rank: 6, released: "failed", alarm: "clientsDown" },
  /** Failed clients that are no news: we didn't see them fail lately, and they belong to no open wave. */
  leftovers: { ...LISTED_DOWN, rank: 6, released: "failed", stored: "leftovers" },
  suspect: { ...LISTED_DOWN, rank: 7, released: "suspect" },
  /** One pool of the cluster is silent, while others answer. */
  unheard: { ...UNREAD, rank: 8, released: "unheard" },
  /** A server runs, but is leaving, has no vote yet, or hasn't caught up. */
  serverUnready: { ...SERVERS_WARNING, nature: "hint", rank: 9, released: "doubt" },
  /** Fewer servers run than a datacenter should have, and no list names the missing ones. */
  fewServers: { ...SERVERS_WARNING, nature: "hint", rank: 9, released: "doubt" },
  /** A peering connects anew after each election, so that alone is only a warning. */
  peeringConnects: {
    nature: "hint",
    check: "wan",
    status: "warning",
    rank: 9,
    released: "doubt",
    stored: "peering",
  },
  /** A new peer has taken the place of one that the user has named. */
  peerReplaced: { ...MEMBERS_WARNING, nature: "absence", rank: 9, released: "doubt" },
  /** What a health check found some time ago. It may have been repaired since. */
  earlierCheck: { ...MEMBERS_WARNING, nature: "hint", rank: 9, released: "doubt" },
  /** One member and the others list each other as failed. Its state or a finding usually explains that. */
  oneApart: { nature: "absence", check: "network", status: "warning", rank: 9, released: "doubt" },
  /** Only the user knows whether some groups of members are meant to be one pool. */
  question: { nature: "question", check: "merges", status: "warning", rank: 10, released: "question" },
  /** Members may be missing from the list. */
  incomplete: { ...UNREAD, rank: 11, released: "incomplete" },
  /** A source is being asked for the first time. */
  awaited: { ...UNREAD, rank: 12, released: "gap" },
  /** A source was asked, and has never answered. */
  unreached: { ...UNREAD, rank: 12, released: "gap" },
  /** One request to a datacenter's leader has failed. It takes several to make a finding. */
  requestFailed: { ...UNREAD, rank: 12, released: "gap" },
  /** Anything else that wasn't read, asked or explained. */
  gap: { ...UNREAD, rank: 12, released: "gap" },
  /** Members that failed and came back. It takes several rounds to call that flapping. */
  returned: { ...MEMBERS_WARNING, nature: "absence", rank: 13, released: "returned" },
  /** Members that are or were just accused, although they run. No finding says why yet. */
  unsteady: { ...MEMBERS_WARNING, nature: "absence", rank: 14, released: "unsteady" },
  /** There has been no answer yet. */
  waiting: { ...UNREAD, rank: 15, released: "waiting" },
} as const satisfies Readonly<Record<string, ProblemRow>>;

export type ProblemKind = keyof typeof ROWS;
export const PROBLEMS: Readonly<Record<ProblemKind, ProblemRow>> = ROWS;

interface OfKind {
  readonly kind: ProblemKind;
}

export function isProblemKind(kind: string): kind is ProblemKind {
  return Object.hasOwn(ROWS, kind);
}

export function isKind({ kind }: OfKind, ...kinds: readonly ProblemKind[]): boolean {
  return kinds.includes(kind);
}

export function hasNature({ kind }: OfKind, ...natures: readonly Nature[]): boolean {
  return natures.includes(PROBLEMS[kind].nature);
}

/** Whether it is a finding that is merely possible, or a hint. A merge is never taken that lightly. */
export function isDoubt(problem: OfKind & { readonly finding?: { readonly certainty: Certainty } }): boolean {
  if (problem.finding === undefined || hasNature(problem, "merge") || problem.kind === "pastMerge")
    return false;
  return problem.finding.certainty === "possible" || hasNature(problem, "hint");
}

export function isLeftovers(problem: OfKind): boolean {
  return isKind(problem, "leftovers", "manyLeftovers");
}

/** Whether it says only that members are listed as failed, be that news or not. */
export function isListedFailed(problem: OfKind): boolean {
  return isKind(problem, "failed", "leftovers");
}

/** The same, or that they are suspected. */
export function isListedDown({ kind }: OfKind): boolean {
  return PROBLEMS[kind].isListedDown === true;
}

export function isPeering(problem: OfKind): boolean {
  return PROBLEMS[problem.kind].stored === "peering";
}
