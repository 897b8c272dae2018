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
  /** Whether the report still tells of trouble that is over. */
  readonly isSettling: boolean;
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
  /** Whether each side lists the other as failed. */
  readonly isCut: boolean;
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
  /** Counted from 1, as in `TOPICS`. Absent for a detour. */
  readonly number?: number;
  readonly when: (seen: DemoProgress) => boolean;
  readonly sentence: string;
  /** Absent while there is only something to watch. */
  readonly button?: readonly [label: string, action: DemoAction];
  /** Of simulated time, while the step waits. The members and the runbook still get all the time that they need. */
  readonly speed?: number;
}

const FAST = 20;

const TOPICS = [
  t`Start a test cluster`,
  t`Observe a pool`,
  t`Force-leave`,
  t`Lint configs`,
  t`Firewall rules`,
  t`Force-leave`,
  t`Firewall rules`,
  t`Done`,
];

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
  sentence: t`Each box is a pool of a simulated cluster, whose members check on each other. Pause one, and see the others notice.`,
  button: [t`Pause ${PAUSED}`, "pause"],
};

/** In the order of the story. The last one that applies is shown, so a user may skip ahead. */
const STEPS: readonly Step[] = [
  FIRST,
  {
    number: 2,
    when: ({ wasSuspected }) => wasSuspected,
    sentence: t`${PAUSED} woke up in time and refuted the suspicion. Now stop a member for good.`,
    button: [t`Stop ${STOPPED}`, "stop"],
  },
  {
    number: 2,
    when: ({ suspecting }) => suspecting > 0,
    sentence: t`${PAUSED} has woken up and says that it is alive. Watch that news spread in the same way.`,
    speed: 3,
  },
  {
    number: 2,
    when: ({ isPaused }) => isPaused,
    sentence: t`Watch ${PAUSED} in slow motion: one member gets no answer, suspects it, and tells the others. That is gossip.`,
    speed: 2,
  },
  {
    number: 2,
    when: ({ isStopped }) => isStopped,
    sentence: t`Watch ${STOPPED}: it can't refute the suspicion, so it fails.`,
    speed: 3,
  },
  {
    number: 3,
    when: ({ isStopped, stoppedState }) => isStopped && stoppedState === "failed",
    sentence: t`The others would try to reach ${STOPPED} for three days, so get the command that removes it, and apply it.`,
    button: [t`Force-Leave…`, "forceLeave"],
  },
  {
    number: 4,
    when: isForcedOut,
    sentence: t`The underlined address in the config of the Serf pool cache is a server of east. See what that does.`,
    button: [t`Deploy the Config`, "deploy"],
  },
  {
    number: 4,
    when: (seen) => isForcedOut(seen) && seen.config !== "wrong",
    sentence: t`You already removed the wrong address from the config, so put it back to see what it does.`,
    button: [t`Restore the Config`, "restore"],
  },
  {
    number: 4,
    when: ({ hasMerged }) => hasMerged,
    sentence: t`The address that the linter underlined has merged two pools. Remove it.`,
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
    speed: FAST,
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
    sentence: t`The runbook did steps 2 and 3 itself: it read every agent, and gave each a side. Its firewall rules block gossip between east and cache.`,
    button: [t`Apply the Rules`, "doRunbookStep"],
  },
  {
    number: 5,
    when: at("waitFailed"),
    sentence: t`Watch the link between east and cache. The rules need up to a minute to cut it, so time runs at ${FAST}×.`,
    speed: FAST,
  },
  {
    number: 5,
    when: (seen) => at("waitFailed")(seen) && seen.runbook?.isCut === true,
    sentence: t`The link is cut: all members run, but each side has lost the other. The runbook waits for gossip to settle.`,
    speed: FAST,
  },
  {
    number: 6,
    when: at("forceLeave"),
    sentence: t`Wait a moment while the runbook reads every agent.`,
    speed: FAST,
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
    speed: FAST,
  },
  {
    number: 7,
    when: readyAt("lift"),
    sentence: t`No member tries to reach the other side any more, so the firewall rules can go.`,
    button: [t`Remove the Rules`, "doRunbookStep"],
  },
  {
    number: 7,
    when: at("watch"),
    sentence: t`The runbook checks for two minutes that no member returns. Time runs at ${FAST}×.`,
    speed: FAST,
  },
  {
    number: 8,
    when: at(undefined),
    sentence: t`east and cache are separate pools again. Lanekeeper does the same for your own pools, but you run the commands.`,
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
    button: [t`Undo the Fault`, "undoFault"],
    speed: 1,
  },
];

export function currentStep(
  seen: DemoProgress,
): Guide & { readonly action: DemoAction | undefined; readonly speed: number } {
  const step = STEPS.findLast(({ when }) => when(seen)) ?? FIRST;
  const [button, action] = step.button ?? [];
  return {
    id: STEPS.indexOf(step),
    number: step.number,
    count: TOPICS.length,
    topic: TOPICS[(step.number ?? 0) - 1] ?? t`Demo`,
    sentence: step.sentence,
    button,
    action,
    // What an earlier step has left in the report passes while the user reads the next one.
    speed: step.speed ?? (seen.isSettling ? FAST : 1),
  };
}
