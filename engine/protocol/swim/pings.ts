/** Pings outside the probe rounds, on command or for another member, and the acks that all pings wait for. */
import type { Address } from "../../base/address.ts";
import { EMPTY_BYTES } from "../../base/bytes.ts";
import type { Outbox } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { IndirectPing, ReplyTo } from "../wire/messages.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimEvent } from "./events.ts";
import type { Packets } from "./packets.ts";
import type { Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;

export interface AckHandler {
  /** The answer came; called once at most. `payload` is the other side's. */
  acked(now: Instant, payload: Uint8Array, out: Out): void;
  /** A helper reports that the target did not answer it; may be called several times. */
  nacked?(): void;
}

/**
 * Matches acks and nacks to the pings that wait for them, by sequence number. Source: memberlist state.go,
 * setProbeChannels, invokeAckHandler.
 */
export class Acks {
  /**
   * Usually only the latest ping is waiting. It is kept out of the map, which would be rebuilt every few
   * pings.
   */
  private latest: AckHandler | undefined = undefined;
  private readonly earlier = new Map<number, AckHandler>();
  private seqNo = 0;

  /** Returns a new sequence number; its answers go to `handler` until `forget`. */
  expect(handler: AckHandler): number {
    if (this.latest !== undefined) this.earlier.set(this.seqNo, this.latest);
    this.seqNo = (this.seqNo + 1) >>> 0;
    this.latest = handler;
    return this.seqNo;
  }

  forget(seqNo: number): void {
    if (seqNo === this.seqNo) this.latest = undefined;
    else this.earlier.delete(seqNo);
  }

  /** Ignores an answer that nobody is waiting for, whoever sent it. */
  acked(now: Instant, seqNo: number, payload: Uint8Array, out: Out): void {
    const handler = this.handlerOf(seqNo);
    if (handler === undefined) return;
    this.forget(seqNo);
    handler.acked(now, payload, out);
  }

  nacked(seqNo: number): void {
    this.handlerOf(seqNo)?.nacked?.();
  }

  private handlerOf(seqNo: number): AckHandler | undefined {
    return seqNo === this.seqNo ? this.latest : this.earlier.get(seqNo);
  }
}

/** What follows a ping outside the probe rounds. */
interface Errand {
  readonly dueAt: Instant;
  /** `ackedAt` is undefined if no ack came in time. */
  readonly finish: (ackedAt: Instant | undefined, out: Out) => void;
}

/** Further requests of others are ignored, so that a flood of them cannot fill our memory. */
const ERRANDS_MAX = 4_096;

export class Pings implements Sleeper {
  deadline: Instant = NEVER;
  /** By sequence number, and so by deadline, because all have the same timeout. */
  private readonly errands = new Map<number, Errand>();

  constructor(
    private readonly self: ReplyTo,
    private readonly config: SwimConfig,
    private readonly acks: Acks,
    private readonly packets: Packets,
  ) {}

  /** On command. Source: memberlist state.go, Ping. */
  ping(now: Instant, name: string, address: Address, out: Out): void {
    this.send(now, name, address, out, (at, to) =>
      to.event({ kind: "pingFinished", name, rttMs: at === undefined ? undefined : at - now }),
    );
  }

  /**
   * Pings the target for another member, then passes its ack on, or sends a nack if none came.
   * Source: memberlist net.go, handleIndirectPing.
   */
  relay(now: Instant, request: IndirectPing, from: Address, out: Out): void {
    const { seqNo, target: ip, node, nack, source = from } = request;

    // Even a stranger may ask, so neither the number of requests nor their target can be trusted.
    if (this.errands.size >= ERRANDS_MAX || ip === "") return;

    // Protocol 1 has no ports: all members use the same one.
    const port = this.config.protocolVersion < 2 || request.port === 0 ? this.self.port : request.port;
    this.send(now, node, { ip, port }, out, (ackedAt, to) => {
      if (ackedAt !== undefined)
        this.packets.sendWithBroadcasts(source, { kind: "ackResp", seqNo, payload: EMPTY_BYTES }, to);
      else if (nack) this.packets.sendWithBroadcasts(source, { kind: "nackResp", seqNo }, to);
    });
  }

  due(now: Instant, out: Out): void {
    for (const [seqNo, { dueAt }] of this.errands) {
      if (dueAt > now) return;
      this.finish(seqNo, undefined, out);
    }
  }

  private send(now: Instant, node: string, address: Address, out: Out, finish: Errand["finish"]): void {
    const seqNo = this.acks.expect({ acked: (at, _payload, to) => this.finish(seqNo, at, to) });
    const dueAt = now + this.config.probeTimeoutMs;
    this.errands.set(seqNo, { dueAt, finish });
    this.deadline = Math.min(this.deadline, dueAt);
    this.packets.sendWithBroadcasts(address, { kind: "ping", seqNo, node, source: this.self }, out);
  }

  private finish(seqNo: number, ackedAt: Instant | undefined, out: Out): void {
    const errand = this.errands.get(seqNo);
    this.errands.delete(seqNo);
    this.acks.forget(seqNo);
    this.deadline = this.errands.values().next().value?.dueAt ?? NEVER;
    errand?.finish(ackedAt, out);
  }
}
