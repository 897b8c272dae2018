/** Views as the screens get them. */
import { poolStatus, type PoolStatus, type PoolTitle } from "../../../engine/view/poolStatus.ts";
import type { PoolView } from "../../../engine/view/view.ts";
import { WholeCluster, type ObservedPool } from "../../../engine/view/wholeCluster.ts";

type Pool = PoolView | ObservedPool;

export function wholeOf(own: Pool, ...others: Pool[]): WholeCluster {
  const observed = (pool: Pool): ObservedPool => ("view" in pool ? pool : { view: pool });
  return new WholeCluster(observed(own), others.map(observed));
}

export function statusAt(
  title: PoolTitle,
  view: PoolView | undefined,
  isFailing: boolean,
  nowMs: number,
): PoolStatus {
  return poolStatus({ ...title, isFailing }, view && wholeOf({ ...title, view, isFailing, nowMs }));
}
