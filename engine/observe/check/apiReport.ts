/** The report of a check through an API or Kubernetes, where no member can be pinged. */
import { msg, type Message } from "../../base/message.ts";
import { leaderSentences } from "../../view/servers.ts";
import { withReasons } from "../../view/verdict.ts";
import { countStates } from "../../view/view.ts";
import type { WholeCluster } from "../../view/wholeCluster.ts";
import { plainFindings } from "./besideGossip.ts";
import { answerOf, type CheckReport } from "./report.ts";

const IN_KUBERNETES = msg`Blocked ports, packet loss and slow members aren't tested through Kubernetes. For that, run \`lanekeeper check-pool POD-IP:PORT --cidr POD-RANGE\` inside of the cluster.`;

/** `gaps` are the ways and pools that couldn't be read. */
export function apiReport(
  whole: WholeCluster,
  durationMs: number,
  howToPing: Message = IN_KUBERNETES,
  gaps: readonly Message[] = [],
): CheckReport {
  const { own: view, pools } = whole;
  const { alive, suspect, leaving, failed } = countStates(view);
  const poolSize = alive + suspect + leaving + failed;
  const requests = pools.reduce((sum, pool) => sum + pool.view.traffic.packetsOut, 0);
  const bytes = pools.reduce((sum, pool) => sum + pool.view.traffic.bytesOut, 0);

  const verdict = withReasons(
    whole.verdict,
    gaps.map((sentence) => ({ kind: "gap", sentence })),
  );
  return {
    ...answerOf(verdict, plainFindings(whole, whole.view.findings)),
    scope: [
      ...(poolSize === 0 ? [] : [msg`Asked ${view.reporters.length} of ${poolSize}{1 member|# members}.`]),
      ...leaderSentences(view.servers),
      howToPing,
    ],
    poolSize,
    members: [],
    pairs: [],
    pairsTried: 0,
    cost: { requests, bytes, durationMs },
  };
}
