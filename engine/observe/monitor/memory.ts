/** All that a monitor remembers. Each part writes itself to the store when it has changed. */
import { KnownClusters } from "../cluster/knownClusters.ts";
import { namedId } from "../cluster/session.ts";
import type { Answer } from "./answer.ts";
import { Answers } from "./answers.ts";
import { PoolMemories } from "./poolMemories.ts";
import type { Store } from "./store.ts";
import { Stories } from "./stories.ts";

export class Memory {
  /** The IDs of clusters, with their members. */
  readonly clusters: KnownClusters;
  /** Whom to ask, when members failed, and where they came from. */
  readonly pools: PoolMemories;
  /** Incidents and merges. */
  readonly stories: Stories;
  readonly answers: Answers;

  /** `options` are answers that hold for this process only. */
  constructor(
    readonly store: Store,
    options: readonly Answer[] = [],
  ) {
    this.clusters = new KnownClusters(store.read("clusters"), (all) => store.write("clusters", all));
    this.pools = new PoolMemories(store);
    this.stories = new Stories(store);
    this.answers = new Answers(store, options);
  }

  forget(poolId: string): void {
    this.clusters.forget(poolId);
    this.pools.forget(poolId);
    this.answers.remove(({ pool }) => pool !== undefined && namedId(pool) === poolId);
  }
}
