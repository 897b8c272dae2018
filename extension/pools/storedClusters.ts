/**
 * Which known pools are ways into one cluster: its gossip address, and the APIs of its agents. Each way keeps its own
 * entry and secrets, so earlier releases still open it. No VS Code here.
 */
import type { Memento } from "vscode";

/** Workspace state entry, such as `[["lan/10.1.0.4:8301", "api/lan/https://10.1.0.4:8501"]]`. */
const CLUSTERS = "lanekeeper.clusters";

export class StoredClusters {
  constructor(private readonly memento: Memento) {}

  /** The ids of all ways into this pool's cluster, including its own. */
  waysOf(poolId: string): readonly string[] {
    return this.all().find((ways) => ways.includes(poolId)) ?? [poolId];
  }

  readonly areOne = (a: string, b: string): boolean => this.waysOf(a).includes(b);

  async add(poolId: string, way: string): Promise<void> {
    if (!this.areOne(poolId, way)) await this.set([...this.waysOf(poolId), way]);
  }

  /** Makes a cluster of exactly these ways, and takes them out of any other. */
  async set(ways: readonly string[]): Promise<void> {
    const others = this.all().map((cluster) => cluster.filter((id) => !ways.includes(id)));
    await this.memento.update(
      CLUSTERS,
      [...others, ways].filter(({ length }) => length > 1),
    );
  }

  private all(): readonly (readonly string[])[] {
    return this.memento.get(CLUSTERS, []);
  }
}
