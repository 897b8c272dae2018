/**
 * The table of all kinds of problem. A problem is anything that a cluster's health report lists as wrong or unknown: a
 * finding (a conclusion of the diagnosis, such as "Quorum lost"), a member's state (web-7 is failed), or a gap
 * (something that wasn't read). `engine/judge` looks up a problem's kind here to rate and order it.
 *
 * The table has all kinds of finding from `findingKinds.ts`, and adds the rest. `kindRow.ts` explains the fields. For
 * example, `election` is an outage, and is shown in the report's "leader" row. JSON prints these names.
 *
 * In an entry, `nature` is the broad category, `check` the row of the report, and `rank` the sort order (lowest first).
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

  // Problems of the next five kinds come from findings too, but get another kind than their finding has.
  // `judge/reason.ts` and `judge/explain/leftovers.ts` assign them.

  /** A `wanUnreachable` that is about a whole datacenter or a link, and not about single servers. */
  datacenterCut: { nature: "cut", check: "wan", isMissing: true },
  /** A merge of two pools that has ended: the two sides no longer gossip, but still list each other's members. */
  pastMerge: { nature: "fault", check: "merges", rank: 3 },
  /**
   * A `federation` finding whose certainty is only "possible". Most federations are intended, so it counts as a
   * question and not as a merge: users would turn off an alarm that never ends.
   */
  newFederation: { nature: "question", check: "merges" },
  /** A `clientsDown` or `networkDown` finding about clients that had all failed before we began to watch. */
  manyLeftovers: { nature: "absence", check: "members" },
  /** A finding of a kind that this release doesn't know, from a recording made by a later release. */
  unknownFinding: { nature: "fault", check: "members" },

  // Problems of the remaining kinds have no finding behind them. They are listed in the order of their ranks.

  /** Two members both answer us, but each lists the other's part of the pool as failed. */
  disagreement: { nature: "split", check: "network", rank: 1 },
  /** The user gave the addresses of several peers, such as Alertmanagers. They answer, but don't all list each other. */
  peersApart: { nature: "split", check: "network", rank: 1 },
  /** A peer whose address the user gave doesn't answer, and no other peer lists it as running. */
  peerMissing: { nature: "absence", check: "members" },
  /** A client lists no server, not even a failed one. */
  noServer: { nature: "fault", check: "servers" },
  /** A server's certificate has expired. It keeps its old connections, so nothing that the agents report shows that. */
  certificateExpired: { nature: "fault", check: "servers" },
  /** A server's certificate, or our own, is due for renewal. Nothing is wrong yet, so it alerts but changes no exit code. */
  certificateExpiring: { nature: "fault", check: "servers", status: "ok" },
  /** An agent's data directory remembers members of another pool, and the agent would join them at its next start. */
  joinsAtStart: { nature: "fault", check: "members" },
  /** A Consul cluster peering is failing. It is reported as a link from our datacenter to the peering's name. */
  peeringFails: { nature: "fault", check: "wan" },
  /** Servers that are running, but that the WAN pool doesn't list as alive. */
  offWan: { nature: "absence", check: "wan", isMissing: true, rank: 4 },
  /** The servers have no leader, and no finding says so yet. */
  election: { nature: "outage", check: "leader", rank: 5 },
  /** A server was seen to fail, and has just been marked as left. */
  serverCrashed: { ...SERVER_GONE, rank: 5 },
  /** A server has just left and may be restarting. Autopilot also marks a crashed server as left. */
  serverLeft: { ...SERVER_GONE, rank: 5 },
  failed: { ...LISTED_DOWN, rank: 6 },
  /**
   * Clients that failed long ago, as autoscaling leaves them behind: we didn't see them fail in the last ten minutes,
   * and they aren't part of a mass failure that is still being reported.
   */
  leftovers: { ...LISTED_DOWN, rank: 6 },
  /** Clients that we saw fail, and that the agents have forgotten since. */
  forgotten: { ...MEMBERS_WARNING, nature: "absence", rank: 6 },
  suspect: { ...LISTED_DOWN, rank: 7 },
  /** One pool of the cluster is silent, while others answer. */
  unheard: { ...UNREAD, rank: 8 },
  /** A server runs, but is leaving, has no vote yet, or hasn't caught up. */
  serverUnready: { ...SERVERS_WARNING, nature: "hint", rank: 9 },
  /** Fewer servers run than a datacenter should have, and no list names the missing ones. */
  fewServers: { ...SERVERS_WARNING, nature: "hint", rank: 9 },
  /** A Consul cluster peering is still connecting. That happens after each election, so it is only a warning. */
  peeringConnects: { nature: "hint", check: "wan", status: "warning", rank: 9 },
  /** A new peer has replaced one whose address the user gave. */
  peerReplaced: { ...MEMBERS_WARNING, nature: "absence", rank: 9 },
  /** Peers that the pool lists have other lists or configs than the one that the user named. A rollout does that too. */
  peersDiffer: { ...MEMBERS_WARNING, nature: "hint", rank: 9 },
  /** What a health check found some time ago. It may have been repaired since. */
  earlierCheck: { ...MEMBERS_WARNING, nature: "hint", rank: 9 },
  /** One running member and the rest of the pool list each other as failed. Another problem usually explains why. */
  oneApart: { nature: "absence", check: "network", status: "warning", rank: 9 },
  /** The members form groups that could each be a cluster. Only the user knows whether they are meant to be one pool. */
  question: { nature: "question", check: "merges", status: "warning", rank: 10 },
  /** Members may be missing from the list. */
  incomplete: { ...UNREAD, rank: 11 },
  /** A gossip address or API is being asked for the first time. */
  awaited: { ...UNREAD, rank: 12 },
  /** A gossip address or API was asked, and has never answered. */
  unreached: { ...UNREAD, rank: 12 },
  /** An address that was given for this cluster answers for another. */
  otherCluster: { ...UNREAD, rank: 12 },
  /** A URL of a named cluster can't show that it still leads to that cluster. */
  unproved: { ...UNREAD, rank: 12 },
  /** One request to a datacenter's leader has failed. Only repeated failures become a finding. */
  requestFailed: { ...UNREAD, rank: 12 },
  /** Anything else that wasn't read, asked or explained. */
  gap: { ...UNREAD, rank: 12 },
  /** Members that failed and came back. Only if that repeats does it become the finding `flapping`. */
  returned: { ...MEMBERS_WARNING, nature: "absence", rank: 13 },
  /** Running members that are, or just were, listed as suspect or failed. No finding says why yet. */
  unsteady: { ...MEMBERS_WARNING, nature: "absence", rank: 14 },
  /** We have only begun to observe, and have had no answer yet. */
  waiting: { ...UNREAD, rank: 15 },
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

/** Whether the problem comes from a finding that is only "possible" or has the nature "hint". Always false for a merge. */
export function isDoubt(problem: OfKind & { readonly finding?: { readonly certainty: Certainty } }): boolean {
  if (problem.finding === undefined || hasNature(problem, "merge") || problem.kind === "pastMerge")
    return false;
  return problem.finding.certainty === "possible" || hasNature(problem, "hint");
}

/** Whether the problem is about clients that failed long ago. */
export function isLeftovers(problem: OfKind): boolean {
  return isKind(problem, "leftovers", "manyLeftovers");
}

/** Whether the problem says no more than that members are listed as failed, recently or long ago. */
export function isListedFailed(problem: OfKind): boolean {
  return isKind(problem, "failed", "leftovers");
}

/** Whether the problem says no more than that members are listed as failed or suspect. */
export function isListedDown({ kind }: OfKind): boolean {
  return PROBLEMS[kind].isListedDown === true;
}

export function isPeering(problem: OfKind): boolean {
  return isKind(problem, "peeringFails", "peeringConnects");
}
