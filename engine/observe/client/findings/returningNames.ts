/** Finds dead members' names that reporters dropped and now list again, and who spread them. */
import { t } from "../../../base/message.ts";
import type { Return } from "../../../diagnose/evidence/evidence.ts";
import { stateOf, type MemberId } from "../../../view/pool/poolView.ts";

/**
 * A name that reporters have dropped. If it comes back, a member that never dropped it has spread it again by
 * push/pull. Source: hashicorp/consul issues 9962 and 21633.
 */
interface Dropped {
  /** The reporters that have dropped the name and don't list it again. */
  readonly by: Set<string>;
  times: number;
  atMs: number;
  /** Who re-added it last. */
  readdedBy: string;
  keptBy: readonly string[];
}

/** The state and incarnation that a reporter gives each member. */
export interface ReporterStates {
  readonly states: Uint8Array;
  readonly incarnations: Uint32Array;
}

const NAMES_MAX = 1_000;
/** After this time, ms, a return is no longer reported. */
const QUIET_MS = 3_600_000;

export class Returns {
  private readonly dropped = new Map<MemberId, Dropped>();

  /**
   * Compares two answers of one reporter, and returns whether a name came back. `keepers` gives the reporters
   * whose last answer still lists a member.
   */
  answered(
    reporter: string,
    before: ReporterStates,
    after: ReporterStates,
    nowMs: number,
    keepers: (id: MemberId) => readonly string[],
  ): boolean {
    let isChanged = false;
    for (let id = 0; id < Math.max(before.states.length, after.states.length); id += 1) {
      const was = stateOf(before.states[id]);
      const is = stateOf(after.states[id]);
      if ((was === "failed" || was === "left") && is === "unknown") this.drop(id, reporter);
      else if (was === "unknown" && is !== "unknown") {
        isChanged = this.takeBack(id, reporter, is === "alive", nowMs, keepers) || isChanged;
      }
    }
    return isChanged;
  }

  /** Names that came back lately. */
  list(nameOf: (id: MemberId) => string, nowMs: number): Return[] {
    return [...this.dropped].flatMap(([id, { times, atMs, readdedBy, keptBy }]) =>
      times === 0 || nowMs - atMs >= QUIET_MS
        ? []
        : [{ id, name: nameOf(id), atMs, times, by: readdedBy, keptBy }],
    );
  }

  forgetMember(id: MemberId): void {
    this.dropped.delete(id);
  }

  private drop(id: MemberId, reporter: string): void {
    const known = this.dropped.get(id);
    if (known !== undefined) {
      known.by.add(reporter);
      return;
    }
    const [oldest] = this.dropped.keys();
    if (this.dropped.size >= NAMES_MAX && oldest !== undefined) this.dropped.delete(oldest);
    this.dropped.set(id, { by: new Set([reporter]), times: 0, atMs: 0, readdedBy: "", keptBy: [] });
  }

  /**
   * A reporter lists a dropped name again. If the member is alive, it has simply rejoined and is forgotten
   * here.
   */
  private takeBack(
    id: MemberId,
    reporter: string,
    isAlive: boolean,
    nowMs: number,
    keepers: (id: MemberId) => readonly string[],
  ): boolean {
    const known = this.dropped.get(id);
    if (known?.by.has(reporter) !== true) return false;
    if (isAlive) {
      this.dropped.delete(id);
      return true;
    }

    const keptBy = keepers(id).filter((keeper) => keeper !== reporter && !known.by.has(keeper));
    known.by.delete(reporter);
    known.times += 1;
    known.atMs = nowMs;
    known.keptBy = keptBy;
    known.readdedBy = keptBy[0] ?? t`a member that was not asked`;
    return true;
  }
}
