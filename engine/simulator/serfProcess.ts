/** A Serf member in a simulated world, as a process that can be killed and started again with its snapshot. */
import type { Address } from "../base/address.ts";
import { SeededRandom, type Random } from "../base/random.ts";
import type { SerfCommand, SerfEvent } from "../serf/events.ts";
import { SerfNode, type SerfOptions } from "../serf/node.ts";
import { readSnapshot } from "../serf/snapshot.ts";
import type { World } from "./world.ts";
import type { WorldNode } from "./worldNode.ts";

export type SerfWorld = World<SerfCommand, SerfEvent>;

export class SerfProcess {
  /** The text of its snapshot file. */
  readonly file = { text: "" };
  node: WorldNode<SerfCommand, SerfEvent>;
  machine: SerfNode;
  isRunning = true;
  private joins = 0;

  /** Starts it. Each start takes a seed from `seeds`. */
  constructor(
    private readonly world: SerfWorld,
    private readonly seeds: Random,
    private readonly options: Omit<SerfOptions, "random" | "snapshot"> & { readonly zone?: string },
  ) {
    this.machine = this.newMachine(false);
    this.node = world.add(options, this.machine);
  }

  /** Stops it without a goodbye. */
  kill(): void {
    if (this.isRunning) this.world.remove(this.node);
    this.isRunning = false;
  }

  restart(rejoinAfterLeave = false): void {
    this.kill();
    this.machine = this.newMachine(rejoinAfterLeave);
    this.node = this.world.add(this.options, this.machine);
    this.isRunning = true;
  }

  join(seed: Address): void {
    this.joins += 1;
    this.command({ kind: "join", join: this.joins, addresses: [seed] });
  }

  command(command: SerfCommand): void {
    if (this.isRunning) this.node.command(command);
  }

  /** The members that it lists as alive, itself included. */
  aliveNames(): string[] {
    return [...this.machine.members.all()].filter(({ status }) => status === "alive").map(({ name }) => name);
  }

  private newMachine(rejoinAfterLeave: boolean): SerfNode {
    const { file } = this;
    const snapshot = {
      state: readSnapshot(file.text, rejoinAfterLeave).state,
      sizeBytes: file.text.length,
      file: {
        append: (text: string) => void (file.text += text),
        replace: (text: string) => void (file.text = text),
      },
      rejoinAfterLeave,
    };
    return new SerfNode({ ...this.options, random: new SeededRandom(this.seeds.uint32()), snapshot });
  }
}
