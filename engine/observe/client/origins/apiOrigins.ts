/**
 * Finds the origin of new members when a pool is read through an API, which reports the pool's Lamport clock
 * but no join times. Each join and leave moves the clock by one, so a larger jump shows that the newcomers
 * brought the clock of another pool.
 */
import type { MemberId } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

interface Reading {
  readonly atMs: number;
  readonly clock: number;
}

/** Allowance for joins that are never seen: an agent in a crash loop at systemd's rate, and a few at once. */
const UNSEEN = { perSecond: 0.5, atOnce: 2 };
/** An agent adopts the other pool's clock at once, but may learn of its members only this much later, ms. */
const MEMBERS_LAG_MS = 60_000;
/** Newcomers get their origin once a reading adds no more members, or after this many readings. */
const READINGS_MAX = 4;

export class ApiOrigins {
  /** The last reading before newcomers appeared, then all since. Without newcomers, only the last one. */
  private readings: readonly Reading[] = [];
  /** How many members left or failed during these readings. */
  private moved = 0;
  /** The members that have appeared during these readings. */
  private readonly newcomers = new Set<MemberId>();
  private isReturn = false;
  /** When the clock last jumped. */
  private jumpedAtMs = -Infinity;
  /** Another pool has merged with this one, so later newcomers may belong to either. */
  private hasMerged = false;

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** A member left, failed or announced that it is leaving. */
  gone(): void {
    this.moved += 1;
  }

  /** A member that was gone is back, so the asked agent may have restarted. */
  returned(): void {
    this.isReturn = true;
  }

  /**
   * Handles the clock of an answer whose members are already in the view. Returns whether an origin became
   * known. `arrived` are the members that are new since the last call.
   */
  read(atMs: number, clock: number, arrived: readonly MemberId[]): boolean {
    const now = { atMs, clock };
    const before = this.readings[0];
    const last = this.readings.at(-1);

    if (before === undefined || last === undefined || clock < last.clock) {
      this.hasMerged = false;
      return this.begin(now);
    }

    this.readings = [...this.readings, now];
    const { newcomers } = this;
    for (const id of arrived) newcomers.add(id);
    if (newcomers.size === 0) {
      if (!this.isReturn && this.isJump(0, before, now)) this.jumpedAtMs = atMs;
      return this.begin(now);
    }

    if (arrived.length > 0 && this.readings.length <= READINGS_MAX) {
      for (const id of newcomers) this.viewBuilder.setOrigin(id, "unheard");
      return true;
    }

    const origin = this.originOf(newcomers.size, before, now);
    this.hasMerged ||= origin === "ahead";
    for (const id of newcomers) this.viewBuilder.setOrigin(id, origin);
    this.begin(now);
    return true;
  }

  private originOf(
    newcomers: number,
    before: Reading,
    now: Reading,
  ): "unknown" | "here" | "ahead" | "either" {
    if (this.isReturn) return "unknown";
    if (this.isJump(newcomers, before, now)) return "ahead";
    if (this.hasMerged) return "either";
    if (now.atMs - this.jumpedAtMs < MEMBERS_LAG_MS) return "ahead";
    const ticks = now.clock - before.clock;
    return ticks >= newcomers && ticks <= newcomers + this.moved ? "here" : "unknown";
  }

  private isJump(newcomers: number, before: Reading, now: Reading): boolean {
    const unseen = UNSEEN.atOnce + (UNSEEN.perSecond * (now.atMs - before.atMs)) / 1_000;
    return now.clock - before.clock > newcomers + this.moved + unseen;
  }

  private begin(reading: Reading): boolean {
    this.readings = [reading];
    this.newcomers.clear();
    this.moved = 0;
    this.isReturn = false;
    return false;
  }
}
