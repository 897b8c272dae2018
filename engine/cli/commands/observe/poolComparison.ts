/** Compares the pools that one command observes, to find two addresses that lead to the same pool. */
import { type NamedPool, type OnePoolFinding, onePool } from "../../../diagnose/verdict/onePool.ts";

export class PoolComparison {
  private readonly pools = new Map<string, NamedPool>();
  private readonly reported = new Set<string>();

  /** Stores the pool's latest view, and returns the findings about it that were not returned before. */
  update(pool: NamedPool): OnePoolFinding[] {
    const others = [...this.pools.values()].filter(({ name }) => name !== pool.name);
    this.pools.set(pool.name, pool);
    return others.flatMap((other) => {
      const finding = onePool(other, pool);
      const key = JSON.stringify([other.name, pool.name].sort());
      if (finding === undefined || this.reported.has(key)) return [];
      this.reported.add(key);
      return [finding];
    });
  }
}
