/** The current copies of the rings: those that this source has read, and those that the cluster's other sources share. */
import { NO_RINGS, type RingCopy, type RingReadings } from "../../../view/ringCopy.ts";
import type { Reporter } from "../../../view/view.ts";
import { withoutPort } from "../../../base/hostPort.ts";
import { isTransient } from "../connection/problems.ts";

/** A copy counts for this long after it was read, ms. */
const CURRENT_MS = 120_000;
const COPIES_MAX = 16;

interface Kept {
  readonly copy: RingCopy;
  readonly atMs: number;
  /** The name of the member that gave it; "" if the answer doesn't say. */
  readonly holder: string;
}

export class RingCopies {
  shared = NO_RINGS;
  private kept: readonly Kept[] = [];

  /** Members that list each other soon have the same rings, so one copy is kept for each side of a split. */
  add(atMs: number, copy: RingCopy, holder = "", left: readonly string[] = []): void {
    const lists = ({ members }: RingCopy, name: string): boolean => members.some((each) => each.name === name);
    const isReplaced = (old: Kept): boolean =>
      old.copy.from === copy.from ||
      atMs - old.atMs > CURRENT_MS ||
      left.includes(old.holder) ||
      (lists(copy, old.holder) && lists(old.copy, holder));
    this.kept = [...this.kept.filter((old) => !isReplaced(old)), { copy, atMs, holder }].slice(-COPIES_MAX);
  }

  /** Drops the copy of a member that no longer answers. The last one stays, since nothing newer is known. */
  drop(from: string): boolean {
    const others = this.kept.filter(({ copy }) => copy.from !== from);
    const isDropped = others.length > 0 && others.length < this.kept.length;
    if (isDropped) this.kept = others;
    return isDropped;
  }

  clear(): void {
    this.kept = [];
  }

  all(reporters: readonly Reporter[]): RingReadings {
    const own = reporters.flatMap(({ address, problem }) =>
      problem === undefined ? [] : { host: withoutPort(address), runs: !isTransient(problem) },
    );
    return {
      ringCopies: [...this.kept.map(({ copy }) => copy), ...this.shared.ringCopies],
      unanswered: [...own, ...this.shared.unanswered],
    };
  }
}
