/** The report of a check through an API or Kubernetes, where no member can be pinged. */
import { msg, type Message } from "../../base/message.ts";
import { poolVerdict } from "../../view/poolVerdict.ts";
import { leaderSentences } from "../../view/servers.ts";
import { countStates, memberName, type PoolView } from "../../view/view.ts";
import { answerOf, type CheckReport } from "./report.ts";

const IN_KUBERNETES = msg`Blocked ports, packet loss and slow members aren't tested through Kubernetes. For that, run \`lanekeeper check-pool POD-IP:PORT --cidr POD-RANGE\` inside of the cluster.`;

export function apiReport(
  view: PoolView,
  durationMs: number,
  howToPing: Message = IN_KUBERNETES,
): CheckReport {
  const { alive, suspect, leaving, failed } = countStates(view);
  const poolSize = alive + suspect + leaving + failed;
  const findings = view.findings.map((finding) => ({
    ...finding,
    members: finding.members.map((member) => memberName(view, member)),
  }));
  const { packetsOut: requests, bytesOut: bytes } = view.traffic;
  return {
    ...answerOf(poolVerdict(view), findings),
    scope: [
      msg`Asked ${view.reporters.length} of ${poolSize}{1 member|# members}.`,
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
