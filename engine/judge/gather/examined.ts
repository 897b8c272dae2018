/** Gathers what one look has shown, and joins pings with what the watched pools show. */
import { hasNature, isDoubt } from "../../view/kinds/problemKinds.ts";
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

/** Joins a check's pings with the other sources. They replace the guest's view of the same pool, which is older. */
export function withPings(watched: Gathered, pinged: Gathered, { own, pools }: WholeCluster): Gathered {
  const isReplaced = (reason: Reason): boolean =>
    reason.pool === own &&
    own.info.attach !== "api" &&
    !hasNature(reason, "merge") &&
    reason.kind !== "offWan";
  return {
    reasons: [
      ...pinged.reasons.map((reason): Reason => ({ ...reason, pool: own, isPinged: true })),
      ...watched.reasons.filter((reason) => !isReplaced(reason)),
    ],
    survey: pools.length === 1 ? pinged.survey : withOtherSources(pinged.survey, watched.survey),
  };
}

/** Adds the pings between datacenters. */
export function withLinks({ reasons, survey }: Gathered, links: Examined | undefined): Gathered {
  if (links === undefined) return { reasons, survey };

  const failed = namesIn(links.survey.down, "failed");
  const cuts = links.findings.map((finding): Reason => {
    const { members } = finding;
    const hasAllFailed = members.length > 0 && members.every((name) => failed.includes(name));
    return { ...ofFinding(finding), isPinged: true, allMembersFailed: hasAllFailed ? "earlier" : undefined };
  });

  // Of two accounts that are equally sure, the first is kept. Pings know a possible cut better, and lists a complete one.
  const possible = cuts.filter(isDoubt);
  const complete = cuts.filter((cut) => !isDoubt(cut));
  return {
    reasons: [...possible, ...reasons, ...complete, ...links.gaps],
    survey: { ...survey, links: links.survey.links },
  };
}

/** What the pings saw of their own pool, and the other sources of all else. */
function withOtherSources(own: Survey, all: Survey): Survey {
  const { poolTypes, clusters, remote, withoutClients, federated } = all;
  const others = [...remote, ...clusters.filter((name) => !own.clusters.includes(name))];
  const isElsewhere = ({ cluster }: { readonly cluster: string }): boolean => others.includes(cluster);

  const servers = [...own.servers.filter((each) => !isElsewhere(each)), ...all.servers.filter(isElsewhere)];
  const down = [...own.down, ...all.down.filter(isElsewhere)];
  return {
    ...own,
    poolTypes,
    clusters: distinctDatacenters([...own.clusters, ...clusters]),
    remote,
    withoutClients,
    federated,
    servers,
    down,
  };
}
