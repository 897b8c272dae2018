/**
 * Keeps a headline still while its trouble is the same. Readings come and go: a request that meets a dead server turns "has lost
 * its quorum" into "has probably lost its quorum", and the next one turns it back. All other changes show at once. Advice is
 * never held, since what is safe depends on what is known now.
 */
import { CERTAINTIES } from "../../engine/view/kinds/findingKinds.ts";
import { overallTone, type Report } from "../../engine/view/report/report.ts";
import { textOf } from "../l10n.ts";

const HELD_MS = 30_000;

export class SteadyHeadline {
  private held: { headline: string; facts: string; doubt: number; atMs: number } | undefined;

  /** This report's headline, or a more certain one of the last half minute. */
  next(report: Report, nowMs: number): string {
    const { kind, subject, names, merge, finding, isConfirmed } = report.problems[0] ?? {};
    const facts = JSON.stringify([overallTone(report), kind, subject, names, merge?.separation.stage]);
    const doubt = isConfirmed ? 0 : CERTAINTIES.indexOf(finding?.certainty ?? "certain");

    const { held } = this;
    if (held?.facts === facts && doubt > held.doubt && Math.abs(nowMs - held.atMs) < HELD_MS)
      return held.headline;
    this.held = { headline: textOf(report.headline), facts, doubt, atMs: nowMs };
    return this.held.headline;
  }
}
