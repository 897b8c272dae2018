/**
 * Decides which actions the dashboard offers for a finding (a conclusion of the diagnosis), and in which order. For a
 * merge (two pools have joined by mistake), the first action is usually `startRunbook`, the guided procedure that
 * separates them. For a member that may be unhealthy, it is `checkHealth`. `FindingButtons.svelte` makes the first
 * action the main button.
 */
import { isAboutHealth, isMerge } from "../../../engine/view/kinds/findingKinds.ts";
import { mayBeOnePool } from "../../../engine/view/separation/declaredPools.ts";
import { isOver } from "../../../engine/view/members/poolFacts.ts";
import type { RunbookView } from "../../../engine/view/separation/runbookPage.ts";
import { offersRules } from "../../../engine/view/separation/safeRemedies.ts";
import { edgeOfFinding } from "../../../engine/view/separation/mergeSides.ts";
import { isCompared } from "../../../engine/view/report/places.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import type { Message } from "../../l10n.ts";

/**
 * Besides those whose names say it:
 * - `otherPool`: go to the dashboard of the pool in which the merge was found.
 * - `rules`: write firewall rules between the two pools.
 * - `includeMembers`: also ask the other pool's members for their member lists.
 * - `onePool`: declare that the members are meant to be one pool.
 * - `acceptId`, `acceptMembers`: confirm that a new cluster ID, or the new members, are intended.
 * - `members`, `timeline`: open that page.
 */
export type FindingAction =
  | "startRunbook"
  | "openRunbook"
  | "otherPool"
  | "rules"
  | "includeMembers"
  | "onePool"
  | "acceptId"
  | "acceptMembers"
  | "copySummary"
  | "saveReport"
  | "checkHealth"
  | "members"
  | "timeline";

export interface ActionContext {
  /**
   * False for a recording, and for a pool that is no longer observed. Actions that need a live pool are then left
   * out.
   */
  readonly isObserved: boolean;
  /** Whether a runbook of this pool is unfinished. */
  readonly hasRunbook: boolean;
  /** False if the finding is from another pool of the cluster than the dashboard's. The user is then sent to that pool. */
  readonly isOwn?: boolean;
}

export function actionsOf(view: PoolView, finding: FindingRow, situation: ActionContext): FindingAction[] {
  const offered = isMerge(finding) ? ofMerge(view, finding, situation) : ofOther(view, finding, situation);
  return offered.filter((action) => action !== false);
}

/**
 * For the finding in the page's headline: whether its buttons go into the banner, rather than on its card.
 * `change` marks what the user can confirm as intended, such as a new cluster ID.
 */
export function leadsWithButtons(finding: FindingRow): boolean {
  return isMerge(finding) || finding.change !== undefined;
}

/** Whether the config lines that join two pools belong to this finding: the first merge of the dashboard's own pool. */
export function hasJoinLines(finding: FindingRow, { view, own }: WholeCluster): boolean {
  return finding === view.findings.find((each) => own.findings.includes(each) && edgeOfFinding(own, each));
}

type Offered = readonly (FindingAction | false)[];

function ofMerge(
  view: PoolView,
  finding: FindingRow,
  { isObserved, hasRunbook, isOwn }: ActionContext,
): Offered {
  const accept = isObserved && finding.change !== undefined && "acceptMembers";
  if (isOwn === false) return ["otherPool", isObserved && mayBeOnePool(finding) && "onePool", accept];
  // A merge that was found only by comparing two observed pools names no members, so only the runbook applies.
  if (isCompared({ view, finding })) return [hasRunbook ? "openRunbook" : isObserved && "startRunbook"];
  if (!isObserved) return [hasRunbook && "openRunbook", "copySummary"];
  /**
   * Whether Lanekeeper already gets a member list from one of the merge's members. If not, and it reads the pool by gossip
   * without joining (`shadow`), it offers to include them.
   */
  const isAsked = view.reporters.some(
    ({ member }) => member !== undefined && finding.members.includes(member),
  );
  return [
    // `bridge` is a single agent that doesn't belong here. Stopping it needs no runbook, so accepting it is the main
    // button.
    finding.kind === "bridge" && accept,
    hasRunbook ? "openRunbook" : "startRunbook",
    offersRules(view, finding) && edgeOfFinding(view, finding) !== undefined && "rules",
    view.info.attach === "shadow" && !isAsked && !isOver(view, finding) && "includeMembers",
    mayBeOnePool(finding) && "onePool",
    finding.kind !== "bridge" && accept,
    "copySummary",
    "saveReport",
  ];
}

function ofOther(view: PoolView, finding: FindingRow, { isObserved }: ActionContext): Offered {
  if (finding.change !== undefined && isObserved) return ["acceptId", "timeline"];
  const check = isObserved && canPing(view) && isAboutHealth(finding) && "checkHealth";
  const members = finding.members.length > 0 && "members";
  // More pings can confirm a cause. Once it is certain, looking at the members is the better next step.
  return finding.certainty === "certain" ? [members, "timeline", check] : [check, members, "timeline"];
}

/** Whether a health check can ping this pool's members, which needs access by gossip rather than through an API. */
export function canPing({ info }: PoolView): boolean {
  // A built-in test cluster can be pinged only if it is unencrypted, because its gossip key never leaves its thread.
  if (info.attach === "cluster") return info.encrypted !== true;
  return info.attach === "shadow" || info.attach === "member";
}

/**
 * The text that replaces a merge's advice while a runbook is under way: why the runbook has stopped (`alarm`), or else
 * the title of its current step.
 *
 * Undefined for findings other than merges. Also undefined for a merge that the runbook doesn't cover: one that was
 * found in another pool, and has members that aren't in the dashboard's own pool.
 */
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
