/** The guest itself in a pool in virtual time: it asks as often, and of whom, as it does on sockets. */
import { parseIp, type Address } from "../../engine/base/address.ts";
import type { Input, Machine, Outbox } from "../../engine/base/machine.ts";
import { SeededRandom } from "../../engine/base/random.ts";
import type { Instant } from "../../engine/base/time.ts";
import { guestBudget } from "../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../engine/observe/client/guest/guestTransport.ts";
import { Guest, type GuestCommand, type GuestEvent } from "../../engine/observe/client/guest/guest.ts";
import { handleGuestEvent } from "../../engine/observe/client/guest/guestEvents.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import type { SerfCommand, SerfEvent } from "../../engine/protocol/serf/events.ts";
import { openPacket } from "../../engine/protocol/wire/packet.ts";
import { SerfWorld } from "../../engine/simulate/world/serfWorld.ts";
import type { World } from "../../engine/simulate/world/world.ts";
import type { PoolEvent } from "../../engine/view/pool/event.ts";
import type { FindingRow, PoolInfo } from "../../engine/view/pool/poolView.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  attach: "shadow",
  environment: "unknown",
  encrypted: false,
};
const ADDRESS = { ip: "192.0.2.1", port: 40_000 };

export class GuestInPool<Command = SerfCommand, Event = SerfEvent> {
  readonly observer: Observer;
  /** Called with each event of the view. */
  onEvent: (event: PoolEvent) => void = () => undefined;
  private readonly transport: GuestTransport;
  private readonly machine: Apart<Command, Event>;
  private answered = 0;

  /** Asks `seed` first, and then every member of the pool. */
  constructor(
    private readonly pool: { readonly world: World<Command, Event>; run(forMs: number): void },
    seed: { readonly node: { readonly address: Address } },
    random: number,
    intervalMs = 5_000,
    info: Partial<PoolInfo> = {},
  ) {
    this.observer = new Observer({ ...INFO, ...info });
    this.observer.contact.intervalMs = intervalMs;
    const all = parseIp(seed.node.address.ip.replace(/\..*/, ".0.0.0"));
    if (!all.ok) throw new Error(all.error);
    const security = { label: "" };
    this.transport = new GuestTransport(security, [seed.node.address], [{ base: all.value, prefixBits: 8 }]);
    const isWan = info.plane === "wan";
    const times = { pingTimeoutMs: isWan ? 4_000 : 800, streamTimeoutMs: 10_000, isWan };
    const options = { seed: seed.node.address, security, budget: guestBudget(intervalMs), ...times };
    const guest = new Guest(this.transport, options, new SeededRandom(random));
    this.machine = new Apart(guest, (event) => this.hear(event));
    this.observer.partition.onListWanted = (address) => this.machine.commands.push({ kind: "read", address });
    pool.world.add({ name: "guest", address: ADDRESS }, this.machine);
  }

  /** How many lists it has asked for, how many it got, and the bytes of the answers. */
  get reads(): { readonly asked: number; readonly answered: number; readonly bytes: number } {
    const asked = this.transport.traffic.streamsOut;
    return { asked, answered: this.answered, bytes: this.machine.streamBytes };
  }

  get datagramsSent(): number {
    return this.machine.datagrams.length;
  }

  get indirectPingsSent(): number {
    return this.machine.datagrams.filter((bytes) => {
      const opened = openPacket(bytes, { label: "" });
      return opened.ok && opened.value.messages.some(({ kind }) => kind === "indirectPing");
    }).length;
  }

  /** Lets the pool run on until a mix is shown with that certainty; ms since `fromMs`, Infinity after a minute. */
  alarmAfter(fromMs: number, certainty: FindingRow["certainty"]): number {
    while (this.nowMs < fromMs + 60_000) {
      if (this.findings.some((finding) => finding.certainty === certainty)) return this.nowMs - fromMs;
      this.pool.run(500);
    }
    return Infinity;
  }

  get findings(): readonly FindingRow[] {
    return this.observer.viewBuilder.get("findings");
  }

  get nowMs(): number {
    const { world } = this.pool;
    return world instanceof SerfWorld ? world.wallMs : world.now;
  }

  private hear(event: GuestEvent): void {
    if (event.kind === "stateRead") this.answered += 1;
    handleGuestEvent(this.observer, this.nowMs, event);
    for (const told of this.observer.viewBuilder.takeEvents()) this.onEvent(told);
  }
}

/** Lets a guest live in a world of Serf nodes, whose commands and events mean nothing to it. */
class Apart<Command, Event> implements Machine<Command, Event> {
  streamBytes = 0;
  readonly datagrams: Uint8Array[] = [];
  /** They reach the guest after its present step, as with sockets. */
  readonly commands: GuestCommand[] = [];

  constructor(
    private readonly guest: Machine<GuestCommand, GuestEvent>,
    private readonly hear: (event: GuestEvent) => void,
  ) {}

  get deadline(): Instant {
    return this.guest.deadline;
  }

  step(now: Instant, input: Input<Command>, out: Outbox<Event>): void {
    if (input.kind === "command") return;
    if (input.kind === "streamData") this.streamBytes += input.bytes.length;
    const own: Outbox<GuestEvent> = {
      send: (to, bytes) => {
        this.datagrams.push(bytes);
        out.send(to, bytes);
      },
      dial: (to) => out.dial(to),
      write: (stream, bytes) => out.write(stream, bytes),
      close: (stream) => out.close(stream),
      event: this.hear,
    };
    this.guest.step(now, input, own);
    for (const command of this.commands.splice(0)) this.guest.step(now, { kind: "command", command }, own);
  }
}
