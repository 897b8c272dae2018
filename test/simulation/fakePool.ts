/**
 * Enough of a pool to answer a guest in virtual time: members that give their state, acknowledge pings and gossip. The
 * guest's own code runs unchanged; only its sockets and its clock are fake.
 */
import { encode } from "@msgpack/msgpack";
import type { Address } from "../../engine/base/address.ts";
import { concatBytes } from "../../engine/base/bytes.ts";
import type { Outbox, StreamEnd, StreamId } from "../../engine/base/machine.ts";
import type { Random } from "../../engine/base/random.ts";
import type { Guest, GuestCommand, GuestEvent } from "../../engine/observe/client/guest/guest.ts";
import { encodeMessage } from "../../engine/protocol/wire/messageCodec.ts";
import type {
  IndirectPing,
  PacketMessage,
  PushPullNode,
  StreamMessage,
} from "../../engine/protocol/wire/messages.ts";
import { openPacket, sealPacket } from "../../engine/protocol/wire/packet.ts";
import { sealStream, StreamReader } from "../../engine/protocol/wire/stream.ts";

export interface FakeMember {
  readonly name: string;
  readonly address: Address;
  readonly tags?: Readonly<Record<string, string>>;
  readonly state?: PushPullNode["state"];
  readonly incarnation?: number;
  /** Where its datagrams come from, on a machine with several addresses; else its own address. */
  readonly speaksFrom?: Address;
}

/** A message that a guest has sent, decoded. */
export interface Uttered {
  readonly at: number;
  readonly to: Address;
  readonly over: "udp" | "tcp";
  readonly message: PacketMessage | StreamMessage;
}

const PLAIN = { label: "" };

/** Runs one guest against a network, in which every member lists `members` and gossips `gossip`. */
export class FakeNetwork implements Outbox<GuestEvent> {
  readonly uttered: Uttered[] = [];
  readonly events: GuestEvent[] = [];
  /** The bytes of all lists that were sent. */
  listBytes = 0;
  /** Names of members that no helper reaches. */
  readonly cutOff = new Set<string>();
  /** Pings over UDP are not answered any more. */
  isUdpBlocked = false;
  /** How a stream ends that is opened to an address without a member. */
  refusal: StreamEnd = "refused";
  /** Names of members that accept connections but never answer, as a stopped process does. */
  readonly frozen = new Set<string>();
  /** A TCP port that leads to a member. With `isOnlyWay`, no member is reached at its own address. */
  tunnel: { readonly at: Address; readonly to: Address; readonly isOnlyWay: boolean } | undefined;
  /** Called with each event and its virtual time. */
  onEvent: (at: number, event: GuestEvent) => void = () => undefined;
  private readonly pending: { at: number; deliver: () => void }[] = [];
  private readonly streams = new Map<StreamId, Address>();
  private readonly news: readonly Uint8Array[];
  private nextStream = 1;
  private now = 0;

  constructor(
    private readonly machine: Guest,
    private readonly members: readonly FakeMember[],
    gossip: readonly PacketMessage[],
    private readonly random: Random,
  ) {
    this.news = gossip.map((heard) => encodeMessage(heard as Parameters<typeof encodeMessage>[0]));
  }

  /** Steps until `untilMs` of virtual time. */
  run(untilMs: number): void {
    this.machine.step(this.now, { kind: "deadline" }, this);
    for (;;) {
      this.pending.sort((a, b) => a.at - b.at);
      const next = Math.min(this.machine.deadline, this.pending[0]?.at ?? Infinity);
      if (next > untilMs) return;
      this.now = Math.max(this.now, next);
      const due = this.pending[0];
      if (due !== undefined && due.at <= this.now) {
        this.pending.shift();
        due.deliver();
      } else this.machine.step(this.now, { kind: "deadline" }, this);
    }
  }

  command(command: GuestCommand): void {
    this.machine.step(this.now, { kind: "command", command }, this);
  }

  send(to: Address, payload: Uint8Array): void {
    const bytes = payload;
    const opened = openPacket(bytes, PLAIN);
    if (!opened.ok) throw new Error("the guest sent what cannot be read");
    for (const message of opened.value.messages) {
      this.uttered.push({ at: this.now, to, over: "udp", message });
      if (message.kind === "indirectPing") this.relay(to, message);
      const member = this.memberAt(to);
      if (message.kind !== "ping" || member === undefined || this.isUdpBlocked || this.isFrozen(to)) continue;
      const ack = encodeMessage({ kind: "ackResp", seqNo: message.seqNo, payload: new Uint8Array(0) });
      const reply = sealPacket([ack, ...this.news], { ...PLAIN, crc: false, compress: false });
      const from = member.speaksFrom ?? to;
      this.later(() => this.machine.step(this.now, { kind: "datagram", from, bytes: reply }, this));
    }
  }

  dial(to: Address): StreamId {
    const stream = this.nextStream++;
    this.streams.set(stream, to);
    this.later(() => {
      const input =
        this.memberAt(to) === undefined
          ? ({ kind: "streamClosed", stream, reason: this.refusal } as const)
          : ({ kind: "streamOpened", stream, peer: to, dialed: true } as const);
      this.machine.step(this.now, input, this);
    });
    return stream;
  }

  write(stream: StreamId, payload: Uint8Array): void {
    const bytes = payload;
    const to = this.streams.get(stream);
    const asked = new StreamReader({ ...PLAIN, dialed: false }).push(bytes);
    if (to === undefined || asked?.ok !== true) throw new Error("the guest wrote what cannot be read");
    this.uttered.push({ at: this.now, to, over: "tcp", message: asked.value });
    if (this.isFrozen(to)) return;
    if (asked.value.kind === "ping") {
      const { seqNo } = asked.value;
      const ack = { kind: "ackResp", seqNo, payload: new Uint8Array(0) } as const;
      const bytes = sealStream(ack, { ...PLAIN, dialed: false, compress: true });
      return this.later(() => this.machine.step(this.now, { kind: "streamData", stream, bytes }, this));
    }
    const state = {
      kind: "pushPull",
      join: false,
      nodes: this.members.map(node),
      userState: new Uint8Array(0),
    } as const;
    const reply = sealStream(state, { ...PLAIN, dialed: false, compress: true });
    this.listBytes += reply.length;
    this.later(() => this.machine.step(this.now, { kind: "streamData", stream, bytes: reply }, this));
  }

  close(stream: StreamId): void {
    this.streams.delete(stream);
  }

  event(event: GuestEvent): void {
    this.events.push(event);
    this.onEvent(this.now, event);
  }

  /** A helper answers with an ack, or with a nack for members in `cutOff`. */
  private relay(helper: Address, { seqNo, node }: IndirectPing): void {
    if (this.memberAt(helper) === undefined) return;
    const isCut = this.cutOff.has(node);
    const answer = encodeMessage(
      isCut ? { kind: "nackResp", seqNo } : { kind: "ackResp", seqNo, payload: new Uint8Array(0) },
    );
    const bytes = sealPacket([answer], { ...PLAIN, crc: false, compress: false });
    this.later(() => this.machine.step(this.now, { kind: "datagram", from: helper, bytes }, this));
  }

  private memberAt(asked: Address): FakeMember | undefined {
    const { tunnel } = this;
    const isTunnel = tunnel?.at.ip === asked.ip && tunnel.at.port === asked.port;
    if (tunnel?.isOnlyWay === true && !isTunnel) return undefined;
    const address = isTunnel ? tunnel.to : asked;
    return this.members.find(({ address: { ip, port } }) => ip === address.ip && port === address.port);
  }

  private isFrozen(address: Address): boolean {
    return this.frozen.has(this.memberAt(address)?.name ?? "");
  }

  private later(deliver: () => void): void {
    this.pending.push({ at: this.now + 1 + this.random.below(50), deliver });
  }
}

function node({ name, address, tags, state, incarnation }: FakeMember): PushPullNode {
  return {
    name,
    ip: address.ip,
    port: address.port,
    meta: tags === undefined ? new Uint8Array(0) : metaOf(tags),
    incarnation: incarnation ?? 1,
    state: state ?? "alive",
    versions: [1, 5, 2, 2, 5, 4],
  };
}

const metas = new WeakMap<object, Uint8Array>();

/** Tags as Serf puts them on the wire: `ff` and a msgpack map. */
function metaOf(tags: Readonly<Record<string, string>>): Uint8Array {
  const meta = metas.get(tags) ?? concatBytes([Uint8Array.of(0xff), encode(tags)]);
  metas.set(tags, meta);
  return meta;
}
