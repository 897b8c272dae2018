/** What can be done about a finding. The first action gets the main button, the others are listed under “…”. Pure. */
import { isAboutHealth, isMerge } from "../../../engine/view/kinds/findingKinds.ts";
import { mayBeOnePool } from "../../../engine/view/separation/declaredPools.ts";
import { isOver } from "../../../engine/view/members/poolFacts.ts";
import type { RunbookView } from "../../../engine/view/separation/runbookPage.ts";
import { offersRules } from "../../../engine/view/separation/safeRemedies.ts";
import { edgeOfFinding } from "../../../engine/view/separation/mergedPool.ts";
import { isCompared } from "../../../engine/view/report/places.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import type { Message } from "../../l10n.ts";

export type FindingAction =
  | "startRunbook"
  | "openRunbook"
  | "otherPool"
  | "rules"
  | "includeMembers"
  | "onePool"
  | "copySummary"
  | "saveReport"
  | "checkHealth"
  | "members"
  | "timeline";

export interface ActionContext {
  /** False for a recording, and for a pool that is no longer observed: nothing acts on those. */
  readonly isObserved: boolean;
  /** Whether a runbook of this pool is unfinished. */
  readonly hasRunbook: boolean;
  /** False for a finding of another pool of the cluster, which is separated on its own page. */
  readonly isOwn?: boolean;
}

export function actionsOf(view: PoolView, finding: FindingRow, situation: ActionContext): FindingAction[] {
  const offered = isMerge(finding) ? ofMerge(view, finding, situation) : ofOther(view, finding, situation);
  return offered.filter((action) => action !== false);
}

type Offered = readonly (FindingAction | false)[];

function ofMerge(
  view: PoolView,
  finding: FindingRow,
  { isObserved, hasRunbook, isOwn }: ActionContext,
): Offered {
  if (isOwn === false) return ["otherPool", isObserved && mayBeOnePool(finding) && "onePool"];
  if (isCompared({ view, finding })) return [hasRunbook ? "openRunbook" : isObserved && "startRunbook"];
  if (!isObserved) return [hasRunbook && "openRunbook", "copySummary"];
  const isAsked = view.reporters.some(
    ({ member }) => member !== undefined && finding.members.includes(member),
  );
  return [
    hasRunbook ? "openRunbook" : "startRunbook",
    offersRules(view, finding) && edgeOfFinding(view, finding) !== undefined && "rules",
    view.info.attach === "shadow" && !isAsked && !isOver(view, finding) && "includeMembers",
    mayBeOnePool(finding) && "onePool",
    "copySummary",
    "saveReport",
  ];
}

function ofOther(view: PoolView, finding: FindingRow, { isObserved }: ActionContext): Offered {
  const check = isObserved && canPing(view) && isAboutHealth(finding) && "checkHealth";
  const members = finding.members.length > 0 && "members";
  // More pings can confirm a cause. Once it is certain, looking at the members is the better next step.
  return finding.certainty === "certain" ? [members, "timeline", check] : [check, members, "timeline"];
}

export function canPing({ info }: PoolView): boolean {
  // The key of built-in members stays in their thread.
  if (info.attach === "cluster") return info.encrypted !== true;
  return info.attach === "shadow" || info.attach === "member";
}

/** Once a merge has a runbook, its current step replaces the finding's advice. */
export function runbookStepFor(
  finding: FindingRow,
  whole: WholeCluster,
  runbook: RunbookView | undefined,
): Message | undefined {
  const { own } = whole;
  const step = runbook?.steps.find(({ state }) => state === "current");
  const isCovered = whole.sourceOf(finding).view === own || finding.members.every((id) => id < own.count);
  return step !== undefined && isMerge(finding) && isCovered ? runbook?.alarm || step.title : undefined;
}
