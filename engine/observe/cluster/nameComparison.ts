/** Compares the named clusters of one command, each of which has a watch of its own. Two names for one pool are a merge. */
import type { NamedPool } from "../../diagnose/evidence/evidence.ts";
import { PRODUCTS } from "../../base/products.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import type { FindingRow, PoolView } from "../../view/pool/poolView.ts";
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
    // In one order, whichever has answered first, so that a restart finds the same merge.
    const pools = [...this.pools.keys()].sort().flatMap((each) => {
      const pool = this.pools.get(each)?.();
      return pool === undefined ? [] : { ...pool, name: each };
    });
    if (Math.abs(nowMs - this.foundAtMs) >= RENEW_MS || pools.length !== this.found.size) {
      const findings = this.comparison.update(pools, nowMs, (a, b) => !areFederated(a.view, b.view));
      this.found = new Map(pools.map((pool, at) => [pool.name, findings[at] ?? []]));
      this.foundAtMs = nowMs;
    }
    return this.found.get(name) ?? [];
  }
}

/** Nomad's regions share one pool, and so do Consul's datacenters in the WAN. Each of them may have a name. */
export function areFederated(...views: readonly [PoolView, PoolView]): boolean {
  const isShared = views.every(({ info }) => info.plane === "wan" || PRODUCTS[info.kind].onlyServersGossip);
  return isShared && ownDatacenter(views[0]) !== ownDatacenter(views[1]);
}
