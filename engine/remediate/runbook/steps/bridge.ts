/**
 * The runbook for an agent that belongs to neither pool but is a member of one or both. Tested in
 * test/netns/consulKinds.
 */
import { msg } from "../../../base/message.ts";
import { agentProductOf } from "../../../base/products.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { isInKubernetes, type RunbookCase } from "../state/case.ts";
import { manualStep, type Runbook } from "../state/step.ts";
import { cause, watch } from "./finish.ts";
import { evidence, freeze, lanes } from "./prepare.ts";
import { leaveStep } from "./leave.ts";

export const bridgeRunbook = (runbookCase: RunbookCase): Runbook => ({
  steps: [
    freeze(runbookCase),
    evidence(runbookCase),
    lanes,
    manualStep("stopBridge", {
      title: msg`Stop the bridging agent`,
      why: msg`It carries user events from one pool to the other and joins again at once while it runs. No firewall rules are needed if the pools themselves did not merge.`,
      instruction: isInKubernetes(runbookCase)
        ? msg`Stop the bridging agent for good. If it runs in a pod, remove it from the workload that owns the pod: a deleted pod comes straight back.`
        : msg`Stop the bridging agent for good. With systemd, on its host: \`systemctl disable --now ${agentProductOf(runbookCase.poolKind).program}\`, or the unit that runs it.`,
      doneWhen: msg`it is stopped and doesn't start by itself. Before it ever starts again, its snapshot and the pools' addresses in its start script must be gone.`,
      otherwise: msg`If you can't stop it, block its address on every member, as in the runbook for merged pools${CLI.kindPools}.`,
      goBack: msg`Start it again.`,
    }),
    leaveStep({
      id: "forceLeave",
      title: msg`Force-leave it in each pool`,
      on: () => ["a", "b"],
      isLast: true,
    }),
    cause,
    watch,
  ],
  relapse: () => undefined,
});
