/**
 * Which known pools are ways into one cluster: its gossip address, and the APIs of its agents. Each way keeps its own
 * entry and secrets, so earlier releases still open it. No VS Code here.
 */
import type { Memento } from "vscode";
import type { KnownPool } from "./pool.ts";

/** Workspace state entry, such as `[["lan/10.1.0.4:8301", "api/lan/https://10.1.0.4:8501"]]`. */
const CLUSTERS = "lanekeeper.clusters";
/** Workspace state entry: by the id of a way, the name of the federation that it last led to. */
const FEDERATIONS = "lanekeeper.federations";

export class StoredClusters {
  /** `named` gives the ways of each cluster in `clusters.yaml`, which aren't stored here. */
  constructor(
    private readonly memento: Memento,
    private readonly named: () => readonly (readonly string[])[] = () => [],
  ) {}

  /** The ids of all ways into this pool's cluster, including its own. */
  aliasesOf(poolId: string): readonly string[] {
    return [...this.all(), ...this.named()].find((ways) => ways.includes(poolId)) ?? [poolId];
  }

  readonly areOne = (a: string, b: string): boolean => this.aliasesOf(a).includes(b);

  async add(poolId: string, way: string): Promise<void> {
    if (!this.areOne(poolId, way)) await this.set([...this.aliasesOf(poolId), way]);
  }

  /** Makes a cluster of exactly these ways, and takes them out of any other. */
  async set(ways: readonly string[]): Promise<void> {
    const others = this.all().map((cluster) => cluster.filter((id) => !ways.includes(id)));
    await this.memento.update(
      CLUSTERS,
      [...others, ways].filter(({ length }) => length > 1),
    );
  }

  /** What this pool's cluster is called everywhere, observed or not. A name that the user chose is kept. */
  nameOf({ id, name }: Pick<KnownPool, "id" | "name">): string {
    const federation = this.aliasesOf(id).flatMap((way) => this.federations()[way] ?? [])[0];
    return federation !== undefined && / [LW]AN$/.test(name) ? federation : name;
  }

  async setFederation(poolId: string, name: string | undefined): Promise<void> {
    const known = this.federations();
    const changed = this.aliasesOf(poolId).filter((way) => known[way] !== name);
    const names = Object.fromEntries(changed.map((way) => [way, name]));
    if (changed.length > 0) await this.memento.update(FEDERATIONS, { ...known, ...names });
  }

  private federations(): Readonly<Record<string, string | undefined>> {
    return this.memento.get(FEDERATIONS, {});
  }

  private all(): readonly (readonly string[])[] {
    return this.memento.get(CLUSTERS, []);
  }
}
