/**
 * An agent's API tells the pool's Lamport clock, but not when each member announced itself. Each join and each leave moves it by
 * one, so it shows whether those who came joined by themselves, or brought along the clock of a pool that was ahead of ours.
 */
import type { MemberId } from "../../view/view.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

interface Reading {
  readonly atMs: number;
  readonly clock: number;
  /** Members that were known. */
  readonly count: number;
}

/** Joins that go unseen: of an agent that crashes at each start, as often as systemd starts it, and a few at once. */
const UNSEEN = { perSecond: 0.5, atOnce: 2 };
/** An agent hears the other pool's clock at once, but may hear of its members only at the next push/pull, ms. */
const HEARD_MS = 60_000;
/** Whoever comes is judged once nobody else has come for one reading, or after so many. */
const READINGS_MAX = 4;

export class Ticks {
  /** The last reading before somebody came, then those since; only the last one while nobody does. */
  private readings: readonly Reading[] = [];
  /** Members that left or came back in that time. */
  private moved = 0;
  private isReturn = false;
  /** When the clock last jumped. */
  private jumpedAtMs = -Infinity;
  /** Another pool has come: whoever joins later may belong to either. */
  private hasMet = false;

  constructor(private readonly ledger: ViewBuilder) {}

  /** A member left, failed or announced that it leaves. */
  gone(): void {
    this.moved += 1;
  }

  /** A member that we knew as gone is back: the asked agent may have been restarted. */
  returned(): void {
    this.isReturn = true;
  }

  /** Takes the clock of an answer whose members are in the ledger already. Returns whether an origin became known. */
  read(atMs: number, clock: number): boolean {
    const { count } = this.ledger.table;
    const now = { atMs, clock, count };
    const before = this.readings[0];
    const last = this.readings.at(-1);
    if (before === undefined || last === undefined || clock < last.clock) {
      this.hasMet = false;
      return this.begin(now);
    }
    this.readings = [...this.readings, now];
    const newcomers = Array.from({ length: count - before.count }, (_, at): MemberId => before.count + at);
    if (newcomers.length === 0) {
      if (!this.isReturn && this.isJump(0, before, now)) this.jumpedAtMs = atMs;
      return this.begin(now);
    }
    if (count > last.count && this.readings.length <= READINGS_MAX) {
      for (const id of newcomers) this.ledger.setOrigin(id, "unheard");
      return true;
    }
    const origin = this.originOf(newcomers.length, before, now);
    this.hasMet ||= origin === "ahead";
    for (const id of newcomers) this.ledger.setOrigin(id, origin);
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
    if (this.hasMet) return "either";
    if (now.atMs - this.jumpedAtMs < HEARD_MS) return "ahead";
    const ticks = now.clock - before.clock;
    return ticks >= newcomers && ticks <= newcomers + this.moved ? "here" : "unknown";
  }

  private isJump(newcomers: number, before: Reading, now: Reading): boolean {
    const unseen = UNSEEN.atOnce + (UNSEEN.perSecond * (now.atMs - before.atMs)) / 1_000;
    return now.clock - before.clock > newcomers + this.moved + unseen;
  }

  private begin(reading: Reading): boolean {
    this.readings = [reading];
    this.moved = 0;
    this.isReturn = false;
    return false;
  }
}
