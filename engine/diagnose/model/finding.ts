/** A finding: a sentence, how certain it is and why, and the first safe step. */
import { formatAddress, type Address } from "../../base/address.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { mapArguments, msg, type Message } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import {
  CERTAINTIES,
  isMerge,
  type Certainty,
  type StepFacts,
  type FindingKind,
  type FirstStep,
  type MergeKind,
} from "../../view/kinds/findingKinds.ts";
import { KIND_LETTERS } from "../../view/kinds/publicNames.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import type { Brief } from "../../view/kinds/reportParts.ts";
import { datacentersIn, type Subject } from "../../view/kinds/subject.ts";
import type { DeadInstance, Plane, RaftPeer } from "../../view/pool/poolView.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import type { FailedStart, Failure } from "../evidence/failure.ts";
import type { RepeatedLine } from "../evidence/logFact.ts";
import type { Member } from "../evidence/member.ts";
import type { PodList, RingPage } from "../evidence/pods.ts";
import { aboutDatacenter, aboutNames } from "../evidence/subjects.ts";
import { checksText, type Confirmation } from "./checks.ts";

export interface Finding extends Pick<StepSituation, "isEffect" | "affected"> {
  /** The same finding always gets the same id, even from other evidence. */
  readonly id: string;
  readonly kind: FindingKind;
  readonly certainty: Certainty;
  readonly program: ProductId;
  readonly sentence: Message;
  readonly evidence: readonly Message[];
  /** What would make the finding certain; nothing if it already is. */
  readonly checks: readonly Confirmation[];
  /** The first safe step, and its words for this case. */
  readonly step: FirstStep;
  readonly firstStep: Message;
  readonly subject: Subject;
  readonly brief: Brief;
  /** The members concerned: the foreign ones, the bridge, or those that are listed twice. */
  readonly members: readonly Member[];
  /** If `members` has the servers of both sides, as either may be the foreign one: those that stand out. */
  readonly foreign?: readonly Member[];
  /** ms since 1970; undefined when the evidence has no times. */
  readonly sinceMs: number | undefined;
  /** The text whose log lines are its evidence. */
  readonly loggedIn?: string;
  /** Only the names or networks of the members suggest it. */
  readonly isByLooks?: boolean | undefined;
  /** Its log line has a cause on the agent's own host. */
  readonly isLocal?: boolean;
  /** It rests on what is remembered of a cluster, and ends if the user accepts this change: see `changeOf`. */
  readonly change?: string;
  /** For a failed start: the line with the error. */
  readonly start?: FailedStart;
}

/** A node as Consul's catalog still has it. */
export interface OldNode {
  readonly name: string;
  readonly id: string;
}

/** The facts used to choose and word a first step. */
export interface StepSituation extends StepFacts {
  readonly kind: FindingKind;
  readonly subject?: Subject;
  readonly members?: readonly Member[];
  /** Members that aren't at fault, but whose signals the finding explains. */
  readonly affected?: readonly Member[];
  /** Of the pool whose signals show it. */
  readonly plane?: Plane;
  /** What to call the members concerned, and those at the other end of a path. */
  readonly who?: Message;
  readonly others?: Message;
  /** How many `who` names, if not all of `members`. */
  readonly whoCount?: number;
  /** The gossip port of Consul's WAN pool, if `port` is another one. */
  readonly wanPort?: number | undefined;
  /** What the catalog of log lines says to do. */
  readonly todo?: Message;
  readonly start?: FailedStart;
  /** For replaced data: the cluster's ID now, shortened. */
  readonly newId?: string;
  /** Why a join was refused, as the id of a cause in the catalog. */
  readonly refusedFor?: string | undefined;
  /** For an effect in a log: its usual causes, and the command that looks at the running cluster. */
  readonly usually?: readonly Message[];
  readonly liveCheck?: string;
  /** The host, range or datacenter that the step leads to, and the namespace in Kubernetes. */
  readonly host?: string;
  readonly purpose?: Failure["purpose"];
  readonly ringPage?: Failure["ringPage"];
  readonly namespace?: string | undefined;
  /** The options with which a command reads the pool. */
  readonly source?: string;
  /** It was read through another datacenter, so the same source won't do for a recovery. */
  readonly isReadFromAfar?: boolean;
  /** All servers of the cluster are listed as gone. */
  readonly isNoneLeft?: boolean;
  /** Those were read from a client, which has asked no server. */
  readonly isClientAlone?: boolean;
  /** The server is Raft's only voter. */
  readonly isOnlyVoter?: boolean;
  /** The nodes that hold the names of `members`. */
  readonly oldNodes?: readonly OldNode[];
  /** The new name of a member that was renamed. */
  readonly successor?: string;
  /** The server's address that has refused the agent's connection. */
  readonly refusedAt?: Address | undefined;
  /** A peer without a server, which the leader can remove. */
  readonly deadPeer?: RaftPeer | undefined;
  /** A server that is down, and may have joined by mistake. */
  readonly stray?: string | undefined;
  /** The pods, if Kubernetes itself was asked. */
  readonly podList?: PodList | undefined;
  /** The ring that has `members` as its instances. */
  readonly page?: RingPage;
  /** The unhealthy instances of rings whose pods are unknown. */
  readonly instances?: readonly DeadInstance[];
}

/** A finding before its step is chosen. */
export type Candidate = Omit<Finding, "step" | "firstStep" | "brief"> & StepSituation;

type Optional = "checks" | "members" | "sinceMs" | "program";

/**
 * What a detector reports. Empty lines of evidence are dropped. Without `sinceMs`, it began when the first of
 * its members was seen. Without `program`, that of the list or the log counts.
 */
export type Detection = Omit<Candidate, Optional | "platform"> & Partial<Pick<Candidate, Optional>>;

export function toPlain(finding: Finding): PlainFinding {
  const { id, kind, certainty, checks, step } = finding;
  const escape = (message: Message): Message => mapArguments(message, escapeControlChars);
  return {
    id,
    kind,
    certainty,
    ...(checks.includes("lanes") ? { needsLanes: true } : {}),
    ...(step === "cut" ? { mayCut: true } : {}),
    ...(finding.change !== undefined && { change: finding.change }),
    sentence: escape(finding.sentence),
    evidence: finding.evidence.map(escape),
    toBeCertain: escape(checksText(checks, finding.program)),
    firstStep: escape(finding.firstStep),
    subject: finding.subject,
    brief: finding.brief,
    members: finding.members.map(({ name }) => name),
  };
}

/** The kind and the id of a merge. The id is the same whichever side reports it. */
export function merge(kind: MergeKind, ...sides: readonly string[]): Pick<Finding, "id" | "kind"> {
  return { id: `mix/${KIND_LETTERS[kind]}/${sides.toSorted().join("/")}`, kind };
}

/** How many log lines an answer quotes. */
export const QUOTES_MAX = 3;

export function quoted({ first: { from, line, text }, count, lastTime }: RepeatedLine): Message {
  if (lastTime === undefined)
    return count === 1
      ? msg`${from}, line ${line}: ${text}`
      : msg`${from}, line ${line} (${count} times): ${text}`;
  return msg`${from}, line ${line} (${count}{once,|# times, last} at ${lastTime}): ${text}`;
}

export function aboutFailure(kind: FindingKind, failure: Failure): Omit<Detection, "sentence" | "evidence"> {
  const { to: host, port, purpose, ringPage, first, error } = failure;
  return {
    id: `${kind}/${host}`,
    kind,
    subject: subjectOfFailure(kind, failure),
    certainty: "likely",
    host,
    port,
    purpose,
    isCut: error === "cut",
    ringPage,
    loggedIn: first.from,
  };
}

function subjectOfFailure(kind: FindingKind, { to, port }: Failure): Subject {
  if (kind === "apiUnreachable") return { kind: "source", address: formatAddress({ ip: to, port }) };
  return kind === "noLeader" || kind === "ringUnusable" ? aboutDatacenter("") : aboutNames([]);
}

export function aboutWarning(warning: LoggedWarning): Detection {
  const { id, means: sentence, todo } = warning;
  return {
    id: `log/${id}`,
    kind: "loggedError",
    subject: aboutNames([]),
    certainty: "likely",
    sentence,
    evidence: [quoted(warning)],
    loggedIn: warning.first.from,
    isLocal: warning.isLocal,
    todo,
  };
}

/** Negative if `a` is more certain than `b`. */
export function compareCertainty(a: Pick<Finding, "certainty">, b: Pick<Finding, "certainty">): number {
  return CERTAINTIES.indexOf(a.certainty) - CERTAINTIES.indexOf(b.certainty);
}

/** The merge that names the sides and the runbook. A less certain one may come first, for its advice. */
export function surestMerge(findings: readonly Finding[]): Finding | undefined {
  return findings.filter(isMerge).sort(compareCertainty)[0];
}

/** Whether two findings are known to be about different datacenters. Then neither explains the other. */
export function areElsewhere(a: Pick<Finding, "subject">, b: Pick<Finding, "subject">): boolean {
  const [ofA = [], ofB = []] = [a, b].map(({ subject }) =>
    subject.kind === "link" ? subject.between : datacentersIn(subject),
  );
  return ofA.length > 0 && ofB.length > 0 && !ofA.some((name) => ofB.includes(name));
}

export function isWanCut({ kind, subject }: Finding): boolean {
  return kind === "wanUnreachable" && subject.kind !== "members";
}

export function isRaftAtRisk({ raft = "apart" }: Pick<StepFacts, "raft">): boolean {
  return raft !== "apart" && raft !== "otherNames";
}
