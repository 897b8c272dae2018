/**
 * One member of a gossip pool: memberlist without goroutines. Each input goes to the part that owns it. The
 * node starts with its first step; any input will do, usually `deadline`.
 */
import type { Address } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import type { Input, Machine, Outbox } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { Keyring } from "../wire/encryption.ts";
import type { Alive, PacketMessage, Ping, PushPullNode, ReplyTo } from "../wire/messages.ts";
import type { PacketSecurity } from "../wire/packet.ts";
import { Acks, Pings } from "./pings.ts";
import { Announcements } from "./announcements.ts";
import { Awareness } from "./awareness.ts";
import { TransmitLimitedQueue } from "./broadcasts.ts";
import { WIRE_CODEC, type EncodedMessage, type SwimCodec } from "./codec.ts";
import type { SwimConfig } from "./config.ts";
import { SILENT_DELEGATE, OPEN_UPLINK, type SwimDelegate, type Uplink } from "./delegate.ts";
import type { PacketProblem, SwimCommand, SwimEvent } from "./events.ts";
import { StateExchange, PushPulls } from "./pushPull.ts";
import { Gossip } from "./gossip.ts";
import { Handoff, Packets, userMessage, type PacketOutbox } from "./packets.ts";
import { Membership, type JoinGossip } from "./membership.ts";
import type { Identities } from "./identities.ts";
import { MemberTable, type SwimMember } from "./members.ts";
import { Prober } from "./probe.ts";
import { Server } from "./server.ts";
import { Streams } from "./streams.ts";

export interface SwimOptions {
  /** Unique in the pool. */
  readonly name: string;
  /** The address that others send to. */
  readonly address: Address;
  readonly config: SwimConfig;
  readonly random: Random;
  readonly delegate?: SwimDelegate;
  /** Encrypts with the first key, reads with any; may be changed while the node runs. */
  readonly keyring?: Keyring | undefined;
  /** "" for none; at most 255 bytes. */
  readonly label?: string | undefined;
  /** Shared by the nodes of one simulated pool; if absent, the node has its own. */
  readonly identities?: Identities | undefined;
  /** If absent, sending never blocks. */
  readonly uplink?: Uplink;
  /** Shared by the nodes of one simulated world; if absent, plain `wire`. */
  readonly codec?: SwimCodec;
  /** Shared by the nodes of a pool that is being created. */
  readonly joinGossip?: JoinGossip | undefined;
}

type Out = Outbox<SwimEvent>;

/** Protocol versions that we understand. Source: net.go, ProtocolVersionMin, ProtocolVersionMax. */
const PROTOCOL_MIN = 1;
const PROTOCOL_MAX = 5;
/** A step that comes this much too late, ms, shows that the process was stopped. */
const STOOD_STILL_MS = 3_000;

export class SwimNode implements Machine<SwimCommand, SwimEvent> {
  readonly name: string;
  /** When to step the node next; a new node wants its first step at once. */
  deadline: Instant = -Infinity;
  private readonly config: SwimConfig;
  private readonly delegate: SwimDelegate;
  private readonly security: PacketSecurity;
  private readonly self: ReplyTo;
  private readonly uplink: Uplink;
  private readonly codec: SwimCodec;
  private readonly table: MemberTable;
  private readonly acks = new Acks();
  private readonly membership: Membership;
  private readonly packets: Packets;
  private readonly streams: Streams;
  private readonly pings: Pings;
  private readonly prober: Prober;
  private readonly gossip: Gossip;
  private readonly pushPulls: PushPulls;
  private readonly announcements: Announcements;
  private readonly handoff: Handoff;
  private life: "unborn" | "running" | "stopped" = "unborn";

  constructor(private readonly options: SwimOptions) {
    const { name, address, config, random, keyring, label = "", uplink = OPEN_UPLINK } = options;
    const { codec = WIRE_CODEC, joinGossip } = options;
    const delegate = options.delegate ?? SILENT_DELEGATE;

    this.name = name;
    this.config = config;
    this.delegate = delegate;
    this.uplink = uplink;
    this.codec = codec;
    this.self = { ...address, node: name };
    this.security = { label, keyring, verifyIncoming: config.gossipVerifyIncoming };

    const table = new MemberTable(options.identities);
    const awareness = new Awareness(config.awarenessMaxMultiplier);
    const broadcasts = new TransmitLimitedQueue<EncodedMessage>(config.retransmitMult, table);
    const parts = { delegate, broadcasts, awareness, random, codec, joinGossip };
    const membership = new Membership(name, table, config, parts);
    const packets = new Packets(config, table, broadcasts, delegate, this.security, codec);
    const exchange = new StateExchange(name, address.port, config, membership, delegate);
    const server = new Server(name, config.onlyObserves, exchange, delegate, (stream, message, out) =>
      this.streams.write(stream, message, out),
    );

    this.table = table;
    this.membership = membership;
    this.packets = packets;

    this.streams = new Streams(config, this.security, server, codec);
    this.pings = new Pings(this.self, config, this.acks, packets);
    this.gossip = new Gossip(name, config, table, packets, random, uplink);
    this.pushPulls = new PushPulls(name, config, table, exchange, this.streams, random, uplink);
    this.announcements = new Announcements(membership, name);
    this.handoff = new Handoff(config, membership, delegate, address.port);
    this.prober = new Prober(this.self, config, {
      membership,
      awareness,
      acks: this.acks,
      packets,
      streams: this.streams,
      delegate,
      random,
      uplink,
    });
  }

  step(now: Instant, input: Input<SwimCommand>, out: Out): void {
    if (this.life === "stopped") return;
    if (this.life === "unborn") this.begin(now, out);
    else if (this.config.onlyObserves && now - this.deadline > STOOD_STILL_MS) this.membership.resume(now);

    switch (input.kind) {
      case "datagram":
        this.handlePacket(now, input.from, input.bytes, out);
        break;
      case "streamOpened":
        this.streams.opened(now, input.stream, input.peer, input.dialed, out);
        break;
      case "streamData":
        this.streams.data(now, input.stream, input.bytes, out);
        break;
      case "streamClosed":
        this.streams.closed(now, input.stream, input.reason, out);
        break;
      case "deadline":
        break;
      case "command":
        this.handleCommand(now, input.command, out);
        break;
      default:
        return unreachable(input);
    }

    this.wake(now, out);
  }

  /** Members in the table, including the dead and left that are not yet removed: the n of all formulas. */
  get memberCount(): number {
    return this.table.size;
  }

  /** How many members we suspect. */
  get suspectCount(): number {
    return this.membership.suspectCount;
  }

  /** Whether another node that shares our identities has the same members in the same states. */
  agreesWith(other: SwimNode): boolean {
    return this.table.agreesWith(other.table);
  }

  /** Whether this is an observer whose process has stood still, so that what it hears may be old. */
  hasJustResumed(now: Instant): boolean {
    return now < this.membership.quietUntil;
  }

  get hasLeft(): boolean {
    return this.membership.hasLeft;
  }

  /** One member, ourselves included. */
  member(name: string): SwimMember | undefined {
    const id = this.table.find(name);
    return id < 0 ? undefined : this.table.member(id);
  }

  /** All members of the table in no particular order; the dead and left too. */
  *members(): IterableIterator<SwimMember> {
    for (const id of this.table.ids()) yield this.table.member(id);
  }

  /** The same as a push/pull lists them. */
  rows(): PushPullNode[] {
    return this.table.rows();
  }

  /**
   * Sends a message of the layer above in a packet of its own. Changes no state, so a delegate may call it
   * from inside its callbacks. Source: memberlist.go, SendToAddress.
   */
  sendUser(address: Address, payload: Uint8Array, out: PacketOutbox): void {
    this.packets.sendParts({ address, versions: undefined }, [userMessage(payload)], out);
  }

  /** Makes this node know another one, as if it had joined long ago; for simulations that start converged. */
  introduce(other: SwimNode): void {
    for (const node of [this as SwimNode, other]) {
      if (this.table.find(node.name) >= 0) continue;
      if (node === this) this.membership.nextIncarnation();
      const { ip, port, meta, versions } = node.ownAlive(1);
      const address = { ip, port };
      const id = this.table.insert({ name: node.name, address, meta, versions }, this.options.random, 0);
      this.table.setState(id, "alive", 0);
      this.table.setIncarnation(id, 1);
    }
  }

  /**
   * Copies the table of another node, which must share our identities; for simulations that start converged.
   */
  adopt(other: SwimNode): void {
    this.table.copyFrom(other.table, this.options.random);
    this.membership.nextIncarnation();
  }

  private begin(now: Instant, out: Out): void {
    this.life = "running";

    // In a simulation that starts converged, the pool knows us already.
    if (this.table.size === 0) this.announce(now, out);
    this.prober.start(now);
    this.gossip.start(now);
    this.pushPulls.start(now);
  }

  /** Announces this node's current identity to the pool. */
  private announce(now: Instant, out: Out, onFinished?: () => void): void {
    const alive = this.ownAlive(this.membership.nextIncarnation());
    this.membership.announce(now, alive, out, onFinished);
  }

  private ownAlive(incarnation: number): Alive {
    const [dMin, dMax, dCur] = this.config.delegateVersions;
    const { ip, port } = this.self;
    const meta = this.announcements.checkedMeta(this.delegate);
    const { protocolVersion } = this.config;
    const versions = [PROTOCOL_MIN, PROTOCOL_MAX, protocolVersion, dMin, dMax, dCur] as const;
    return { kind: "alive", incarnation, node: this.name, ip, port, meta, versions };
  }

  private handleCommand(now: Instant, command: SwimCommand, out: Out): void {
    switch (command.kind) {
      case "join":
        return this.pushPulls.join(now, command.join, command.addresses, command.lookFirst ?? false, out);
      case "leave":
        return this.announcements.leave(now, command.timeoutMs, out);
      case "updateNode":
        return this.announcements.update(now, command.timeoutMs, out, (done) =>
          this.announce(now, out, done),
        );
      case "ping":
        return this.pings.ping(now, command.name, command.address, out);
      case "shutdown":
        this.life = "stopped";
        return this.streams.closeAll(out);
      default:
        return unreachable(command);
    }
  }

  /** Runs every part that is due, then sets `deadline` to the next one. */
  private wake(now: Instant, out: Out): void {
    for (;;) {
      // This step's input may have been the shutdown.
      if (this.life !== "running") {
        this.deadline = NEVER;
        return;
      }

      this.gossip.rest(now);
      this.deadline = this.nextDeadline();
      if (this.deadline > now) return;

      // Gossip goes first, so that it sends only what was known before.
      if (this.gossip.deadline <= now) this.gossip.due(now, out);
      if (this.prober.deadline <= now) this.prober.due(now, out);
      if (this.pings.deadline <= now) this.pings.due(now, out);
      if (this.membership.deadline <= now) this.membership.due(now, out);
      if (this.pushPulls.deadline <= now) this.pushPulls.due(now, out);
      if (this.streams.deadline <= now) this.streams.due(now, out);
      if (this.announcements.deadline <= now) this.announcements.due(now, out);
    }
  }

  /** Names each part, as `wake` does, because V8 cannot inline a loop over seven classes. */
  private nextDeadline(): Instant {
    return Math.min(
      this.gossip.deadline,
      this.prober.deadline,
      this.pings.deadline,
      this.membership.deadline,
      this.pushPulls.deadline,
      this.streams.deadline,
      this.announcements.deadline,
    );
  }

  private handlePacket(now: Instant, from: Address, bytes: Uint8Array, out: Out): void {
    const opened = this.codec.open(bytes, this.security);
    if (!opened.ok) return out.event({ kind: "packetDropped", from, reason: opened.error });

    // A damaged part doesn't spoil the others.
    const { received, problems, missingParts } = opened.value;
    for (const reason of problems) out.event({ kind: "packetDropped", from, reason });
    if (missingParts > 0) {
      const reason = { kind: "truncatedCompound", message: `${missingParts} parts are cut off` } as const;
      out.event({ kind: "packetDropped", from, reason });
    }

    // A repeat changes no belief. But while messages wait it takes room in their queue, so then it isn't skipped.
    const { hasBacklog } = this.uplink;
    const { duplicates } = this.membership;
    const isIdle = this.handoff.size === 0 && !hasBacklog;
    for (const { message, number } of received) {
      if (!isIdle || duplicates?.has(number) !== true) this.handleMessage(now, from, message, number, out);
    }

    this.handoff.handleWaiting(now, hasBacklog, out);
  }

  /** Serves pings and acks at once; gossip waits until the whole packet is read. */
  private handleMessage(now: Instant, from: Address, message: PacketMessage, number: number, out: Out): void {
    switch (message.kind) {
      case "ping":
        return this.answer(message, from, out);
      case "indirectPing":
        return this.pings.relay(now, message, from, out);
      case "ackResp":
        return this.acks.acked(now, message.seqNo, message.payload, out);
      case "nackResp":
        return this.acks.nacked(message.seqNo);
      case "alive":
      case "suspect":
      case "dead":
      case "user":
        return this.handoff.enqueue(from, message, number, out);
      default:
        return unreachable(message);
    }
  }

  private answer({ seqNo, node, source }: Ping, from: Address, out: Out): void {
    // The ping may be for a member that had this address before. Our ack would keep that one alive.
    if (node !== "" && node !== this.name) {
      const reason: PacketProblem = { kind: "unexpectedNode", message: `a ping for ${node}` };
      return out.event({ kind: "packetDropped", from, reason });
    }

    const ack = { kind: "ackResp", seqNo, payload: this.delegate.ackPayload() } as const;
    this.packets.sendWithBroadcasts(source ?? from, ack, out);
  }
}
