/** The one table of which problem explains which. `explain.ts` applies it. */
import { HEALTH_KINDS, MERGE_KINDS, type MergeKind } from "../../view/kinds/findingKinds.ts";
import type { ProblemKind } from "../../view/kinds/problemKinds.ts";
import type { Shared } from "./sharedSubjects.ts";

export interface Explanation {
  readonly causes: readonly ProblemKind[];
  /** A merge is never an effect. */
  readonly effects: readonly Exclude<ProblemKind, MergeKind | "pastMerge">[];
  /** What the subjects of the two must have in common. */
  readonly share: Shared;
  /** By default, a finding explains nothing while it is only possible. */
  readonly evenIfPossible?: true;
  /** The effect still marks its row. It opens an incident only beside a merge. By default, only `--verbose` shows it. */
  readonly keepsRow?: true;
}

const WERE_MERGED = [...MERGE_KINDS, "pastMerge"] as const;
const MERGES = [...WERE_MERGED, "newFederation"] as const;
const LEADERLESS = ["quorumLost", "noLeader"] as const;
const WRITES_FAIL = ["leaderUnreachable", "commitsStalled", "repeatedElections"] as const;
const OUTAGES = [...LEADERLESS, ...WRITES_FAIL, "datacenterCut"] as const;
const SERVERS_GONE = ["serversDown", "serverCrashed", "serverLeft", "networkDown", "raftStranger"] as const;
const STATES = ["failed", "suspect", "returned", "serverCrashed", "serverLeft", "offWan"] as const;
const KEPT_OUT = ["cutOff", "crashLoop", "missingKey", "unreachableAddress"] as const;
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
  "strayInstance",
] as const;
const IN_LISTS = [...IDENTITIES, "rpcAddress", "raftStranger", "goneInstance", "ringUnusable"] as const;
const FAILED_CALLS = [
  "cutOffHost",
  "noAnswer",
  "nothingListens",
  "connectionCut",
  "joinFailed",
  "noPath",
  "loggedError",
] as const;

/** The rows apply in this order. A problem that one row has explained is no cause in later rows. */
export const EXPLANATIONS: readonly Explanation[] = [
  // What the members and their lists show explains the failed calls in a log.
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

  // Strangers are refused here and there, and turn up in Raft.
  {
    causes: WERE_MERGED,
    effects: ["foreignJoin", "raftStranger"],
    share: "datacenter",
    evenIfPossible: true,
  },

  // A runbook cuts the sides apart on purpose, and gives them different keys.
  {
    causes: WERE_MERGED,
    effects: ["split", "notJoined", "viewsDiffer"],
    share: "datacenter",
    evenIfPossible: true,
  },
  { causes: WERE_MERGED, effects: OUT_OF_REACH, share: "members", evenIfPossible: true },
  {
    causes: ["pools", "pastMerge", "one-sided", "bridge", "federation"],
    effects: COUNTS_OF_SERVERS,
    share: "otherSide",
  },
  // These merges name only some members of a side.
  { causes: ["raft", "lan-wan", "federation"], effects: OUT_OF_REACH, share: "datacenter" },

  // Servers of two clusters go by one name, so a count of them may mislead.
  {
    causes: ["raft", "lan-wan", "splitRaft"],
    effects: [...COUNTS_OF_SERVERS, "noLeader", ...WRITES_FAIL, "notFollowing"],
    share: "datacenter",
    keepsRow: true,
  },
  { causes: WERE_MERGED, effects: ["ringUnusable"], share: "datacenter", keepsRow: true },

  // Two members list each other as failed, and something more is known about one of them.
  {
    causes: [...KEPT_OUT, ...LOST_PINGS, ...STATES, "unsteady", "datacenterCut"],
    effects: ["oneApart"],
    share: "members",
    evenIfPossible: true,
  },

  // sfo is cut off. The others miss its servers, and it accuses all of theirs.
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

  // The others still list the peer that refuses their key, so the pool itself shows why it is cut off.
  { causes: ["missingKey"], effects: ["peersApart"], share: "members" },

  // Each side of a split takes the other for dead. A peer that is dead gives no list.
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
    effects: ["ringUnusable"],
    share: "datacenter",
    keepsRow: true,
  },
  {
    causes: ["ringUnusable", "strayInstance"],
    effects: ["peerMissing", "peerReplaced", "vanished"],
    share: "datacenter",
    keepsRow: true,
  },

  // An unhealthy member accuses healthy ones.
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

  // A server runs at home, and is alone only in the WAN pool.
  { causes: ["offWan"], effects: ["cutOff"], share: "membersInPool" },

  // Pings show why an API lists members as failed.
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

  // Waiting doesn't help a server that is kept from its leader, or that belongs to another Raft.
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

  // Requests to a datacenter that is cut off or down fail. They in turn settle a doubt about that link.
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
    effects: ["unheard", "unreached", "incomplete", "gap"],
    share: "source",
    keepsRow: true,
  },
  { causes: ["serversDown"], effects: ["unheard"], share: "members", keepsRow: true },
  { causes: LEADERLESS, effects: ["clientsDown", "networkDown"], share: "datacenter", keepsRow: true },
];
