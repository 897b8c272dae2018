/** A world of Serf members by name, all with one config. Each keeps the text of its snapshot. */
import { assert } from "../../../engine/base/assert.ts";
import { SeededRandom } from "../../../engine/base/random.ts";
import { serfAgent } from "../../../engine/protocol/serf/config.ts";
import { Network, PERFECT_LINK } from "../../../engine/simulate/world/network.ts";
import { SerfWorld, type SerfProcess } from "../../../engine/simulate/world/serfWorld.ts";
import { memberAddress } from "../../../engine/simulate/world/swimPool.ts";

/** 2027. */
const STARTED_MS = 1_800_000_000_000;

export class SerfPool {
  readonly world: SerfWorld;
  private readonly byName = new Map<string, SerfProcess>();

  constructor(
    seed: number,
    private readonly config = serfAgent(),
    link = PERFECT_LINK,
  ) {
    this.world = new SerfWorld(new Network(new SeededRandom(seed), link), STARTED_MS);
  }

  get members(): readonly SerfProcess[] {
    return [...this.byName.values()];
  }

  member(name: string): SerfProcess | undefined {
    return this.byName.get(name);
  }

  /** Adds a member that joins the first one or `through`, unless it is the first; `null`: one that begins a pool of its own. */
  add(name: string, through: SerfProcess | null = this.members[0] ?? null): SerfProcess {
    assert(!this.byName.has(name), `nobody else is called ${name}`);
    const address = memberAddress(this.byName.size);
    const member = this.world.start({ name, address, config: this.config, tags: [], keepsSnapshot: true });
    this.byName.set(name, member);
    if (through !== null) member.join(through.node.address);
    return member;
  }

  run(forMs: number, isDone?: () => boolean): void {
    this.world.runFor(forMs, isDone);
  }

  /** Whether every member sees every member alive. */
  get isComplete(): boolean {
    return this.members.every((member) => member.aliveNames().length === this.byName.size);
  }
}
