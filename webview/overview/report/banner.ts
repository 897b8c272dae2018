/** Chooses what the banner shows of a report besides its headline: the second line, the main button, and the count. Pure. */
import {
  isKind,
  isLeftovers,
  isListedDown,
  isListedFailed,
} from "../../../engine/view/kinds/problemKinds.ts";
import { isUrgent, type StepPart } from "../../../engine/view/kinds/reportParts.ts";
import { rowsNamedBy } from "../../../engine/view/report/places.ts";
import { uncheckedIn, type Problem, type Report } from "../../../engine/view/report/report.ts";
import { hasMergedAgain } from "../../../engine/view/separation/knownMerge.ts";
import { actionsOn } from "../../../engine/view/testCluster/testMembers.ts";
import { t, textOf } from "../../l10n.ts";
import type { ShownCluster } from "../../protocol.ts";
import { leadsWithButtons } from "./findingActions.ts";

/** The problem that the banner is about. Leftovers are none: Recent has them, with their buttons. */
export function leadIn({ problems: [first] }: Report): Problem | undefined {
  return first?.tone === "known" ? undefined : first;
}

/** A reason may be cut short. Half of a step could lack its condition, so a step is shown whole or not at all. */
type BannerPart = StepPart & { readonly isReason?: true };

/**
 * The sentences below the headline. They are the first of these that there is:
 * - The cautions that protect data. They come with what is urgent, or else with the step's beginning.
 * - The reason for a diagnosis, or why something can't be read.
 * - The step's beginning.
 * - What wasn't checked.
 */
export function secondLine(report: Report): readonly BannerPart[] {
  const { step, headline } = report;
  const lead = leadIn(report);
  if (lead === undefined) return [{ text: uncheckedText(report), isReason: true }];

  const first = step.find(isUrgent) ?? step[0];
  if (step.some(({ caution }) => caution !== undefined))
    return step.filter((part) => part === first || part.caution === "always");

  const isParting =
    lead.merge !== undefined && (lead.merge.separation.stage !== "onePool" || hasMergedAgain(lead.merge));
  const finding = lead.tone === "recovering" || isParting ? undefined : lead.live?.finding;
  const reason =
    lead.status === "unchecked" || (isParting && !lead.merge?.cure?.alarm)
      ? lead.sentence
      : finding?.sentence;
  const isNews = (text: string): boolean => text !== "" && !text.startsWith(textOf(headline));
  const news = [reason, finding?.evidence[0]].map((text) => textOf(text ?? "")).find(isNews);
  if (news !== undefined) return [{ text: afterHeadline(news, textOf(headline)), isReason: true }];

  const advice = textOf(step[0]?.text ?? "");
  return isNews(advice)
    ? [{ text: afterHeadline(advice, textOf(headline)) }]
    : [{ text: uncheckedText(report), isReason: true }];
}

/** Below "srv-1 is down, and fra can't lose another", "srv-1 is down. 2 of 3 servers run." loses its first sentence. */
function afterHeadline(text: string, headline: string): string {
  const [first = "", ...rest] = text.split(". ");
  return rest.length > 0 && headline.startsWith(first) ? rest.join(". ") : text;
}

/**
 * The banner has no room for commands. So of "Read its log. If it is gone, run this:", it keeps the first sentence. A
 * caution keeps all of its words.
 */
export function withoutCommand({ text, caution }: StepPart): string {
  const whole = textOf(text);
  const start = caution === undefined ? whole.replace(/\. [^.]*:$/, ".") : whole;
  return start.replace(/:$/, ".");
}

/** "Not checked: the leader and whether all gossip ports are open." */
function uncheckedText(report: Report): string {
  const unchecked = uncheckedIn(report);
  return unchecked === "" ? "" : t`Not checked: ${unchecked}.`;
}

/**
 * - `question`: the two answers to "one pool or two?".
 * - `merge`, `finding`: the way to separate pools, or to accept a change.
 * - `repair`: undoes what was done to a test cluster.
 * - `checks`: checks what wasn't checked.
 * - `step`: no button can do it, so the main button opens the advice.
 */
export type MainButton =
  | "question"
  | "merge"
  | "finding"
  | "setKey"
  | "repair"
  | "openPorts"
  | "checks"
  | "step";

/** `cluster` is the test cluster that the page can steer. */
export function mainButtonOf(report: Report, cluster: ShownCluster | undefined): MainButton {
  const { problems, step } = report;
  const lead = leadIn(report);
  if (lead === undefined) return "checks";

  const finding = lead.live?.shown;
  const { kind, merge } = lead;
  if (kind === "question") return "question";
  if (merge !== undefined && (merge.cure !== undefined || finding === undefined || kind === "pastMerge"))
    return "merge";
  if (finding !== undefined && leadsWithButtons(finding)) return "finding";
  // Nothing may tempt the user to act before Raft's data is copied.
  if (step.some(isUrgent)) return "step";

  if (problems.some(({ cause }) => cause?.kind === "wrongKey")) return "setKey";
  if (cluster !== undefined && step.some(({ revives }) => revives && canRepair(cluster, revives)))
    return "repair";
  // For a member that has simply failed, a firewall is only a guess.
  if (step.some(({ opens }) => opens !== undefined) && !isListedFailed(lead)) return "openPorts";
  return lead.status === "unchecked" || step.length === 0 ? "checks" : "step";
}

function canRepair(cluster: ShownCluster, agents: readonly string[]): boolean {
  return cluster.faults.length > 0 || agents.some((agent) => actionsOn(cluster, agent).includes("start"));
}

/**
 * The problems that the headline doesn't tell: every error, and each other problem that is news. No news are leftovers,
 * what a repair leaves behind, the effect of another problem, and the state of members that the headline is about.
 */
export function furtherProblems({ problems: [lead, ...rest], whole }: Report): Problem[] {
  const rowsOf = (problem: Problem | undefined) => (problem && whole ? rowsNamedBy(problem, whole) : []);
  // A merge names a whole side, whose failure would be news.
  const told = new Set(lead?.check === "merges" ? [] : rowsOf(lead));
  const isNews = (problem: Problem): boolean => {
    if (isLeftovers(problem) || problem.tone === "recovering" || problem.explainedBy !== undefined)
      return false;
    const rows = isListedDown(problem) || isKind(problem, "offWan", "unsteady") ? rowsOf(problem) : [];
    return rows.length === 0 || rows.some((row) => !told.has(row));
  };
  return rest.filter((problem) => problem.status === "error" || isNews(problem));
}
