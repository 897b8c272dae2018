/**
 * Defines `Reason`, the type that all of `engine/judge` works on to make a cluster's health report. A reason is a problem
 * before it is rated: it has a kind, a sentence and a subject (what it is about), but no final severity or rank.
 * `rate/severity.ts` turns it into a `Problem`.
 *
 * A reason comes from one of these:
 * - a "finding", which is a conclusion of the diagnosis: "fra has lost its quorum";
 * - a member's state: "web-7 has failed";
 * - a "gap", which is something that Lanekeeper couldn't read: "No member of ams LAN answers".
 *
 * A "merge" is two gossip pools, its "sides", that have become one by accident. A "cut" is a lost connection between
 * datacenters.
 */
import { countedKind, isMerge } from "../view/kinds/findingKinds.ts";
import { isProblemKind, type ProblemKind } from "../view/kinds/problemKinds.ts";
import { isUrgent } from "../view/kinds/reportParts.ts";
import type { Gap, PlainFinding } from "../view/report/inputs.ts";
import type { Problem } from "../view/report/report.ts";
import type { DownMember, Survey } from "../view/cluster/survey.ts";
import { datacentersIn, fullName, whereIs } from "../view/kinds/subject.ts";
import type { PoolView } from "../view/pool/poolView.ts";

export interface Reason
  extends
    Gap,
    Partial<
      Pick<Problem, "names" | "finding" | "live" | "merge" | "tone" | "cause" | "toAccept" | "failedForMs">
    > {
  /** The pool in which it was seen. */
  readonly pool?: PoolView;
  /** Set if the reason comes from the pings of a one-time health check, and not from observing `pool`. */
  readonly isPinged?: true;
  /** Set if the reason is the state of this one member. `joinStates` later combines such reasons. */
  readonly member?: MentionedMember;
  /** The datacenters of the members that we asked and that list `member` as gone. */
  readonly accusers?: readonly string[];
  /** For a request of ours: the datacenters that it passes. `["fra", "ams"]` means that we asked fra about ams. */
  readonly route?: readonly string[];
  /**
   * Set on a cut between datacenters if the WAN pool lists all servers behind the cut as failed, and none of them
   * answers us. `lately`: we saw one of them fail in the last ten minutes. `earlier`: we didn't.
   */
  readonly allMembersFailed?: "lately" | "earlier" | undefined;
  /** True if none of the members in `names` is known to be a server. */
  readonly isOfClients?: boolean;
  /**
   * For a pool such as Loki's, where the user gave the address of each peer: the names and addresses under which other
   * reasons may mention this reason's peers, such as `loki-2-5a1c0de2` and `loki-2`. `explain` finds its effects by them.
   */
  readonly aliases?: readonly string[];
  /** For a split: two members that run, and list each other as failed. */
  readonly opponents?: readonly string[];
  /** The reason that causes this one. Set by `explain`. */
  readonly explainedBy?: Reason;
  /** True if the report still shows the reason, although `explainedBy` is set. */
  readonly keepsRow?: boolean;
}

/** All that a report is made from: the reasons, and the survey, which says what was read and has the counts. */
export interface Gathered {
  readonly reasons: readonly Reason[];
  readonly survey: Survey;
}

/**
 * Makes a reason of a detector's finding. `isPast`: the finding is a merge of two pools, and the other pool's members
 * are gone.
 */
export function ofFinding(finding: PlainFinding, isPast = false): Reason {
  const { sentence, subject, brief, members, firstStep } = finding;
  return {
    kind: kindFor(finding, isPast),
    sentence,
    ...(subject && { subject }),
    finding,
    names: brief?.names ?? members,
    step: brief?.step ?? [{ text: firstStep }],
  };
}

/** A reason has the kind of its finding, except where the report tells apart cases that the detectors don't. */
function kindFor(finding: PlainFinding, isPast: boolean): ProblemKind {
  const { certainty, subject } = finding;
  const kind = countedKind(finding);
  if (!isProblemKind(kind)) return "unknownFinding";
  if (kind === "wanUnreachable" && subject?.kind !== "members") return "datacenterCut";
  if (kind === "federation" && certainty === "possible") return "newFederation";
  return isPast && isMerge({ kind }) ? "pastMerge" : kind;
}

/** A member as a sentence names it. `cluster` is its datacenter. */
export interface MentionedMember extends Pick<DownMember, "name" | "cluster" | "isServer" | "isClient"> {
  /** How long ago we saw it enter its state. */
  readonly seenForMs?: number | undefined;
}

/**
 * The members that a reason names, as `web-7.fra`. `home` is used if the reason has no datacenter. If it has several,
 * the names are returned as they are.
 */
export function fullNamesIn({ names = [], subject }: Reason, home: string): string[] {
  const places = subject === undefined ? [] : whereIs(subject);
  return places.length > 1 ? [...names] : names.map((name) => fullName(name, places[0] ?? home));
}

/**
 * The home datacenter, which is the one whose address the user gave. "" if there is none, or several as in a WAN pool.
 */
export function homeOf({ clusters, home = clusters }: Survey): string {
  return home.length === 1 ? (home[0] ?? "") : "";
}

/** Whether the reason's subject is in this datacenter. "" matches every subject. */
export function isAbout({ subject }: Pick<Reason, "subject">, datacenter: string): boolean {
  return subject !== undefined && (datacenter === "" || datacentersIn(subject).includes(datacenter));
}

/**
 * Whether the reason only suspects that two pools have merged. It takes the pool's owners, or more evidence, to settle
 * that. What is left of a merge that has paged asks for no answer, but for its sides to be cleaned. Nor does one
 * that a runbook separates.
 */
export function isMergeInDoubt({ kind, finding, merge }: Reason): boolean {
  if (merge !== undefined && (kind === "pastMerge" || merge.cure !== undefined)) return false;
  if (finding === undefined) return kind === "question";
  return isMerge(finding) && (finding.certainty === "possible" || finding.isByLooks === true);
}

/** Whether the reason was diagnosed, and its advice can't wait, as when Raft's data is at risk. */
export function isUrgentFinding({ finding, step = [] }: Reason): boolean {
  return finding !== undefined && step.some(isUrgent);
}
