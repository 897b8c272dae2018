/** Kind `bridge`: an agent that belongs to neither pool is a member of one or both. Source: test/netns/consulKinds (B1). */
import { msg } from "../../../base/message.ts";
import type { Runbook } from "../step.ts";
import { cause, evidence, freeze, lanes, watch, written } from "./common.ts";
import { leaveStep } from "./leave.ts";

export const bridge: Runbook = {
  kind: "bridge",
  steps: [
    freeze,
    evidence,
    lanes,
    written("stopBridge", {
      title: msg`Stop the bridging agent`,
      why: msg`It carries user events from one pool to the other and joins again at once while it runs. No firewall rules are needed if the pools themselves did not merge.`,
      instruction: msg`On the host of the bridging agent: stop it, delete its snapshot, and remove the pools' addresses from its start script.`,
      doneWhen: msg`it is stopped and does not start by itself.`,
      otherwise: msg`If you can't stop it, block its address on every member, as in the runbook for merged pools (\`--kind=pools\`).`,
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
};
