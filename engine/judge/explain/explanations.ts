/**
 * The table of which kind of problem causes which, so that a health report shows a cause and not each of its effects.
 * `explain.ts` applies it, and `view/kinds/problemKinds.ts` describes each kind.
 *
 * For example, `{ causes: ["quorumLost"], effects: ["noLeader"], share: "datacenter" }` says that a lost quorum explains a
 * missing leader, if both are in the same datacenter.
 *
 * A "merge" means that two gossip pools which should be separate have become one; each former pool is a "side".
 */
import { HEALTH_KINDS, MERGE_KINDS, type MergeKind } from "../../view/kinds/findingKinds.ts";
import type { ProblemKind } from "../../view/kinds/problemKinds.ts";
import type { Shared } from "./sharedSubjects.ts";

export interface Explanation {
  readonly causes: readonly ProblemKind[];
  /** A merge is never an effect. */
  readonly effects: readonly Exclude<ProblemKind, MergeKind | "pastMerge">[];
  /** What the cause and the effect must have in common. `sharedSubjects.ts` has the test for each value. */
  readonly share: Shared;
  /** Lets a problem be the cause even if its certainty is only `possible`. By default such a problem explains nothing. */
  readonly evenIfPossible?: true;
  /**
   * Keeps the effect visible in the report. It raises an alert of its own only if the cause is a merge. By default, an
   * explained effect shows only with `--verbose`.
   */
  readonly keepsRow?: true;
}

const WERE_MERGED = [...MERGE_KINDS, "pastMerge"] as const;
const MERGES = [...WERE_MERGED, "newFederation"] as const;
const LEADERLESS = ["quorumLost", "noLeader"] as const;
const WRITES_FAIL = ["leaderUnreachable", "commitsStalled", "repeatedElections"] as const;
const OUTAGES = [...LEADERLESS, ...WRITES_FAIL, "datacenterCut"] as const;
const SERVERS_GONE = ["serversDown", "serverCrashed", "serverLeft", "networkDown", "raftStranger"] as const;
const STATES = ["failed", "suspect", "returned", "serverCrashed", "serverLeft", "offWan"] as const;
/** Something keeps a member from taking part in the pool. */
const KEPT_OUT = ["cutOff", "crashLoop", "missingKey", "unreachableAddress"] as const;
/** Faults that make pings go unanswered, so that running members are suspected. */
const LOST_PINGS = [
  "slowMember",
  "highLatency",
  "packetLoss",
  "udpBlocked",
  "tcpBlocked",
  "largePacketsDropped",
  "linkCut",
  "flapping",
  "nameConflict",
  "wanUnreachable",
] as const;
const COUNTS_OF_SERVERS = ["quorumLost", "serversDown"] as const;
/** Some members, or a whole datacenter, can't be reached. */
const OUT_OF_REACH = [
  "cutOff",
  "networkDown",
  "clientsDown",
  "missingKey",
  "wanUnreachable",
  "datacenterCut",
] as const;
/** A member isn't who or where the others expect. */
const IDENTITIES = [
  "nameConflict",
  "moved",
  "splitRaft",
  "foreignJoin",
  "sharedAddress",
  "renamed",
  "sharedNodeId",
  "reservedName",
  "outOfGossip",
  "strayInstance",
] as const;
/** A ring's writes or queries fail. */
const RING_OUTAGES = ["ringUnusable", "ownerlessPartition"] as const;
/** Faults that show in member lists, Raft's peers, or hash rings. */
const IN_LISTS = [...IDENTITIES, "rpcAddress", "raftStranger", "goneInstance", ...RING_OUTAGES] as const;
/** What an agent's log says when a connection or a request has failed. */
const FAILED_CALLS = [
  "cutOffHost",
  "noAnswer",
  "nothingListens",
  "connectionCut",
  "joinFailed",
  "noPath",
  "loggedError",
] as const;

/** The rules apply in this order. A problem that one rule has explained can't be a cause in later rules. */
export const EXPLANATIONS: readonly Explanation[] = [
  // A fault that the members or their lists show explains the failed calls in a log.
  {
    causes: [...MERGE_KINDS, ...HEALTH_KINDS, "datacenterCut", ...IN_LISTS],
    effects: FAILED_CALLS,
    share: "failedCall",
    evenIfPossible: true,
  },
  {
    causes: [...MERGE_KINDS, ...IDENTITIES, "missingKey"],
    effects: ["loggedError"],
    share: "loggedError",
    evenIfPossible: true,
  },

  // After a merge, some agents refuse the other side's members, and the other side's servers turn up in Raft.
  {
    causes: WERE_MERGED,
    effects: ["foreignJoin", "raftStranger"],
    share: "datacenter",
    evenIfPossible: true,
  },

  // The catalog's node is then the other agent's, and must not be deregistered.
  { causes: WERE_MERGED, effects: ["reservedName", "outOfGossip"], share: "datacenter" },
  { causes: ["nameConflict"], effects: ["reservedName"], share: "members" },
  // A failed node gives way to a new ID by itself.
  {
    causes: ["outOfGossip"],
    effects: ["reservedName", "failed", "leftovers", "oneApart", "notReporting"],
    share: "members",
  },

  // To undo a merge, a runbook cuts the sides apart on purpose, and gives them different keys. That looks like a split,
  // or like members that are down.
  {
    causes: WERE_MERGED,
    effects: ["notJoined", "viewsDiffer"],
    share: "datacenter",
    evenIfPossible: true,
  },
  { causes: WERE_MERGED, effects: ["split"], share: "sides", evenIfPossible: true },
  { causes: WERE_MERGED, effects: OUT_OF_REACH, share: "otherPool", evenIfPossible: true },
  // Once firewall rules (a "block") separate the sides, the other side looks dead. Missing servers are left out of these
  // effects, so that a lost quorum always shows.
  {
    causes: ["pools", "raft", "pastMerge"],
    effects: [
      ...STATES,
      ...OUT_OF_REACH,
      ...LOST_PINGS,
      "leftovers",
      "manyLeftovers",
      "disagreement",
      "oneApart",
      "unsteady",
    ],
    share: "block",
    evenIfPossible: true,
  },
  // If no sides are remembered, the other pool's failed members may be either blocked or down. Keep showing them, but as an
  // effect of the merge.
  { causes: ["pastMerge"], effects: ["failed"], share: "otherPool", keepsRow: true },
  {
    causes: ["pools", "pastMerge", "one-sided", "bridge", "federation"],
    effects: COUNTS_OF_SERVERS,
    share: "otherSide",
  },
  // These merges name only some members of a side, so sharing the datacenter is enough.
  { causes: ["raft", "lan-wan", "federation"], effects: OUT_OF_REACH, share: "datacenter" },

  // Servers of two clusters have the same datacenter name, so counts of servers and claims about the leader may
  // mislead.
  {
    causes: ["raft", "lan-wan", "splitRaft"],
    effects: [...COUNTS_OF_SERVERS, "noLeader", ...WRITES_FAIL, "notFollowing"],
    share: "datacenter",
    keepsRow: true,
  },
  { causes: WERE_MERGED, effects: RING_OUTAGES, share: "datacenter", keepsRow: true },

  // One member and the others list each other as failed (`oneApart`). Any more specific problem of that member explains
  // it.
  {
    causes: [...KEPT_OUT, ...LOST_PINGS, ...STATES, "unsteady", "datacenterCut"],
    effects: ["oneApart"],
    share: "members",
    evenIfPossible: true,
  },

  // If sfo is cut off, the other datacenters list its servers as failed, and its servers list all of theirs as failed.
  {
    causes: ["datacenterCut"],
    effects: [...STATES, "disagreement", "oneApart", "unsteady"],
    share: "accusation",
    evenIfPossible: true,
  },
  {
    causes: ["datacenterCut", "wanUnreachable"],
    effects: ["serversDown", ...LEADERLESS],
    share: "membersInPool",
  },
  { causes: ["datacenterCut"], effects: ["flapping", "cutOff"], share: "datacenterInPool" },

  // If the pool itself shows that a peer lacks the gossip key, that explains why the peer is cut off from the others.
  { causes: ["missingKey"], effects: ["peersApart"], share: "members" },

  // If a pool of Loki or the like splits, each side takes the other for dead. Likewise, a missing peer explains why its
  // address gives no member list.
  {
    causes: ["peersApart"],
    effects: ["vanished", "alone", "failed", "suspect", "unheard", "unreached"],
    share: "peers",
  },
  {
    causes: ["peersApart"],
    effects: ["split", "disagreement", "oneApart", "cutOff", "notJoined", "networkDown", "clientsDown"],
    share: "datacenter",
  },
  {
    causes: ["peerMissing", "peerReplaced"],
    effects: ["vanished", "failed", "unheard", "unreached", "gap"],
    share: "peers",
  },
  { causes: ["failed"], effects: ["peerMissing"], share: "members" },
  { causes: ["split", "notJoined", "cutOff"], effects: ["alone"], share: "datacenter" },
  { causes: ["peersApart"], effects: ["strayInstance"], share: "peers", keepsRow: true },
  {
    causes: ["split", "notJoined", "cutOff"],
    effects: ["strayInstance"],
    share: "datacenter",
    keepsRow: true,
  },
  {
    causes: ["peersApart", "split", "cutOff"],
    effects: RING_OUTAGES,
    share: "datacenter",
    keepsRow: true,
  },
  {
    causes: [...RING_OUTAGES, "strayInstance"],
    effects: ["peerMissing", "peerReplaced", "vanished"],
    share: "datacenter",
    keepsRow: true,
  },

  // An unhealthy member suspects healthy ones, which explains why gossip is `unsteady`.
  {
    causes: [...KEPT_OUT, ...LOST_PINGS, ...MERGES, "split", "disagreement", "peersApart"],
    effects: ["unsteady"],
    share: "pool",
  },

  // The server whose API is asked has lost its network, and declares one client after another failed.
  {
    causes: ["notFollowing", "cutOff"],
    effects: ["clientsDown", "networkDown"],
    share: "askedAgent",
    keepsRow: true,
  },

  // A server that runs in its LAN pool is cut off only in the WAN pool, which `offWan` says more exactly.
  { causes: ["offWan"], effects: ["cutOff"], share: "membersInPool" },

  // An API only says that servers are down or flapping. If our pings have found out why, show that instead.
  { causes: [...KEPT_OUT, "networkDown"], effects: ["serversDown", "flapping"], share: "membersInPool" },

  // The members that one side lists as failed run on the other.
  {
    causes: ["split", "notJoined"],
    effects: [...COUNTS_OF_SERVERS, "networkDown", "clientsDown"],
    share: "datacenterInPool",
  },
  {
    causes: ["splitRaft"],
    effects: ["notJoined", "repeatedElections"],
    share: "datacenterInPool",
    evenIfPossible: true,
  },

  // Without a quorum there is no leader, and without a leader no write.
  { causes: ["quorumLost"], effects: ["noLeader"], share: "datacenter" },
  { causes: OUTAGES, effects: ["election"], share: "datacenter", evenIfPossible: true },
  {
    causes: LEADERLESS,
    effects: [...WRITES_FAIL, "raftStranger", "mixedPeerIds"],
    share: "datacenterInPool",
    evenIfPossible: true,
  },
  { causes: LEADERLESS, effects: WRITES_FAIL, share: "datacenter", keepsRow: true },
  { causes: ["repeatedElections"], effects: ["commitsStalled"], share: "datacenterInPool" },
  {
    causes: ["repeatedElections", "commitsStalled"],
    effects: ["leaderUnreachable", "notFollowing"],
    share: "datacenterInPool",
  },
  {
    causes: [
      ...OUTAGES,
      ...SERVERS_GONE,
      ...KEPT_OUT,
      ...MERGES,
      "split",
      "splitRaft",
      "notJoined",
      "offWan",
    ],
    effects: ["fewServers"],
    share: "datacenter",
    evenIfPossible: true,
  },

  // The advice for `serverUnready` is to wait. That doesn't help a server that is kept from its leader, or that belongs to
  // another Raft, so show that cause instead.
  {
    causes: [...KEPT_OUT, "notFollowing", "suspect", "serverLeft"],
    effects: ["serverUnready"],
    share: "members",
  },
  {
    causes: [...OUTAGES, ...MERGES, "split", "splitRaft", "notJoined"],
    effects: ["serverUnready"],
    share: "datacenter",
  },

  // Requests to a datacenter fail if it is cut off or down. Normally, "ams is cut off" hides "requests don't reach ams".
  // But if the cut is only "possible", it is skipped as a cause. The last of these rules then hides the cut, and the
  // failing requests are shown.
  { causes: OUTAGES, effects: ["requestFailed"], share: "route", evenIfPossible: true },
  { causes: ["forwardingFails"], effects: ["requestFailed"], share: "route" },
  { causes: ["datacenterCut"], effects: ["forwardingFails"], share: "link" },
  { causes: [...LEADERLESS, ...WRITES_FAIL], effects: ["forwardingFails"], share: "datacenter" },
  { causes: ["forwardingFails"], effects: ["datacenterCut"], share: "link" },

  // A merge answers the question whether two groups are one pool.
  { causes: MERGES, effects: ["question"], share: "datacenter", evenIfPossible: true },

  // A datacenter that is down gives no list, and loses its clients. A dead server's API doesn't answer.
  {
    causes: [...OUTAGES, "forwardingFails", "election", "split"],
    effects: ["unheard", "unreached", "unproved", "incomplete", "gap"],
    share: "source",
    keepsRow: true,
  },
  { causes: ["serversDown"], effects: ["unheard"], share: "members", keepsRow: true },
  // An agent passes some of our requests, such as the one for peerings, to any server. They hang if that one is unreachable.
  { causes: ["notFollowing"], effects: ["gap"], share: "source", keepsRow: true },
  { causes: LEADERLESS, effects: ["clientsDown", "networkDown"], share: "datacenter", keepsRow: true },

  // An agent that is cut off from its own datacenter is no witness for the others, and hears of no new server.
  {
    causes: ["cutOff"],
    effects: ["datacenterCut", "forwardingFails", "wanUnreachable", "raftStranger"],
    share: "askedAgent",
    keepsRow: true,
  },
  // The last server of a datacenter is alone in the WAN pool as soon as the other datacenters are lost too.
  { causes: ["quorumLost"], effects: ["cutOff"], share: "lanToWan", keepsRow: true },
];
