/**
 * Finds the groups of a census that look like separate clusters, so that the user has to be asked. Being
 * whole isn't always enough for that: any two Serf agents could be a pool, but `web-*` and `db-*` are hardly
 * two.
 */
import { isNamedAtStart, startOfPeer } from "../../view/members/ringRoles.ts";
import { isAfterPause, joinedHere } from "../evidence/arrivals.ts";
import type { Pause } from "../evidence/evidence.ts";
import { NO_POD } from "../evidence/pods.ts";
import { clusterName, isServer, sidesByOrigin, type Member } from "../evidence/member.ts";
import { isWhole, setSize, takeCensus, type Group, type Grouping } from "./census.ts";
import { hasRingRole, isIngester, stemWords } from "./names.ts";
import { networkOf, PREFIXES, type Trait } from "./traits.ts";

export interface ClusterGrouping extends Grouping {
  /** At least two of the groups. */
  readonly clusters: readonly Group[];
}

export function findClusters(
  members: readonly Member[],
  census: readonly Grouping[] = takeCensus(members),
): ClusterGrouping | undefined {
  const isCluster = members.some(isServer) ? isServerCluster : isPeerCluster;
  for (const grouping of census) {
    const clusters = grouping.groups.filter(
      // A group that has failed completely was replaced, or is already cut off.
      (group) => group.members.some(({ state }) => state !== "failed") && isCluster(group, grouping, members),
    );
    if (clusters.length > 1) return { ...grouping, clusters };
  }
  return undefined;
}

/** The Kubernetes releases that are each a whole installation: `own` first, then by size. */
export function wholeInstallations(
  members: readonly Member[],
  own = "",
): [release: string, members: Member[]][] {
  const arePeers = !members.some((member) => isServer(member) || isIngester(member));
  return [...Map.groupBy(members, ({ release = "" }) => release)]
    .filter(([release, group]) => !["", NO_POD].includes(release) && (arePeers || isWhole(group, members)))
    .sort(
      ([a, one], [b, other]) =>
        Number(b === own) - Number(a === own) || other.length - one.length || (a < b ? -1 : 1),
    );
}

type Members = readonly Member[];

/**
 * The members from before a pause and those who came in it, if they may be two clusters although the pool's clock
 * proves no merge. New servers that have only replaced the old ones are one cluster.
 */
export function sidesOfPause(
  present: Members,
  pauses: readonly Pause[] = [],
): Record<"own" | "came", Members> | undefined {
  if (pauses.length === 0 || sidesByOrigin(present) !== undefined) return undefined;

  for (const members of Map.groupBy(present, clusterName).values())
    for (const pause of pauses) {
      const came = members.filter(({ firstSeenMs = 0 }) => isAfterPause(firstSeenMs, [pause]));
      if (came.length === 0 || !isWhole(came, members)) continue;

      const own = members.filter(({ firstSeenMs = 0 }) => firstSeenMs <= pause.fromMs);
      const mayBeTwo = came.some(isServer) ? isOldSetKept([...own, ...came]) : !came.every(joinedHere);
      if (own.length > 0 && mayBeTwo) return { own, came };
    }
  return undefined;
}

/** Six servers that expect three, or three and one that elects itself, are more than a replacement leaves. */
function isOldSetKept(members: Members): boolean {
  const sizes = members.filter(isServer).map(setSize);
  return sizes.length >= Math.min(...sizes) + Math.max(...sizes);
}

function isBy({ by }: Grouping, ...traits: Trait[]): boolean {
  return traits.some((trait) => by.includes(trait));
}

function countServers(members: Members): number {
  return members.filter(isServer).length;
}

/** Consul and Nomad. An upgrade divides a cluster by version, so that trait is never enough. */
function isServerCluster(group: Group, grouping: Grouping, all: Members) {
  const { members } = group;
  const servers = countServers(members);
  // One set of servers may be spread over releases. Clients are a group only if their release has other servers.
  if (isBy(grouping, "release"))
    return group.isWhole || servers === 0 || members.some(({ release }) => release === NO_POD);
  if (!isBy(grouping, "datacenter", "raft", "environment", "tag", "name", "network")) return false;
  if (group.isWhole) return true;
  // Servers without an environment in their names may serve several environments.
  if (isBy(grouping, "environment"))
    return countServers(grouping.unplaced) === 0 && (servers > 0 || members.length > 1);
  // Three servers are one set, whatever their names.
  return isBy(grouping, "name") && servers > 0 && members.length - servers > 1 && countServers(all) !== 3;
}

/** Rings, Alertmanager and plain Serf, whose members are peers. */
function isPeerCluster({ members }: Group, grouping: Grouping, all: Members): boolean {
  if (isBy(grouping, "datacenter", "release", "tag")) return true;
  if (isBy(grouping, "environment")) return members.length > 1 || grouping.unplaced.length === 0;
  if (members.length < 2) return false;
  if (all.some(isIngester))
    return isBy(grouping, "name") && (members.some(isIngester) || !members.some(hasRingRole));
  const isRing = all.every(({ name }) => isNamedAtStart(name) && startOfPeer(name) === undefined);
  if (isBy(grouping, "name") && (isRing || haveSameRoles(grouping))) return true;
  // Two sites, not the subnets of one site or the pod networks of one Kubernetes cluster.
  return isBy(grouping, "network") && areTwoSites(grouping);
}

/** Whether each group has the same roles, as with `shop-web`, `shop-db`, `mail-web` and `mail-db`. */
function haveSameRoles({ groups }: Grouping): boolean {
  const [first = [], ...others] = groups.map(({ members }) =>
    members.flatMap(({ name }) => stemWords(name).slice(-1)),
  );
  return new Set(first.filter((role) => others.every((roles) => roles.includes(role)))).size > 1;
}

function areTwoSites({ groups }: Grouping): boolean {
  const sites = groups.flatMap(({ members }) => [
    ...new Set(members.map(({ ip }) => networkOf(ip, PREFIXES[1]))),
  ]);
  return groups.length === 2 && sites.length === 2 && sites[0] !== sites[1];
}
