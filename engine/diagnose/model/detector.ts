/** The interface of every detector, in `../detectors` and `../health`. */
import type { Message } from "../../base/message.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import type { Detection } from "./finding.ts";
import type { Pool, Pools } from "./pools.ts";
import type { Tally } from "./tally.ts";

/** A detector has one method for each kind of evidence that it reads. */
export interface Detector {
  /** Called for each member list. */
  readonly inPool?: (pool: Pool, all: Pools) => Iterable<Detection>;
  /** Called for each Raft configuration. */
  readonly inRaft?: (raft: RaftConfiguration, all: Pools) => Iterable<Detection>;
  /** Called for each agent's log. */
  readonly inLog?: (log: AgentLog, all: Pools) => Iterable<Detection>;
  /** Called for each pool's probes, suspicions and states, and again without the members that another finding blames. */
  readonly inSignals?: (tally: Tally) => readonly NamedDetection[];
  /** Called once, with all the evidence. */
  readonly inAll?: (all: Pools) => Iterable<Detection>;
}

/** A detection with its members by name, as signals have them. */
export interface NamedDetection extends Omit<
  Detection,
  "id" | "members" | "affected" | "checks" | "subject"
> {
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
