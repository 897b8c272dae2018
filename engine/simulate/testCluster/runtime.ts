/**
 * What the members of a test cluster run on: sockets (`socketRuntime.ts`) or simulated time
 * (`world/serfWorld.ts`). Faults and commands work the same on both.
 */
import type { Address } from "../../base/address.ts";
import type { Random } from "../../base/random.ts";
import type { Instant } from "../../base/time.ts";
import type { SerfCommand, SerfEvent } from "../../protocol/serf/events.ts";
import type { SerfNode, SerfOptions } from "../../protocol/serf/node.ts";
import type { WireListener } from "../../protocol/wire/tracedMachine.ts";
import type { Network, NetworkEnd } from "../world/network.ts";
import type { NodeTraffic } from "../../protocol/wire/traffic.ts";

export interface Runtime {
  readonly now: Instant;
  /** The runtime's clock in ms since 1970. */
  readonly wallMs: number;
  /** Partitions and disturbances between agents, by name. On sockets, links add no latency or loss. */
  readonly network: Network;
  readonly random: Random;
  /** Calls `action` after `ms`, and returns a function that cancels it. */
  after(ms: number, action: () => void): () => void;
  start(options: NodeOptions): RunningNode;
}

export interface NodeOptions extends SerfOptions {
  /** The agent's name and zone, by which network faults select it. */
  readonly host: NetworkEnd;
  /** Where it listens, if not at the address that it advertises. */
  readonly bind?: Address | undefined;
  /** Commands given in this callback run after the node's current step, never inside it. */
  readonly onEvent: (event: SerfEvent) => void;
}

/** A node on a runtime. */
export interface RunningNode {
  readonly node: SerfNode;
  command(command: SerfCommand): void;
  /** Pauses the node as SIGSTOP would, or resumes it; input waits meanwhile. */
  setPaused(isPaused: boolean): void;
  /** `rate`: seconds that pass on the node's clock in each second of the runtime. */
  setClockRate(rate: number): void;
  /** Listens to what the node sends and receives; undefined ends that. */
  listen(listener: WireListener | undefined): void;
  /** Stops the node without leaving the pool, and frees its sockets. */
  stop(): void;
  readonly traffic: NodeTraffic;
}
