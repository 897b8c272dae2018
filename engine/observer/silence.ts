/** Adds an event when no asked member answers any more, so that the view gets old, and another when one answers again. */
import { utcText } from "../base/calendar.ts";
import type { PoolProblem } from "../view/view.ts";
import type { Ledger } from "./ledger.ts";
import type { Vantages } from "./vantages.ts";

/** Asking all members of a large pool takes long, so this many unanswered questions in a row are enough. */
const UNANSWERED_MAX = 3;

export class Silence {
  private isSilent = false;
  /** The silence began with a restart, and only later turns out to be that of a label. */
  private isLabelNamed = false;
  /** Questions since the last answer. */
  private unanswered = 0;

  constructor(
    private readonly ledger: Ledger,
    private readonly vantages: Vantages,
  ) {}

  /** The member at `by` did not answer. Adds an event if the others do not seem to answer either. */
  failed(atMs: number, by: string, problem: PoolProblem): void {
    const { isAnyAnswering, answeredAtMs } = this.vantages;
    this.unanswered += 1;
    // A pool that has never answered has not fallen silent.
    if (answeredAtMs === 0 || (isAnyAnswering && this.unanswered < UNANSWERED_MAX)) return;
    const isLabel = problem.kind === "labelMismatch";
    if (this.isSilent && (!isLabel || this.isLabelNamed)) return;
    this.isSilent = true;
    this.isLabelNamed = isLabel;
    const who =
      this.unanswered === 1
        ? `${by} no longer gives its list`
        : `The last ${this.unanswered} questions to members brought no list`;
    const detail = `${who}; what you see is from ${utcText(answeredAtMs)}. ${problem.message}${isLabel ? ` ${problem.advice}` : ""}`;
    this.ledger.note({ atMs, kind: "poolSilent", member: "", by: "", incarnation: 0, detail });
  }

  /** The member at `by` answered. Adds an event if this is the first answer after a silence. */
  answered(atMs: number, by: string): void {
    this.unanswered = 0;
    if (!this.isSilent) return;
    this.isSilent = false;
    const detail = `${by} answers.`;
    this.ledger.note({ atMs, kind: "poolAnswers", member: "", by: "", incarnation: 0, detail });
  }
}
