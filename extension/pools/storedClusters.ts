/**
 * Which known pools are of one cluster: its gossip address, and the APIs of its agents. Each pool keeps its own
 * entry and secrets, so earlier releases still open it. No VS Code here.
 */
import type { Memento } from "vscode";
import type { KnownPool } from "./pool.ts";

/** Workspace state entry, such as `[["lan/10.1.0.4:8301", "api/lan/https://10.1.0.4:8501"]]`. */
const CLUSTERS = "lanekeeper.clusters";
/** Workspace state entry: by the id of a pool, the name of the federation that it last led to. */
const FEDERATIONS = "lanekeeper.federations";

/** Workspace state entry: the pairs of pools that have been seen as two clusters. If they meet, they have merged. */
const APART = "lanekeeper.poolsApart";

export class StoredClusters {
  /** `named` gives the pools of each cluster in `clusters.yaml`, which aren't stored here. */
  constructor(
    private readonly memento: Memento,
    private readonly named: () => readonly (readonly string[])[] = () => [],
  ) {}

  /** The ids of all pools of this pool's cluster, including its own. */
  aliasesOf(poolId: string): readonly string[] {
    // A typed address may be stored together with one pool of an entry.
    const grown = (ids: readonly string[], clusters: readonly (readonly string[])[]) => [
      ...ids,
      ...clusters.filter((cluster) => cluster.some((id) => ids.includes(id))).flat(),
    ];
    const stored = grown(grown([poolId], this.named()), this.all());
    return [...new Set(grown(stored, this.named()))];
  }

  readonly areOne = (a: string, b: string): boolean => this.aliasesOf(a).includes(b);

  async add(poolId: string, id: string): Promise<void> {
    if (!this.areOne(poolId, id)) await this.set([...this.aliasesOf(poolId), id]);
  }

  /** Makes a cluster of exactly these pools, and takes them out of any other. */
  async set(ids: readonly string[]): Promise<void> {
    const others = this.all().map((cluster) => cluster.filter((id) => !ids.includes(id)));
    await this.memento.update(
      CLUSTERS,
      [...others, ids].filter(({ length }) => length > 1),
    );
  }

  readonly wereApart = (a: string, b: string): boolean =>
    this.apart().some((pair) => pair.includes(a) && pair.includes(b));

  /** `clusters` has the ids of the pools that answer for each. */
  async noteApart(clusters: readonly (readonly string[])[]): Promise<void> {
    const known = new Set(this.apart().map((pair) => pair.join("\n")));
    const pairs = clusters
      .flatMap((ids, at) =>
        ids.flatMap((a) => clusters.slice(at + 1).flatMap((others) => others.map((b) => [a, b].sort()))),
      )
      .filter((pair) => !known.has(pair.join("\n")));
    if (pairs.length > 0) await this.memento.update(APART, [...this.apart(), ...pairs]);
  }

  async forget(poolId: string): Promise<void> {
    await this.set([poolId]);
    await this.setFederation(poolId, undefined);
    await this.memento.update(
      APART,
      this.apart().filter((pair) => !pair.includes(poolId)),
    );
  }

  /** What this pool's cluster is called everywhere, observed or not. A name that the user chose is kept. */
  nameOf({ id, name }: Pick<KnownPool, "id" | "name">): string {
    const federation = this.aliasesOf(id).flatMap((id) => this.federations()[id] ?? [])[0];
    return federation !== undefined && / [LW]AN$/.test(name) ? federation : name;
  }

  async setFederation(poolId: string, name: string | undefined): Promise<void> {
    const known = this.federations();
    const changed = this.aliasesOf(poolId).filter((id) => known[id] !== name);
    const names = Object.fromEntries(changed.map((id) => [id, name]));
    if (changed.length > 0) await this.memento.update(FEDERATIONS, { ...known, ...names });
  }

  private apart(): readonly (readonly string[])[] {
    return this.memento.get(APART, []);
  }

  private federations(): Readonly<Record<string, string | undefined>> {
    return this.memento.get(FEDERATIONS, {});
  }

  private all(): readonly (readonly string[])[] {
    return this.memento.get(CLUSTERS, []);
  }
}
