/**
 * The knobs of a pool, under upstream's names (a duration ends in `Ms`). `lan()`, `wan()` and `local()` are
 * memberlist's three profiles; Consul and Serf start from these.
 * Source: memberlist config.go, DefaultLANConfig, DefaultWANConfig, DefaultLocalConfig.
 */
import type { Cidr } from "../../base/address.ts";

export interface SwimConfig {
  /**
   * The protocol that we speak, 1 to 5. Members understand all of them; 1 ignores ports and encrypts the old
   * way.
   */
  readonly protocolVersion: number;
  /**
   * What the delegate speaks: [min, max, current]. Serf: [2, 5, 4] or [2, 5, 5]; zeros when there is none.
   */
  readonly delegateVersions: readonly [min: number, max: number, current: number];
  /** Time limit for opening a stream, and again for the exchange on it. */
  readonly tcpTimeoutMs: number;
  /** Members asked to probe for us when the direct ping stays unanswered: SWIM's k. */
  readonly indirectChecks: number;
  /** A broadcast is sent retransmitMult · ⌈log10(n + 1)⌉ times. SWIM's λ. */
  readonly retransmitMult: number;
  /** Shortest suspicion: suspicionMult · max(1, log10 n) · probeInterval. Lifeguard's α. */
  readonly suspicionMult: number;
  /** Longest suspicion in multiples of the shortest. Lifeguard's β; 1 turns LHA-Suspicion off. */
  readonly suspicionMaxTimeoutMult: number;
  /** Time between push/pulls with one random member, longer in pools of more than 32; 0 turns them off. */
  readonly pushPullIntervalMs: number;
  /** SWIM's protocol period T'. */
  readonly probeIntervalMs: number;
  /** How long a direct ping may take before others are asked. Not scaled by awareness. */
  readonly probeTimeoutMs: number;
  /** Whether to leave out the TCP ping that goes along with the indirect ones. */
  readonly disableTcpPings: boolean;
  /** The awareness score runs from 0 to this minus 1. Lifeguard's S; 1 turns LHA-Probe off. */
  readonly awarenessMaxMultiplier: number;
  /**
   * Whether a ping to a suspect carries the accusation, so that it can refute at once. Lifeguard's buddy
   * system; always on upstream.
   */
  readonly buddySystem: boolean;
  /** Time between rounds of gossip, each to `gossipNodes` random members; 0 turns gossip off. */
  readonly gossipIntervalMs: number;
  readonly gossipNodes: number;
  /** How long dead members stay in the table and still receive gossip, so that they can refute. */
  readonly gossipToTheDeadTimeMs: number;
  /** Refuses what is not encrypted, given a keyring. Off while a pool moves to encryption. */
  readonly gossipVerifyIncoming: boolean;
  /** Encrypts what is sent, given a keyring. Off while a pool moves to encryption. */
  readonly gossipVerifyOutgoing: boolean;
  readonly enableCompression: boolean;
  /** Largest datagram that we fill with gossip. Upstream's UDPBufferSize. */
  readonly udpBufferSizeBytes: number;
  /**
   * The most gossiped messages that may wait to be handled; more are dropped. Alive messages have a queue of
   * their own.
   */
  readonly handoffQueueDepth: number;
  /** How long after a member's death another address may take its name; 0 for never. */
  readonly deadNodeReclaimTimeMs: number;
  /**
   * Whether to check the other side's table before we answer a push/pull with ours, so that a foreign pool
   * learns no member of this one. Differs from memberlist, which always answers first.
   */
  readonly verifiesBeforeReply: boolean;
  /**
   * Makes this node an observer, which may have the worst network of the pool. It answers and relays pings, passes on
   * gossip, and refutes what is said about it. It accuses nobody, takes no joins, and sends only its own row.
   */
  readonly onlyObserves: boolean;
  /** The address ranges that members must be in; undefined for any. */
  readonly cidrsAllowed: readonly Cidr[] | undefined;
}

const SECOND_MS = 1_000;

/** For one datacenter. */
export function lan(overrides: Partial<SwimConfig> = {}): SwimConfig {
  return { ...LAN, ...overrides };
}

/** Between datacenters. */
export function wan(overrides: Partial<SwimConfig> = {}): SwimConfig {
  return {
    ...LAN,
    tcpTimeoutMs: 30 * SECOND_MS,
    suspicionMult: 6,
    pushPullIntervalMs: 60 * SECOND_MS,
    probeTimeoutMs: 3 * SECOND_MS,
    probeIntervalMs: 5 * SECOND_MS,
    gossipNodes: 4,
    gossipIntervalMs: 500,
    gossipToTheDeadTimeMs: 60 * SECOND_MS,
    ...overrides,
  };
}

/** For one machine. */
export function local(overrides: Partial<SwimConfig> = {}): SwimConfig {
  return {
    ...LAN,
    tcpTimeoutMs: SECOND_MS,
    indirectChecks: 1,
    retransmitMult: 2,
    suspicionMult: 3,
    pushPullIntervalMs: 15 * SECOND_MS,
    probeTimeoutMs: 200,
    gossipIntervalMs: 100,
    gossipToTheDeadTimeMs: 15 * SECOND_MS,
    ...overrides,
  };
}

const LAN: SwimConfig = {
  protocolVersion: 2,
  delegateVersions: [0, 0, 0],
  tcpTimeoutMs: 10 * SECOND_MS,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  pushPullIntervalMs: 30 * SECOND_MS,
  probeIntervalMs: SECOND_MS,
  probeTimeoutMs: 500,
  disableTcpPings: false,
  awarenessMaxMultiplier: 8,
  buddySystem: true,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  gossipToTheDeadTimeMs: 30 * SECOND_MS,
  gossipVerifyIncoming: true,
  gossipVerifyOutgoing: true,
  enableCompression: true,
  udpBufferSizeBytes: 1_400,
  handoffQueueDepth: 1_024,
  deadNodeReclaimTimeMs: 0,
  verifiesBeforeReply: false,
  onlyObserves: false,
  cidrsAllowed: undefined,
};

// How the protocol's numbers grow with the pool, n = rows of the table. Logarithms are rounded first: their
// last digit differs between JavaScript engines, which would matter at 1,000 members. Source: memberlist
// util.go.

/** How often a broadcast is sent: retransmitMult · ⌈log10(n + 1)⌉. */
export function retransmitLimit(retransmitMult: number, n: number): number {
  return retransmitMult * Math.ceil(rounded(Math.log10(n + 1)));
}

/**
 * The shortest suspicion, in ms: suspicionMult · max(1, log10 n) · probeInterval, the logarithm truncated to
 * three decimals.
 */
export function suspicionTimeoutMs(suspicionMult: number, n: number, probeIntervalMs: number): number {
  const scale = Math.max(1, rounded(Math.log10(Math.max(1, n))));
  return (suspicionMult * Math.floor(rounded(scale * 1_000)) * probeIntervalMs) / 1_000;
}

/** Time between two push/pulls, in ms: twice as long from 33 members on, three times from 65, and so on. */
export function pushPullScaleMs(intervalMs: number, n: number): number {
  if (n <= 32) return intervalMs;
  return intervalMs * (Math.ceil(rounded(Math.log2(n) - 5)) + 1);
}

function rounded(value: number): number {
  return Math.round(value * 1e9) / 1e9;
}
