/** Views as the outputs get them. */
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { poolStatus, type PoolStatus, type PoolTitle } from "../../../engine/incidents/poolStatus.ts";
import type { Report } from "../../../engine/view/report/report.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { WholeCluster, type ObservedPool } from "../../../engine/view/cluster/wholeCluster.ts";
import { isNothingFound, outcomeOf, type Outcome } from "../../../engine/view/report/verdicts.ts";

type Pool = PoolView | ObservedPool;

export function wholeOf(own: Pool, ...others: Pool[]): WholeCluster {
  const observed = (pool: Pool): ObservedPool => ("view" in pool ? pool : { view: pool });
  return new WholeCluster(observed(own), others.map(observed));
}

export function reportOn(own: Pool, ...others: Pool[]): Report {
  return makeReport({ cluster: wholeOf(own, ...others) });
}

export function statusAt(
  title: PoolTitle,
  view: PoolView | undefined,
  isFailing: boolean,
  nowMs: number,
): PoolStatus {
  const cluster = view && wholeOf({ ...title, view, isFailing, nowMs });
  return poolStatus({ ...title, isFailing }, cluster, makeReport({ cluster, isFailing }));
}

/** For a fixture that lacks what "well" needs, such as a leader: `clear` if nothing is found in it, and else its outcome. */
export function findingOutcome(report: Report): Outcome | "clear" {
  return isNothingFound(report) && ["ok", "unchecked"].includes(report.status) ? "clear" : outcomeOf(report);
}
