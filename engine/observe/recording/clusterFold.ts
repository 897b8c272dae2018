/** The pools of a recorded cluster, and the facts about it, after some of the recording's entries. */
import { ViewFold } from "../../view/pool/delta.ts";
import { WholeCluster, type ObservedPool } from "../../view/cluster/wholeCluster.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { LiveReadings } from "../../view/report/inputs.ts";
import type { RecordedFacts } from "../../view/requests/playback.ts";
import { MAIN_POOL, type RecordingEntry } from "./updateSink.ts";

/** Later entries don't change it. */
export interface ClusterMoment {
  readonly own: PoolView;
  /** By their numbers, also those that are no longer part of the cluster. */
  readonly others: ReadonlyMap<number, PoolView>;
  /** Absent in older recordings, which have one pool. */
  readonly facts?: RecordedFacts | undefined;
}

export class ClusterFold {
  private readonly folds = new Map<number, ViewFold>();
  /** A pool's view is copied only after it has changed. */
  private readonly views: Map<number, PoolView>;
  private readonly changed = new Set<number>();
  facts: RecordedFacts | undefined;

  constructor(private readonly start: ClusterMoment) {
    this.views = new Map([[MAIN_POOL, start.own], ...start.others]);
    this.facts = start.facts;
  }

  apply(entry: RecordingEntry): void {
    if (entry.kind === "cluster") return void (this.facts = entry.facts);
    if (entry.kind === "journal") return;

    const { pool = MAIN_POOL } = entry;
    const known = this.views.get(pool);
    if (entry.kind === "view") {
      this.views.set(pool, entry.view);
      this.folds.delete(pool);
      this.changed.delete(pool);
    } else if (entry.kind === "delta" && known !== undefined) {
      const fold = this.folds.get(pool) ?? new ViewFold(known);
      fold.apply(entry.delta);
      this.folds.set(pool, fold);
      this.changed.add(pool);
    }
  }

  moment(): ClusterMoment {
    for (const [pool, fold] of this.folds) if (this.changed.delete(pool)) this.views.set(pool, fold.view());
    const others = new Map([...this.views].filter(([pool]) => pool !== MAIN_POOL));
    return { own: this.views.get(MAIN_POOL) ?? this.start.own, others, facts: this.facts };
  }
}

/** The other pools that are part of the cluster at that moment, with their numbers. */
export function partsAt({ others, facts }: ClusterMoment): (readonly [pool: number, view: PoolView])[] {
  if (facts === undefined) return [...others];
  const byId = new Map([...others].map((entry) => [entry[1].info.id, entry]));
  return facts.pools.map(({ id }) => byId.get(id)).filter((entry) => entry !== undefined);
}

/** The input of the report, as the watch had it at `nowMs`. */
export function readingsAt(
  moment: ClusterMoment,
  nowMs: number,
): LiveReadings & { readonly cluster: WholeCluster } {
  const { pools = [], gaps, background } = moment.facts ?? {};
  const observed = (view: PoolView): ObservedPool => ({
    ...pools.find(({ id }) => id === view.info.id),
    view,
    nowMs: Math.max(nowMs, view.atMs),
  });
  const parts = partsAt(moment).map(([, view]) => observed(view));
  return { cluster: new WholeCluster(observed(moment.own), parts), gaps, background };
}
