/** The one list of the user's decisions. Only the user adds to it. Which of them have lapsed is noted beside it. */
import type { MeantPool } from "../../view/separation/declaredPools.ts";
import { decisionKey, type Decision } from "./decision.ts";
import type { Store } from "./store.ts";

export class Decisions {
  /** Decisions that another store has, such as a named cluster's state folder. They lapse here like any other. */
  elsewhere = (): readonly Decision[] => [];
  private lapsed: readonly string[];

  /** `unsaved` are decisions that aren't stored: those of the command's options, and those about a test cluster. */
  constructor(
    private readonly store: Store,
    private unsaved: readonly Decision[] = [],
  ) {
    this.lapsed = store.read("lapsed") ?? [];
  }

  active(nowMs: number): Decision[] {
    return activeDecisions(this.all(), this.lapsed, nowMs);
  }

  /** The groups of this pool that are meant to be one. */
  meantFor(poolId: string, nowMs: number): MeantPool[] {
    return this.active(nowMs).flatMap((each) =>
      each.kind === "meant" && (each.pool ?? poolId) === poolId ? each.meant : [],
    );
  }

  add(decision: Decision, isStored: boolean): void {
    this.remove((each) => each.pool === decision.pool && decisionKey(each) === decisionKey(decision));
    if (isStored)
      this.store.write("answers", [...activeDecisions(this.stored(), this.lapsed, decision.atMs), decision]);
    else this.unsaved = [...this.unsaved, decision];
  }

  remove(isGone: (decision: Decision) => boolean): void {
    this.unsaved = this.unsaved.filter((each) => !isGone(each));
    const stored = this.stored();
    if (stored.some(isGone))
      this.store.write(
        "answers",
        stored.filter((each) => !isGone(each)),
      );
  }

  /**
   * Drops the unsaved decisions about pools that aren't observed, since a later test cluster may have the same ids. An
   * option that was left out for one run applies anew in the next.
   */
  prune(observed: readonly string[]): void {
    this.unsaved = this.unsaved.filter(({ pool }) => pool === undefined || observed.includes(pool));
    const keys = this.all().map(keyOf);
    if (!this.lapsed.every((key) => keys.includes(key)))
      this.setLapsed(this.lapsed.filter((key) => keys.includes(key)));
  }

  lapse(decision: Decision): void {
    this.setLapsed([...this.lapsed, keyOf(decision)]);
  }

  private setLapsed(keys: readonly string[]): void {
    this.lapsed = keys;
    this.store.write("lapsed", keys);
  }

  private all(): Decision[] {
    return [...this.stored(), ...this.elsewhere(), ...this.unsaved];
  }

  private stored(): readonly Decision[] {
    return this.store.read("answers") ?? [];
  }
}

function keyOf(decision: Decision): string {
  return `${decision.atMs} ${decision.pool ?? ""} ${decisionKey(decision)}`;
}

/** The decisions that have neither lapsed nor run out. */
export function activeDecisions(
  decisions: readonly Decision[],
  lapsed: readonly string[],
  nowMs: number,
): Decision[] {
  return decisions.filter((each) => nowMs < (each.untilMs ?? Infinity) && !lapsed.includes(keyOf(each)));
}
