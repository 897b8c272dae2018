/** Compares the named clusters of one command, each of which has a watch of its own. Two names for one pool are a merge. */
import type { NamedPool } from "../../diagnose/evidence/evidence.ts";
import { addTo } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { allIds, type FindingRow, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import { PoolComparison } from "./poolComparison.ts";

/** Each watch asks several times in a round. */
const RENEW_MS = 1_000;

export class NameComparison {
  private readonly comparison = new PoolComparison();
  private readonly pools = new Map<string, () => Omit<NamedPool, "name"> | undefined>();
  private found = new Map<string, readonly FindingRow[]>();
  private foundAtMs = -Infinity;

  /** `poolOf` gives what the cluster shows now, or undefined if it hasn't answered. */
  add(name: string, poolOf: () => Omit<NamedPool, "name"> | undefined): void {
    this.pools.set(name, poolOf);
  }

  remove(name: string): void {
    this.pools.delete(name);
    this.foundAtMs = -Infinity;
  }

  findingsOf(name: string, nowMs: number): readonly FindingRow[] {
    const isNew = !this.found.has(name) && this.pools.get(name)?.() !== undefined;
    if (isNew || Math.abs(nowMs - this.foundAtMs) >= RENEW_MS) this.renew(nowMs);
    return this.found.get(name) ?? [];
  }

  private renew(nowMs: number): void {
    // In one order, whichever has answered first, so that a restart finds the same merge.
    const pools = [...this.pools.keys()].sort().flatMap((name) => {
      const pool = this.pools.get(name)?.();
      return pool === undefined ? [] : { ...pool, name };
    });

    const overlapping = overlappingIn(pools);
    const compared = pools.filter((pool) => overlapping.has(pool) || this.found.get(pool.name)?.length);
    const findings = this.comparison.update(compared, nowMs, (a, b) => !areFederated(a.view, b.view));
    this.found = new Map(pools.map(({ name }) => [name, []]));
    for (const [at, { name }] of compared.entries()) this.found.set(name, findings[at] ?? []);
    this.foundAtMs = nowMs;
  }
}

/**
 * The pools that may list each other: one has the IP address of the member through which another is read. Only these are
 * compared in pairs. Behind a tunnel that member is unknown, so there the address of any member counts.
 */
function overlappingIn(pools: readonly NamedPool[]): Set<NamedPool> {
  const readAt = new Map<string, NamedPool[]>();
  for (const pool of pools) {
    const { view } = pool;
    const asked = view.reporters[0]?.member;
    for (const id of asked === undefined ? allIds(view) : [asked]) addTo(readAt, ipAt(view, id), pool);
  }

  const overlapping = new Set<NamedPool>();
  for (const pool of pools)
    for (let id = 0; id < pool.view.count; id += 1)
      for (const other of readAt.get(ipAt(pool.view, id)) ?? [])
        if (other !== pool) overlapping.add(pool).add(other);
  return overlapping;
}

function ipAt({ strings, columns }: PoolView, id: MemberId): string {
  return strings[columns.ip[id] ?? 0] ?? "";
}

/** Nomad's regions share one pool, and so do Consul's datacenters in the WAN. Each of them may have a name. */
export function areFederated(...views: readonly [PoolView, PoolView]): boolean {
  const isShared = views.every(({ info }) => info.plane === "wan" || PRODUCTS[info.kind].onlyServersGossip);
  return isShared && ownDatacenter(views[0]) !== ownDatacenter(views[1]);
}
