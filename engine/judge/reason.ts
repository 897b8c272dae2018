/** A problem before it is rated: what a finding, a member's state or a gap says, and about what. */
import { isMerge } from "../view/kinds/findingKinds.ts";
import { isProblemKind, type ProblemKind } from "../view/kinds/problemKinds.ts";
import type { Gap, PlainFinding } from "../view/report/inputs.ts";
import type { Problem } from "../view/report/report.ts";
import type { DownMember, Survey } from "../view/cluster/survey.ts";
import { datacentersIn, fullName, whereIs } from "../view/kinds/subject.ts";
import type { PoolView } from "../view/pool/poolView.ts";

export interface Reason
  extends
    Gap,
    Partial<Pick<Problem, "names" | "finding" | "live" | "tone" | "cause" | "toAccept" | "failedForMs">> {
  /** The pool in which it was seen. */
  readonly pool?: PoolView;
  /** It comes from the pings of a check, and not from the source that watches `pool`. */
  readonly isPinged?: true;
  /** Set if it is one member's state. `joinStates` makes one reason of those that are alike. */
  readonly member?: MentionedMember;
  /** The datacenters whose servers list that member as gone. */
  readonly accusers?: readonly string[];
  /** For a request of ours: the datacenter that was asked, and last the one that should have answered. */
  readonly route?: readonly string[];
  /** The WAN pool lists all servers of its datacenter as failed, and none of them answers. `lately`: we saw that happen. */
  readonly allMembersFailed?: "lately" | "earlier" | undefined;
  /** All members that it names are clients. */
  readonly isOfClients?: boolean;
  /** What other reasons call the peers that it accounts for, and the sources at those peers. */
  readonly aliases?: readonly string[];
  /** Set by `explain`. */
  readonly explainedBy?: Reason;
  readonly keepsRow?: boolean;
}

/** All that a report is made from. */
export interface Gathered {
  readonly reasons: readonly Reason[];
  readonly survey: Survey;
}

/** `isPast`: it is a merge whose other side is gone. */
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

function kindFor({ kind, certainty, subject }: PlainFinding, isPast: boolean): ProblemKind {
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

/** The members that a reason names, as `name.datacenter`. `home` stands in for a datacenter that gossip has forgotten. */
export function fullNamesIn({ names = [], subject }: Reason, home: string): string[] {
  const places = subject === undefined ? [] : whereIs(subject);
  return places.length > 1 ? [...names] : names.map((name) => fullName(name, places[0] ?? home));
}

/** The datacenter that the user has named; "" if there are several, as in a WAN pool. */
export function homeOf({ clusters, home = clusters }: Survey): string {
  return home.length === 1 ? (home[0] ?? "") : "";
}

export function isAbout({ subject }: Pick<Reason, "subject">, datacenter: string): boolean {
  return subject !== undefined && (datacenter === "" || datacentersIn(subject).includes(datacenter));
}

/** Only the pool's owners, or more evidence, can say whether it is a merge. */
export function isMergeInDoubt({ kind, finding }: Reason): boolean {
  if (finding === undefined) return kind === "question";
  return isMerge(finding) && (finding.certainty === "possible" || finding.isByLooks === true);
}
