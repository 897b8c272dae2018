/**
 * A test cluster as plain data: its specification, the faults and commands that it accepts, and its status. A test
 * cluster runs on this machine, so that users can inject a fault, such as
 * `{ kind: "kill", targets: ["dc1-server-2"] }`, and watch the effect. Its members are "built in" (Lanekeeper's own
 * implementation of gossip) or "real" (`consul` processes).
 *
 * `engine/simulate/testCluster` runs it. The command line, the worker and the extension share these types, which are
 * structured-clone safe.
 */
import type { Message } from "../../base/message.ts";
import type { MemberProbe, ProbeAnswer, WorkerReply } from "../requests/poolProtocol.ts";
import type { WireAnswer, WireRequest } from "../requests/wireMessages.ts";
import type { RealAgents } from "../pool/testClusterInfo.ts";

export interface DatacenterSpec {
  readonly name: string;
  readonly servers: number;
  readonly clients: number;
  /** Makes this a plain Serf cluster. Consul admits Serf agents to a LAN pool, but refuses other datacenters. */
  readonly product?: "serf";
}

/**
 * A Serf cluster to practice merging pools with. Two Consul datacenters won't do, because they refuse each other's
 * members.
 */
export const SERF_CLUSTER = { name: "cache", servers: 0, clients: 3, product: "serf" } as const;

/** The datacenters of real agents, unless the user asks for others. */
export const REAL_DATACENTERS = ["dc1", "dc2"].map((name) => ({ name, servers: 3, clients: 1 }));

export interface ClusterSpec {
  readonly name: string;
  /** Consul: one LAN pool per datacenter, and one WAN pool of all servers. Serf: one pool per datacenter. */
  readonly product: "consul" | "serf";
  readonly datacenters: readonly DatacenterSpec[];
  /**
   * `sockets`: built-in members on loopback. `simulated`: the same in virtual time. `real`: processes of the user's
   * `consul`.
   */
  readonly runs: "sockets" | "simulated" | "real";
  /** Seed of all random numbers in virtual time. */
  readonly seed: number;
  readonly isEncrypted: boolean;
  /** memberlist label, "" for none. */
  readonly label: string;
  /** Where members listen; inside 127.0.0.0/8. */
  readonly addressRange: string;
  /** Set to hide who suspects a member. That mimics watching a real pool from outside, where the accuser is seldom heard. */
  readonly hidesAccusers?: true;
}

/** Names of members and datacenters; `all` means every member. */
export type FaultTargets = readonly string[];

/** The packets that a network fault affects: those from `from` to `to`, and back unless it is one-way. */
export interface Between {
  readonly from: FaultTargets;
  readonly to: FaultTargets;
  readonly isOneWay: boolean;
}

export interface OnMembers {
  readonly targets: FaultTargets;
}

/** A fault that can be injected into a cluster. Probabilities are from 0 to 1. */
export type Fault =
  /** Stopped at once, without notice; undone by a restart. */
  | ({ readonly kind: "kill" } & OnMembers)
  /** Stopped as by SIGSTOP: incoming packets are queued. */
  | ({ readonly kind: "pause" } & OnMembers)
  /** Starved of CPU: alternately stopped and running. */
  | ({ readonly kind: "slow"; readonly stoppedMs: number; readonly runningMs: number } & OnMembers)
  /** Its clock runs slow: only `rate` (less than 1) seconds pass for it in each second. */
  | ({ readonly kind: "clockSlow"; readonly rate: number } & OnMembers)
  /** Leaves gracefully; undone by rejoining. */
  | ({ readonly kind: "leave" } & OnMembers)
  /** So many servers of each target datacenter are killed that the rest can't elect a leader. Real agents only. */
  | ({ readonly kind: "loseQuorum" } & OnMembers)
  /** Restarted with a gossip key that nobody else has. */
  | ({ readonly kind: "wrongKey" } & OnMembers)
  /** An unknown member joins the LAN pool of each target. */
  | ({ readonly kind: "rogueJoin" } & OnMembers)
  /** Receives no UDP, from members or anybody else. */
  | ({ readonly kind: "blockUdp" } & OnMembers)
  /** Accepts no TCP connections, but can open them. */
  | ({ readonly kind: "blockTcp" } & OnMembers)
  /** UDP packets of more than `bytesMax` bytes to and from it are dropped. */
  | ({ readonly kind: "dropLarge"; readonly bytesMax: number } & OnMembers)
  /** Crashes and restarts, over and over. */
  | ({ readonly kind: "flap"; readonly stoppedMs: number; readonly runningMs: number } & OnMembers)
  /** Restarted at another address, while it still advertises the old one. */
  | ({ readonly kind: "wrongAddress" } & OnMembers)
  /** A second agent joins under its name. */
  | ({ readonly kind: "duplicateName" } & OnMembers)
  /** The targets' LAN pools restart, and the targets join only each other. That gives two pools that should be one. */
  | ({ readonly kind: "separate" } & OnMembers)
  | ({ readonly kind: "partition" } & Between)
  | ({ readonly kind: "loss"; readonly probability: number } & Between)
  | ({ readonly kind: "delay"; readonly delayMs: number; readonly jitterMs: number } & Between)
  | ({ readonly kind: "duplicate"; readonly probability: number } & Between)
  /** Held back by `byMs`, so that later packets overtake it. */
  | ({ readonly kind: "reorder"; readonly probability: number; readonly byMs: number } & Between);

export type FaultKind = Fault["kind"];

/** The faults that stop a member until it is brought back. They work on both built-in and real members. */
export const STOP_KINDS = ["kill", "pause", "leave"] as const;
export type StopFault = Extract<Fault, { kind: (typeof STOP_KINDS)[number] }>;

export function isStopFault(fault: Fault): fault is StopFault {
  return STOP_KINDS.some((kind) => kind === fault.kind);
}

/** Default times that a member spends stopped and running. A flapping member stays down long enough to fail. */
export const USUAL_TURNS = {
  slow: { stoppedMs: 3_000, runningMs: 500 },
  flap: { stoppedMs: 15_000, runningMs: 10_000 },
} as const;

/** A fault and how long it lasts; without `forMs` until it is undone. */
export interface FaultRequest {
  readonly fault: Fault;
  readonly forMs?: number;
}

/** A fault that is active now. */
export interface ActiveFault {
  readonly id: number;
  readonly text: string;
  /** What the user should see now. */
  readonly expected: string;
  /** ms since 1970, of the cluster's clock. */
  readonly sinceMs: number;
  readonly untilMs: number | undefined;
}

export interface AgentStatus {
  readonly name: string;
  readonly datacenter: string;
  readonly product: ClusterSpec["product"];
  readonly role: "server" | "client" | "rogue";
  readonly state: "running" | "paused" | "killed" | "left";
  /** `ip:port` in its LAN pool. */
  readonly address: string;
}

/** One gossip pool of a cluster. */
export interface ClusterPoolStatus {
  /** Such as `lan/dc1` or `wan`. */
  readonly key: string;
  readonly name: string;
}

/** The progress of a guided scenario: a scripted lesson that injects faults step by step, and explains their effects. */
export interface ScenarioStatus {
  readonly id: string;
  readonly title: string;
  readonly step: number;
  readonly steps: number;
  /** The description of the current step. */
  readonly words: string;
  /** Undefined while the scenario is running. */
  readonly verdict: { readonly isPassed: boolean; readonly words: string } | undefined;
}

export interface ClusterStatus {
  readonly name: string;
  readonly runs: ClusterSpec["runs"];
  readonly state: "starting" | "running" | "paused" | "stopped";
  /** The speed that was asked for, in virtual seconds per second; 1 on sockets. */
  readonly speed: number;
  /** The speed that this machine has recently reached, to two digits. */
  readonly reachedSpeed: number;
  readonly agents: readonly AgentStatus[];
  readonly pools: readonly ClusterPoolStatus[];
  readonly faults: readonly ActiveFault[];
  readonly scenario: ScenarioStatus | undefined;
  /** Remarks for the user, such as that this machine has only one loopback address. */
  readonly notes: readonly string[];
  /** Absent if the members are built in. */
  readonly real?: RealAgents;
}

/** A command to a running cluster; each is answered by a `ClusterAnswer`. */
export type ClusterCommand =
  | { readonly kind: "status" }
  | { readonly kind: "fault"; readonly request: FaultRequest }
  | { readonly kind: "undo"; readonly id: number }
  | { readonly kind: "clearFaults" }
  /** Starts the stopped ones among these members, and lets the paused ones go on. */
  | { readonly kind: "start"; readonly targets: FaultTargets }
  /** Starts members again, whether they run or were stopped. */
  | { readonly kind: "restart"; readonly targets: FaultTargets }
  /** Pauses or resumes the cluster's clock. Like the five commands below, it works only in virtual time. */
  | { readonly kind: "pause"; readonly isPaused: boolean }
  /** Advances the clock by one protocol period. */
  | { readonly kind: "step" }
  | { readonly kind: "speed"; readonly speed: number }
  /**
   * Runs as fast as possible until a member is suspect, until every member that is gone has failed
   * everywhere, or until all members agree.
   */
  | { readonly kind: "runUntil"; readonly what: "suspect" | "failed" | "converged" }
  /** Plays the rest of a guided scenario's current step as fast as possible. */
  | { readonly kind: "nextStep" }
  /** Stops running as fast as possible. */
  | { readonly kind: "cancel" }
  /** Plays the next suspicion of this member slowly. */
  | { readonly kind: "slowMotion"; readonly agent: string }
  /** What one member believes about all others of its LAN pool. */
  | { readonly kind: "table"; readonly agent: string }
  /** Joins one member over the LAN to a member of any pool, which can merge pools. It can't be undone. */
  | { readonly kind: "join"; readonly agent: string; readonly through: string }
  /** Adds `SERF_CLUSTER` to a cluster that has no pool to merge with, and joins it through this member. */
  | { readonly kind: "joinNewCluster"; readonly through: string }
  /** What `force-leave` does on that agent, in its LAN pool. */
  | {
      readonly kind: "forceLeave";
      readonly agent: string;
      readonly members: readonly string[];
      readonly prune: boolean;
    }
  /** The command lines with which a real agent joins. */
  | { readonly kind: "attachAgent"; readonly datacenter: string }
  | { readonly kind: "stop" };

export type ClusterAnswer =
  | { readonly isDone: true; readonly text: string; readonly status: ClusterStatus }
  | { readonly isDone: false; readonly text: string };

export type ClusterWorkerCommand =
  /** Starts the cluster. With a guided `scenario`, starts the scenario's cluster and then plays it. */
  | {
      readonly kind: "start";
      readonly spec: ClusterSpec;
      readonly scenario: string | undefined;
      readonly consulPath?: string | undefined;
    }
  /** Asks for a whole snapshot of a pool. */
  | { readonly kind: "snapshot"; readonly pool: string }
  /** Stops the cluster; the thread ends by itself. */
  | { readonly kind: "stop" };

/**
 * Requests from the extension to a cluster's worker. Each resolves to undefined if the cluster or the pool isn't
 * running.
 */
export interface ClusterQuestions {
  execute(command: ClusterCommand): Promise<ClusterAnswer | undefined>;
  /** A member of the cluster pings another one. */
  probe(pool: string, probe: MemberProbe): Promise<ProbeAnswer | undefined>;
  wireMessages(pool: string, request: WireRequest): Promise<WireAnswer | undefined>;
}

export type ClusterWorkerReply =
  /** The cluster did not start, and why. */
  | { readonly kind: "failed"; readonly reason: string }
  | { readonly kind: "status"; readonly status: ClusterStatus }
  | { readonly kind: "pool"; readonly pool: string; readonly reply: WorkerReply };

/** A guided scenario, for a list to choose from. */
export interface ScenarioChoice {
  readonly id: string;
  readonly title: Message;
  readonly teaches: Message;
  /** The ids of the lint rules that find the configs which cause this scenario. */
  readonly rules: readonly string[];
}

/** The real agents that are neither stopped nor paused; undefined if there are none. */
export function runningAgents({ real, agents }: ClusterStatus): RealAgents | undefined {
  const names = agents.filter(({ state }) => state === "running").map(({ name }) => name);
  if (real === undefined || names.length === 0) return undefined;
  return { ...real, agents: real.agents.filter(({ name }) => names.includes(name)) };
}
