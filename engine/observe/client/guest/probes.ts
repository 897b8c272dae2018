/**
 * The probes that a user asks for: does this member answer, and can that member reach it? A guest never sends
 * them on its own. Each probe waits until its member's rate limit allows it.
 *
 * A plain ping goes over TCP, which costs the pool nothing: an ack over UDP would carry gossip and use up the
 * member's retransmits. Source: memberlist net.go, handleConn and handleIndirectPing.
 */
import { unreachable } from "../../../base/assert.ts";
import type { Outbox, StreamId } from "../../../base/machine.ts";
import { t } from "../../../base/message.ts";
import { earliest, NEVER, type Instant } from "../../../base/time.ts";
import { formatVia, type Via } from "../../../base/via.ts";
import type { MemberProbe, ProbeAnswer } from "../../../view/requests/poolProtocol.ts";
import type { PacketMessage } from "../../../protocol/wire/messages.ts";
import type { PacketSecurity } from "../../../protocol/wire/packet.ts";
import { StreamReader } from "../../../protocol/wire/stream.ts";
import type { MemberPaces } from "./budget.ts";
import type { Endpoint, GuestTransport } from "./guestTransport.ts";
import type { Rounds } from "./rounds.ts";

export interface ProbeAnswered {
  readonly kind: "probed";
  readonly probeId: number;
  readonly answer: ProbeAnswer;
}

interface Waiting {
  readonly probeId: number;
  readonly probe: MemberProbe;
}

interface Open extends Waiting {
  readonly asked: Endpoint;
  readonly seqNo: number;
  readonly sentAt: Instant;
  readonly stream: { readonly id: StreamId; readonly reader: StreamReader } | undefined;
}

/** If this many probes are waiting, further ones are refused. */
export const PROBES_WAITING_MAX = 10_000;

export class Probes {
  private readonly waiting: Waiting[] = [];
  private readonly open = new Set<Open>();

  constructor(
    private readonly transport: GuestTransport,
    private readonly security: PacketSecurity,
    private readonly paces: MemberPaces,
    private readonly timeoutMs: number,
    private readonly members: Pick<Rounds, "find" | "probeAnswered">,
    private readonly nextSeqNo: () => number,
  ) {}

  get deadline(): Instant {
    let at = NEVER;
    for (const { sentAt } of this.open) at = earliest(at, sentAt + this.timeoutMs);
    for (const { probe } of this.waiting) {
      const asked = this.asked(probe);
      at = earliest(at, typeof asked === "string" ? 0 : this.paces.freeAt(asked.text));
    }
    return at;
  }

  ask(now: Instant, probeId: number, probe: MemberProbe, out: Outbox<ProbeAnswered>, via?: Via): void {
    if (via !== undefined && probe.kind === "pingFrom")
      return void this.refuse(probeId, t`this needs UDP, and ${formatVia(via)} carries only TCP`, out);
    if (this.waiting.length >= PROBES_WAITING_MAX)
      return void this.refuse(probeId, t`${PROBES_WAITING_MAX} requests are waiting already`, out);
    this.waiting.push({ probeId, probe });
    this.due(now, out);
  }

  /** Ends overdue probes and sends those that may be sent now. */
  due(now: Instant, out: Outbox<ProbeAnswered>): void {
    for (const open of this.open) {
      if (now >= open.sentAt + this.timeoutMs) this.answer(open, { kind: "silent" }, out);
    }
    for (let i = 0; i < this.waiting.length;) {
      const next = this.waiting[i];
      if (next === undefined || !this.start(now, next, out)) i += 1;
      else this.waiting.splice(i, 1);
    }
  }

  /** Returns whether the message answered one of the probes. */
  handle(now: Instant, message: PacketMessage, out: Outbox<ProbeAnswered>): boolean {
    if (message.kind !== "ackResp" && message.kind !== "nackResp") return false;
    const open = [...this.open].find((one) => one.stream === undefined && one.seqNo === message.seqNo);
    if (open === undefined) return false;
    this.members.probeAnswered(open.asked);
    const isReached = message.kind === "ackResp";
    this.answer(open, isReached ? reached(open, now) : { kind: "notReached" }, out);
    return true;
  }

  streamOpened(id: StreamId, out: Outbox<ProbeAnswered>): void {
    const open = this.openOn(id);
    if (open !== undefined) this.transport.pingOver(id, { seqNo: open.seqNo, node: open.probe.member }, out);
  }

  streamData(now: Instant, id: StreamId, bytes: Uint8Array, out: Outbox<ProbeAnswered>): void {
    const open = this.openOn(id);
    const message = open?.stream?.reader.push(bytes);
    if (open === undefined || message === undefined) return;
    const isAck = message.ok && message.value.kind === "ackResp" && message.value.seqNo === open.seqNo;
    this.answer(open, isAck ? reached(open, now) : { kind: "silent" }, out);
  }

  streamClosed(id: StreamId, out: Outbox<ProbeAnswered>): void {
    const open = this.openOn(id);
    if (open !== undefined) this.answer(open, { kind: "silent" }, out);
  }

  private openOn(id: StreamId): Open | undefined {
    return [...this.open].find(({ stream }) => stream?.id === id);
  }

  /** Sends or refuses one probe. Returns false if it must wait, because its member was asked too recently. */
  private start(now: Instant, { probeId, probe }: Waiting, out: Outbox<ProbeAnswered>): boolean {
    const asked = this.asked(probe);
    const target = this.target(probe);
    if (typeof asked === "string") return this.refuse(probeId, asked, out);
    if (typeof target === "string") return this.refuse(probeId, target, out);
    if (probe.kind === "pingFrom" && this.transport.isRing)
      return this.refuse(
        probeId,
        t`members of Loki, Tempo and Mimir accept this request from members only`,
        out,
      );

    if (!this.paces.take(asked.text, now)) return false;
    const seqNo = this.nextSeqNo();
    const open = { probeId, probe, asked, seqNo, sentAt: now };
    switch (probe.kind) {
      case "ping": {
        const reader = new StreamReader({ ...this.security, dialed: true });
        this.open.add({ ...open, stream: { id: this.transport.dial(asked, out), reader } });
        return true;
      }
      case "pingFrom":
        this.open.add({ ...open, stream: undefined });
        this.transport.send({ kind: "indirectPing", seqNo, node: probe.member, target }, asked, out);
        return true;
      default:
        return unreachable(probe);
    }
  }

  /** Who receives the probe: the member itself, or the helper. */
  private asked(probe: MemberProbe): Endpoint | string {
    return probe.kind === "ping" ? this.target(probe) : this.members.find(probe.helper, probe.lastAt?.helper);
  }

  private target(probe: MemberProbe): Endpoint | string {
    if (probe.kind === "ping" && probe.at !== undefined) return this.transport.admit(probe.at);
    return this.members.find(probe.member, probe.kind === "ping" ? undefined : probe.lastAt?.member);
  }

  private refuse(probeId: number, reason: string, out: Outbox<ProbeAnswered>): true {
    out.event({ kind: "probed", probeId, answer: { kind: "notAsked", reason } });
    return true;
  }

  private answer(open: Open, answer: ProbeAnswer, out: Outbox<ProbeAnswered>): void {
    this.open.delete(open);
    if (open.stream !== undefined) out.close(open.stream.id);
    out.event({ kind: "probed", probeId: open.probeId, answer });
  }
}

function reached({ sentAt }: Open, now: Instant): ProbeAnswer {
  return { kind: "reached", rttMs: now - sentAt };
}
