/**
 * Serf's knobs under upstream's names (a duration ends in `Ms`), with the defaults of the library, of the
 * `serf` agent, of Consul's two pools, and of Nomad's servers. Source: serf config.go DefaultConfig;
 * cmd/serf/command/agent/config.go; consul agent/consul/config.go, lib/serf.
 */
import { lan, type SwimConfig, wan } from "../swim/config.ts";
import type { Tags } from "./tags.ts";

export interface SerfConfig {
  /** Failure detection and gossip below Serf. Its `delegateVersions` are set from `protocolVersion`. */
  readonly swim: SwimConfig;
  /** Which Serf protocol is spoken, 2 to 5. Source: serf.go, ProtocolVersionMin and Max. */
  readonly protocolVersion: 2 | 3 | 4 | 5;
  /** How long we wait until a broadcast has been sent its full number of times. */
  readonly broadcastTimeoutMs: number;
  /** How long a member keeps running after announcing its leave, so that the announcement can spread. */
  readonly leavePropagateDelayMs: number;
  readonly reapIntervalMs: number;
  /** How long an intent about an unknown member is kept. */
  readonly recentIntentTimeoutMs: number;
  readonly reconnectIntervalMs: number;
  /** How long a failed member is remembered, and tried again. */
  readonly reconnectTimeoutMs: number;
  /** How long a member that left is remembered. */
  readonly tombstoneTimeoutMs: number;
  /** Lets a member's tags change how long it is remembered, as in Consul (`products/reconnectTimeout.ts`). */
  readonly timeoutOverride: ((tags: Tags, timeoutMs: number) => number) | undefined;
  readonly queueCheckIntervalMs: number;
  /**
   * The most messages that one queue may hold. If `minQueueDepth` is set, the limit is twice the members, but
   * at least that.
   */
  readonly maxQueueDepth: number;
  readonly minQueueDepth: number;
  /** Default timeout of a query: this many gossip intervals for each digit of the number of members. */
  readonly queryTimeoutMult: number;
  readonly queryResponseSizeLimit: number;
  readonly querySizeLimit: number;
  /** Whether the pool votes when another address claims our name; if we lose, we stop. */
  readonly enableNameConflictResolution: boolean;
  readonly disableCoordinates: boolean;
}

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;

/** The configuration of the `serf` agent. */
export function serfAgent(overrides: Partial<SerfConfig> = {}): SerfConfig {
  return { ...DEFAULT, ...overrides };
}

/**
 * Consul's LAN pool of one datacenter, as a client is configured. Servers turn name conflict resolution off
 * in both pools. Source: consul agent/consul/server_serf.go, client_serf.go.
 */
export function consulLan({ swim = lan(), ...overrides }: Partial<SerfConfig> = {}): SerfConfig {
  return { ...CONSUL, ...overrides, swim: { ...swim, deadNodeReclaimTimeMs: RECLAIM_MS } };
}

/** Consul's WAN pool. Its agents gossip to 3 members a round, not to memberlist's 4. */
export function consulWan({
  swim = wan({ gossipNodes: 3 }),
  ...overrides
}: Partial<SerfConfig> = {}): SerfConfig {
  const config = { ...CONSUL, enableNameConflictResolution: false, ...overrides };
  return { ...config, swim: { ...swim, deadNodeReclaimTimeMs: RECLAIM_MS } };
}

/** The same member as an observer. It checks the table of whoever starts a push/pull, before it answers. */
export function asObserver(config: SerfConfig): SerfConfig {
  return { ...config, swim: { ...config.swim, onlyObserves: true, verifiesBeforeReply: true } };
}

/**
 * A server of Nomad, in the one pool of all regions. Source: nomad nomad/config.go, nomad/server.go
 * setupSerf.
 */
export function nomadServer(): SerfConfig {
  return {
    ...DEFAULT,
    swim: wan(),
    protocolVersion: 4,
    reconnectTimeoutMs: 72 * HOUR_MS,
    enableNameConflictResolution: false,
  };
}

const DEFAULT: SerfConfig = {
  swim: lan(),
  protocolVersion: 5,
  broadcastTimeoutMs: 5 * SECOND_MS,
  leavePropagateDelayMs: SECOND_MS,
  reapIntervalMs: 15 * SECOND_MS,
  recentIntentTimeoutMs: 5 * MINUTE_MS,
  reconnectIntervalMs: 30 * SECOND_MS,
  reconnectTimeoutMs: 24 * HOUR_MS,
  tombstoneTimeoutMs: 24 * HOUR_MS,
  timeoutOverride: undefined,
  queueCheckIntervalMs: 30 * SECOND_MS,
  maxQueueDepth: 4_096,
  minQueueDepth: 0,
  queryTimeoutMult: 16,
  queryResponseSizeLimit: 1_024,
  querySizeLimit: 1_024,
  enableNameConflictResolution: true,
  disableCoordinates: false,
};

/**
 * After this time a new machine may have the name of one that failed. Source: consul agent/consul/config.go,
 * DefaultConfig.
 */
const RECLAIM_MS = 30 * SECOND_MS;

const CONSUL: SerfConfig = {
  ...DEFAULT,
  protocolVersion: 4,
  reconnectTimeoutMs: 72 * HOUR_MS,
  leavePropagateDelayMs: 3 * SECOND_MS,
  minQueueDepth: 4_096,
};

/**
 * The swim configuration, with the Serf protocols that we speak. All of them run on memberlist's protocol 2.
 * Source: serf config.go, ProtocolVersionMap.
 */
export function swimConfigOf({ swim, protocolVersion }: SerfConfig): SwimConfig {
  return { ...swim, delegateVersions: [2, 5, protocolVersion] };
}
