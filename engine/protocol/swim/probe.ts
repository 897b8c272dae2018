/**
 * Failure detection: one member per round, each member once in every pass over the shuffled table:
 *
 *     0            ping the target directly
 *     timeout      ask k others to ping it, and try it over TCP
 *     interval     nobody got through: suspect it
 *
 * An unhealthy node stretches the interval, but not the direct ping's timeout.
 * Source: SWIM §3.1, §4.3; Lifeguard, LHA-Probe and Buddy System; memberlist state.go probe, probeNode.
 */
import type { Outbox, StreamId } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { Ping, ReplyTo, StreamMessage } from "../wire/messages.ts";
import type { AckHandler, Acks } from "./pings.ts";
import type { Awareness } from "./awareness.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimDelegate, Uplink } from "./delegate.ts";
import type { ProbeOutcome, SwimEvent } from "./events.ts";
import type { SwimMember } from "./members.ts";
import type { Membership } from "./membership.ts";
import type { Packets } from "./packets.ts";
import type { Conversation, OpenStream, Streams } from "./streams.ts";
import { Ticker, type Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;

/**
 * From these protocol versions on, members answer pings over TCP, and send a nack when an indirect ping
 * fails.
 */
const TCP_PING_SINCE = 3;
const NACK_SINCE = 4;

/**
 * On a network without latency, nacks arrive exactly when a healthy node's round ends. A random half of the
 * rounds last this much longer, so that the nacks still count, as they do among memberlist's goroutines.
 */
const A_MOMENT_MS = 0.001;

/** One probe while it runs. */
class Round implements AckHandler, Conversation {
  seqNo = 0;
  isIndirect = false;
  /** Waits in a send that is blocked. */
  isStuck = false;
  /** Helpers that are still to be asked. */
  helpers: number[] = [];
  /** The TCP ping that goes along with the indirect ones, while it runs. */
  stream: StreamId | undefined = undefined;
  hasAnsweredTcp = false;
  nacksExpected = 0;
  nacksReceived = 0;

  constructor(
    private readonly prober: Prober,
    /** The target as it was when the round began. */
    readonly target: SwimMember,
    readonly sentAt: Instant,
    public directUntil: Instant,
    public until: Instant,
  ) {}

  acked(now: Instant, payload: Uint8Array, out: Out): void {
    this.prober.succeed(now, this, payload, out);
  }

  nacked(): void {
    this.nacksReceived += 1;
  }

  opened(_now: Instant, stream: OpenStream, out: Out): void {
    this.prober.pingOver(stream, this, out);
  }

  handle(_now: Instant, _stream: OpenStream, message: StreamMessage): void {
    this.stream = undefined;
    this.hasAnsweredTcp = message.kind === "ackResp" && message.seqNo === this.seqNo;
  }

  failed(): void {
    this.stream = undefined;
  }
}

interface ProberParts {
  readonly membership: Membership;
  readonly awareness: Awareness;
  readonly acks: Acks;
  readonly packets: Packets;
  readonly streams: Streams;
  readonly delegate: SwimDelegate;
  readonly random: Random;
  readonly uplink: Uplink;
}

export class Prober implements Sleeper {
  private readonly ticker: Ticker;
  private round: Round | undefined = undefined;
  /** Position of the next member in the probe order. */
  private index = 0;
  private lastOutcome: ProbeOutcome = "acked";

  constructor(
    private readonly self: ReplyTo,
    private readonly config: SwimConfig,
    private readonly parts: ProberParts,
  ) {
    this.ticker = new Ticker(config.probeIntervalMs);
  }

  get deadline(): Instant {
    const { round } = this;
    if (round === undefined) return this.ticker.next;

    // memberlist's probe waits inside a blocked send, and notices no timeout until that returns.
    if (round.isStuck) return this.parts.uplink.isBlocked ? NEVER : -Infinity;
    return round.isIndirect ? round.until : round.directUntil;
  }

  start(now: Instant): void {
    this.ticker.start(now);
  }

  due(now: Instant, out: Out): void {
    const { round } = this;
    if (round === undefined) {
      this.ticker.take(now);
      this.begin(now, out);
    } else if (round.isStuck) this.goOn(now, round, out);
    else if (round.isIndirect) this.giveUp(now, round, out);
    else this.askOthers(now, round, out);
  }

  succeed(now: Instant, round: Round, payload: Uint8Array, out: Out): void {
    // A round that has ended must not end the next one.
    if (this.round !== round) return;
    this.finish(round, round.isIndirect ? "ackedLate" : "acked", -1, out);

    // A later ack may have come through a helper, so its time isn't the round trip to the target.
    if (!round.isIndirect) this.parts.delegate.notifyPingComplete(round.target, now - round.sentAt, payload);
  }

  pingOver(stream: OpenStream, round: Round, out: Out): void {
    this.parts.streams.write(stream, this.pingOf(round), out);
  }

  /** Begins the next round, if there is anybody to probe. */
  private begin(now: Instant, out: Out): void {
    const id = this.nextTarget(now, out);
    if (id < 0) return;
    const { probeIntervalMs, probeTimeoutMs } = this.config;
    const until = now + this.parts.awareness.scale(probeIntervalMs);
    const directUntil = Math.min(until, now + probeTimeoutMs);
    const round = new Round(this, this.parts.membership.table.member(id), now, directUntil, until);
    round.seqNo = this.parts.acks.expect(round);
    this.round = round;
    this.ping(round, out);
    round.isStuck = this.parts.uplink.isBlocked;
  }

  /** Sending works again: the ping has left only now, or the next helper can be asked. */
  private goOn(now: Instant, round: Round, out: Out): void {
    round.isStuck = false;
    if (round.isIndirect) return this.askHelpers(now, round, out);
    round.directUntil = Math.min(round.until, now + this.config.probeTimeoutMs);
  }

  /** The next member to probe, -1 if only dead members and this node are left. */
  private nextTarget(now: Instant, out: Out): number {
    const { table } = this.parts.membership;
    for (let looked = 0; looked < table.size; looked += 1) {
      // Reaping shuffles the table. In the middle of a pass, that would skip some members and repeat others.
      if (this.index >= table.size) {
        this.parts.membership.reap(now, out);
        this.index = 0;
        continue;
      }

      const id = table.at(this.index);
      this.index += 1;
      if (!table.isDeadOrLeft(id) && table.name(id) !== this.self.node) return id;
    }
    return -1;
  }

  private ping(round: Round, out: Out): void {
    const { name, address, state, incarnation } = round.target;
    const { packets } = this.parts;
    const ping = this.pingOf(round);
    const accuses = state !== "alive" && this.config.buddySystem && !this.config.onlyObserves;
    if (!accuses) return packets.sendWithBroadcasts(address, ping, out);

    // Gossip may never reach the suspect, and it can refute only what it has heard.
    const suspect = packets.codec.encode({ kind: "suspect", incarnation, node: name, from: this.self.node });
    packets.sendParts(round.target, [packets.codec.encode(ping), suspect], out);
  }

  private askOthers(now: Instant, round: Round, out: Out): void {
    const { table } = this.parts.membership;
    round.isIndirect = true;
    if (this.parts.random.below(2) === 0) round.until += A_MOMENT_MS;
    round.helpers = table.pick(
      this.config.indirectChecks,
      this.parts.random,
      (id) => table.isAlive(id) && table.name(id) !== this.self.node && table.name(id) !== round.target.name,
    );
    this.askHelpers(now, round, out);
  }

  /** Asks the helpers one by one, then tries the target over TCP. */
  private askHelpers(now: Instant, round: Round, out: Out): void {
    for (let id = round.helpers.shift(); id !== undefined; id = round.helpers.shift()) {
      this.askOne(round, id, out);
      round.isStuck = this.parts.uplink.isBlocked;
      if (round.isStuck) return;
    }

    // The TCP ping has only what is left of the round, and a blocked send may have used that up.
    const { address, versions } = round.target;
    if (this.config.disableTcpPings || (versions?.[1] ?? 0) < TCP_PING_SINCE || round.until <= now) return;
    round.stream = this.parts.streams.dial(now, address, round.until - now, round, out);
  }

  private askOne(round: Round, id: number, out: Out): void {
    const { seqNo, target } = round;
    const helper = this.parts.membership.table.identity(id);

    // An older helper never nacks. Expecting it to would count against our own health.
    const nack = (helper.versions?.[1] ?? 0) >= NACK_SINCE;
    if (nack) round.nacksExpected += 1;

    const { ip, port } = target.address;
    const node = target.name;
    const source = this.self;
    const request = { kind: "indirectPing", seqNo, target: ip, port, node, nack, source } as const;
    this.parts.packets.sendWithBroadcasts(helper.address, request, out);
  }

  private giveUp(now: Instant, round: Round, out: Out): void {
    // The member runs; only UDP doesn't get through.
    if (round.hasAnsweredTcp) return this.finish(round, "tcpOnly", -1, out);

    const { nacksExpected, nacksReceived, target } = round;
    // If nacks that we asked for are missing, the fault may be our own connection.
    const delta = nacksExpected > 0 ? Math.max(0, nacksExpected - nacksReceived) : 1;

    this.parts.membership.probeFailed(now, target, this.lastOutcome !== "failed", out);
    this.finish(round, "failed", delta, out);
  }

  private finish(round: Round, outcome: ProbeOutcome, awarenessDelta: number, out: Out): void {
    this.round = undefined;
    this.lastOutcome = outcome;
    this.parts.acks.forget(round.seqNo);
    if (round.stream !== undefined) this.parts.streams.drop(round.stream, out);
    out.event({ kind: "probeFinished", target: round.target.name, outcome });
    if (!this.parts.awareness.apply(awarenessDelta)) return;
    out.event({ kind: "awarenessChanged", score: this.parts.awareness.score });
  }

  private pingOf({ seqNo, target }: Round): Ping {
    return { kind: "ping", seqNo, node: target.name, source: this.self };
  }
}
