/**
 * The runbook for two datacenters that are federated and should not be. Only the WAN pool changes. Tested in
 * test/netns/consulFederation.
 */
import { msg } from "../../../base/message.ts";
import { knowsWanFlag } from "../../forceLeave/leavePlan.ts";
import type { RunbookCase } from "../state/case.ts";
import { manualStep, type Runbook, type RunbookStep } from "../state/step.ts";
import { cause, watch } from "./finish.ts";
import { isolationRelapse, isolate } from "./isolate.ts";
import { restartOutage } from "./outages.ts";
import { evidence, freeze, lanes } from "./prepare.ts";
import { waitFailed } from "./waitFailed.ts";
import { leaveStep } from "./leave.ts";

const restart = manualStep("rollingRestart", {
  title: msg`Restart servers older than Consul 1.11`,
  instruction: msg`Restart the servers one after the other, each without its snapshot of the WAN pool.`,
  outage: restartOutage,
  why: msg`Only Consul 1.11 and later has \`consul force-leave -wan\`. Older servers answer \`No node found\`. They forget the others only if you delete serf/remote.snapshot while they are stopped.`,
  doneWhen: msg`\`consul members -wan\` on every server shows the other datacenter's servers only as left, or not at all.`,
  otherwise: msg`A server that was missed keeps the names. Repeat this step there. Never restart two servers at a time.`,
  goBack: msg`Remove the rules, and run \`consul join -wan\` with a server of the other datacenter.`,
});

const noRestart: RunbookStep = {
  ...restart,
  isNeedless: true,
  outage: () => undefined,
  check: () => ({
    isDone: true,
    progress: msg`not needed, because every server runs Consul 1.11 or later`,
    missing: [],
  }),
};

const forceLeave = leaveStep({
  id: "forceLeave",
  title: msg`Force-leave the other datacenter from the WAN pool`,
  on: () => ["a", "b"],
  isLast: true,
});

/** Takes the place of the force-leave, and so has its id. */
const checkWanLists: RunbookStep = {
  ...forceLeave,
  title: msg`Check the WAN lists`,
  instruction: msg`Let Lanekeeper read every server, or give it the output of \`consul members -wan -detailed\` from each.`,
  why: msg`A server that still lists the other datacenter keeps trying to reconnect to it.`,
  otherwise: restart.otherwise,
  goBack: msg`Nothing was changed.`,
  actions: undefined,
};

export function federationRunbook(runbookCase: RunbookCase): Runbook {
  const canForceLeave = runbookCase.members.every((member) => member.ip === "" || knowsWanFlag(member));
  const restartAll: RunbookStep = { ...restart, actions: () => [{ kind: "forgetWan" }] };

  return {
    steps: [
      freeze(runbookCase),
      evidence(runbookCase),
      lanes,
      {
        ...isolate(runbookCase),
        why: msg`Each server must drop the other datacenter's packets at its WAN gossip port. It must drop them at its RPC port too, because requests are forwarded over it.`,
      },
      waitFailed(runbookCase),
      ...(canForceLeave ? [noRestart, forceLeave] : [restartAll, checkWanLists]),
      {
        ...cause,
        doneWhen: msg`no snapshot and no retry_join_wan of either side names the other. The rules stay permanently.`,
      },
      watch,
    ],
    relapse: isolationRelapse,
  };
}
