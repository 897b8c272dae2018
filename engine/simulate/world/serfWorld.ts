/** Serf members in virtual time, each a process in a world. Test clusters, rehearsals and tests all run them like this. */
import type { Address } from "../../base/address.ts";
import { SeededRandom, type Random } from "../../base/random.ts";
import type { SerfCommand, SerfEvent } from "../../protocol/serf/events.ts";
import { SerfNode, type SerfOptions } from "../../protocol/serf/node.ts";
import { snapshotIn } from "../../protocol/serf/snapshot.ts";
import { Identities } from "../../protocol/swim/identities.ts";
import type { NodeTraffic } from "../../protocol/wire/traffic.ts";
import { TracedMachine, type WireListener } from "../../protocol/wire/tracedMachine.ts";
import type { Network, NetworkEnd } from "./network.ts";
import { Pausable } from "./pausable.ts";
import { SharedCodec } from "./sharedCodec.ts";
import { World } from "./world.ts";
import type { WorldNode } from "./worldNode.ts";

/** By default a member has the codec and the identities of its world. */
export interface ProcessOptions extends Omit<SerfOptions, "random"> {
  /** By default each start takes a seed from the world. */
  readonly random?: Random;
  /** Its name and zone on the network; by default its own name, without a zone. */
  readonly host?: NetworkEnd;
  /** Where it listens, if not at the address that it advertises. */
  readonly bind?: Address | undefined;
  /** Whether it writes a snapshot, which it finds again after a restart. */
  readonly keepsSnapshot?: boolean;
  readonly onEvent?: (event: SerfEvent) => void;
}

export class SerfWorld extends World<SerfCommand, SerfEvent> {
  readonly shared = { codec: new SharedCodec(), identities: new Identities() };

  constructor(
    network: Network,
    /** The first time on the clock, ms since 1970. */
    private readonly startedMs = 0,
    /** Members begin at some moment within this time after their start, as if they had come one by one. */
    readonly spreadMs = 0,
  ) {
    super(network);
  }

  get random(): Random {
    return this.network.random;
  }

  get wallMs(): number {
    return this.startedMs + this.now;
  }

  start(options: ProcessOptions): SerfProcess {
    return new SerfProcess(this, options);
  }
}

/** The state of a process from one start to its stop. */
interface ProcessRun {
  readonly node: SerfNode;
  readonly pausable: Pausable<SerfCommand, SerfEvent>;
  readonly wire: TracedMachine<SerfCommand, SerfEvent>;
  readonly worldNode: WorldNode<SerfCommand, SerfEvent>;
}

export class SerfProcess {
  /** The text of its snapshot file. */
  readonly file = { text: "" };
  private life: ProcessRun;
  private joins = 0;

  constructor(
    private readonly world: SerfWorld,
    private readonly options: ProcessOptions,
  ) {
    this.life = this.begin(false);
  }

  get node(): SerfNode {
    return this.life.node;
  }

  get worldNode(): WorldNode<SerfCommand, SerfEvent> {
    return this.life.worldNode;
  }

  get isRunning(): boolean {
    return this.worldNode.isRunning;
  }

  get traffic(): NodeTraffic {
    return this.worldNode.traffic;
  }

  /** The members that it lists as alive, itself included. */
  aliveNames(): string[] {
    return [...this.node.members.all()].filter(({ status }) => status === "alive").map(({ name }) => name);
  }

  /** Queues the command for the current instant, because the machine may be in the middle of a step. */
  command(command: SerfCommand): void {
    const { worldNode } = this;
    this.world.at(this.world.now, () => worldNode.command(command));
  }

  join(seed: Address, ignoreOld = false): void {
    this.joins += 1;
    this.command({ kind: "join", join: this.joins, addresses: [seed], ignoreOld });
  }

  setPaused(isPaused: boolean): void {
    this.life.pausable.setPaused(isPaused);
    this.worldNode.wakeAt(this.world.now);
  }

  setClockRate(rate: number): void {
    this.life.pausable.setRate(this.world.now, rate);
    this.worldNode.wakeAt(this.world.now);
  }

  listen(listener: WireListener | undefined): void {
    this.life.wire.listen(listener);
  }

  /** Stops the process without leaving the pool, and frees its address. */
  stop(): void {
    this.world.remove(this.worldNode);
  }

  restart(rejoinAfterLeave = false): void {
    this.stop();
    this.life = this.begin(rejoinAfterLeave);
  }

  private begin(rejoinAfterLeave: boolean): ProcessRun {
    const { world, options } = this;
    const { name, zone } = options.host ?? { name: options.name, zone: "" };
    const node = new SerfNode({
      ...world.shared,
      ...options,
      ...(options.keepsSnapshot === true ? { snapshot: snapshotIn(this.file, rejoinAfterLeave) } : {}),
      random: options.random ?? new SeededRandom(world.random.uint32()),
    });
    const pausable = new Pausable(node);
    const wire = new TracedMachine(pausable);
    const at = world.spreadMs === 0 ? world.now : world.now + world.spreadMs * world.random.float();
    const worldNode = world.add({ name, zone, address: options.bind ?? options.address }, wire, at);
    worldNode.onEvent = options.onEvent;
    return { node, pausable, wire, worldNode };
  }
}
