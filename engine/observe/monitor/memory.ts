/** All that a monitor remembers. Each part writes itself to the store when it has changed. */
import { NEWS_MS } from "../../view/report/background.ts";
import { KnownClusters } from "../cluster/knownClusters.ts";
import { namedId } from "../cluster/session.ts";
import type { Answer } from "./decision.ts";
import { Answers } from "./decisions.ts";
import { KnownNames } from "./knownNames.ts";
import { PoolMemories } from "./poolMemories.ts";
import type { Store } from "./store.ts";
import { Stories } from "./journals.ts";

export class Memory {
  /** The IDs of clusters, with their members. */
  readonly clusters: KnownClusters;
  /** Whom to ask, when members failed, and where they came from. */
  readonly pools: PoolMemories;
  /** Incidents and merges. */
  readonly stories: Stories;
  readonly answers: Answers;
  /** What the user could accept by name, and who ran. */
  readonly names: KnownNames;

  /** `options` are answers that hold for this process only. */
  constructor(
    readonly store: Store,
    options: readonly Answer[] = [],
  ) {
    this.clusters = new KnownClusters(store.read("clusters"), (all) => store.write("clusters", all));
    this.pools = new PoolMemories(store);
    this.stories = new Stories(store);
    this.answers = new Answers(store, options);
    this.names = new KnownNames(store);
  }

  /**
   * Dates for the failures that the last watcher didn't see. If it has only just stopped, whoever ran then and is
   * listed as failed now is no leftover.
   */
  failuresSince(ways: readonly string[], nowMs: number): (readonly [name: string, atMs: number])[] {
    const isRecent = nowMs - this.stories.readAtMs(ways) <= NEWS_MS;
    return isRecent ? this.names.running().map((name) => [name, nowMs]) : [];
  }

  forget(poolId: string): void {
    this.clusters.forget(poolId);
    this.pools.forget(poolId);
    this.answers.remove(({ pool }) => pool !== undefined && namedId(pool) === poolId);
  }
}
