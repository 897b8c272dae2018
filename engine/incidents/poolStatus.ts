/**
 * Condenses a cluster's health report into a `PoolStatus`: a colour (`tone`), the labels of the main problems, and
 * member counts. The status bar, the side bar, tab titles and the dashboard's list of clusters show it, for example as
 * "merged with dc2 · web-1 failed". This file also has the order in which clusters are listed.
 *
 * A status also carries to the dashboard what a pool's view (its member table) lacks: the cluster's incidents (troubles
 * followed over time), and the further inputs of its report. A cluster may have several observed pools;
 * its "main pool" is the one from which the others were found.
 */
import { textOf, type Message } from "../base/message.ts";
import { acceptedNote } from "../view/report/acceptedNote.ts";
import type { Background } from "../view/report/background.ts";
import type { Incident } from "./incident.ts";
import { CERTAINTIES } from "../view/kinds/kindRow.ts";
import type { MeantPool } from "../view/separation/declaredPools.ts";
import { compareNames } from "../view/text/nameOrder.ts";
import { lastAnswerMs } from "../view/members/poolFacts.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import type { EarlierPings, Gap } from "../view/report/inputs.ts";
import {
  hasMerge,
  hasProblem,
  overallTone,
  TONES,
  type Problem,
  type Report,
  type Tone,
} from "../view/report/report.ts";
import { countShown } from "../view/report/memberMarks.ts";
import { isTest, type FindingRow, type PoolInfo } from "../view/pool/poolView.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";

export interface PoolStatus {
  readonly id: string;
  /** The name of the pool's cluster, which is unique among the clusters on the screen. */
  readonly name: string;
  /** The address at which Lanekeeper reads the pool. */
  readonly address: string;
  readonly environment: PoolInfo["environment"];
  /** Groups of members that look like two merged pools, but that the user has declared to be one pool on purpose. */
  readonly meant?: readonly MeantPool[];
  /** The pool is no longer polled, or a problem keeps Lanekeeper from polling it. */
  readonly isFailing?: boolean;
  /** The id of the cluster's main pool; undefined if this is the main pool. */
  readonly partOf?: string | undefined;
  /** IP ranges whose members are listed, but not contacted. */
  readonly leftOut?: readonly string[];
  /** The reasons why other pools of the cluster aren't read. */
  readonly unread?: readonly string[];
  /** Whether it belongs to a test cluster, on loopback or in virtual time. */
  readonly isTest: boolean;
  /** Undefined if it is not known. */
  readonly isEncrypted: boolean | undefined;
  /**
   * This field and the next three are inputs of the report that no view contains. The dashboard makes its own report,
   * and needs them to come to the same result.
   * - `compared`: what was diagnosed by comparing this pool with other observed pools.
   * - `background`: what is already known, such as the failures that the user has accepted.
   * - `gaps`: what couldn't be read.
   * - `pings`: the results of an earlier health check.
   */
  readonly compared?: readonly FindingRow[];
  readonly background?: Background | undefined;
  readonly gaps?: readonly Gap[];
  readonly pings?: EarlierPings | undefined;
  readonly incidents?: readonly Incident[];
  readonly tone: Tone;
  /**
   * Every error, and the first problem of each kind, in the report's order. Problems that are old or accepted (the tone
   * `known`) or `recovering` are left out, unless one of them is the report's first.
   */
  readonly problems: readonly BriefProblem[];
  /** Such as `Accepted: srv-3. Don't stop another server`. Absent if nothing is. */
  readonly accepted?: Message;
  /** ms since 1970 of the last answer; 0 before the first. */
  readonly answeredAtMs: number;
  readonly alive: number;
  /** Undefined for an API, which doesn't report suspicions. */
  readonly suspect: number | undefined;
  readonly failed: number;
}

export interface BriefProblem extends Pick<Problem, "kind" | "tone" | "subject" | "label" | "sentence"> {
  /**
   * How certain the diagnosis is, such as "likely". Undefined for a problem that isn't a diagnosis, such as a member's
   * state.
   */
  readonly certainty: FindingRow["certainty"] | undefined;
}

/** The parts of a status that don't come from the view. */
export type PoolTitle = Pick<
  PoolStatus,
  | "id"
  | "name"
  | "address"
  | "environment"
  | "meant"
  | "compared"
  | "background"
  | "gaps"
  | "pings"
  | "incidents"
  | "partOf"
  | "leftOut"
  | "unread"
  | "isFailing"
>;

/** The most IP ranges that the user can allow Lanekeeper to contact with one click. The button has to name them all. */
export const RANGES_NAMED_MAX = 3;

/** `cluster` is undefined before the first answer. */
export function poolStatus(title: PoolTitle, cluster: WholeCluster | undefined, report: Report): PoolStatus {
  const { view, pools = [] } = cluster ?? {};
  const { problems } = report;
  const accepted = acceptedNote(report);
  const { alive = 0, suspect = 0, failed = 0 } = cluster === undefined ? {} : countShown(cluster, report);

  return {
    ...title,
    isTest: view !== undefined && isTest(view),
    isEncrypted: view?.info.encrypted,
    tone: overallTone(report),
    problems: problems
      .filter(({ tone }, at) => at === 0 || (tone !== "recovering" && tone !== "known"))
      .filter(
        (problem) =>
          problem.status === "error" || problem === problems.find(({ kind }) => kind === problem.kind),
      )
      .map(({ kind, tone, subject, label, sentence, finding }) => ({
        kind,
        tone,
        subject,
        label,
        sentence,
        certainty: finding?.certainty,
      })),
    ...(accepted !== "" && { accepted }),
    answeredAtMs: Math.max(0, ...pools.map((pool) => lastAnswerMs(pool.view))),
    alive,
    suspect: view?.info.attach === "api" ? undefined : suspect,
    failed,
  };
}

/** `merged with dc2 · web-1 failed`; "" if the pool is well. */
export function statusText({ problems }: Pick<PoolStatus, "problems">): string {
  return problems.map(({ label }) => textOf(label)).join(" · ");
}

/** For a tab or a heading: only the worst problem, the outages, and whether it is out of date. */
export function worstText({ problems }: PoolStatus): string {
  return statusText({
    problems: problems.filter(({ tone }, at) => at === 0 || tone === "outage" || tone === "silent"),
  });
}

/**
 * Whether the pool needs attention even while the user is looking at another one. That is so for an outage, for a merge
 * with another pool, and if all pools (`silent`) or one (`unheard`) have stopped answering.
 */
export function needsAttention(status: PoolStatus): boolean {
  return status.tone === "outage" || hasMerge(status) || hasProblem(status, "silent", "unheard");
}

export function tabTitle(status: PoolStatus): string {
  const name = status.environment === "production" ? `${status.name} [production]` : status.name;
  return needsAttention(status) ? `⚠ ${name}: ${worstText(status)}` : `${name} — Lanekeeper`;
}

export function byTone(a: { readonly tone: Tone }, b: { readonly tone: Tone }): number {
  return TONES.indexOf(a.tone) - TONES.indexOf(b.tone);
}

/** Puts a certain merge before a likely one. */
export function byCertainty(a: BriefProblem | undefined, b: BriefProblem | undefined): number {
  const doubtOf = (problem: BriefProblem | undefined): number =>
    problem !== undefined && hasNature(problem, "merge")
      ? CERTAINTIES.indexOf(problem.certainty ?? "certain")
      : 0;
  return doubtOf(a) - doubtOf(b);
}

/** The order of a list of clusters. Test clusters come last, whatever happens there. */
export function byToneAndName(a: PoolStatus, b: PoolStatus): number {
  return (
    Number(a.isTest) - Number(b.isTest) ||
    byTone(a, b) ||
    byCertainty(a.problems[0], b.problems[0]) ||
    compareNames(a.name, b.name)
  );
}
