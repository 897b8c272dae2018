/**
 * Where the members of a cluster run: on sockets (`socketRuntime.ts`) or in virtual time (`virtualRuntime.ts`). Faults and
 * commands work the same on both.
 */
import type { Random } from "../base/random.ts";
import type { Instant } from "../base/time.ts";
import type { SerfCommand, SerfEvent } from "../serf/events.ts";
import type { SwimCodec } from "../swim/codec.ts";
import type { SerfNode } from "../serf/node.ts";
import type { WireListener } from "../host/overheard.ts";
import type { Network, NetworkEnd } from "../simulator/network.ts";

export interface Runtime {
  readonly now: Instant;
  /** The runtime's clock in ms since 1970. */
  readonly wallMs: number;
  /** Cuts and disturbances between agents, by name. On sockets, all of its links are perfect. */
  readonly network: Network;
  readonly random: Random;
  /** How members write and read their packets. */
  readonly codec: SwimCodec;
  /** Calls `action` once `ms` have passed; the returned function prevents it. */
  after(ms: number, action: () => void): () => void;
  /** Starts a node. `onEvent` hears its events; commands that it gives in return run after the step, never inside. */
  run(end: NetworkEnd, node: SerfNode, onEvent: (event: SerfEvent) => void): RunningNode;
}

/** A node on a runtime. */
export interface RunningNode {
  readonly node: SerfNode;
  /** Resolves when the node listens; rejects with the system's error when it cannot. */
  readonly ready: Promise<void>;
  /** Calls `action` once the node listens; at once in virtual time. */
  whenReady(action: () => void): void;
  command(command: SerfCommand): void;
  /** Pauses the node as SIGSTOP would, or resumes it; input waits meanwhile. */
  setPaused(isPaused: boolean): void;
  /** `rate`: seconds that pass on the node's clock in each second of the runtime. */
  setClockRate(rate: number): void;
  /** Listens to what the node sends and receives; undefined ends that. */
  listen(listener: WireListener | undefined): void;
  /** Stops the node and frees its sockets at once, without a goodbye. */
  stop(): void;
  readonly traffic: NodeTraffic;
}

/** Counts since the node started. */
export interface NodeTraffic {
  readonly packetsOut: number;
  readonly bytesOut: number;
  readonly packetsIn: number;
  readonly bytesIn: number;
  readonly streamsOut: number;
}
