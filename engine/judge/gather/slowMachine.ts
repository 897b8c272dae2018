/**
 * The built-in members of a test cluster all run in one thread. On a machine that is too slow for that, they miss each other's
 * pings, which looks like trouble with their network or their addresses.
 */
import { msg } from "../../base/message.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { isAboutHealth } from "../../view/kinds/findingKinds.ts";
import { hasNature } from "../../view/kinds/problemKinds.ts";
import type { Reason } from "../reason.ts";

const TOO_SLOW: Reason = {
  kind: "thisMachine",
  effect: { check: "members", status: "warning" },
  sentence: msg`This machine is too slow for the test cluster, so its members miss each other.`,
  label: msg`machine too slow`,
  step: [
    { text: msg`Close other programs, or start a test cluster with fewer members or in simulated time.` },
  ],
};

/** Replaces all reasons that missed pings can cause with one that names the machine. */
export function blameSlowMachine(reasons: readonly Reason[], { pools }: WholeCluster): readonly Reason[] {
  if (!pools.some(({ view }) => view.info.isMachineTooSlow)) return reasons;
  const isEffect = (reason: Reason): boolean =>
    isAboutHealth(reason) || hasNature(reason, "absence", "split", "cut");
  const others = reasons.filter((reason) => !isEffect(reason));
  return others.length === reasons.length ? reasons : [TOO_SLOW, ...others];
}
