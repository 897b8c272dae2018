/** The report of a check through Kubernetes, where pods can be asked but no member can be pinged. */
import { msg } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { poolVerdict } from "../../view/poolVerdict.ts";
import { toCheckVerdict, toPublicKind } from "../../view/publicNames.ts";
import { ALERTMANAGER, systemOf } from "../../view/ring.ts";
import { judge } from "../../view/verdict.ts";
import { countStates, memberName, type PoolView } from "../../view/view.ts";
import type { CheckReport } from "./report.ts";

export function kubeReport(view: PoolView, durationMs: number): CheckReport {
  const { alive, suspect, leaving, failed } = countStates(view);
  const poolSize = alive + suspect + leaving + failed;
  const isTcpOnly = PRODUCTS[view.info.kind].isTcpOnly && systemOf(view, 0) !== ALERTMANAGER;
  const noPings = msg`Blocked ports, packet loss and slow members aren't tested through Kubernetes. For that, run \`lanekeeper check-pool POD-IP:PORT --cidr POD-RANGE\` inside of the cluster.`;
  const seen = poolVerdict(view).reasons.flatMap(({ finding, ...reason }) =>
    finding === undefined ? [reason] : [],
  );
  // A ring's heartbeats show that its gossip flows. Other pools hide blocked UDP behind TCP.
  const reasons = [...seen, ...(isTcpOnly ? [] : [{ kind: "gap", sentence: noPings } as const])];
  const shown = msg`No problem found: the pods that were asked agree, and their rings are healthy.`;
  const verdict = judge({ findings: view.findings, failed: [], reasons, shown });
  const [first] = verdict.reasons;
  const { packetsOut: requests, bytesOut: bytes } = view.traffic;
  return {
    verdict: toCheckVerdict(verdict),
    summary:
      first === undefined
        ? shown
        : (first.finding?.sentence ?? msg`Can't tell whether this pool is healthy.`),
    findings: view.findings.map(
      ({ id, kind, certainty, sentence, evidence, toBeCertain, firstStep, members }) => ({
        ...{ id, kind: toPublicKind(kind), certainty, sentence, evidence, toBeCertain, firstStep },
        members: members.map((member) => memberName(view, member)),
      }),
    ),
    gaps: reasons.map(({ sentence }) => sentence),
    scope: [
      msg`Asked the pods of ${view.reporters.length} of ${poolSize}{1 member|# members}.`,
      ...(isTcpOnly ? [noPings] : []),
    ],
    poolSize,
    members: [],
    pairs: [],
    pairsTried: 0,
    cost: { requests, bytes, durationMs },
  };
}
