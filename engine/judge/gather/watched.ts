/**
 * Collects everything that is wrong with a cluster that Lanekeeper observes live ("watches"), as the first step of its
 * health report (`makeReport`). Each problem is a `Reason`; it gets its severity later. Most come from the other files of
 * this folder: diagnosed faults such as a lost quorum, whatever couldn't be read, and members that are down. With them goes
 * the `survey`, a summary of what was read.
 *
 * This file detects one problem itself. We ask several members of a gossip pool for their member lists. Each of those is a
 * `Reporter`, whose `states` has the state in which it lists each member, by member id. If web-1 and web-2 both answer us,
 * but each lists the other as failed, the report says "The pool is split in two: both sides run, but don't reach each
 * other."
 */
import { joinMessages, msg } from "../../base/message.ts";
import { hasForceLeave } from "../../base/products.ts";
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { opposingReporters } from "../../view/members/poolFacts.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { shownName, stateOf, type MemberId, type PoolView, type Reporter } from "../../view/pool/poolView.ts";
import type { ClusterPool, WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { federatedProblems } from "./otherDatacenters.ts";
import { statesInCluster } from "./memberStates.ts";
import { certificateProblems } from "./certificates.ts";
import { offWan } from "./offWan.ts";
import { peersApart } from "./peersApart.ts";
import { listedPeers } from "./listedPeers.ts";
import { missingPeers } from "./missingPeers.ts";
import { refusingPeers } from "./refusingPeers.ts";
import { findingsOfPools } from "./poolFindings.ts";
import { gapsOf } from "./poolGaps.ts";
import type { Gathered, Reason } from "../reason.ts";
import { blameSlowMachine } from "./slowMachine.ts";
import { surveyCluster } from "./surveyPools.ts";

/** `gaps` describes the addresses that we were given or have discovered, but that have never answered. */
export function gatherWatched(cluster: WholeCluster, gaps: readonly Gap[]): Gathered {
  const reasons = [
    ...findingsOfPools(cluster),
    ...cluster.pools.flatMap(splitOf),
    ...cluster.pools.flatMap((pool) => gapsOf(pool, cluster)),
    ...peersApart(cluster),
    ...refusingPeers(cluster, gaps),
    ...missingPeers(cluster, gaps),
    ...listedPeers(cluster, gaps),
    ...statesInCluster(cluster),
    ...offWan(cluster),
    ...certificateProblems(cluster),
    ...federatedProblems(cluster),
  ];
  return { reasons: blameSlowMachine(reasons, cluster), survey: surveyCluster(cluster) };
}

/**
 * Looks in one pool's member table (`view`) for two members that answer us, but list each other as failed. If their lists
 * disagree about only one member, it reports that member (`oneApart`), and otherwise a split of the pool.
 */
function splitOf({ view, nowMs }: ClusterPool): Reason[] {
  const sides = opposingReporters(view, nowMs);
  if (sides === undefined) return [];

  const opponents = sides.map(({ member = 0 }) => shownName(view, member));
  const lone = onlyLost(sides[0], sides[1]) ?? onlyLost(sides[1], sides[0]);
  if (lone !== undefined) return [{ ...oneApart(view, lone), opponents }];

  const ends = sides.map(({ member = 0 }) => shownDatacenter(view, member));
  const dontRemove = hasForceLeave(view.info.kind)
    ? msg`Don't force-leave the failed members: they are running.`
    : "";
  const sentence = msg`The pool is split in two: both sides run, but don't reach each other.`;
  return [
    {
      kind: "disagreement",
      opponents,
      sentence,
      label: msg`split in two`,
      step: [{ text: joinMessages([msg`Check routes and firewalls between the two sides.`, dontRemove]) }],
      subject: { kind: "sides", datacenters: distinctDatacenters(ends) },
      pool: view,
    },
  ];
}

/**
 * The one member that `side` lists as failed while `other` lists it as alive. For example, web-1 lists only web-2 as failed,
 * and web-2 lists itself as alive: the result is web-2. Suspects don't count: a busy pool has some.
 *
 * Undefined if there are several such members, or if `side` lists nobody but itself as alive. A single member isn't reported
 * as one half of a split, because the diagnosis reports it as cut off once it has lost all others.
 */
function onlyLost(side: Reporter, other: Reporter): MemberId | undefined {
  const kept = side.states.filter((code) => stateOf(code) === "alive");
  const [lost, another] = [...side.states.keys()].filter(
    (id) => stateOf(side.states[id]) === "failed" && stateOf(other.states[id]) === "alive",
  );
  return kept.length > 1 && another === undefined ? lost : undefined;
}

function oneApart(view: PoolView, id: MemberId): Reason {
  const name = shownName(view, id);
  return {
    kind: "oneApart",
    sentence: msg`${name} runs, but it and other members list each other as failed.`,
    label: msg`${name} apart`,
    names: [name],
    subject: {
      kind: "members",
      names: [name],
      datacenters: distinctDatacenters([shownDatacenter(view, id)]),
    },
    pool: view,
  };
}
