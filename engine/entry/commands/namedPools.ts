/** Compares the pools that one command watches with each other. */
import { onePool, type NamedPool, type OnePoolFinding } from "../../lanes/onePool.ts";

export class NamedPools {
  private readonly pools = new Map<string, NamedPool>();
  private readonly told = new Set<string>();

  /** Takes a pool as it is now; returns new findings about it and the others. */
  take(pool: NamedPool): OnePoolFinding[] {
    const others = [...this.pools.values()].filter(({ name }) => name !== pool.name);
    this.pools.set(pool.name, pool);
    return others.flatMap((other) => {
      const finding = onePool(other, pool);
      const key = JSON.stringify([other.name, pool.name].sort());
      if (finding === undefined || this.told.has(key)) return [];
      this.told.add(key);
      return [finding];
    });
  }
}
