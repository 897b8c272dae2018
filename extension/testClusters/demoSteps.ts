/**
 * The demo's story, and which of its steps follows from what is seen. Consul refuses members of its other
 * datacenters, so the cluster that merges with one runs plain Serf. No VS Code here.
 */
import type { MemberState } from "../../engine/view/pool/poolView.ts";
import { t } from "../../webview/l10n.ts";
import type { Guide } from "../../webview/protocol.ts";

export const PAUSED = "east-client-2";
export const STOPPED = "west-client-3";
/** In `extension/demo/serf-cache.json`: the LAN port of east-server-1. */
export const WRONG_ADDRESS = "127.71.1.1:8301";

export interface DemoProgress {
  /** The id of a fault that the user injected. */
  readonly ownFault: number | undefined;
  readonly isPaused: boolean;
  /** How many members suspect the paused one now. */
  readonly suspecting: number;
  readonly wasSuspected: boolean;
  readonly isStopped: boolean;
  /** What west says of the member that is to be stopped. */
  readonly stoppedState: MemberState;
  readonly config: "wrong" | "unsaved" | "fixed";
  readonly hasMerged: boolean;
  readonly runbook: SeenRunbook | undefined;
}

export interface SeenRunbook {
  /** Undefined once all are done. */
  readonly step: string | undefined;
  /** Whether there is something to apply or to confirm. */
  readonly isReady: boolean;
  readonly hasAlarm: boolean;
  /** When its wait ends, ms since 1970. */
  readonly untilMs: number | undefined;
}

export type DemoAction =
  | "undoFault"
  | "pause"
  | "stop"
  | "forceLeave"
  | "restore"
  | "deploy"
  | "fix"
  | "startRunbook"
  | "doRunbookStep"
  | "startAgain"
  | "observe";

interface Step {
  /** Counted from 1. Absent for a detour. */
  readonly number?: number;
  readonly when: (seen: DemoProgress) => boolean;
  readonly sentence: string;
  /** Absent while there is only something to watch. */
  readonly button?: readonly [label: string, action: DemoAction];
}

const at =
  (step: string | undefined) =>
  ({ runbook }: DemoProgress) =>
    runbook !== undefined && runbook.step === step;
const readyAt = (step: string) => (seen: DemoProgress) => at(step)(seen) && seen.runbook?.isReady === true;
const isForcedOut = ({ stoppedState }: DemoProgress): boolean =>
  stoppedState === "left" || stoppedState === "reaped";

const FIRST: Step = {
  number: 1,
  when: () => true,
  sentence: t`Each box is a pool of members that keep checking on each other: pause one member, and see the others notice.`,
  button: [t`Pause ${PAUSED}`, "pause"],
};

/** In the order of the story. The last one that applies is shown, so a user may skip ahead. */
const STEPS: readonly Step[] = [
  FIRST,
  {
    number: 2,
    when: ({ wasSuspected }) => wasSuspected,
    sentence: t`${PAUSED} woke up in time and refuted the suspicion, so now stop a member for good.`,
    button: [t`Stop ${STOPPED}`, "stop"],
  },
  {
    number: 1,
    when: ({ suspecting }) => suspecting > 0,
    sentence: t`Watch the arrows go: ${PAUSED} has woken up and says that it is alive, and that news spreads in the same way.`,
  },
  {
    number: 1,
    when: ({ isPaused }) => isPaused,
    sentence: t`Watch ${PAUSED} in slow motion: one member gets no answer, suspects it, and tells others, who pass it on. That is gossip.`,
  },
  {
    number: 2,
    when: ({ isStopped }) => isStopped,
    sentence: t`Watch ${STOPPED}: it can't refute the suspicion, so it fails in a few seconds.`,
  },
  {
    number: 2,
    when: ({ isStopped, stoppedState }) => isStopped && stoppedState === "failed",
    sentence: t`The others would try to reach ${STOPPED} for three days, so get the command that removes it, and apply it.`,
    button: [t`Force-Leave…`, "forceLeave"],
  },
  {
    number: 3,
    when: isForcedOut,
    sentence: t`The pool cache runs Serf, not Consul, but the underlined address in its config is a server of east: see what that does.`,
    button: [t`Deploy the Config`, "deploy"],
  },
  {
    number: 3,
    when: (seen) => isForcedOut(seen) && seen.config !== "wrong",
    sentence: t`You already removed the wrong address from the config, so put it back to see what it does.`,
    button: [t`Restore the Config`, "restore"],
  },
  {
    number: 4,
    when: ({ hasMerged }) => hasMerged,
    sentence: t`One wrong address has merged two pools, and the step below names its line: remove it.`,
    button: [t`Remove ${WRONG_ADDRESS} and Save`, "fix"],
  },
  {
    number: 5,
    when: ({ hasMerged, config }) => hasMerged && config === "fixed",
    sentence: t`The config is right, but the members remember each other, so it takes a runbook to separate them.`,
    button: [t`Start the Runbook`, "startRunbook"],
  },
  {
    number: 5,
    when: ({ runbook }) => runbook !== undefined,
    sentence: t`Wait a moment while the runbook reads every agent.`,
  },
  {
    number: 5,
    when: readyAt("freeze"),
    sentence: t`The runbook shows one step at a time, and you have done its first: no config joins the other side.`,
    button: [t`Mark as Done`, "doRunbookStep"],
  },
  {
    number: 4,
    when: (seen) => at("freeze")(seen) && seen.config !== "fixed",
    sentence: t`The runbook begins with the line that merged the pools: remove the underlined address.`,
    button: [t`Remove ${WRONG_ADDRESS} and Save`, "fix"],
  },
  {
    number: 5,
    when: readyAt("isolate"),
    sentence: t`The runbook has written firewall rules that block gossip between east and cache: click rules.txt to read them.`,
    button: [t`Apply the Rules`, "doRunbookStep"],
  },
  {
    number: 6,
    when: at("waitFailed"),
    sentence: t`Watch the link between east and cache, which the rules cut within a minute. Their members still run, so they stay green.`,
  },
  {
    number: 6,
    when: (seen) => at("waitFailed")(seen) && seen.runbook?.untilMs !== undefined,
    sentence: t`The link is cut: all members of east and cache run, but each side has lost the other. The runbook waits for gossip to settle.`,
  },
  {
    number: 6,
    when: at("forceLeave"),
    sentence: t`Wait a moment while the runbook reads every agent.`,
  },
  {
    number: 6,
    when: readyAt("forceLeave"),
    sentence: t`Each side still tries to reach the other, so force-leave its members: with consul on east, and with serf on cache.`,
    button: [t`Force-Leave on Both Sides`, "doRunbookStep"],
  },
  {
    number: 7,
    when: readyAt("cause"),
    sentence: t`On real hosts you would now check that no agent has saved an address of the other side; these save none.`,
    button: [t`Mark as Done`, "doRunbookStep"],
  },
  {
    number: 7,
    when: at("lift"),
    sentence: t`Keep the rules a little longer, because a last attempt to reconnect may be under way.`,
  },
  {
    number: 7,
    when: readyAt("lift"),
    sentence: t`No member tries to reach the other side any more, so the firewall rules can go.`,
    button: [t`Remove the Rules`, "doRunbookStep"],
  },
  {
    number: 8,
    when: (seen) => at("watch")(seen) || at(undefined)(seen),
    sentence: t`Done: east and cache are separate pools again, and the runbook's last step checks that they stay so.`,
    button: [t`Observe a Pool of Your Own…`, "observe"],
  },
  {
    when: ({ runbook }) => runbook?.hasAlarm === true && !runbook.isReady,
    sentence: t`The runbook has stopped, and the Separate page says why.`,
    button: [t`Start the Demo Again`, "startAgain"],
  },
  {
    when: ({ ownFault }) => ownFault !== undefined,
    sentence: t`Watch what your own fault does, and undo it to continue the demo.`,
    button: [t`Undo Fault`, "undoFault"],
  },
];

export function currentStep(seen: DemoProgress): Guide & { readonly action: DemoAction | undefined } {
  const step = [...STEPS].reverse().find(({ when }) => when(seen)) ?? FIRST;
  const [button, action] = step.button ?? [];
  return {
    id: STEPS.indexOf(step),
    number: step.number,
    count: Math.max(...STEPS.map(({ number = 0 }) => number)),
    sentence: step.sentence,
    button,
    action,
    untilMs: button === undefined ? seen.runbook?.untilMs : undefined,
  };
}
