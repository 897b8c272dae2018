/**
 * Finds out whether the agent at a server's address is the one that the list names there, by a ping over TCP. An agent
 * acknowledges only a ping that has its own name. Source: memberlist net.go, handleConn.
 */
import { formatAddress } from "../../../base/address.ts";
import type { Input, Outbox, StreamId } from "../../../base/machine.ts";
import type { Instant } from "../../../base/time.ts";
import type { Member } from "../../../diagnose/evidence/member.ts";
import type { StreamReader } from "../../../protocol/wire/stream.ts";
import type { Endpoint, GuestTransport } from "../guest/guestTransport.ts";

/** Another agent logs each such ping, so it gets one only this often, ms. */
const AGAIN_MS = 60_000;
/** The same for an address that didn't take the connection, where a server may be restarting. */
const AGAIN_IF_CLOSED_MS = 2_000;
const SILENT_MS_MAX = 10_000;
const SEQ_NO = 1;

interface Ping {
  readonly server: Member;
  readonly reader: StreamReader;
  readonly sentAt: Instant;
  isOpen: boolean;
}

export class NameCheck {
  private readonly pings = new Map<StreamId, Ping>();
  /** By server: when to ping it again. `Infinity` once it has answered. */
  private dueAt = new Map<string, Instant>();

  constructor(private readonly transport: GuestTransport) {}

  hasAnswered(server: Member): boolean {
    return this.dueAt.get(keyOf(server)) === Infinity;
  }

  /** Whether a ping that was sent at this time is still open. */
  awaits(sentAt: Instant): boolean {
    return this.pings.values().some((ping) => ping.sentAt === sentAt);
  }

  /** Pings those of these servers that are due, and forgets all others. */
  pingAll(now: Instant, servers: ReadonlyMap<Member, Endpoint>, out: Outbox<never>): void {
    for (const [stream, { sentAt }] of this.pings)
      if (now - sentAt >= SILENT_MS_MAX) this.end(stream, now + AGAIN_IF_CLOSED_MS, out);

    const pending = [...this.pings.values()].map(({ server }) => keyOf(server));
    this.dueAt = new Map(
      [...servers.keys()].map((each) => [keyOf(each), this.dueAt.get(keyOf(each)) ?? now]),
    );
    for (const [server, endpoint] of servers) {
      if (now < (this.dueAt.get(keyOf(server)) ?? now) || pending.includes(keyOf(server))) continue;
      const ping = { server, reader: this.transport.streamReader(), sentAt: now, isOpen: false };
      this.pings.set(this.transport.dial(endpoint, out), ping);
    }
  }

  /** Returns the server that has just answered, if any. Ignores the streams that it didn't open. */
  handle(
    now: Instant,
    input: Extract<Input<never>, { stream: StreamId }>,
    out: Outbox<never>,
  ): Member | undefined {
    const { stream } = input;
    const ping = this.pings.get(stream);
    if (ping === undefined) return undefined;

    if (input.kind === "streamOpened") {
      ping.isOpen = true;
      this.transport.pingOver(stream, { seqNo: SEQ_NO, node: ping.server.name }, out);
      return undefined;
    }

    const message = input.kind === "streamData" ? ping.reader.push(input.bytes) : undefined;
    if (input.kind === "streamData" && message === undefined) return undefined;

    const isAck = message?.ok === true && message.value.kind === "ackResp";
    this.end(stream, isAck ? Infinity : now + (ping.isOpen ? AGAIN_MS : AGAIN_IF_CLOSED_MS), out);
    return isAck ? ping.server : undefined;
  }

  private end(stream: StreamId, dueAt: Instant, out: Outbox<never>): void {
    const ping = this.pings.get(stream);
    if (ping !== undefined) this.dueAt.set(keyOf(ping.server), dueAt);
    this.pings.delete(stream);
    out.close(stream);
  }
}

function keyOf(server: Member): string {
  return `${server.name} ${formatAddress(server)}`;
}
