/**
 * The hash rings of Loki, Tempo or Mimir, as one member has them. A ring lists the instances of one role, such as the
 * ingesters, with their heartbeats.
 *
 * Each member has its own copy of the rings. If the pool is split, the copies differ: ingester-2 may be failed in one
 * and alive in another. So we keep a copy for each member that was asked, and `diagnose/evidence/rings.ts` compares
 * them.
 */

/** By default, a ring calls an instance unhealthy after this time without a heartbeat, ms. Source: dskit ring/ring.go. */
export const HEARTBEAT_TIMEOUT_MS = 60_000;

/** What one member has answered. */
export interface RingCopy {
  /** The gossip address or URL that was asked. */
  readonly from: string;
  /** The running members in the same answer. */
  readonly members: readonly RingMember[];
  readonly rings: readonly CopiedRing[];
  /** Whether the member is a distributor. Distributors route the writes, so their copy decides whether writes succeed. */
  readonly isOfDistributor: boolean;
  /** Set if the member belongs to another cluster. It may still answer us after two merged clusters were separated. */
  readonly isOfOtherCluster?: true;
  /** The replication factor, if the member's metrics have shown it. */
  readonly replicas?: number | undefined;
  /** Set if the member gossips Kafka's partitions, but hasn't shown their page. */
  readonly lacksPartitions?: true;
}

/** A ring that exists, but was read neither from its HTTP page nor from the gossiped store. */
export interface UnreadRing {
  readonly role: string;
  /** Whether the member has shown this ring before. */
  readonly isLost: boolean;
}

export interface RingMember {
  readonly name: string;
  readonly ip: string;
  /** Whether the member is suspected. Known only if the copy was read by gossip. */
  readonly isSuspect?: boolean;
  /** The member's product, such as `loki`, and its rings, such as `ingester,distributor`. Only if gossip shows them. */
  readonly system?: string;
  readonly roles?: string;
}

export interface CopiedRing {
  /** Such as `ingester`. For a ring that Lanekeeper doesn't know, its key. */
  readonly role: string;
  /** Where the ring was read, for display: its key in the gossiped store, or its HTTP page. */
  readonly from: string;
  readonly url?: string;
  /** Whether each write goes to several instances of this ring. */
  readonly takesWrites: boolean;
  readonly instances: readonly RingEntry[];
  /** The instances that have unregistered in the last minutes. Only gossip has them. */
  readonly departed?: readonly RingEntry[];
  /** The partitions that its instances own, if there are any, and they were read. */
  readonly partitions?: readonly KafkaPartition[] | undefined;
}

/** A `pending` partition isn't used yet. An `inactive` one gets no more writes, but is queried for some hours. */
export interface KafkaPartition {
  readonly number: number;
  readonly state: "pending" | "active" | "inactive";
  /** Names of instances. */
  readonly owners: readonly string[];
}

/** One instance in a ring. It is `failed` if its heartbeats have stopped. */
export interface RingEntry {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly state: "alive" | "leaving" | "failed" | "left";
  readonly zone?: string;
  readonly isJoining?: true;
  readonly hasNoTokens?: true;
  readonly isReadOnly?: true;
  /** Its page shows a heartbeat older than `HEARTBEAT_TIMEOUT_MS`. That is normal where heartbeats are slow. */
  readonly isLate?: true;
}

/** The copies of a cluster's rings from all the addresses that were asked. */
export interface RingReadings {
  readonly ringCopies: readonly RingCopy[];
  /** The hosts that were asked, and gave no copy. `runs` is true if one is known to be up, as when it refuses our key. */
  readonly unanswered: readonly { readonly host: string; readonly runs: boolean }[];
}

/** Whether one of these copies shows Kafka's partitions, or that there are none. */
export function arePartitionsRead(copies: readonly RingCopy[]): boolean {
  return copies.some(({ lacksPartitions }) => lacksPartitions !== true);
}

/**
 * Whether two copies list only different products, such as Loki in one and Tempo in the other. They were never one
 * cluster.
 */
export function areOtherProducts(one: RingCopy, other: RingCopy): boolean {
  const [here = [], there = []] = [one, other].map(({ members }) =>
    members.flatMap(({ system }) => system ?? []),
  );
  return here.length > 0 && there.length > 0 && !there.some((system) => here.includes(system));
}

export const NO_RINGS: RingReadings = { ringCopies: [], unanswered: [] };
