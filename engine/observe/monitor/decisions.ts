/** The one list of the user's answers. Only the user adds to it. Which of them have lapsed is noted beside it. */
import type { MeantPool } from "../../view/separation/declaredPools.ts";
import { topicOf, type Answer } from "./decision.ts";
import type { Store } from "./store.ts";

export class Answers {
  private lapsed: readonly string[];

  /** `passing` are answers that aren't stored: those of the command's options, and those about a test cluster. */
  constructor(
    private readonly store: Store,
    private passing: readonly Answer[] = [],
  ) {
    this.lapsed = store.read("lapsed") ?? [];
  }

  holding(nowMs: number): Answer[] {
    return holdingAmong([...this.stored(), ...this.passing], this.lapsed, nowMs);
  }

  /** The groups of this pool that are meant to be one. */
  meantFor(poolId: string, nowMs: number): MeantPool[] {
    return this.holding(nowMs).flatMap((each) =>
      each.kind === "meant" && (each.pool ?? poolId) === poolId ? each.meant : [],
    );
  }

  add(answer: Answer, isKept: boolean): void {
    this.remove((each) => each.pool === answer.pool && topicOf(each) === topicOf(answer));
    if (isKept)
      this.store.write("answers", [...holdingAmong(this.stored(), this.lapsed, answer.atMs), answer]);
    else this.passing = [...this.passing, answer];
  }

  remove(isGone: (answer: Answer) => boolean): void {
    this.passing = this.passing.filter((each) => !isGone(each));
    const stored = this.stored();
    if (stored.some(isGone))
      this.store.write(
        "answers",
        stored.filter((each) => !isGone(each)),
      );
  }

  /**
   * Drops the passing answers about pools that aren't observed, since a later test cluster may have the same ids. An
   * option that was left out for one run applies anew in the next.
   */
  keep(observed: readonly string[]): void {
    this.passing = this.passing.filter(({ pool }) => pool === undefined || observed.includes(pool));
    const keys = [...this.stored(), ...this.passing].map(keyOf);
    if (!this.lapsed.every((key) => keys.includes(key)))
      this.setLapsed(this.lapsed.filter((key) => keys.includes(key)));
  }

  lapse(answer: Answer): void {
    this.setLapsed([...this.lapsed, keyOf(answer)]);
  }

  private setLapsed(keys: readonly string[]): void {
    this.lapsed = keys;
    this.store.write("lapsed", keys);
  }

  private stored(): readonly Answer[] {
    return this.store.read("answers") ?? [];
  }
}

function keyOf(answer: Answer): string {
  return `${answer.atMs} ${answer.pool ?? ""} ${topicOf(answer)}`;
}

/** The answers that have neither lapsed nor run out. */
export function holdingAmong(answers: readonly Answer[], lapsed: readonly string[], nowMs: number): Answer[] {
  return answers.filter((each) => nowMs < (each.untilMs ?? Infinity) && !lapsed.includes(keyOf(each)));
}
