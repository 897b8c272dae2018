/** The types of the catalog's entries: a kind of log line, and a cause inside a line. */
import type { FailureError } from "../evidence/failure.ts";
import type { LogFact } from "../evidence/logFact.ts";

/** The values of a pattern's named groups. */
export type Names = Readonly<Record<string, string | undefined>>;

/** A fact without its line and its time; distributes over the union. */
export type BareFact = LogFact extends infer Fact
  ? Fact extends LogFact
    ? Omit<Fact, "line" | "atMs" | "plane"> & Partial<Pick<Fact, "plane">>
    : never
  : never;

/** What a message says about who is in which pool; undefined if this one says nothing about that. */
type FactReader = (names: Names, message: string) => BareFact | undefined;

/** The program that wrote the line; Raft runs inside Consul and Nomad. */
export type Speaker =
  | "memberlist"
  | "Serf"
  | "Serf agent"
  | "Consul"
  | "Nomad"
  | "Raft"
  | "Docker"
  | "Serf, Consul or Nomad"
  | "Loki, Tempo or Mimir"
  | "MetalLB or Alertmanager";

/**
 *     routine  part of normal work; nothing to do
 *     watch    alone harmless; worth a look when it repeats or comes with others
 *     act      needs a person to find out why
 */
export type Weight = "routine" | "watch" | "act";

/** Log events that show that a problem is over. `answer/history.ts` looks for each. */
export type Ending =
  | "start"
  | "join"
  | "member"
  | "departure"
  | "leave"
  | "bootstrap"
  | "election"
  | "update"
  | "write"
  | "return"
  | "reconnection"
  | "replication"
  | "handshake"
  | "promotion"
  | "otherLeader"
  | "warmUp"
  | "takeOver"
  | "once"
  | "quiet"
  | "quietJoin";

/** For each kind of failed call, the events that show that the failure is over. */
export const CALL_ENDINGS = {
  gossip: ["return", "reconnection", "quiet"],
  raft: ["replication", "return", "otherLeader", "quiet"],
  /** An open connection broke, as in any outage of the other end. */
  broken: ["replication", "return", "reconnection", "otherLeader", "quiet"],
} as const;

/** What the catalog says of a line or of a cause. */
interface Explanation {
  /** Never changes; such as `probe-timeout`. */
  readonly id: string;
  /** A message that matches; unknown lines are compared with it. */
  readonly example: string;
  /**
   * The pattern's named groups replace `{name}` here and in `todo`. A name that begins with `url` is an
   * address out of a URL. `{from|A program}` has words for a line without that name. What differs by
   * product, such as `{rpcPort}` or `{copyRaft}`, is in `steps/placeholders.ts`.
   */
  readonly means: string;
  /** The usual causes of a line that names none, with only a product's placeholders. See also `usualCauses.ts`. */
  readonly usually?: string;
  readonly todo: string;
  /** `todo` is about gossip keys, which not every product has. */
  readonly blamesKey?: true;
  /** The upstream file and symbol that writes the line. */
  readonly source: string;
  readonly fact?: FactReader;
  /** Set for messages that are normal during a start or an election. Any of these events then ends the problem. */
  readonly endedBy?: readonly Ending[];
}

export interface CatalogEntry extends Explanation {
  /** Matches the whole message, without time, level and logger. */
  readonly line: RegExp;
  readonly saidBy: Speaker;
  readonly weight: Weight;
  /** It is harmless in some clusters, so it rules out an all-clear but isn't reported as an error. */
  readonly mayBeHarmless?: true;
  /** What it means if the log is that of its `member`, which makes it harmless. Undefined if that settles nothing. */
  readonly meansInOwnLog?: (names: Names) => string | undefined;
  /** It says that something failed, but not why. `call`, `fails` and `endedBy` imply this. */
  readonly isEffect?: true;
  /** Other programs use the same words, so it is known only behind its library's name. */
  readonly needsPrefix?: true;
  /** It is about a failed call to another agent. */
  readonly call?: keyof typeof CALL_ENDINGS;
  /** What the message itself says has failed, whatever its cause. */
  readonly fails?: (names: Names) => { readonly error: FailureError; readonly to?: string } | undefined;
  /**
   * A frequent message that never holds a cause, a member or a gossip address, so none is looked for. These
   * entries are tried first: their patterns must not match what another entry is for.
   */
  readonly isOnlyCounted?: true;
}

type FamilyEntry = Omit<CatalogEntry, "saidBy" | "todo"> & Partial<Pick<CatalogEntry, "saidBy" | "todo">>;

/** The lines of one program. An entry without `todo` needs nothing to be done. */
export function family(saidBy: Speaker, entries: readonly FamilyEntry[]): CatalogEntry[] {
  return entries.map((entry) => ({ saidBy, todo: NOTHING, ...entry }));
}

/** The program that wrote the line. Nomad's servers began as a copy of Consul's, and share many of its messages. */
export function speakerOf({ saidBy }: CatalogEntry, logger: string): Speaker {
  return saidBy === "Consul" && /^nomad\b/.test(logger) ? "Nomad" : saidBy;
}

/** A reason inside a line: an error of the network or of the other side. Matches anywhere in the message. */
export interface Cause extends Explanation {
  readonly words: RegExp;
  readonly fails?: FailureError;
  /** The cause may be transient: a short outage or a client's mistake. Other causes last until someone acts. */
  readonly isPassing?: true;
  /** It is about the agent's own host, files or token, so no trouble of its pool explains it. */
  readonly isLocal?: true;
}

export const NOT_JOINED = () => ({ error: "notJoined" }) as const;

/** `todo` if nothing needs to be done. */
export const NOTHING = "Nothing.";

/** An entry or a cause that was found in a message, with the values of its pattern's named groups. */
export interface Match<Of extends CatalogEntry | Cause> {
  readonly of: Of;
  readonly names: Names;
}
