/**
 * Kind `federation`: two datacenters that are federated and should not be. Only the WAN pool changes: LAN pools, Raft and gossip keys stay as
 * they are. Source: test/netns/consulFederation (W1).
 */
import { msg } from "../../../base/message.ts";
import { knowsWanFlag } from "../forceLeave.ts";
import type { Context, Runbook } from "../step.ts";
import { cause, cutRelapse, evidence, freeze, isolate, lanes, watch, written } from "./common.ts";
import { waitFailed } from "./waitFailed.ts";
import { leaveStep } from "./leave.ts";

/** Then no server has to restart. */
function canForceLeave({ journal }: Pick<Context, "journal">): boolean {
  return journal.case.members.every((member) => member.ip === "" || knowsWanFlag(member));
}

const restart = written("rollingRestart", {
  title: msg`Restart servers older than Consul 1.11`,
  why: msg`Only Consul 1.11 and later has \`consul force-leave -wan\`. Older servers answer \`No node found\`. They forget the others only if you delete serf/remote.snapshot while they are stopped.`,
  instruction: msg`If any server is older than 1.11, do this on every server, one after the other, while the rules are in place: stop it, delete serf/remote.snapshot, start it, and wait for a leader and all healthy peers.`,
  doneWhen: msg`\`consul members -wan\` on every server shows the other datacenter's servers only as left, or not at all.`,
  otherwise: msg`A server that was missed keeps the names. Repeat this step there. Never restart two servers at a time.`,
  goBack: msg`Join the WAN pools again.`,
});

export const federationRunbook: Runbook = {
  kind: "federation",
  steps: [
    freeze,
    evidence,
    lanes,
    {
      ...isolate,
      why: msg`Each server must drop the other datacenter's packets at its WAN gossip port. It must drop them at its RPC port too, because requests are forwarded over it.`,
    },
    waitFailed,
    {
      ...restart,
      actions: (context) => (canForceLeave(context) ? [] : [{ kind: "forgetWan" }]),
      check: (context) =>
        canForceLeave(context)
          ? {
              isDone: true,
              progress: msg`not needed, because every server runs Consul 1.11 or later`,
              missing: [],
            }
          : restart.check(context),
    },
    leaveStep({
      id: "forceLeave",
      title: msg`Force-leave the other datacenter from the WAN pool`,
      on: (context) => (canForceLeave(context) ? ["a", "b"] : []),
      isLast: true,
    }),
    {
      ...cause,
      doneWhen: msg`retry_join_wan of neither side names the other, and the rules stay permanently.`,
    },
    watch,
  ],
  relapse: (context) => cutRelapse(context),
};
