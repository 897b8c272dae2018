/** One row of the table of causes. */
import { msg, type Message } from "../../base/message.ts";
import type { HealthFinding } from "./signals.ts";
import type { Tally } from "./tally.ts";

export interface Found extends Omit<HealthFinding, "id" | "toBeCertain"> {
  /** Another cause that fits the signals too, and what would tell the two apart. */
  readonly toBeCertain?: Message;
  /** Members that aren't at fault, but whose signals this finding explains. */
  readonly affected?: readonly string[];
}

export type Cause = (tally: Tally) => readonly Found[];

/** The evidence that the pool itself has doubts about a member; none if it has no doubts. */
export function doubtsAbout(tally: Tally, member: string): Message[] {
  const name = tally.names([member]);
  const returns = tally.count("returned", member);
  const refutations = tally.count("refuted", member);
  return [
    ...(returns > 0 ? [msg`${name} failed and came back ${returns}{once|# times}.`] : []),
    ...(refutations > 0 ? [msg`${name} refuted ${refutations}{one suspicion|# suspicions}.`] : []),
  ];
}
