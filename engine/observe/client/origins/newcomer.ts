/**
 * What is known of a member that appeared while the pool was observed. `origins.ts` moves it through these states:
 *
 *     listed ── an answer has its join time ──────────────────▶ announced: here, elsewhere or unknown
 *        │                                                          ▲
 *        └── an answer has none ──▶ silent ── a later one has it ───┘
 *
 * The founder of a pool never joined anybody, so it stays silent.
 */

interface Appearance {
  readonly seenMs: number;
  /** The time of the last answer that didn't list it yet. */
  readonly unseenMs: number;
  /** It had left or failed when it was first listed. So it hasn't arrived: one more member merely remembers it. */
  readonly wasGone: boolean;
}

/** Answers have listed the member without a join time. */
export interface Silence {
  readonly sinceMs: number;
  /** Who gave the first such answer. */
  readonly reporter: string;
  /** A second member, or the newcomer itself, has given one too. */
  readonly isConfirmed: boolean;
  /** The clock of the latest such answer from our own pool; 0 if there was none. */
  readonly clock: number;
}

/** What its first join time shows when it is compared with the readings of our clock. */
export interface JoinSigns {
  readonly joined: "here" | "elsewhere" | "unknown";
  /** The join time directly follows our clock, as expected of a member that joins this pool. */
  readonly isNext: boolean;
  /** Our clock had long passed the join time: the member is from elsewhere, or joined through a lagging member. */
  readonly isLate: boolean;
  /** How many clock ticks before and after the join time belong to no member. */
  readonly gaps: { readonly before: number; readonly after: number };
  /** Recent clock ticks belong to no known member, so the newcomer may have joined us unnoticed, then another pool. */
  readonly mayBeOurs: boolean;
}

export const NO_SIGNS: JoinSigns = {
  joined: "unknown",
  isNext: false,
  isLate: false,
  gaps: { before: 0, after: 0 },
  mayBeOurs: false,
};

export interface Announced extends Appearance, JoinSigns {
  readonly state: "announced";
  readonly joinTime: number;
  readonly silence: Silence | undefined;
}

export type Newcomer =
  | (Appearance & { readonly state: "listed"; readonly silence?: undefined })
  | (Appearance & { readonly state: "silent"; readonly silence: Silence })
  | Announced;

/** Records an answer that lacks the newcomer's join time. `clock` is undefined if any newcomer sent that answer. */
export function withSilence(
  newcomer: Newcomer,
  answer: {
    readonly atMs: number;
    readonly reporter: string;
    readonly isOwn: boolean;
    readonly clock: number | undefined;
  },
): Newcomer {
  const before = newcomer.silence ?? {
    sinceMs: answer.atMs,
    reporter: answer.reporter,
    isConfirmed: false,
    clock: 0,
  };

  const isConfirmed = before.isConfirmed || answer.reporter !== before.reporter || answer.isOwn;
  const silence = { ...before, isConfirmed, clock: answer.clock ?? before.clock };
  return newcomer.state === "announced"
    ? { ...newcomer, silence }
    : { ...newcomer, state: "silent", silence };
}

export function hasJoined(newcomer: Newcomer, pool: "here" | "elsewhere"): boolean {
  return newcomer.state === "announced" && newcomer.joined === pool;
}

export function isNear(one: Newcomer, other: Newcomer, withinMs: number): boolean {
  return Math.abs(one.seenMs - other.seenMs) <= withinMs;
}

export function isFounder(newcomer: Newcomer): boolean {
  return newcomer.state === "silent" && newcomer.silence.isConfirmed;
}

/** Whether our clock jumped over its join time in one step. */
export function isJumpedOver({ gaps }: Announced, gapMin: number): boolean {
  return Math.min(gaps.before, gaps.after) >= gapMin;
}
