/** What a source has looked at, and what it has counted there. */
import type { Message } from "../base/message.ts";
import { hasForceLeave, type PoolKind, type PoolType } from "../base/products.ts";
import { compareNames } from "./nameOrder.ts";
import type { Leadership } from "./servers.ts";

export interface Seen {
  readonly kind: PoolKind;
  /** The pools of which it has a member list. */
  readonly poolTypes: readonly PoolType[];
  /** The datacenters or regions whose members it lists, and those of which it knows only servers. */
  readonly clusters: readonly string[];
  readonly remote: readonly string[];
  /** The API that gave no list, and so no name of a datacenter. */
  readonly unlistedAt?: string | undefined;
  readonly alive: number;
  readonly down: readonly DownMember[];
  /** Each datacenter or region has a Raft of its own. One may have several entries, from several member lists. */
  readonly servers: readonly Leadership[];
  readonly rings: "none" | "unread" | "read";
  /** Members have random names, and neither tags nor pods, so two clusters that have merged look like one. */
  readonly isAnonymous: boolean;
  /** Mimir or Tempo, whose data may be in partitions of Kafka. No source reads who owns those. */
  readonly mayHavePartitions?: boolean;
  /** A pasted table without the servers' tags. */
  readonly lacksTags?: boolean;
  readonly hasProbes: boolean;
  /** What a check has proved, if all its pings were answered. */
  readonly pinged?: Message | undefined;
  readonly hasLogs: boolean;
}

export interface DownMember {
  readonly name: string;
  readonly state: "failed" | "suspect";
  /** "" if gossip has forgotten its tags. */
  readonly cluster: string;
  readonly isServer: boolean;
}

export const NOTHING_SEEN: Seen = {
  kind: "memberlist",
  poolTypes: [],
  clusters: [],
  remote: [],
  alive: 0,
  down: [],
  servers: [],
  rings: "none",
  isAnonymous: false,
  hasProbes: false,
  hasLogs: false,
};

/** Sorts the names of datacenters into `clusters` and `remote`. `listed` are known to have members in the list. */
export function placesOf(
  listed: readonly string[],
  servers: readonly Leadership[],
): Pick<Seen, "clusters" | "remote"> {
  const named = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => name !== "").sort();
  const remote = servers.map(({ cluster }) => cluster).filter((name) => !listed.includes(name));
  return { clusters: named(listed), remote: named(remote) };
}

/** Whether those that are down are what autoscaling leaves behind: no server, and less than a third of the pool. */
export function areFewClientsDown({ kind, alive, down }: Seen): boolean {
  const areFew = down.length === 1 ? alive > 0 : 2 * down.length < alive;
  return areFew && hasForceLeave(kind) && !down.some(({ isServer }) => isServer);
}

export function namesIn(down: readonly DownMember[], wanted: DownMember["state"]): string[] {
  return down
    .filter(({ state }) => state === wanted)
    .map(({ name }) => name)
    .sort(compareNames);
}
