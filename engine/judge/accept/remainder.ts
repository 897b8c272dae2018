/**
 * Takes out of a health report what the user has accepted as known, as with `--accept web-7`. `setAside.ts` has already
 * found the problems that each acceptance covers (a `SetAside`). Two things are filtered here:
 * - `stillOpen` filters the "reasons", which are the problems before they get a severity: "web-7 has failed" must go.
 * - `withoutAccepted` filters the "survey", the counts that the report's status lines show: the line Members must say "41
 *   alive" instead of "41 alive; web-7 failed".
 *
 * A field called `cluster` holds a datacenter's name, and `home` is the datacenter whose address the user gave.
 */
import { sortedNames } from "../../view/text/nameOrder.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { fullNamesIn, homeOf, isAbout, type Gathered, type Reason } from "../reason.ts";
import { isSignOfCut } from "./acceptable.ts";
import type { SetAside } from "./setAside.ts";

/**
 * The reasons that weren't set aside. A health check's note on why it didn't reach some failed members (`aboutFailed`)
 * is dropped too, once all of those are accepted.
 */
export function stillOpen({ reasons, survey }: Gathered, accepted: readonly SetAside[]): Reason[] {
  const aside = new Set(accepted.flatMap((each) => each.reasons));
  const members = new Set([...aside].flatMap(({ member }) => member?.name ?? []));
  const open = reasons.filter(
    (reason) => !aside.has(reason) && reason.aboutFailed?.every((name) => members.has(name)) !== true,
  );

  // Trouble with the leader of the user's own datacenter must stay visible. If its cause was accepted, it counts as
  // unexplained.
  return open.map((reason) => {
    const { explainedBy, ...unexplained } = reason;
    const isOfHomeLeader = reason.effect?.check === "leader" && isAbout(reason, homeOf(survey));
    return isOfHomeLeader && explainedBy !== undefined && aside.has(explainedBy) ? unexplained : reason;
  });
}

/**
 * The survey without the accepted members, datacenters and links, so that they cause no warning. `isOneLook`: we read the
 * cluster only once instead of observing it, so nothing shows when a client failed.
 */
export function withoutAccepted(survey: Survey, accepted: readonly SetAside[], isOneLook = false): Survey {
  if (accepted.length === 0) return survey;

  const home = homeOf(survey);
  const reasons = [...new Set(accepted.flatMap((each) => each.reasons))];
  const members = new Set(
    reasons.filter(({ member }) => member !== undefined).flatMap((reason) => fullNamesIn(reason, home)),
  );
  const isShown = (name: string): boolean => !accepted.some(({ datacenter }) => datacenter === name);

  const cuts = reasons.filter(isSignOfCut);
  const isBehindCut = (name: string): boolean =>
    name !== home && cuts.some(({ route }) => route?.at(-1) === name);
  // If the user has accepted that fra doesn't reach ams (a "cut"), our test request to the leader of ams is expected to
  // fail. So drop its outcome (`proof` and `failure`).
  const servers = survey.servers
    .filter(({ cluster }) => isShown(cluster))
    .map(({ proof, failure, ...rest }) =>
      isBehindCut(rest.cluster)
        ? rest
        : { ...rest, ...(proof && { proof }), ...(failure !== undefined && { failure }) },
    );

  const gone = new Map(
    servers.flatMap(({ cluster, gone = [] }) => gone.map((name) => [fullName(name, cluster), cluster])),
  );
  const leftovers = accepted.flatMap(({ condition, reasons }) =>
    condition.kind === "leftovers" ? reasons : [],
  );
  // The address of an accepted peer is known, so the one that is left isn't merely a way in.
  const { peers } = survey;
  const isLastPeer = peers !== undefined && reasons.some(({ kind }) => kind === "alone");
  return {
    ...survey,
    ...(isLastPeer && { peers: { ...peers, named: peers.named + 1 } }),
    acceptedLeftovers: sortedNames(leftovers.flatMap(({ member }) => member?.name ?? [])),
    // `--accept leftovers=20` is meant for clients that failed long ago, but here it covers a mass failure that may be
    // fresh. The headline mentions that.
    isWaveAccepted: isOneLook && leftovers.some(({ kind }) => kind === "manyLeftovers"),
    clusters: survey.clusters.filter(isShown),
    remote: survey.remote.filter(isShown),
    withoutClients: survey.withoutClients?.filter(isShown),
    down: survey.down.filter(
      ({ name, cluster }) => isShown(cluster) && !members.has(fullName(name, cluster || home)),
    ),
    servers,
    acceptedServers: accepted.flatMap(({ member = "", reasons }) =>
      reasons.length > 0 ? (gone.get(member) ?? []) : [],
    ),
    acceptedDatacenters: accepted.flatMap(({ datacenter }) => datacenter ?? []),
    links: withoutCutLinks(survey, cuts),
  };
}

/**
 * Takes the accepted cuts out of the count of pinged links. A datacenter that is cut off has one link to each of the
 * others.
 */
function withoutCutLinks({ links, clusters, remote }: Survey, cuts: readonly Reason[]): Survey["links"] {
  if (links === undefined) return undefined;

  const count = cuts
    .filter(({ kind, allMembersFailed }) => kind === "datacenterCut" && allMembersFailed === undefined)
    .reduce(
      (sum, { subject }) => sum + (subject?.kind === "link" ? 1 : clusters.length + remote.length - 1),
      0,
    );
  const accepted = Math.min(count, links.failing);
  return { ...links, all: links.all - accepted, failing: links.failing - accepted };
}
