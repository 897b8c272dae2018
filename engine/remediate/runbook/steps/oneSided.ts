/**
 * The runbook for a merge in which one side lists the other, but not the reverse. Tested in
 * test/netns/consulHalf.
 */
import { msg, type Message } from "../../../base/message.ts";
import { agentProductOf } from "../../../base/products.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { isInKubernetes, type RunbookCase } from "../state/case.ts";
import { manualStep, type Runbook } from "../state/step.ts";
import { cause, watch } from "./finish.ts";
import { evidence, freeze, lanes } from "./prepare.ts";
import { leaveStep } from "./leave.ts";
import { uncheckedWan } from "./wan.ts";

export const oneSidedRunbook = (runbookCase: RunbookCase): Runbook => ({
  steps: [
    freeze(runbookCase),
    evidence(runbookCase),
    lanes,
    manualStep("fixListing", {
      title: msg`Correct the setting that lets one side in`,
      why: msg`A setting that only one side has lets that side accept what the other refuses.`,
      instruction:
        runbookCase.poolKind === "consul"
          ? msg`On the side that lists the other, correct serf_lan_allowed_cidrs, serf_wan_allowed_cidrs, encrypt_verify_incoming, or retry_join_wan. ${howToApply(runbookCase)}`
          : msg`On the side that lists the other, correct the join address or the gossip key. ${howToApply(runbookCase)}`,
      doneWhen: msg`every agent of that side runs with the corrected setting.`,
      otherwise: msg`Until then, keep firewall rules between the sides, as in the runbook for merged pools${CLI.kindPools}.`,
      goBack: msg`Restore the old setting.`,
    }),
    leaveStep({
      id: "forceLeave",
      title: msg`Force-leave on the side that lists`,
      on: () => ["a", "b"],
      isLast: true,
    }),
    cause,
    watch,
  ],
  relapse: () => undefined,
  remaining: uncheckedWan,
});

function howToApply(runbookCase: RunbookCase): Message {
  return isInKubernetes(runbookCase)
    ? msg`Deploy it to one pod at a time. A server's data must be on a persistent volume.`
    : msg`Apply it to one agent at a time: \`systemctl restart ${agentProductOf(runbookCase.poolKind).program}\`.`;
}
