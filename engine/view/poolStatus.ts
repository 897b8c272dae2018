/** A cluster's verdict in a few words, with its counts: what the status bar, the tree, tabs and pages show. */
import { series, t, textOf } from "../base/message.ts";
import {
  byProminence,
  hasOutage,
  type ClusterReason,
  type ClusterVerdict,
  type JoinedPools,
} from "./clusterVerdict.ts";
import { ownDatacenter, shownDatacenter } from "./datacenters.ts";
import { isMerge, titleOf } from "./findingKinds.ts";
import { durationText } from "./formatting.ts";
import { compareNames } from "./nameOrder.ts";
import { lastAnswerMs, poolVerdict } from "./poolVerdict.ts";
import { edgeOfFinding } from "./remediation.ts";
import { isCalm } from "./report/checks.ts";
import { hasReason, type Outcome, type ReasonKind } from "./verdict.ts";
import {
  countStates,
  isTest,
  memberName,
  type FindingRow,
  type PoolInfo,
  type PoolProblem,
  type PoolView,
} from "./view.ts";

export interface PoolStatus {
  readonly id: string;
  /** Unique among the pools that are shown. */
  readonly name: string;
  /** Where the pool is asked. */
  readonly address: string;
  readonly environment: PoolInfo["environment"];
  /** Merges that the user has marked as intended. */
  readonly meant?: readonly MeantPool[];
  /** Other observed pools that have turned out to be this one. */
  readonly sameAs?: readonly Pick<PoolStatus, "id" | "name" | "address">[];
  /** It is no longer asked, or a problem keeps the observer from asking. */
  readonly isFailing?: boolean;
  /** The id of the cluster's main pool; undefined if this is the main pool. */
  readonly partOf?: string | undefined;
  /** IP ranges whose members are listed, but not contacted. */
  readonly leftOut?: readonly string[];
  /** Why pools of its cluster aren't read. */
  readonly unread?: readonly string[];
  /** Whether it belongs to a test cluster, on loopback or in virtual time. */
  readonly isTest: boolean;
  /** Undefined if it is not known. */
  readonly isEncrypted: boolean | undefined;
  readonly outcome: Outcome;
  /** Only a few clients are down, so the cluster keeps the mark of a healthy one. */
  readonly isCalm?: boolean;
  /** The first reason of each kind, ordered by urgency. */
  readonly reasons: readonly BriefReason[];
  /** ms since 1970 of the last answer; 0 before the first. */
  readonly answeredAtMs: number;
  readonly alive: number;
  /** Undefined for an API, which doesn't report suspicions. */
  readonly suspect: number | undefined;
  readonly failed: number;
}

export interface BriefReason {
  readonly kind: ReasonKind;
  /** Such as `merged with dc2` or `UDP blocked: web-3`. */
  readonly label: string;
  readonly sentence: string;
  readonly finding?: Pick<FindingRow, "certainty">;
  readonly isOutage?: boolean;
}

/** Two sides that are meant to be one pool. */
export interface MeantPool {
  /** Id of the finding about them. */
  readonly finding: string;
  readonly sides: readonly string[];
}

/** The parts of a status that don't come from the view. */
export type PoolTitle = Pick<
  PoolStatus,
  | "id"
  | "name"
  | "address"
  | "environment"
  | "meant"
  | "sameAs"
  | "partOf"
  | "leftOut"
  | "unread"
  | "isFailing"
>;

/** The most names that a row or the status bar has room for. */
export const NAMED_MAX = 2;

/** The most IP ranges that one click can confirm, because the label has to name them all. */
export const RANGES_NAMED_MAX = 3;

/** `cluster` is undefined before the first answer. */
export function poolStatus(
  title: PoolTitle,
  cluster: (JoinedPools & { readonly verdict: ClusterVerdict }) | undefined,
): PoolStatus {
  const { view, pools = [] } = cluster ?? {};
  const { outcome, reasons, seen }: ClusterVerdict = cluster?.verdict ?? poolVerdict(undefined, title);
  const { alive = 0, suspect = 0, failed = 0 } = view === undefined ? {} : countStates(view);

  return {
    ...title,
    isTest: view !== undefined && isTest(view),
    isEncrypted: view?.info.encrypted,
    outcome,
    isCalm: isCalm(reasons, seen),
    reasons: reasons
      .filter(({ kind }, at) => kind !== reasons[at - 1]?.kind)
      .map((reason) => ({
        kind: reason.kind,
        label: labelOf(reason, reason.view ?? view, pools[0]?.nowMs ?? 0),
        ...(reason.isOutage === true && { isOutage: true }),
        sentence: textOf(reason.sentence),
        ...(reason.finding && { finding: { certainty: reason.finding.certainty } }),
      })),
    answeredAtMs: Math.max(0, ...pools.map((pool) => lastAnswerMs(pool.view))),
    alive,
    suspect: view?.info.attach === "api" ? undefined : suspect,
    failed,
  };
}

function labelOf(
  { kind, finding, names = [], isOutage = false }: ClusterReason,
  view: PoolView | undefined,
  nowMs: number,
): string {
  if (view === undefined) return kind === "silent" ? t`no answer` : t`no answer yet`;
  const named = series(names, NAMED_MAX);
  switch (kind) {
    case "merge":
    case "pastMerge":
      return mergeLabel(
        kind === "merge" ? finding?.certainty : undefined,
        mergedSides(view).slice(1).join(", "),
      );
    case "problem":
    case "doubt":
      return finding === undefined ? "" : findingLabel(view, finding, isOutage);
    case "silent":
    case "waiting":
      return t`no answer for ${durationText(nowMs - lastAnswerMs(view))}`;
    case "unheard":
      return t`no answer from ${view.info.name}`;
    case "offWan":
      return t`${named} out of reach over the WAN`;
    case "split":
      return t`split in two`;
    case "serverCrashed":
    case "failed":
      return t`${named} failed`;
    case "suspect":
      return t`${named} suspect`;
    case "election": {
      const leaderless = (view.servers ?? []).filter(({ leader }) => leader === "");
      const clusters = leaderless.map(({ cluster }) => cluster);
      return leaderless.some(({ mayHaveLeader }) => mayHaveLeader)
        ? t`no leader seen in ${series(clusters, NAMED_MAX)}`
        : t`no leader in ${series(clusters, NAMED_MAX)}`;
    }
    case "serverLeft":
      return t`${named} just left`;
    case "returned":
      return t`${named} came back`;
    case "question":
      return t`one pool or two?`;
    case "incomplete":
      return t`members may be missing`;
    case "gap":
      return t`not fully checked`;
  }
}

/** A label such as `likely merged with dc2`. An undefined `certainty` means that the merge is over. */
export function mergeLabel(certainty: FindingRow["certainty"] | undefined, others = ""): string {
  const labels = { certain: t`merged`, likely: t`likely merged`, possible: t`possibly merged` };
  const label = certainty === undefined ? t`was merged` : labels[certainty];
  return others === "" ? label : t`${label} with ${others}`;
}

function findingLabel(view: PoolView, finding: FindingRow, isOutage: boolean): string {
  const title = titleOf(finding.kind);
  const place = datacenterOfFinding(view, finding);
  if (isOutage && place !== "")
    return finding.kind === "wanUnreachable" ? t`${place} unreachable` : t`${title} in ${place}`;
  const names = finding.members.map((id) => memberName(view, id));
  const label = names.length === 0 ? textOf(title) : t`${title}: ${series(names, NAMED_MAX)}`;
  return finding.certainty === "possible" ? `${label}?` : label;
}

export interface Outage {
  /** Its datacenter; "" if that is unknown. */
  readonly place: string;
  readonly finding: FindingRow;
}

export function outagesOf({ reasons }: ClusterVerdict): Outage[] {
  return reasons.flatMap(({ isOutage, view, finding }) =>
    isOutage && view && finding ? { place: datacenterOfFinding(view, finding), finding } : [],
  );
}

function datacenterOfFinding(view: PoolView, { members: [first] }: FindingRow): string {
  if (first !== undefined) return shownDatacenter(view, first);
  return view.info.poolType === "lan" ? ownDatacenter(view) : "";
}

/** The datacenters that have merged, the pool's own first; empty if they are unknown. */
export function mergedSides({ edges }: PoolView): string[] {
  const ends = edges.filter(({ expected }) => !expected).flatMap(({ from, to }) => [from, to]);
  return [...new Set(ends.filter((name) => name !== ""))];
}

/** `merged with dc2 · web-1 failed`; "" if the pool is well. Omits reasons after `silent`, which are out of date. */
export function statusText({ reasons }: PoolStatus): string {
  const silence = reasons.findIndex(({ kind }) => kind === "silent");
  const current = silence < 0 ? reasons : reasons.slice(0, silence + 1);
  return current.map(({ label }) => label).join(" · ");
}

/** For a tab or a heading: only the worst reason, and whether it is out of date. */
export function worstText({ reasons }: PoolStatus): string {
  const shown = reasons.filter(({ kind }, at) => at === 0 || kind === "silent");
  return shown.map(({ label }) => label).join(" · ");
}

/** The view's problems, keeping only one of those that say a member is down. */
export function distinctProblems(view: PoolView | undefined): PoolProblem[] {
  const keyOf = (problem: PoolProblem) =>
    ["noListener", "unreachable", "timeout"].includes(problem.kind) ? "down" : problem;
  return [...new Map(view?.problems.map((each) => [keyOf(each), each])).values()];
}

/** Whether the pool needs attention even while the user is looking at another one. */
export function isUrgent(status: PoolStatus): boolean {
  return status.outcome === "merged" || hasOutage(status) || hasReason(status, "silent", "unheard");
}

/** The worst first; equally bad ones by name. Test clusters come last, whatever happens there. */
export function byUrgency(a: PoolStatus, b: PoolStatus): number {
  return (
    Number(a.isTest) - Number(b.isTest) ||
    byProminence(a.reasons[0], b.reasons[0]) ||
    compareNames(a.name, b.name)
  );
}

/** Whether the pool's owners can dismiss a merge as intended. A certain merge can't be dismissed. */
export function mayBeOnePool({
  kind,
  certainty,
  needsLanes,
}: Pick<FindingRow, "kind" | "certainty" | "needsLanes">): boolean {
  return kind === "pools" && certainty !== "certain" && needsLanes === true;
}

/** The view's findings and edges, without the merges with these ids, which the user marked as intended. */
export function withoutMeant(view: PoolView, ids: readonly string[]): Pick<PoolView, "findings" | "edges"> {
  const meant = view.findings.filter((finding) => mayBeOnePool(finding) && ids.includes(finding.id));
  const findings = view.findings.filter((finding) => !meant.includes(finding));
  const edges = new Set(meant.map((finding) => edgeOfFinding(view, finding)));
  for (const finding of findings.filter(isMerge)) edges.delete(edgeOfFinding(view, finding));
  return { findings, edges: view.edges.filter((edge) => !edges.has(edge)) };
}

/** The view without its census question and dismissible merges, for when the user says that it is all one pool. */
export function asOnePool(view: PoolView): PoolView {
  const { by = [], groups = [] } = view.census ?? {};
  return {
    ...view,
    census: { by, groups },
    findings: view.findings.filter((finding) => !mayBeOnePool(finding)),
  };
}
