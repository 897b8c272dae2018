/** Runs a world against the wall clock, at any speed or in steps. It runs in slices, so that commands get through. */

/** Virtual seconds in each real second. */
export const SPEED = { min: 0.1, max: 1_000 } as const;
/** Time between two slices, and how long one may compute, ms. */
const TICK_MS = 20;
const SLICE_MS = 18;
/** Events that run between two checks of the wall clock. */
const CLOCK_CHECK_EVERY = 64;

interface Goal {
  readonly isReached: () => boolean;
  readonly until: number;
  readonly resolve: (isReached: boolean) => void;
}

/** Time over which the reached speed is measured, ms. */
const MEASURED_MS = 2_000;

/** The part of a world that is paced. */
export interface PacedWorld {
  readonly now: number;
  run(until: number, isDone?: () => boolean): void;
}

export class Pacer {
  private timer: NodeJS.Timeout | undefined;
  private dueAt: number;
  private lastTick = performance.now();
  private goal: Goal | undefined;
  private rate = 1;
  /** Both clocks when the current measurement began, and the result of the last one. */
  private measured = { at: 0, wallAt: 0, speed: 1 };
  isPaused = false;

  constructor(private readonly world: PacedWorld) {
    this.dueAt = world.now;
  }

  get speed(): number {
    return this.rate;
  }

  /** The recently measured speed, which a large cluster may keep below the requested one. */
  get reachedSpeed(): number {
    return Number(this.measured.speed.toPrecision(2));
  }

  setSpeed(speed: number): void {
    this.rate = Math.min(SPEED.max, Math.max(SPEED.min, speed));
    this.measured = { at: this.world.now, wallAt: performance.now(), speed: this.rate };
  }

  start(): void {
    this.lastTick = performance.now();
    this.setSpeed(this.rate);
    this.timer ??= setInterval(() => this.tick(), TICK_MS);
  }

  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
    this.cancel();
  }

  /** Runs `ms` more of a paused world. */
  step(ms: number): void {
    this.dueAt = this.world.now + ms;
    this.world.run(this.dueAt);
  }

  /** Runs at full speed until the condition holds or `maxMs` of virtual time are over. Resolves with whether it holds. */
  runUntil(isReached: () => boolean, maxMs: number): Promise<boolean> {
    this.cancel();
    return new Promise((resolve) => {
      this.goal = { isReached, until: this.world.now + maxMs, resolve };
    });
  }

  /** Waits at the usual speed until the condition holds or `maxMs` of virtual time are over. */
  async watchUntil(isReached: () => boolean, maxMs: number): Promise<boolean> {
    const until = this.world.now + maxMs;
    while (!isReached() && this.world.now < until && this.timer !== undefined)
      await new Promise((resolve) => setTimeout(resolve, TICK_MS));
    return isReached();
  }

  /** Ends a `runUntil` at once. */
  cancel(): void {
    const { goal } = this;
    this.goal = undefined;
    this.dueAt = this.world.now;
    goal?.resolve(goal.isReached());
  }

  private tick(): void {
    const beatAt = performance.now();
    const elapsedMs = beatAt - this.lastTick;
    this.lastTick = beatAt;
    const isSteady = this.goal === undefined && !this.isPaused;
    this.measure(beatAt, isSteady);
    if (this.goal !== undefined) return this.runAtFullSpeed(this.goal, beatAt);
    if (this.isPaused) return;
    this.dueAt += elapsedMs * this.rate;
    this.slice(this.dueAt, beatAt, () => false);
    // If we fall behind, drop the debt instead of catching up.
    if (this.world.now < this.dueAt) this.dueAt = this.world.now;
  }

  /** Measures only time that runs at the requested speed, not pauses or `runUntil`. */
  private measure(wallAt: number, isSteady: boolean): void {
    const { at, wallAt: since, speed } = this.measured;
    const { now } = this.world;
    if (!isSteady) this.measured = { at: now, wallAt, speed };
    else if (wallAt - since >= MEASURED_MS)
      this.measured = { at: now, wallAt, speed: (now - at) / (wallAt - since) };
  }

  private runAtFullSpeed(goal: Goal, beatAt: number): void {
    this.slice(goal.until, beatAt, goal.isReached);
    if (goal.isReached() || this.world.now >= goal.until) this.cancel();
  }

  private slice(until: number, startedAt: number, isDone: () => boolean): void {
    let happenings = 0;
    this.world.run(until, () => {
      happenings += 1;
      return isDone() || (happenings % CLOCK_CHECK_EVERY === 0 && performance.now() - startedAt > SLICE_MS);
    });
  }
}
