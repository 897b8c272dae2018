/**
 * Sends the queued messages to a few random members in every interval. Members that died recently are among
 * them, so that they can hear of their death and refute it. Source: SWIM §4.1; memberlist state.go gossip.
 */
import type { Outbox } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimEvent } from "./events.ts";
import type { MemberTable } from "./members.ts";
import type { Packets } from "./packets.ts";
import { Ticker, type Sleeper } from "./timers.ts";
import type { Uplink } from "./delegate.ts";

export class Gossip implements Sleeper {
  private readonly ticker: Ticker;
  /** When the next round is due; `NEVER` while nothing is queued. */
  private next: Instant = NEVER;
  /** The remaining recipients of a round that is stuck in a blocked send. */
  private stuck: number[] | undefined = undefined;

  constructor(
    private readonly name: string,
    private readonly config: SwimConfig,
    private readonly table: MemberTable,
    private readonly packets: Packets,
    private readonly random: Random,
    private readonly uplink: Uplink,
  ) {
    this.ticker = new Ticker(config.gossipNodes > 0 ? config.gossipIntervalMs : 0);
  }

  get deadline(): Instant {
    if (this.stuck === undefined) return this.next;
    return this.uplink.isBlocked ? NEVER : -Infinity;
  }

  start(now: Instant): void {
    this.ticker.start(now);
  }

  /** Stops the rounds while nothing is queued. Call it after each step. */
  rest(now: Instant): void {
    if (!this.packets.hasBroadcasts) this.next = NEVER;
    else if (this.next === NEVER) this.next = this.firstBeat(now);
  }

  due(now: Instant, out: Outbox<SwimEvent>): void {
    const { stuck, table } = this;
    this.stuck = undefined;
    if (stuck !== undefined) {
      // A round that was missed in the meantime is made up for.
      this.next = this.ticker.next;
      return this.sendTo(stuck, out);
    }
    this.next = this.ticker.nextAfter(now);
    this.sendTo(
      table.pick(this.config.gossipNodes, this.random, (id) => this.mayReceiveGossip(now, id)),
      out,
    );
  }

  private sendTo(targets: readonly number[], out: Outbox<SwimEvent>): void {
    for (const [index, id] of targets.entries()) {
      // Each packet uses up transmissions, so the queue may run out within a round.
      if (!this.packets.sendGossip(this.table.identity(id), out)) return;

      // memberlist sends one packet after another, so a blocked send holds up the rest.
      if (!this.uplink.isBlocked) continue;
      this.stuck = targets.slice(index + 1);
      return;
    }
  }

  /**
   * If the first message is queued exactly when a round is due, it is random whether this round still sends
   * it, as it is among memberlist's goroutines.
   */
  private firstBeat(now: Instant): Instant {
    const beat = this.ticker.nextFrom(now);
    return beat > now || this.random.below(2) === 0 ? beat : this.ticker.nextAfter(now);
  }

  private mayReceiveGossip(now: Instant, id: number): boolean {
    const { table } = this;
    if (table.name(id) === this.name) return false;

    // A member that was declared dead may still refute. One that left won't.
    const state = table.state(id);
    if (state !== "dead") return state !== "left";
    return table.goneMs(id, now) <= this.config.gossipToTheDeadTimeMs;
  }
}
