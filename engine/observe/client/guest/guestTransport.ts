/**
 * The only way for a guest to send bytes. It sends four kinds of message, and only to addresses that it has
 * admitted for its own pool; an endpoint of another pool is rejected.
 *
 * The messages are a UDP ping, a TCP ping, an indirect ping, and a push/pull without nodes or user state and
 * with join = false, which changes no membership. Source: memberlist net.go, readStream and mergeRemoteState.
 */
import { cidrContains, formatAddress, isLoopback, type Address, type Cidr } from "../../../base/address.ts";
import { assert } from "../../../base/assert.ts";
import { concatBytes } from "../../../base/bytes.ts";
import type { Outbox, StreamId } from "../../../base/machine.ts";
import { t } from "../../../base/message.ts";
import { SeededRandom, type Random } from "../../../base/random.ts";
import { encodeMessage } from "../../../protocol/wire/messageCodec.ts";
import type { StreamMessage } from "../../../protocol/wire/messages.ts";
import { sealPacket, type PacketSecurity } from "../../../protocol/wire/packet.ts";
import { RING_STREAM_START, sealStream, StreamReader } from "../../../protocol/wire/stream.ts";
import { isAskedByDefault } from "../connection/listedServers.ts";
import { refusalToContact } from "../connection/ranges.ts";

/** The size of a full gossip packet. Source: memberlist config.go, UDPBufferSize. */
export const PADDED_PACKET_BYTES = 1_400;

/** Beyond this many, the admitted addresses are forgotten. In a cloud, new ones keep coming. */
const ADMITTED_KEPT = 25_000;

/** The messages that a guest may send in a datagram. */
export type GuestMessage =
  /** With `padding`, random bytes fill the packet up to `PADDED_PACKET_BYTES`. */
  | { readonly kind: "ping"; readonly seqNo: number; readonly node: string; readonly padding?: Random }
  | {
      readonly kind: "indirectPing";
      readonly seqNo: number;
      readonly node: string;
      readonly target: Endpoint;
    };

/** An address that a `GuestTransport` has admitted for its own pool. Nothing else creates endpoints. */
export class Endpoint {
  readonly text: string;

  constructor(
    readonly address: Address,
    readonly owner: GuestTransport,
  ) {
    this.text = formatAddress(address);
  }
}

export interface TransportTraffic {
  packetsOut: number;
  bytesOut: number;
  streamsOut: number;
}

export class GuestTransport {
  readonly traffic: TransportTraffic = { packetsOut: 0, bytesOut: 0, streamsOut: 0 };
  private readonly seeds: Set<string>;
  /** By address. Each list names the same members again. */
  private readonly admitted = new Map<string, Endpoint>();
  private readonly seedIsLoopback: boolean;
  /** The IP address of a seed that the pool has listed at the very address that the user gave. */
  private listedIp: string | undefined;

  /** The user named the `seeds` and confirmed the ranges. Members of a ring are asked over streams only. */
  constructor(
    private readonly security: PacketSecurity,
    seeds: readonly Address[],
    private readonly confirmed: readonly Cidr[],
    readonly isRing = false,
  ) {
    this.seeds = new Set(seeds.map(formatAddress));
    this.seedIsLoopback = seeds.some(({ ip }) => isLoopback(ip));
  }

  /**
   * Adds a new address of the host name that the user gave. The user hasn't seen it, so forbidden ranges
   * apply.
   */
  addSeed(seed: Address): void {
    if (refusalToContact(seed, this.seedIsLoopback) === undefined) this.seeds.add(formatAddress(seed));
  }

  /** The endpoint of an address, or why nothing may be sent there. */
  admit(address: Address): Endpoint | string {
    const text = formatAddress(address);
    if (this.seeds.has(text)) return new Endpoint(address, this);

    const known = this.admitted.get(text);
    if (known !== undefined) return known;
    if (this.admitted.size >= ADMITTED_KEPT) this.admitted.clear();
    const answer = this.examine(address, text);
    if (answer instanceof Endpoint) this.admitted.set(text, answer);
    return answer;
  }

  private examine({ ip, port }: Address, text: string): Endpoint | string {
    const address = { ip, port };
    const refusal = refusalToContact(address, this.seedIsLoopback);
    if (refusal !== undefined) return refusal;
    if (this.confirmed.some((cidr) => cidrContains(cidr, address.ip))) return new Endpoint(address, this);
    return t`${text} is outside the ranges that you allowed`;
  }

  /** The list that was read at this address has an alive member there. */
  listsItself(address: Address): void {
    if (this.seeds.has(formatAddress(address))) this.listedIp = address.ip;
  }

  /** Like `admit`, but also for a listed server that is asked by default. That one gets no pings to test it. */
  admitServer(address: Address): Endpoint | undefined {
    const admitted = this.admit(address);
    if (admitted instanceof Endpoint) return admitted;
    return isAskedByDefault(address, this.listedIp) ? new Endpoint(address, this) : undefined;
  }

  /** Sends one datagram. */
  send(what: GuestMessage, to: Endpoint, out: Outbox<unknown>): void {
    assert(!this.isRing, "members of Loki, Tempo and Mimir don't receive datagrams");

    const message =
      what.kind === "ping"
        ? encodeMessage({ kind: "ping", seqNo: what.seqNo, node: what.node })
        : encodeMessage({
            ...what,
            nack: true,
            target: this.own(what.target).ip,
            port: what.target.address.port,
          });

    const seal = (plain: Uint8Array): Uint8Array =>
      sealPacket([plain], { ...this.security, crc: false, compress: false });
    let bytes = seal(message);
    if (what.kind === "ping" && what.padding !== undefined) {
      // Agents ignore what follows a message. It is random, so that no tunnel can compress it.
      const filler = new SeededRandom(what.padding.uint32());
      const length = PADDED_PACKET_BYTES - bytes.length;
      const words = new Uint32Array(Math.ceil(length / 4)).map(() => filler.uint32());
      bytes = seal(concatBytes([message, new Uint8Array(words.buffer, 0, length)]));
    }

    this.traffic.packetsOut += 1;
    this.traffic.bytesOut += bytes.length;
    out.send(this.own(to), bytes);
  }

  /** Opens a stream. Once it is open, `ask` or `pingOver` writes the request. */
  dial(to: Endpoint, out: Outbox<unknown>): StreamId {
    this.traffic.streamsOut += 1;
    return out.dial(this.own(to));
  }

  /** Writes the empty push/pull. */
  ask(stream: StreamId, out: Outbox<unknown>): void {
    this.write(stream, { kind: "pushPull", join: false, nodes: [], userState: new Uint8Array(0) }, out);
  }

  /** Writes a ping to an open stream: liveness without any side effect. */
  pingOver(stream: StreamId, ping: { seqNo: number; node: string }, out: Outbox<unknown>): void {
    this.write(stream, { kind: "ping", seqNo: ping.seqNo, node: ping.node }, out);
  }

  /** Reads the answer on a stream that `dial` has opened. */
  streamReader(): StreamReader {
    return new StreamReader({ ...this.security, dialed: true });
  }

  private write(stream: StreamId, request: StreamMessage, out: Outbox<unknown>): void {
    const sealed = sealStream(request, { ...this.security, dialed: true, compress: true });
    const bytes = this.isRing ? Uint8Array.of(RING_STREAM_START, ...sealed) : sealed;
    this.traffic.packetsOut += 1;
    this.traffic.bytesOut += bytes.length;
    out.write(stream, bytes);
  }

  private own(endpoint: Endpoint): Address {
    assert(endpoint.owner === this, "an endpoint is used by the pool that it belongs to");
    return endpoint.address;
  }
}
