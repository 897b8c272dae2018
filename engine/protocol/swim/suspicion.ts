/**
 * The time in which a suspect may refute. It starts long and shrinks with every further accuser: several that
 * agree are probably right, while a single one may itself be unhealthy. Source: Lifeguard, LHA-Suspicion;
 * memberlist suspicion.go.
 */
import { NEVER, type Instant } from "../../base/time.ts";

/**
 * How long a suspect has until it is declared dead, in ms, never under `minMs`.
 *
 *     max − (max − min) · ln(c + 1) / ln(k + 1), down to whole ms
 *
 * c = confirmations so far, k = confirmations expected; k < 1 means nobody else can confirm.
 */
export function suspicionWindowMs(
  confirmations: number,
  expected: number,
  minMs: number,
  maxMs: number,
): number {
  if (expected < 1) return minMs;
  if (confirmations === 0) return maxMs;
  const fraction = Math.log(confirmations + 1) / Math.log(expected + 1);
  return Math.max(minMs, Math.floor(Math.round((maxMs - fraction * (maxMs - minMs)) * 1e6) / 1e6));
}

const NOBODY: readonly string[] = [];

/** Kept small, because a hundred deaths among ten thousand members create a million suspicions. */
export class Suspicion {
  confirmations = 0;
  /** Later accusers. Nobody is compared with the last one needed, so `others` omits it and is usually empty. */
  private second: string | undefined;
  private others = NOBODY;

  constructor(
    private readonly startedAt: Instant,
    /** The first accuser. Its message may come back to us and must not count twice. */
    private readonly first: string,
    private readonly expected: number,
    private readonly minMs: number,
    private readonly maxMs: number,
  ) {}

  /** When the suspect is declared dead. */
  get until(): Instant {
    return this.startedAt + suspicionWindowMs(this.confirmations, this.expected, this.minMs, this.maxMs);
  }

  /** Adds an accuser; false if it is already counted, or if no more are needed. */
  confirm(from: string): boolean {
    // The window is at its minimum already.
    if (this.confirmations >= this.expected) return false;

    // Gossip repeats each accusation, but only independent ones are evidence.
    if (from === this.first || from === this.second || this.others.includes(from)) return false;

    this.confirmations += 1;
    if (this.second === undefined) this.second = from;
    else if (this.confirmations < this.expected) this.others = [...this.others, from];
    return true;
  }
}

/**
 * The open suspicions of one node, oldest first. In arrays: searching numbers is faster than visiting
 * objects.
 */
export class Suspicions {
  /** When the first of them ends. */
  deadline: Instant = NEVER;
  /** The suspects' numbers. */
  private readonly ids: number[] = [];
  private readonly untils: Instant[] = [];
  private readonly open: Suspicion[] = [];

  get(id: number): Suspicion | undefined {
    const at = this.ids.indexOf(id);
    return at < 0 ? undefined : this.open[at];
  }

  get size(): number {
    return this.ids.length;
  }

  /** Adds a suspicion, or notes that an open one ends earlier now. Returns when it ends. */
  set(id: number, suspicion: Suspicion): Instant {
    const { until } = suspicion;
    const known = this.ids.indexOf(id);
    const at = known < 0 ? this.ids.push(id) - 1 : known;
    this.untils[at] = until;
    this.open[at] = suspicion;
    this.deadline = Math.min(this.deadline, until);
    return until;
  }

  delete(id: number): void {
    const at = this.ids.indexOf(id);
    if (at < 0) return;
    this.ids.splice(at, 1);
    this.open.splice(at, 1);
    const [until] = this.untils.splice(at, 1);
    if (until === this.deadline) this.deadline = this.untils.reduce((a, b) => Math.min(a, b), NEVER);
  }

  /** The suspects whose time is up. */
  expired(now: Instant): number[] {
    return this.ids.filter((_, at) => (this.untils[at] ?? NEVER) <= now);
  }
}
