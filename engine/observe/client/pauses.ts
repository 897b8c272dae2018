/** Notices when a pool wasn't read for a while, as when this machine slept or had no network. */
import type { Pause } from "../../diagnose/evidence/evidence.ts";
import type { PoolInfo } from "../../view/view.ts";
import { READ_INTERVAL_MS_DEFAULT, readScale } from "./budget.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** An answer that comes this much later than usual ends a pause, ms. Two requests may time out in that time. */
const LATE_MS = 25_000;
/** A longer time between two answers is a pause at any interval, ms. */
const INTERVAL_MS_MAX = 120_000;
const PAUSES_KEPT = 100;
/** The sources that can miss something. A test cluster stands still when this machine does. */
const LIVE: readonly PoolInfo["attach"][] = ["shadow", "api", "member"];

export class Pauses {
  /** Oldest first. */
  all: readonly Pause[] = [];
  /** The last two times between answers. They show an interval that the user has set. */
  private intervalsMs = [0, 0];
  private heardAtMs: number | undefined;

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** The pool has answered. */
  heard(nowMs: number): void {
    const lastMs = this.heardAtMs;
    this.heardAtMs = nowMs;
    if (lastMs === undefined || !LIVE.includes(this.viewBuilder.get("info").attach)) return;

    if (nowMs - lastMs > this.limitMs)
      this.all = [...this.all, { fromMs: lastMs, toMs: nowMs }].slice(-PAUSES_KEPT);
    this.intervalsMs = [...this.intervalsMs.slice(1), nowMs - lastMs];
  }

  private get limitMs(): number {
    // A ring has no clock that a short pause could distort.
    if (this.viewBuilder.get("info").kind === "ring") return INTERVAL_MS_MAX;

    const defaultMs = READ_INTERVAL_MS_DEFAULT * readScale(this.viewBuilder.table.count);
    const usualMs = Math.max(defaultMs, Math.min(...this.intervalsMs));
    return Math.min(usualMs + LATE_MS, INTERVAL_MS_MAX);
  }
}
