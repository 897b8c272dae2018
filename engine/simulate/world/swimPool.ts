/** A pool of swim nodes in a world, all with one config and made from one seed. */
import type { Address } from "../../base/address.ts";
import { SeededRandom } from "../../base/random.ts";
import type { Instant } from "../../base/time.ts";
import type { SwimConfig } from "../../protocol/swim/config.ts";
import {
  OPEN_UPLINK,
  SILENT_DELEGATE,
  type SwimDelegate,
  type Uplink,
} from "../../protocol/swim/delegate.ts";
import type { SwimCommand, SwimEvent } from "../../protocol/swim/events.ts";
import { Identities } from "../../protocol/swim/identities.ts";
import { SwimNode } from "../../protocol/swim/node.ts";
import { Network, PERFECT_LINK, type NetworkLink } from "./network.ts";
import { SharedCodec } from "./sharedCodec.ts";
import { World } from "./world.ts";
import type { WorldNode } from "./worldNode.ts";

export interface PoolMember {
  readonly node: WorldNode<SwimCommand, SwimEvent>;
  readonly machine: SwimNode;
}

const PORT = 7946;

export class SwimPool {
  readonly world: World<SwimCommand, SwimEvent>;
  readonly members: PoolMember[] = [];
  private readonly random: SeededRandom;
  private readonly identities = new Identities();
  private readonly codec = new SharedCodec();

  constructor(
    private readonly config: SwimConfig,
    seed: number,
    link: NetworkLink = PERFECT_LINK,
    /** The layer above each member; by default there is none. */
    private readonly delegateOf: (name: string) => SwimDelegate = () => SILENT_DELEGATE,
  ) {
    this.random = new SeededRandom(seed);
    this.world = new World(new Network(this.random, link));
  }

  /** Adds a member that starts at time `at` and joins the member at index `through`, unless that is its own index. */
  add(name: string, at: Instant = this.world.now, through = 0): PoolMember {
    const member = this.prepare(name, at);
    const index = this.members.length - 1;
    if (index !== through) this.world.at(at, () => this.join(member, through));
    return member;
  }

  /** Makes the member join the member at index `through` now. */
  join({ node }: PoolMember, through: number): void {
    const join = this.members.findIndex((member) => member.node === node);
    node.command({ kind: "join", join, addresses: [memberAddress(through)] });
  }

  private prepare(name: string, at: Instant, zone = ""): PoolMember {
    const index = this.members.length;
    const address = memberAddress(index);
    const random = new SeededRandom(this.random.uint32());
    const uplink = new NodeUplink();
    const { config, identities, codec } = this;
    const delegate = this.delegateOf(name);
    const machine = new SwimNode({ name, address, config, random, identities, uplink, codec, delegate });
    const node = this.world.add({ name, address, zone }, machine, at);
    uplink.node = node;
    const member = { node, machine };
    this.members.push(member);
    return member;
  }

  /**
   * Adds members that know each other from the start, without a message: for pools too large to wait for. Their probes
   * start spread over one probe interval, as if they had joined one by one; with `spreadMs` 0 all at once.
   */
  addConverged(
    names: readonly string[],
    spreadMs = this.config.probeIntervalMs,
    zoneOf: (index: number) => string = () => "",
  ): void {
    const [first, ...others] = names.map((name, index) =>
      this.prepare(name, (spreadMs * index) / names.length, zoneOf(index)),
    );
    if (first === undefined) return;
    for (const { machine } of others) first.machine.introduce(machine);
    for (const { machine } of others) machine.adopt(first.machine);
  }

  /** Runs `forMs` from now. */
  run(forMs: number, isDone?: () => boolean): void {
    this.world.runFor(forMs, isDone);
  }

  choose(count: number): PoolMember[] {
    const left = [...this.members];
    const chosen: PoolMember[] = [];
    while (chosen.length < count) chosen.push(...left.splice(this.random.below(left.length), 1));
    return chosen;
  }
}

/**
 * Forwards to a `WorldNode`, which is created after its machine. This is a class because V8 is slow with getters in
 * object literals.
 */
class NodeUplink implements Uplink {
  node = OPEN_UPLINK;

  get isBlocked(): boolean {
    return this.node.isBlocked;
  }

  get hasBacklog(): boolean {
    return this.node.hasBacklog;
  }
}

/** The address of the member with this number. */
export function memberAddress(index: number): Address {
  return { ip: `10.${index >> 16}.${(index >> 8) & 0xff}.${index & 0xff}`, port: PORT };
}
