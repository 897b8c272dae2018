/**
 * Keeps a headline still while its trouble is the same. Readings come and go: a request that meets a dead server turns "has lost
 * its quorum" into "has probably lost its quorum", and the next one turns it back. All other changes show at once.
 */
import { CERTAINTIES } from "../../engine/view/kinds/findingKinds.ts";
import { overallTone, type Report } from "../../engine/view/report/report.ts";
import { textOf } from "../l10n.ts";

const HELD_MS = 30_000;

export class SteadyReport {
  private held: { readonly report: Report; readonly atMs: number } | undefined;

  /** The report whose words to show: this one, or a more certain one of the last half minute. */
  next(report: Report, nowMs: number): Report {
    const { held } = this;
    const isRecent = held !== undefined && Math.abs(nowMs - held.atMs) < HELD_MS;
    if (isRecent && doubtOf(report) > doubtOf(held.report) && factsOf(report) === factsOf(held.report))
      return held.report;

    this.held = { report, atMs: nowMs };
    return report;
  }
}

function doubtOf({ problems: [lead] }: Report): number {
  return CERTAINTIES.indexOf(lead?.finding?.certainty ?? "certain");
}

function factsOf(report: Report): string {
  const { kind, subject, names, merge } = report.problems[0] ?? {};
  const cautions = report.step.flatMap(({ text, caution }) => (caution === undefined ? [] : textOf(text)));
  return JSON.stringify([overallTone(report), kind, subject, names, merge?.separation.stage, cautions]);
}
