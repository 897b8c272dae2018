/** The headlines that a test cluster shows after a fault. */
import assert from "node:assert";
import { textOf } from "../../engine/base/message.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import type { ClusterSpec, FaultRequest } from "../../engine/view/testCluster/testCluster.ts";
import { shownReport } from "../../engine/incidents/shownReport.ts";
import { continueJournal, incidentsIn, startJournal } from "../../engine/incidents/journal.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { startCluster } from "./testCluster.ts";

const FAULT_AT_S = 10;

type Screen = (report: Report, nowMs: number) => Report;

/** The editor and the dashboard, which know the incidents too. */
export function pageScreen(): Screen {
  let journal = startJournal("test");
  return (report, nowMs) => {
    journal = continueJournal(journal, report, nowMs).journal;
    return shownReport(report, incidentsIn(journal), nowMs);
  };
}

/** Each headline that replaces another, read once a second. */
export function headlinesAfter(
  request: FaultRequest,
  datacenters: ClusterSpec["datacenters"],
  watchedS: number,
  seed = 1,
  show: Screen = (report) => report,
): string[] {
  const { cluster, runtime } = startCluster({ product: "consul", datacenters, seed });
  const pools = [...cluster.pools.values()];
  const headlineAt = (seconds: number): string => {
    // As the editor's worker does.
    if (seconds % 5 === 0) for (const pool of pools) pool.renew();
    runtime.run(seconds * 1_000);
    const [own, ...others] = pools.map((pool) => ({ view: pool.snapshot() }));
    return textOf(
      show(makeReport({ cluster: own && new WholeCluster(own, others) }), runtime.wallMs).headline,
    );
  };

  const before = headlineAt(FAULT_AT_S);
  assert(cluster.inject(request).ok);
  const after = Array.from({ length: watchedS }, (_, at) => headlineAt(FAULT_AT_S + 1 + at));
  return after.filter((headline, at) => headline !== (after[at - 1] ?? before));
}
