/**
 * A census sorts a pool's members into groups by their tags, names or networks, to show whether the pool may hold two
 * clusters. For example, if prod-1 to prod-5 are in 10.1.0.0/24 and stage-1 to stage-5 in 10.2.0.0/24, there are two
 * groups, and the user may be asked whether they are meant to be one pool.
 *
 * `diagnose/census` computes it. This file has the result as screens and JSON get it.
 */
import type { Message } from "../../base/message.ts";
import type { Step } from "../kinds/reportParts.ts";

export interface CensusView {
  /** What tells the groups apart, such as `name` and `network`; empty if there is one group. */
  readonly by: readonly string[];
  readonly groups: readonly CensusGroup[];
  /** Present if several groups could each be a cluster, and the user hasn't said that they are one pool. */
  readonly question?: CensusQuestion;
  /**
   * Servers that have left, if counting them would give a datacenter two full sets of servers, such as 3 old and 3 new.
   * They were either replaced, or belonged to a second cluster that merged with this one.
   */
  readonly leftOfTwoSets?: readonly string[];
  /** Set if there would be two full sets, had the dead members been servers whose role gossip has forgotten. */
  readonly mayBeTwoSets?: boolean;
  /** Only in a watch, which keeps it for its next start. */
  readonly secondSet?: SecondSet | undefined;
}

/**
 * A second whole set of servers that came all at once, and the servers from before it, by name. Until one comes, `came` is
 * empty, and `earlier` tells the next watch which servers aren't new.
 */
export interface SecondSet {
  /** The id of the question about them. It stays the same when some of them are no longer listed. */
  readonly id: string;
  /** When they came, ms since 1970. */
  readonly atMs: number;
  readonly earlier: readonly string[];
  readonly came: readonly string[];
  /** The clients that came with them. Absent in what release 0.5 has stored. */
  readonly clients?: readonly string[];
  /** Since when one of the two sets has been gone, ms since 1970. Nobody is asked about them while it is. */
  readonly partedAtMs?: number | undefined;
  /** In place of `partedAtMs`, if the earlier servers are gone but may have crashed. The question stays. */
  readonly lostAtMs?: number | undefined;
  /** The earlier servers that were seen to go since the second set came. */
  readonly departures?: readonly Departure[];
}

export interface Departure {
  readonly name: string;
  readonly atMs: number;
  /** Otherwise, it went straight from running to left. */
  readonly hasFailed: boolean;
}

export interface CensusGroup {
  /**
   * The text, such as `prod-*` or `10.1.0.0/24`, by which a user selects this group in the command-line options that
   * take a group of members (`--lane`, `--a`, `--b`). It is "" for the members that are in no other group.
   */
  readonly selector: string;
  readonly label: Message;
  readonly members: number;
  /** The members' ids in the `PoolView`. Only for an observed pool, and not for the group whose selector is "". */
  readonly ids?: readonly number[];
  /** Such as `3 servers, 2 clients; 10.1.0.0/24; 1.17.2`. */
  readonly description: Message;
}

/** The question to the user whether the groups are meant to be one pool. */
export interface CensusQuestion {
  readonly id: string;
  readonly sentence: Message;
  /** The selectors of the groups that could each be a cluster. Empty if only the number of servers is in question. */
  readonly sides: readonly string[];
  /** The names of a second full set of servers that arrived while we watched. Only such a question raises an alarm. */
  readonly arrived?: readonly string[];
  /** What the user should know before answering "no"; "" if there is nothing. */
  readonly caution: Message;
  /** The advice that the health report gives while the question is unanswered. */
  readonly step?: Step;
}

export function censusJson({ by, groups, question }: CensusView): object {
  return {
    by,
    groups: groups.map(({ selector, members, description }) => ({ selector, members, description })),
    question: question === undefined ? null : { sentence: question.sentence, sides: question.sides },
  };
}
