/** What each asked member says about the others. Kept apart, because gossip has no global truth. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import {
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolProblem,
  type Reporter,
} from "../../view/view.ts";
import { waitsForUser } from "./problems.ts";
import { utcText } from "../../base/time.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { RingSummary } from "./ringSummary.ts";

/** Most entries of all vantages, five bytes each: 1,000 vantages in a pool of 500, or 50 in a pool of 10,000. */
const SAYINGS_MAX = 500_000;

/** An older answer, ms, does not keep members in the view, and a silent vantage that gave it is forgotten. */
const LATELY_MS = 1_800_000;

const NOTHING_SAID = { states: new Uint8Array(0), incarnations: new Uint32Array(0), partial: undefined };

class OneReporter {
  member: MemberId | undefined = undefined;
  answeredAtMs = 0;
  problem: PoolProblem | undefined = undefined;
  states: Uint8Array = new Uint8Array(0);
  incarnations: Uint32Array = new Uint32Array(0);
  partial: Message | undefined = undefined;
  rings: Pick<Reporter, "strays" | "partitions"> = {};

  constructor(readonly address: string) {}

  get plain(): Reporter {
    const { member, address, answeredAtMs, problem, states, incarnations, partial, rings } = this;
    return {
      member,
      address,
      answeredAtMs,
      problem,
      // Safe to share: the next answer replaces these arrays and never changes them.
      states,
      incarnations,
      ...(partial === undefined ? {} : { partial }),
      ...rings,
    };
  }
}

export class Reporters {
  private readonly byAddress = new Map<string, OneReporter>();

  /** What the vantage at `address` last said about a member. */
  said(address: string, id: MemberId): MemberState {
    return stateOf(this.byAddress.get(address)?.states[id]);
  }

  /** Replaces all that a vantage said. `states` and `incarnations` have one entry per member. */
  answered(address: string, atMs: number, states: Uint8Array, incarnations: Uint32Array): void {
    const reporter = this.at(address);
    reporter.answeredAtMs = atMs;
    reporter.problem = undefined;
    reporter.states = states;
    reporter.incarnations = incarnations;
    this.forgetGone(atMs);
    if (this.byAddress.size * states.length > SAYINGS_MAX) this.forgetOldest();
  }

  /** The vantage gave the same answer as before. */
  answeredAgain(address: string, atMs: number): void {
    const reporter = this.at(address);
    reporter.answeredAtMs = atMs;
    reporter.problem = undefined;
  }

  /** Why its list may lack members; undefined if it is complete. */
  mayLack(address: string, why: Message | undefined): void {
    this.at(address).partial = why;
  }

  hasRings(address: string, rings: RingSummary | undefined): void {
    this.at(address).rings =
      rings === undefined ? {} : { strays: rings.strays, partitions: rings.partitions };
  }

  isMember(address: string, id: MemberId): void {
    this.at(address).member = id;
  }

  failed(address: string, problem: PoolProblem): void {
    this.at(address).problem = problem;
  }

  /** Whether a vantage that answers has listed the member within `LATELY_MS`: in a large pool each is asked rarely. */
  isMentioned(id: MemberId, nowMs: number): boolean {
    for (const { states, problem, answeredAtMs } of this.byAddress.values()) {
      const isNamed = (states[id] ?? 0) !== stateCode("unknown");
      if (isNamed && problem === undefined && nowMs - answeredAtMs < LATELY_MS) return true;
    }
    return false;
  }

  /** All that a vantage said last; empty before its first answer. */
  lastOf(address: string): Pick<OneReporter, "states" | "incarnations" | "partial"> {
    return this.byAddress.get(address) ?? NOTHING_SAID;
  }

  /** Vantages whose last answer names the member. */
  namersOf(id: MemberId): string[] {
    return [...this.byAddress].flatMap(([address, { states }]) =>
      (states[id] ?? 0) === stateCode("unknown") ? [] : [address],
    );
  }

  /** Whether the vantage answered its last question. */
  isAnswering(address: string): boolean {
    const reporter = this.byAddress.get(address);
    return reporter !== undefined && reporter.answeredAtMs > 0 && reporter.problem === undefined;
  }

  memberAt(address: string): MemberId | undefined {
    return this.byAddress.get(address)?.member;
  }

  /** When any of them answered last, ms since 1970; 0 before the first answer. */
  get answeredAtMs(): number {
    let last = 0;
    for (const { answeredAtMs } of this.byAddress.values()) last = Math.max(last, answeredAtMs);
    return last;
  }

  /** Whether any vantage answered its last question. */
  get isAnyAnswering(): boolean {
    return [...this.byAddress.values()].some(({ problem }) => problem === undefined);
  }

  /** Problems of the whole pool: one silent member is none, as long as another one answers. */
  problems(): PoolProblem[] {
    const all = [...this.byAddress.values()];
    const { isAnyAnswering } = this;
    return all.flatMap(({ problem }) =>
      problem !== undefined && (!isAnyAnswering || waitsForUser(problem)) ? [problem] : [],
    );
  }

  list(): Reporter[] {
    return [...this.byAddress.values()].map((reporter) => reporter.plain);
  }

  /** All but the first, which the user named. */
  private get others(): OneReporter[] {
    return [...this.byAddress.values()].slice(1);
  }

  /** Machines come and go: forgets vantages that have been silent for long while others answer. */
  private forgetGone(nowMs: number): void {
    for (const { address, problem, answeredAtMs } of this.others) {
      const isSilent = problem !== undefined && !waitsForUser(problem);
      if (isSilent && answeredAtMs > 0 && nowMs - answeredAtMs >= LATELY_MS) this.byAddress.delete(address);
    }
  }

  private forgetOldest(): void {
    const [oldest, ...rest] = this.others.sort((a, b) => a.answeredAtMs - b.answeredAtMs);
    if (oldest !== undefined && rest.length > 0) this.byAddress.delete(oldest.address);
  }

  private at(address: string): OneReporter {
    const known = this.byAddress.get(address);
    if (known !== undefined) return known;
    const reporter = new OneReporter(address);
    this.byAddress.set(address, reporter);
    return reporter;
  }
}

// Adds an event when no asked member answers any more, so that the view gets old, and another when one answers again.

/** Asking all members of a large pool takes long, so this many unanswered questions in a row are enough. */
const UNANSWERED_MAX = 3;

export class Silence {
  private isSilent = false;
  /** The silence began with a restart, and only later turns out to be that of a label. */
  private isLabelNamed = false;
  /** Questions since the last answer. */
  private unanswered = 0;

  constructor(
    private readonly ledger: ViewBuilder,
    private readonly reporters: Reporters,
  ) {}

  /** The member at `by` did not answer. Adds an event if the others do not seem to answer either. */
  failed(atMs: number, by: string, problem: PoolProblem): void {
    const { isAnyAnswering, answeredAtMs } = this.reporters;
    this.unanswered += 1;
    // A pool that has never answered has not fallen silent.
    if (answeredAtMs === 0 || (isAnyAnswering && this.unanswered < UNANSWERED_MAX)) return;
    const isLabel = problem.kind === "labelMismatch";
    if (this.isSilent && (!isLabel || this.isLabelNamed)) return;
    this.isSilent = true;
    this.isLabelNamed = isLabel;
    const since = utcText(answeredAtMs);
    const detail = joinMessages([
      this.unanswered === 1
        ? msg`${by} no longer gives its list; what you see is from ${since}.`
        : msg`The last ${this.unanswered} questions to members brought no list; what you see is from ${since}.`,
      problem.message,
      isLabel ? problem.advice : "",
    ]);
    this.ledger.notify({ atMs, kind: "poolSilent", member: "", by: "", incarnation: 0, detail });
  }

  /** The member at `by` answered. Adds an event if this is the first answer after a silence. */
  answered(atMs: number, by: string): void {
    this.unanswered = 0;
    if (!this.isSilent) return;
    this.isSilent = false;
    const detail = msg`${by} answers.`;
    this.ledger.notify({ atMs, kind: "poolAnswers", member: "", by: "", incarnation: 0, detail });
  }
}
