/** The report of a check through Kubernetes, where pods can be asked but no member can be pinged. */
import { msg } from "../../base/message.ts";
import { poolVerdict } from "../../view/poolVerdict.ts";
import { countStates, memberName, type PoolView } from "../../view/view.ts";
import { answerOf, type CheckReport } from "./report.ts";

export function kubeReport(view: PoolView, durationMs: number): CheckReport {
  const { alive, suspect, leaving, failed } = countStates(view);
  const poolSize = alive + suspect + leaving + failed;
  const noPings = msg`Blocked ports, packet loss and slow members aren't tested through Kubernetes. For that, run \`lanekeeper check-pool POD-IP:PORT --cidr POD-RANGE\` inside of the cluster.`;
  const findings = view.findings.map((finding) => ({
    ...finding,
    members: finding.members.map((member) => memberName(view, member)),
  }));
  const { packetsOut: requests, bytesOut: bytes } = view.traffic;
  return {
    ...answerOf(poolVerdict(view), findings),
    scope: [msg`Asked the pods of ${view.reporters.length} of ${poolSize}{1 member|# members}.`, noPings],
    poolSize,
    members: [],
    pairs: [],
    pairsTried: 0,
    cost: { requests, bytes, durationMs },
  };
}
