/** All that a monitor remembers. Each part writes itself to the store when it has changed. */
import { NEWS_MS } from "../../view/report/background.ts";
import { KnownClusters } from "../cluster/knownClusters.ts";
import { givenId } from "../cluster/session.ts";
import type { Decision } from "./decision.ts";
import { Decisions } from "./decisions.ts";
import { KnownNames } from "./knownNames.ts";
import type { LogStorage } from "./logKeeper.ts";
import { PoolMemories } from "./poolMemories.ts";
import { ServerLists } from "./serverLists.ts";
import type { Store } from "./store.ts";
import { Journals } from "./journals.ts";

export class Memory {
  /** The IDs of clusters, with their members. */
  readonly clusters: KnownClusters;
  /** Whom to ask, when members failed, and where they came from. */
  readonly pools: PoolMemories;
  /** Which servers should run, and how the others went. */
  readonly servers: ServerLists;
  /** Incidents, merges, and the past. */
  readonly journals: Journals;
  readonly decisions: Decisions;
  /** What the user could accept by name, and who ran. */
  readonly names: KnownNames;

  /** `options` are decisions that hold for this process only. */
  constructor(
    readonly store: Store,
    options: readonly Decision[] = [],
    logs?: LogStorage,
  ) {
    this.clusters = new KnownClusters(store.read("clusters"), (all) => store.write("clusters", all));
    this.pools = new PoolMemories(store);
    this.servers = new ServerLists(store);
    this.journals = new Journals(store, logs);
    this.decisions = new Decisions(store, options);
    this.names = new KnownNames(store);
  }

  /**
   * Dates for the failures that the last watcher didn't see. If it has only just stopped, whoever ran then and is
   * listed as failed now is no leftover.
   */
  failuresSince(aliases: readonly string[], nowMs: number): (readonly [name: string, atMs: number])[] {
    const isRecent = nowMs - this.journals.readAtMs(aliases) <= NEWS_MS;
    return isRecent ? this.names.running().map((name) => [name, nowMs]) : [];
  }

  forget(poolId: string): void {
    this.clusters.forget(poolId);
    this.pools.forget(poolId);
    this.servers.forget(poolId);
    this.decisions.remove(({ pool }) => pool !== undefined && givenId(pool) === poolId);
  }
}
