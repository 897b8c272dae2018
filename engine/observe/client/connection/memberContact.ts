/**
 * Tells `Contact` whether a member of ours is in touch. Without a network, its own table has all others as failed,
 * so that table isn't read until they have had time to refute.
 */
import { msg } from "../../../base/message.ts";
import { UNANSWERED_MAX, type Contact } from "./contact.ts";

/** The member's probe interval, ms. Silence is noticed before the shortest suspicion, four probes, has run out. */
export const TICK_MS = 1_000;
/** The others have refuted after this many ticks with packets. */
const RECOVERY_TICKS = 10;

export class MemberContact {
  private packetsIn = 0;
  private quietTicks = 0;
  private recoveredTicks = 0;
  /** Gossip repeats nothing, so after a long time away only a push/pull brings the table up to date. */
  private hasExchangedState = false;

  constructor(
    private readonly contact: Contact,
    private readonly name: string,
  ) {}

  isAway(nowMs: number): boolean {
    return this.contact.isSilent || this.contact.isOverdue(nowMs);
  }

  exchangedState(): void {
    if (!this.hasExchangedState) this.recoveredTicks = 0;
    this.hasExchangedState = true;
  }

  /** Takes the number of packets so far. Returns true if the member was away, and its table can be read again. */
  tick(nowMs: number, packetsIn: number): boolean {
    const isHeard = packetsIn > this.packetsIn;
    this.packetsIn = packetsIn;
    this.quietTicks = isHeard ? 0 : this.quietTicks + 1;

    const { contact } = this;
    if (this.quietTicks >= UNANSWERED_MAX || (!contact.isSilent && contact.isOverdue(nowMs)))
      this.lose(nowMs);
    if (!isHeard) return false;
    if (!contact.isSilent) {
      contact.answered(nowMs, this.name);
      contact.expectNext(nowMs);
      return false;
    }

    this.recoveredTicks += 1;
    return this.recoveredTicks >= RECOVERY_TICKS && (this.hasExchangedState || !contact.isOverdue(nowMs));
  }

  private lose(nowMs: number): void {
    this.recoveredTicks = 0;
    this.hasExchangedState = false;
    if (!this.contact.isSilent)
      this.contact.fallSilent(nowMs, msg`${this.name} has lost touch with the pool.`);
  }
}
