/**
 * All that is known about pools, in one form, whether it comes from a watched pool, an API or pasted text.
 * Missing information is never guessed, and nothing here judges.
 */
import type { Message } from "../../base/message.ts";
import type { StepFacts } from "../../view/kinds/findingKinds.ts";
import type { Surprise } from "../../view/pool/clusterIds.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import type { MemberId, Plane, PoolView } from "../../view/pool/poolView.ts";
import type { FailedStart, Failure } from "./failure.ts";
import { type AgentLog, type InputCoverage, type RepeatedLine } from "./logFact.ts";
import type { RingReadings } from "../../view/pool/ringCopy.ts";
import type { Member } from "./member.ts";
import type { PodList } from "./pods.ts";
import type { PoolSignals } from "./signals.ts";

export { ALL_READ, type InputCoverage, type TextLine } from "./logFact.ts";

/** A time in which a watched pool wasn't read: from the last answer to the next, ms since 1970. */
export interface Pause {
  readonly fromMs: number;
  readonly toMs: number;
}

/** One agent's list of one pool. */
export interface MemberList {
  /** Where the list comes from, for people: a pool's name, or `a.txt, lines 3 to 9`. */
  readonly from: string;
  /** Name of the agent whose list it is, "" when not known. */
  readonly reporter: string;
  /** When the list was read, ms since 1970; absent when not known. */
  readonly atMs?: number;
  /** The same agent was asked again later. This list shows only who was in the pool before. */
  readonly isOutdated?: true;
  /** As the command or the port says. The members' names can overrule it. */
  readonly plane: Plane | undefined;
  /** Filtered or cut off: there may be members that it does not list. */
  readonly isPartial: boolean;
  /** Rows without a header or a command: the lists of several agents may follow each other in it. */
  readonly isLoose: boolean;
  /** A watched pool whose list comes from an agent's API, and so has no join times. */
  readonly isFromApi?: boolean;
  /** A live list that came with Serf's own state, or from its API. Its members are no ring, whatever their names. */
  readonly isOfSerf?: boolean;
  /** Consul's catalog, which also has nodes that were registered by hand. */
  readonly isCatalog?: boolean;
  /** Set for Loki, Tempo, Mimir and Alertmanager: the pool's members, or only one ring's instances. */
  readonly ring?: "members" | "instances";
  /** The pool's only datacenter when watching began; "" if unknown, or if there were several. */
  readonly beganAs: string;
  readonly pauses?: readonly Pause[];
  /** Only in a watch: the names of the servers that it has seen with a vote. */
  readonly earlierVoters?: ReadonlySet<string>;
  readonly members: readonly Member[];
  /** Members that a watched ring no longer lists, but may still try to reach. */
  readonly dropped?: readonly Member[];
  /** Servers that a watched WAN pool has listed, and no longer does. */
  readonly reaped?: readonly Member[];
  readonly coverage: InputCoverage;
}

/** Raft's peers, as one server lists them. */
export interface RaftConfiguration extends RaftAnswer {
  /** The host on which pasted peers were listed, if the prompt shows it. */
  readonly reporter?: string;
  /** From a server's own statistics: the last entry that it has committed, and the last that it has. */
  readonly log?: { readonly committed: number; readonly last: number } | undefined;
  readonly coverage: InputCoverage;
}

/** `lister` lists `unlisting` as alive, but `unlisting`, asked later, doesn't list `lister` at all. */
export interface OneSided {
  readonly lister: Member;
  readonly unlisting: Member;
  /** How long the answers of the two have differed in this way, ms. */
  readonly forMs: number;
}

/** One name that members list as alive at several addresses. */
export interface NameClaim {
  readonly name: string;
  readonly addresses: readonly string[];
  /** Who says so, in words. */
  readonly evidence: readonly Message[];
  readonly id: MemberId | undefined;
  readonly sinceMs: number | undefined;
}

/** A member whose node in Consul's catalog contradicts gossip. */
export interface NodeDifference {
  /**
   * - `otherId`: the member is alive, and the catalog has its name under another node ID.
   * - `outOfGossip`: the servers take it for failed, but it answers us, or has registered from another address.
   */
  readonly kind: "otherId" | "outOfGossip";
  readonly name: string;
  /** The member's `id` tag. */
  readonly id: string;
  readonly node: { readonly id: string; readonly ip: string };
}

/** A name of a failed or left member that lists had dropped and now contain again. */
export interface Return {
  readonly name: string;
  readonly id: MemberId;
  readonly atMs: number;
  /** Who re-added it: `ip:port` of the reporter, or a member's name. */
  readonly by: string;
  /** Reporters that never dropped it. */
  readonly keptBy: readonly string[];
  readonly times: number;
}

/** How many members an agent counts in a pool, including those whose names the reader may not see. */
export interface MemberCount {
  readonly from: string;
  readonly plane: Plane;
  readonly members: number;
  readonly failed?: number;
  /** Set if `members` is the number of Alertmanagers that run or are configured as peers, not an agent's own count. */
  readonly isDeployed?: true;
}

/** What is known of the key-value store of one member of Loki, Tempo or Mimir. */
export interface SeenStore {
  readonly from: string;
  /** That member's product, "" when not known. */
  readonly system: string;
  readonly keys: readonly string[];
  /** Its values were read too, so `keys` are only those that running members write to. */
  readonly isLive?: true;
}

/** Log messages of one kind that are warnings or errors, or that the catalog says to look into. */
export interface LoggedWarning extends RepeatedLine {
  /** The catalog's id of the message; "" if it has none. */
  readonly id: string;
  /** The key of its group of messages. */
  readonly key: string;
  /** The same for all messages with one reason, such as a timeout. For a message without a reason, its key. */
  readonly topic: string;
  /** `error` needs a person, `warning` rules out an all-clear, and a `notice` is only worth knowing. */
  readonly severity: "error" | "warning" | "notice";
  /** What ended it, such as "a leader was elected"; undefined while it is open. */
  readonly end: Message | undefined;
  /** Such as `WARN`; "" if the line has none. */
  readonly level: string;
  readonly product: AgentLog["product"];
  /** The catalog knows the message as one of Consul's own, and not of a library. */
  readonly isOfConsul: boolean;
  /** What the catalog says of the message and its causes; "" if it knows neither. */
  readonly means: Message;
  readonly usually: Message;
  readonly todo: Message;
  /** The pool whose memberlist or Serf wrote it; undefined for other lines. */
  readonly plane: Plane | undefined;
  /** The name of the other member that its first line is about; "" if it names none. */
  readonly member: string;
  /** It was also read as a `Failure`, which knows both ends of the call. */
  readonly isFailure: boolean;
  /** The error that the line gives as its reason, if the catalog doesn't know it; else "". */
  readonly ownReason: string;
  /** The rest of its log shows that it needs nothing to be done, as `means` says. */
  readonly isHarmless?: true;
  /** Its cause is on the agent's own host. */
  readonly isLocal: boolean;
  /** Whether it says why something failed, or only that it did. Undefined for an unknown message. */
  readonly shows: "cause" | "effect" | undefined;
}

/** What the wording of one text suggests about the setup. A field is undefined if the text gives no hint. */
export interface Clues {
  readonly program: StepFacts["program"] | undefined;
  readonly platform: StepFacts["platform"] | undefined;
  readonly namespace: string | undefined;
  /** A pasted config keeps its ring in Consul, etcd or memory, and not in gossip. */
  readonly isRingOutsideGossip?: boolean;
}

export interface NamedPool {
  /** As the user named it. */
  readonly name: string;
  readonly view: PoolView;
  /** The options with which a command reads it; by default `--from` and its name. */
  readonly source?: string | undefined;
}

export interface Evidence extends RingReadings {
  /** Two watched pools that the user takes for separate ones, or none. */
  readonly namedPools: readonly NamedPool[];
  readonly lists: readonly MemberList[];
  readonly raft: readonly RaftConfiguration[];
  /** The addresses in pasted answers to /v1/status/leader. */
  readonly leaders: readonly string[];
  readonly logs: readonly AgentLog[];
  readonly warnings: readonly LoggedWarning[];
  /** Only failures with no sign that they have ended. */
  readonly failures: readonly Failure[];
  readonly failedStarts: readonly FailedStart[];
  readonly clues: readonly Clues[];
  readonly counts: readonly MemberCount[];
  readonly stores: readonly SeenStore[];
  readonly pods: readonly PodList[];
  readonly oneSided: readonly OneSided[];
  readonly claims: readonly NameClaim[];
  readonly nodeDifferences: readonly NodeDifference[];
  readonly returns: readonly Return[];
  /** How a watched pool differs from the clusters that were seen earlier. */
  readonly surprises: readonly Surprise[];
  /** Signals from a source that talks to the members. If empty, signals are derived from the lists and logs. */
  readonly signals: readonly PoolSignals[];
}

export const NO_EVIDENCE: Evidence = {
  namedPools: [],
  lists: [],
  raft: [],
  leaders: [],
  logs: [],
  warnings: [],
  failures: [],
  failedStarts: [],
  clues: [],
  counts: [],
  stores: [],
  ringCopies: [],
  unanswered: [],
  pods: [],
  oneSided: [],
  claims: [],
  nodeDifferences: [],
  returns: [],
  surprises: [],
  signals: [],
};

/** Joins the evidence of several sources. */
export function joinEvidence(parts: readonly Evidence[]): Evidence {
  const kinds = Object.keys(NO_EVIDENCE) as (keyof Evidence)[];
  const joined = kinds.map((kind) => [kind, parts.flatMap<unknown>((part) => part[kind])]);
  return Object.fromEntries(joined) as Evidence;
}

export function isPasted({ signals }: Evidence): boolean {
  return signals.length === 0;
}
