/** The current copies of the rings: those that this source has read, and those that the cluster's other sources share. */
import { NO_RINGS, type RingCopy, type RingReadings } from "../../../view/pool/ringCopy.ts";
import type { Reporter } from "../../../view/pool/poolView.ts";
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

  /** Members that list each other as alive soon have the same rings, so one copy is kept for each side of a split. */
  add(atMs: number, copy: RingCopy, holder = "", left: readonly string[] = []): void {
    const lists = ({ members }: RingCopy, name: string): boolean =>
      members.some((each) => each.name === name && !each.isSuspect);
    const isReplaced = (old: Kept): boolean =>
      old.copy.from === copy.from ||
      atMs - old.atMs > CURRENT_MS ||
      left.includes(old.holder) ||
      (lists(copy, old.holder) && lists(old.copy, holder));
    this.kept = [...this.kept.filter((old) => !isReplaced(old)), { copy, atMs, holder }].slice(-COPIES_MAX);
  }

  clear(): void {
    this.kept = [];
  }

  all(reporters: readonly Reporter[]): RingReadings {
    const own = reporters.flatMap(({ address, problem }, at) => {
      if (problem === undefined) return [];
      // One that refuses us may be the other cluster's after a separation, unless the user has named it.
      const runs = !isTransient(problem);
      return runs && at > 0 ? [] : { host: withoutPort(address), runs };
    });

    // The copy of a member that no longer answers counts only while nothing else is known.
    const copies = this.kept.map(({ copy }) => copy);
    const current = copies.filter(
      ({ from }) => !reporters.some(({ address, problem }) => address === from && problem),
    );
    return {
      ringCopies: [...(current.length > 0 ? current : copies), ...this.shared.ringCopies],
      unanswered: [...own, ...this.shared.unanswered],
    };
  }
}
