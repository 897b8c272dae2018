/** A detector that reads a pool's signals, and what it reports. */
import { msg, type Message } from "../../base/message.ts";
import type { Detection } from "../verdict/finding.ts";
import type { Tally } from "./tally.ts";

/** A detection with its members by name, as signals have them. */
export interface Found extends Omit<Detection, "id" | "members" | "checks" | "subject"> {
  /** Its `members`, unless it is stated. A finding without members must state it. */
  readonly subject?: Detection["subject"];
  /** The sick members, or both ends of a link. Empty if none is at fault, or the signals don't show which. */
  readonly members: readonly string[];
  /** Another cause that fits the signals too, and what would tell the two apart. */
  readonly toBeCertain?: Message;
  /** Members that aren't at fault, but whose signals this finding explains. */
  readonly affected?: readonly string[];
  /** Distinguishes findings of the same kind where their members don't. */
  readonly about?: string;
  /** Only for a kind whose released IDs have another form. */
  readonly id?: string;
}

export type Cause = (tally: Tally) => readonly Found[];

/** The evidence that the pool itself has doubts about a member; none if it has no doubts. */
export function doubtsAbout(tally: Tally, member: string): Message[] {
  const name = tally.names([member]);
  const returns = tally.count("returned", member);
  const rises = tally.count("rise", member);
  return [
    ...(returns > 0 ? [msg`${name} failed and came back ${returns}{once|# times}.`] : []),
    ...(rises > 0
      ? [msg`${name} raised its incarnation ${rises}{once|# times}, as a suspected member does.`]
      : []),
  ];
}

/** The pool may be well: the trouble is between it and the machine that Lanekeeper runs on. */
export function thisMachine(affected: readonly string[], sentence: Message, evidence: Message): Found {
  return {
    kind: "thisMachine",
    subject: { kind: "source", address: "" },
    certainty: "likely",
    members: [],
    affected,
    sentence,
    evidence: [evidence],
    toBeCertain: msg`Try again from the host of a member.`,
  };
}
