/** Which finding wins where two describe the same trouble. */
import { MERGE_KINDS } from "../../view/view.ts";
import { compareCertainty, FINDING_KINDS, type Certainty, type Finding } from "./finding.ts";

type Kinds = readonly Finding["kind"][];

/** A `winner` that is at least that certain hides a `loser` that is at most that certain. */
const PRECEDENCE: readonly { winner: [Kinds, Certainty]; loser: [Kinds, Certainty] }[] = [
  // A surer finding says the same. Merged pools never hide a merged Raft, whose first step is more careful.
  { winner: [["pools", "raft"], "certain"], loser: [["pools"], "likely"] },
  { winner: [["raft"], "certain"], loser: [["raft"], "likely"] },
  { winner: [["lan-wan"], "certain"], loser: [["lan-wan"], "likely"] },
  { winner: [["raft"], "likely"], loser: [["raft", "one-sided"], "possible"] },
  { winner: [["lan-wan"], "likely"], loser: [["lan-wan", "one-sided"], "possible"] },
  // These are symptoms of a merge.
  { winner: [MERGE_KINDS, "possible"], loser: [["foreignJoin", "raftStranger", "quorumLost"], "certain"] },
  // A member that can't decrypt its own pool refuses gossip, but nothing has merged.
  { winner: [["missingKey"], "likely"], loser: [["one-sided", "foreignJoin"], "likely"] },
  // The runbook splits merged pools on purpose, and gives them different keys.
  {
    winner: [MERGE_KINDS.filter((kind) => kind !== "one-sided"), "possible"],
    loser: [["split", "notJoined", "missingKey", "wanUnreachable"], "certain"],
  },
  { winner: [["splitRaft"], "possible"], loser: [["notJoined"], "certain"] },
  // These are the causes of those.
  {
    winner: [["sharedAddress", "nameConflict"], "likely"],
    loser: [["unreachableAddress", "flapping"], "likely"],
  },
  // The line stays among the warnings of the diagnosis.
  {
    winner: [FINDING_KINDS.filter((kind) => kind !== "loggedError"), "possible"],
    loser: [["loggedError"], "certain"],
  },
];

export function isSuperseded(finding: Finding, all: readonly Finding[]): boolean {
  return PRECEDENCE.some(
    ({ winner: [winners, atLeast], loser: [losers, atMost] }) =>
      losers.includes(finding.kind) &&
      compareCertainty(finding, { certainty: atMost }) >= 0 &&
      all.some(
        (other) => winners.includes(other.kind) && compareCertainty(other, { certainty: atLeast }) <= 0,
      ),
  );
}
