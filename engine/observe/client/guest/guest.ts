/**
 * Observes a pool without joining it. A sans-I/O machine that passes each input to one of its parts: the push/pulls
 * read the members' lists, the pings collect gossip, and the probes are those that the user asks for.
 *
 * Invariants: nothing received is ever forwarded, and a packet that answers none of our requests is dropped.
 */
import { formatAddress, type Address } from "../../../base/address.ts";
import { unreachable } from "../../../base/assert.ts";
import type { Input, Machine, Outbox } from "../../../base/machine.ts";
import type { Random } from "../../../base/random.ts";
import type { Secret } from "../../../base/secret.ts";
import { earliest, NEVER, type Instant } from "../../../base/time.ts";
import { openPacket } from "../../../protocol/wire/packet.ts";
import type { MemberProbe } from "../../../view/requests/poolProtocol.ts";
import { MemberPaces, ReadingAllowance } from "./budget.ts";
import { GuestContext, type GuestOptions } from "./guestContext.ts";
import { GuestPings, type PingEvent } from "./guestPings.ts";
import { GuestPushPulls, type PushPullEvent } from "./guestPushPulls.ts";
import type { GuestTransport } from "./guestTransport.ts";
import { Probes, type ProbeAnswered } from "./probes.ts";

export type GuestCommand =
  /** A probe that the user asked for; answered by `probed` with the same id. */
  | { readonly kind: "probe"; readonly probeId: number; readonly probe: MemberProbe }
  /** The host name that the user gave has a new address. */
  | { readonly kind: "seed"; readonly address: Address }
  /** The list of the member at this `ip:port` is needed soon. */
  | { readonly kind: "read"; readonly address: string }
  /** The keys that the key file has now. */
  | { readonly kind: "keys"; readonly keys: readonly Secret[] }
  /** Stops the guest permanently. */
  | { readonly kind: "stop" };

export type GuestEvent =
  | PushPullEvent
  | PingEvent
  | ProbeAnswered
  | { readonly kind: "keyAdded" }
  /** A packet that answers none of our requests: the sender takes us for a member, or is flooding us. */
  | { readonly kind: "unasked"; readonly from: string };

export class Guest implements Machine<GuestCommand, GuestEvent> {
  private readonly context: GuestContext;
  private readonly pings: GuestPings;
  private readonly pushPulls: GuestPushPulls;
  private readonly probes: Probes;
  private readonly allowance = new ReadingAllowance();
  private isStopped = false;

  constructor(transport: GuestTransport, options: GuestOptions, random: Random) {
    const paces = new MemberPaces(options.budget.pingIntervalMs);
    this.context = new GuestContext(transport, options, random);
    this.pings = new GuestPings(this.context, paces);
    this.pushPulls = new GuestPushPulls(this.context, this.pings);
    this.probes = new Probes(
      transport,
      options.security,
      paces,
      options.pingTimeoutMs,
      this.context.rounds,
      () => this.pings.nextSeqNo(),
    );
  }

  get deadline(): Instant {
    if (this.isStopped) return NEVER;
    return earliest(earliest(this.pushPulls.deadline, this.pings.deadline), this.probes.deadline);
  }

  step(now: Instant, input: Input<GuestCommand>, out: Outbox<GuestEvent>): void {
    if (this.isStopped) return;

    // A part ignores the streams that it didn't open.
    switch (input.kind) {
      case "datagram":
        if (!this.handlePacket(now, input.bytes, out))
          out.event({ kind: "unasked", from: formatAddress(input.from) });
        break;
      case "streamOpened":
        this.pushPulls.streamOpened(input.stream, out);
        this.probes.streamOpened(input.stream, out);
        break;
      case "streamData":
        this.pushPulls.streamData(now, input.stream, input.bytes, out);
        this.probes.streamData(now, input.stream, input.bytes, out);
        break;
      case "streamClosed":
        this.pushPulls.streamClosed(now, input.stream, input.reason, out);
        this.probes.streamClosed(input.stream, out);
        break;
      case "deadline":
        break;
      case "command":
        this.handleCommand(now, input.command, out);
        break;
    }

    this.due(now, out);
  }

  /**
   * Returns whether the packet answers a request of ours. Its sender's address isn't checked, because a machine may
   * have several or be behind NAT. Source: memberlist state.go, invokeAckHandler.
   */
  private handlePacket(now: Instant, bytes: Uint8Array, out: Outbox<GuestEvent>): boolean {
    // Opening every packet of a flood would block the thread.
    if (!this.allowance.take(now)) return false;

    const { options } = this.context;
    const opened = openPacket(bytes, options.security);
    const messages = opened.ok ? opened.value.messages : [];

    return (
      messages.some((message) => this.probes.handle(now, message, out)) ||
      this.pings.handle(now, messages, out)
    );
  }

  private handleCommand(now: Instant, command: GuestCommand, out: Outbox<GuestEvent>): void {
    const { options, rounds, transport } = this.context;
    switch (command.kind) {
      case "probe":
        return this.probes.ask(now, command.probeId, command.probe, out, options.via);
      case "seed":
        transport.addSeed(command.address);
        return rounds.begin(command.address);
      case "read":
        return this.context.reads.want(command.address);
      case "keys":
        return this.addKeys(command.keys, out);
      case "stop":
        this.isStopped = true;
        return this.pushPulls.closeAll(out);
      default:
        return unreachable(command);
    }
  }

  /** The next answer shows which of them the pool uses. */
  private addKeys(keys: readonly Secret[], out: Outbox<GuestEvent>): void {
    const { keyring } = this.context.options.security;
    const known = keyring?.all.length;
    for (const key of keys) keyring?.add(key);
    if (keyring?.all.length === known) return;

    this.context.reads.forgetKeyRefusals();
    out.event({ kind: "keyAdded" });
  }

  private due(now: Instant, out: Outbox<GuestEvent>): void {
    // This step's input may have been the command to stop.
    if (this.isStopped) return;

    // Timeouts come first, because they change which member is asked next.
    this.pushPulls.expire(now, out);
    this.pings.expire(now, out);

    this.pushPulls.startNext(now, out);

    // Probes share each member's rate limit with the pings, which would take every turn of a single member.
    this.probes.due(now, out);
    this.pings.sendNext(now, out);
  }
}
