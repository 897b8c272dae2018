/** The groups that a pool's members fall into, in a few lines. `diagnose/census` makes it. */
import type { Message } from "../../base/message.ts";
import type { Step } from "../kinds/reportParts.ts";

export interface CensusView {
  /** What tells the groups apart, such as `name` and `network`; empty if there is one group. */
  readonly by: readonly string[];
  readonly groups: readonly CensusGroup[];
  /** Present if several groups could each be a cluster, and the user hasn't said that they are one pool. */
  readonly question?: CensusQuestion;
  /** The two sides that rules and runbooks propose; only in an observed pool that has merged with another. */
  readonly proposed?: readonly { readonly label: Message; readonly ids: readonly number[] }[];
}

export interface CensusGroup {
  /** Selects the group as `--lane`, `--a` or `--b`; "" for all members that are in no other group. */
  readonly selector: string;
  readonly label: Message;
  readonly members: number;
  /** Its rows in the view; only in an observed pool, and not for the group of all other members. */
  readonly ids?: readonly number[];
  /** Such as `3 servers, 2 clients; 10.1.0.0/24; 1.17.2`. */
  readonly description: Message;
}

export interface CensusQuestion {
  readonly id: string;
  readonly sentence: Message;
  /** The selectors of the groups that could each be a cluster. Empty if only the number of servers is in question. */
  readonly sides: readonly string[];
  /** What to know before answering with no; "" if nothing. */
  readonly caution: Message;
  /** What a report advises. */
  readonly step?: Step;
}

export function censusJson({ by, groups, question }: CensusView): object {
  return {
    by,
    groups: groups.map(({ selector, members, description }) => ({ selector, members, description })),
    question: question === undefined ? null : { sentence: question.sentence, sides: question.sides },
  };
}
