/** The report of a check through an API or Kubernetes, where no member can be pinged. */
import { msg } from "../../base/message.ts";
import { leaderSentences } from "../../view/servers.ts";
import { withReasons } from "../../view/verdict.ts";
import { countStates } from "../../view/view.ts";
import type { WholeCluster } from "../../view/wholeCluster.ts";
import { plainFindings } from "./besideGossip.ts";
import { answerOf, type CheckReport } from "./report.ts";
import type { Gap } from "./gaps.ts";

/** `gaps` are the ways and pools that couldn't be read. */
export function apiReport(whole: WholeCluster, durationMs: number, gaps: readonly Gap[] = []): CheckReport {
  const { own: view, pools } = whole;
  const { alive, suspect, leaving, failed } = countStates(view);
  const poolSize = alive + suspect + leaving + failed;
  const requests = pools.reduce((sum, pool) => sum + pool.view.traffic.packetsOut, 0);
  const bytes = pools.reduce((sum, pool) => sum + pool.view.traffic.bytesOut, 0);

  return {
    ...answerOf(withReasons(whole.verdict, gaps), plainFindings(whole, whole.view.findings)),
    scope: [
      ...(poolSize === 0 ? [] : [msg`Asked ${view.reporters.length} of ${poolSize}{1 member|# members}.`]),
      ...leaderSentences(view.servers),
      msg`No member was pinged.`,
    ],
    poolSize,
    members: [],
    pairs: [],
    pairsTried: 0,
    cost: { requests, bytes, durationMs },
  };
}
