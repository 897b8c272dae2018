/**
 * Applies the user's statement that two groups of members, which look like two merged pools, are meant to be one pool.
 *
 * For example, a pool has the members blue-1 to blue-5 and green-1 to green-5. Lanekeeper either reports a possible
 * merge, or its census (the members grouped by tags, names or networks) asks "one pool or two?". Once the user has
 * answered "one pool", the functions here hide that finding (the diagnosis "Merged pools") or question from the health
 * report and the screens. In names, "meant" is short for "meant to be one pool", and the "sides" are the two groups.
 */
import type { CensusQuestion } from "../pool/census.ts";
import { isMerge } from "../kinds/findingKinds.ts";
import { edgeOfFinding } from "./mergeSides.ts";
import { allIds, memberName, type FindingRow, type MemberId, type PoolView } from "../pool/poolView.ts";

/** The user's statement that two groups of members are meant to be one pool. */
export interface MeantPool {
  /** The id of the merge finding that the user has dismissed, or of the census question that they have answered. */
  readonly finding: string;
  readonly sides: readonly string[];
  /** The members that it covers. Absent if it is about two datacenters, whoever is in them. */
  readonly members?: readonly string[];
}

/** The answer "one pool" to the census's question or the doubtful merge with this id; undefined if the pool has neither. */
export function meantFor(view: PoolView, id: string): MeantPool | undefined {
  const question = view.census?.question;
  if (question?.id === id)
    return { finding: id, sides: question.sides, ...(question.arrived && { members: question.arrived }) };

  const merge = view.findings.find((each) => each.id === id && mayBeOnePool(each));
  if (merge === undefined) return undefined;

  const edge = edgeOfFinding(view, merge);
  const sides = edge === undefined ? question?.sides : [edge.from, edge.to];
  if (sides === undefined) return undefined;
  const isAboutDatacenters = edge !== undefined && edge.from !== edge.to;
  return { finding: id, sides, ...(!isAboutDatacenters && { members: memberNames(view, allIds(view)) }) };
}

/** Whether the question or merge that was answered is now about members that the user hasn't seen. */
export function isOutgrown({ finding, members }: MeantPool, view: PoolView): boolean {
  if (members === undefined) return false;
  const question = view.census?.question;
  const merge = view.findings.find(({ id }) => id === finding);
  const current =
    question?.id === finding ? (question.arrived ?? []) : memberNames(view, merge?.members ?? []);

  const covered = new Set(members);
  return current.some((name) => !covered.has(name));
}

function memberNames(view: PoolView, ids: readonly MemberId[]): string[] {
  return ids.map((id) => memberName(view, id));
}

/** The census's question, unless the user has answered it, or has dismissed a merge of the same sides. */
export function unansweredQuestion(
  { census }: PoolView,
  meant: readonly MeantPool[],
): CensusQuestion | undefined {
  const question = census?.question;
  if (question === undefined) return undefined;

  const answers = ({ finding, sides }: MeantPool): boolean =>
    finding === question.id ||
    (question.sides.length > 0 && question.sides.every((side) => sides.includes(side)));
  return meant.some(answers) ? undefined : question;
}

/**
 * Whether the pool's owners can dismiss a merge as intended. A certain merge can't be dismissed. `needsLanes` means
 * that only the owners can settle the finding, by saying which members belong together.
 */
export function mayBeOnePool({
  kind,
  certainty,
  needsLanes,
}: Pick<FindingRow, "kind" | "certainty" | "needsLanes">): boolean {
  return kind === "pools" && certainty !== "certain" && needsLanes === true;
}

/**
 * The view's findings and edges (contacts between datacenters), without those of the merges that the user
 * marked as intended. An edge stays if another merge is about it too.
 */
export function withoutMeant(
  view: PoolView,
  answers: readonly MeantPool[],
): Pick<PoolView, "findings" | "edges"> {
  const ids = answers.filter((each) => !isOutgrown(each, view)).map(({ finding }) => finding);
  const meant = view.findings.filter((finding) => mayBeOnePool(finding) && ids.includes(finding.id));
  const findings = view.findings.filter((finding) => !meant.includes(finding));
  const edges = new Set(meant.map((finding) => edgeOfFinding(view, finding)));
  for (const finding of findings.filter(isMerge)) edges.delete(edgeOfFinding(view, finding));
  return { findings, edges: view.edges.filter((edge) => !edges.has(edge)) };
}

/**
 * The view for when the user says that it is all one pool: without the census question, the dismissible merges, and a
 * merely possible merge of Raft clusters. A question about a second set of servers that arrived while we watched is
 * kept, because the user's statement doesn't cover those.
 */
export function asOnePool(view: PoolView): PoolView {
  const { by = [], groups = [], question } = view.census ?? {};
  const isAnswered = (finding: FindingRow): boolean =>
    mayBeOnePool(finding) ||
    (finding.kind === "raft" && finding.certainty === "possible" && finding.needsLanes === true);
  return {
    ...view,
    census: { by, groups, ...(question?.arrived && { question }) },
    findings: view.findings.filter((finding) => !isAnswered(finding)),
  };
}
