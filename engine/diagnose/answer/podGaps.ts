/**
 * Finds pasted pod lists, such as the output of `kubectl get pods -o wide`, that couldn't be used: no member list was given,
 * or none of its members runs in those pods. Pods alone don't show who is in a gossip pool, so each such input is a "gap": a
 * reason why `lanekeeper diagnose` can't say that all is well (`allClear.ts`). The gap has a sentence (`what`), and a
 * command that fetches the member list (`ask`).
 *
 * A `Case` is the whole parsed input: `texts` are the pasted files, and `pools` the member lists found in them.
 */
import { msg } from "../../base/message.ts";
import { membersPath, proxyPath, type Pod } from "../evidence/pods.ts";
import { askFor, type Ask } from "../model/checks.ts";
import type { Case, DiagnosisGap } from "./gaps.ts";

export function* unusedPods({ texts, pools }: Case): Generator<DiagnosisGap> {
  // A member has a Helm `release` only if it was matched to a pod. In that case the pods were of use.
  if (pools.some(({ members }) => members.some(({ release = "" }) => release !== ""))) return;
  for (const { name, evidence } of texts) {
    const { pods, lists, raft, logs } = evidence;
    if (pods.length === 0 || lists.length + raft.length + logs.length > 0) continue;

    const pod = pods
      .flatMap((list) => list.pods)
      .find(({ agent, isReady }) => isReady && agent !== undefined);
    yield {
      kind: "incomplete",
      what:
        pools.length === 0
          ? msg`${name} lists pods, but not the members of their pools.`
          : msg`The pods in ${name} match no member. They may be of another cluster or another time, or on the host's network.`,
      ask: pod === undefined ? askFor(pools[0]?.program ?? "consul").members : askPod(pod),
    };
  }
}

/** The command that reads a pod's member list through the Kubernetes API server. */
function askPod(pod: Pod): Ask {
  const path = proxyPath(pod).replace("/namespaces//", "/namespaces/NAMESPACE/");
  return {
    command: `kubectl get --raw ${path}${membersPath(pod.agent?.product ?? "")}`,
    where: msg`with kubectl 1.34 or later if the cluster's address has a path`,
  };
}
