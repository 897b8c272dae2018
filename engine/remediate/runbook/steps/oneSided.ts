/** Kind `one-sided`: one side lists the other, but not the reverse. Source: test/netns/consulHalf (H1). */
import { msg } from "../../../base/message.ts";
import type { Runbook } from "../step.ts";
import { cause, evidence, freeze, lanes, watch, written } from "./common.ts";
import { leaveStep } from "./leave.ts";

export const half: Runbook = {
  kind: "one-sided",
  steps: [
    freeze,
    evidence,
    lanes,
    written("fixListing", {
      title: msg`Correct the setting that lets one side in`,
      why: msg`Allowed ranges on one side only, \`encrypt_verify_incoming\` off, or a server that joined a LAN port with -wan: each lets one side accept what the other refuses.`,
      instruction: msg`Correct the config of the side that lists the other. Check serf_lan_allowed_cidrs and serf_wan_allowed_cidrs on both sides, encrypt_verify_incoming, and retry_join_wan. Restart the agents one by one.`,
      doneWhen: msg`every agent of that side runs with the corrected setting.`,
      otherwise: msg`Until then, keep firewall rules between the sides, as in the runbook for merged pools (\`--kind=pools\`).`,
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
};
