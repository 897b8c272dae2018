/** Stores what watches remember of their pools, so that a watch outlasts a reload. No VS Code here. */
import type { Memento } from "vscode";
import { memoryOf, memoryOfApi, namedId, type PoolMemory } from "../../engine/index.ts";
import type { PoolSession } from "./poolSession.ts";

/** Workspace state entry: pairs of pool id and memory, the latest first. */
const MEMORIES = "lanekeeper.poolMemories";
const POOLS_MAX = 200;

export class PoolMemories {
  constructor(private readonly memento: Memento) {}

  get(poolId: string): PoolMemory | undefined {
    return new Map(this.all()).get(poolId);
  }

  poolIds(): string[] {
    return this.all().map(([id]) => namedId(id));
  }

  update({ pool, view, role }: PoolSession): void {
    if (view === undefined || role === "followed" || pool.testCluster !== undefined) return;
    const memory =
      pool.api === undefined ? memoryOf(view, pool.host, pool.confirmedCidrs) : memoryOfApi(view);
    if (memory === undefined || JSON.stringify(memory) === JSON.stringify(this.get(pool.id))) return;

    const others = this.all().filter(([id]) => id !== pool.id);
    void this.memento.update(MEMORIES, [[pool.id, memory], ...others].slice(0, POOLS_MAX));
  }

  /** Forgets the pool, and the pools that were observed along with it. */
  async forget(poolId: string): Promise<void> {
    await this.memento.update(
      MEMORIES,
      this.all().filter(([id]) => namedId(id) !== poolId),
    );
  }

  private all(): readonly (readonly [string, PoolMemory])[] {
    return this.memento.get(MEMORIES, []);
  }
}
