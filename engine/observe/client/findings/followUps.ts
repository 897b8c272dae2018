/**
 * The members that the guest pings out of turn, because something seems wrong with them. One missed ping shows
 * nothing, and in a large pool a member's next turn is minutes away. Follow-ups take the place of other
 * pings, so the guest sends no more than without them.
 */
import type { Endpoint } from "../guest/guestTransport.ts";

/** A member that may be pinged, by its exact name: a wrong one leaves a warning in its log. */
export interface Target {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly incarnation: number;
}

interface FollowUp {
  readonly target: Target;
  pingsLeft: number;
  pingsSent: number;
}

const MEMBERS_MAX = 4;
/** How many follow-up pings a member gets after missing our request, and after being suspected or coming back. */
const PINGS = { missed: 8, doubted: 4 } as const;
/** This many pings are enough for a finding, so the member then makes room for another one. */
const PINGS_ENOUGH = 24;
const INCARNATIONS_MAX = 100;
/** The most follow-ups in a row, so that at least every third ping goes to the regular rotation. */
const IN_ROW_MAX = 2;

export class FollowUps {
  private queue: FollowUp[] = [];
  private inRow = 0;
  /** The latest incarnations of the members whose incarnation has risen. */
  private readonly incarnations = new Map<string, number>();

  add(target: Target, reason: keyof typeof PINGS): void {
    const known = this.queue.find((each) => each.target.name === target.name);
    if (known !== undefined) {
      known.pingsLeft = Math.max(known.pingsLeft, PINGS[reason]);
      return;
    }
    const staysAhead = ({ pingsSent, pingsLeft }: FollowUp): boolean =>
      pingsSent < PINGS_ENOUGH && (reason === "doubted" || pingsLeft > PINGS.doubted);
    if (this.queue.length >= MEMBERS_MAX) this.queue = this.queue.filter(staysAhead);
    if (this.queue.length < MEMBERS_MAX) this.queue.push({ target, pingsLeft: PINGS[reason], pingsSent: 0 });
  }

  /** Follows up on a member that announces one new incarnation after another, as it does to refute. */
  recordIncarnation(target: Target, incarnation: number): void {
    if (incarnation > (this.incarnations.get(target.name) ?? Infinity)) this.add(target, "doubted");
    if (this.incarnations.size >= INCARNATIONS_MAX) this.incarnations.clear();
    this.incarnations.set(target.name, incarnation);
  }

  /** Drops the members that `isKept` rejects. `isFresh` is true until a member has had `PINGS.doubted` pings. */
  keepOnly(isKept: (target: Target, isFresh: boolean) => boolean): void {
    this.queue = this.queue.filter(({ target, pingsSent }) => isKept(target, pingsSent < PINGS.doubted));
  }

  /** The next member to follow up on; undefined if this ping belongs to the regular rotation. */
  nextToPing(): Target | undefined {
    const next = this.inRow < IN_ROW_MAX ? this.queue.shift() : undefined;
    this.inRow = next === undefined ? 0 : this.inRow + 1;
    if (next === undefined) return undefined;
    next.pingsLeft -= 1;
    next.pingsSent += 1;
    if (next.pingsLeft > 0) this.queue.push(next);
    return next.target;
  }
}
