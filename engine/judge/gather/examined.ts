/**
 * Collects the problems for a health report from a one-time examination (`Examined`): either of pasted text, such as the
 * output of `consul members`, or by a health check that has pinged the members of a pool.
 *
 * An examination has `findings` (diagnosed faults), `gaps` (what it couldn't read or settle), and a `survey` (a summary of
 * what it did read). Findings, gaps and failed members all become "reasons": problems that have no severity yet.
 * `makeReport` also uses this file to combine a health check with the "watched" pools, which Lanekeeper reads continuously.
 * For example, the pings say that UDP is blocked at web-7 in fra, and the watched WAN pool adds that ams is cut off.
 */
import { hasNature, isDoubt, isKind } from "../../view/kinds/problemKinds.ts";
import type { Examined } from "../../view/report/inputs.ts";
import { namesIn, type Survey } from "../../view/cluster/survey.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { statesInList } from "./memberStates.ts";
import { ofFinding, type Gathered, type Reason } from "../reason.ts";

export function gatherExamined({ findings, survey, gaps }: Examined): Gathered {
  return {
    reasons: [...findings.map((finding) => ofFinding(finding)), ...statesInList(survey), ...gaps],
    survey,
  };
}

/**
 * Combines a health check of the cluster's main pool (`own`) with the reasons from the watched pools. The check replaces
 * what was read from that pool by gossip, which is older. Kept are accidental merges of two pools, replaced data, servers
 * missing from the WAN pool (`offWan`), strangers at the cluster's addresses, and all that an HTTP API has said.
 */
export function withPings(watched: Gathered, pinged: Gathered, { own, pools }: WholeCluster): Gathered {
  const isReplaced = (reason: Reason): boolean =>
    reason.pool === own &&
    own.info.attach !== "api" &&
    !hasNature(reason, "merge") &&
    !isKind(reason, "offWan", "replacedData", "otherCluster");
  return {
    reasons: [
      ...pinged.reasons.map((reason): Reason => ({ ...reason, pool: own, isPinged: true })),
      ...watched.reasons.filter((reason) => !isReplaced(reason)),
    ],
    survey: pools.length === 1 ? pinged.survey : withOtherSources(pinged.survey, watched.survey),
  };
}

/** Adds the result of the pings between datacenters. A cut is a finding that datacenters don't reach each other. */
export function withLinks({ reasons, survey }: Gathered, links: Examined | undefined): Gathered {
  if (links === undefined) return { reasons, survey };

  const failed = namesIn(links.survey.down, "failed");
  const cuts = links.findings.map((finding): Reason => {
    const { members } = finding;
    const hasAllFailed = members.length > 0 && members.every((name) => failed.includes(name));
    return { ...ofFinding(finding), isPinged: true, allMembersFailed: hasAllFailed ? "earlier" : undefined };
  });

  // The order matters: of two duplicates that are equally certain, `withoutDuplicates` keeps the first. Pings describe
  // a possible cut better than the member lists do, and the lists describe a complete cut better.
  const possible = cuts.filter(isDoubt);
  const complete = cuts.filter((cut) => !isDoubt(cut));
  return {
    reasons: [...possible, ...reasons, ...complete, ...links.gaps],
    survey: { ...survey, links: links.survey.links },
  };
}

/** Takes the counts for the pinged pool from `own`, and those for the other datacenters from `all`, the watched pools. */
function withOtherSources(own: Survey, all: Survey): Survey {
  const { planes, clusters, remote, withoutClients, federated, uncounted, aliveIn = [] } = all;
  const others = [...remote, ...clusters.filter((name) => !own.clusters.includes(name))];
  const isElsewhere = ({ cluster }: { readonly cluster: string }): boolean => others.includes(cluster);

  const servers = [...own.servers.filter((each) => !isElsewhere(each)), ...all.servers.filter(isElsewhere)];
  const down = [...own.down, ...all.down.filter(isElsewhere)];
  return {
    ...own,
    planes,
    clusters: distinctDatacenters([...own.clusters, ...clusters]),
    remote,
    withoutClients,
    federated,
    uncounted,
    alive: own.alive && aliveIn.filter(isElsewhere).reduce((sum, { alive }) => sum + alive, own.alive),
    servers,
    down,
    // The pings count only the gossip addresses as named. The URLs beside them may name more.
    peers: (all.peers?.named ?? 0) > (own.peers?.named ?? 0) ? all.peers : own.peers,
    arePeersRead: all.arePeersRead,
    peerLosses: all.peerLosses,
  };
}
