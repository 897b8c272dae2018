/** The pairs of sides that a pool's census suggests. */
import { quoteIfNeeded } from "../../base/shell.ts";
import { isServer, type Member } from "../evidence/member.ts";
import { sideNames, takeCensus, type Group, type Grouping } from "./census.ts";
import { findClusters } from "./clusters.ts";
import { tornBy } from "./oneCluster.ts";
import { selectorFor } from "./selectorFor.ts";
import { isInLane, laneAmong, parseLane } from "./sides.ts";
import type { Trait } from "./traits.ts";

export interface SidePair extends Pick<Grouping, "by" | "unplaced"> {
  readonly a: Group;
  readonly b: Group;
}

/** Traits that divide one cluster too: by role, by zone, or during an upgrade. */
const WITHIN_CLUSTERS: readonly Trait[] = ["tag", "name", "network", "version"];

/**
 * Candidate pairs of sides, the most telling first. With more than two groups, each is paired against all the others.
 * Pairs that would tear a cluster apart are left out.
 */
export function sidePairs(members: readonly Member[], raft?: Parameters<typeof takeCensus>[1]): SidePair[] {
  const census = takeCensus(members, raft);
  const clusters = findClusters(members, census)?.clusters ?? [];

  // Names and networks often give the same two sides. The first such pair stays.
  const pairs = new Map<string, SidePair>();
  for (const { by, groups: all, unplaced: ungrouped } of census) {
    const unknown = clientsOfEither(all, by);
    const groups = all.filter((group) => !unknown.includes(group));
    const unplaced = [...ungrouped, ...unknown.flatMap((group) => group.members)];

    for (const b of groups.length === 2 ? groups.slice(1) : groups) {
      const others = groups.filter((group) => group !== b);
      const rest = others.flatMap((group) => group.members);
      if (tearsCluster([rest, b.members], by, clusters)) continue;

      const selector = selectorFor(rest, members, by);
      const [name = selector] = sideNames([rest, b.members], by) ?? [];
      const a = { selector, name, members: rest, isWhole: others.some((group) => group.isWhole) };
      const key = [a.selector, b.selector].sort().join("\n");
      if (!pairs.has(key)) pairs.set(key, { by, unplaced, a, b });
    }
  }
  return [...pairs.values()];
}

/** Beside two groups that have only servers, such as fra-* and stage-*, nothing shows whose clients web-* are. */
function clientsOfEither(groups: readonly Group[], by: readonly Trait[]): readonly Group[] {
  const withServers = groups.filter(({ members }) => members.some(isServer));
  const areTwoSets =
    withServers.length === 2 &&
    withServers.every(({ members }) => members.length > 1 && members.every(isServer));
  return areTwoSets && isGuess(by) ? groups.filter((group) => !withServers.includes(group)) : [];
}

function isGuess(by: readonly Trait[]): boolean {
  return by.every((trait) => WITHIN_CLUSTERS.includes(trait));
}

function tearsCluster(
  sides: Parameters<typeof tornBy>[0],
  by: readonly Trait[],
  clusters: readonly Group[],
): boolean {
  if (tornBy(sides, isGuess(by)) !== undefined) return true;

  // qa-srv-* | qa-web-* prod-* takes a whole set of servers away from its clients.
  const withClients = new Set(clusters.flatMap(({ members }) => (members.every(isServer) ? [] : members)));
  return (
    isGuess(by) && sides.some((side) => side.every(isServer) && side.some((one) => withClients.has(one)))
  );
}

/** `--a dc1 --b 'qa-*'`, ready for a shell. */
export function sideArguments({ a, b }: Record<"a" | "b", Pick<Group, "selector">>): string {
  return `--a ${quoteIfNeeded(a.selector)} --b ${quoteIfNeeded(b.selector)}`;
}

/**
 * The sides to propose for a merge, the same in every UI. Prefers a pair where the members that the finding names are
 * all on side B, and either they are the whole of side B or both sides could be clusters. Falls back to any pair of
 * whole groups.
 */
export function sidesOfMerge(
  members: readonly Member[],
  raft: Parameters<typeof takeCensus>[1],
  isNamed: (member: Member) => boolean,
  mergeKind?: string,
): SidePair | undefined {
  // Clusters that share Raft are in one datacenter or region, so separating two of those would repair nothing.
  const pairs = sidePairs(members, raft).filter(
    ({ by }) => by[0] !== "version" && !(mergeKind === "raft" && by.includes("datacenter")),
  );
  const areBothWhole = ({ a, b }: SidePair): boolean => a.isWhole && b.isWhole;
  const fitsFinding = (pair: SidePair): boolean => {
    const areNamedOnlyOnB = !pair.a.members.some(isNamed) && pair.b.members.some(isNamed);
    return areNamedOnlyOnB && (pair.b.members.every(isNamed) || areBothWhole(pair));
  };
  const bothWays = pairs.flatMap((pair) => [pair, { ...pair, a: pair.b, b: pair.a }]);
  return bothWays.find(fitsFinding) ?? pairs.find(areBothWhole);
}

/** Stands for `--a` and `--b` where only the user knows the sides. */
export const UNKNOWN_SIDES = ["NAMES_OF_ONE_CLUSTER", "NAMES_OF_THE_OTHER"] as const;

/** More `--assign` options would be unreadable. Without them, `unmix plan` names the members that it can't place. */
export const ASSIGNED_MAX = 10;

/** Options for the members that are on neither side, without which `unmix plan` refuses to start. */
export function toAssign(selectors: readonly string[], members: readonly Member[]): string[] {
  const lanes = selectors.map(parseLane).flatMap((lane) => (lane.ok ? laneAmong(lane.value, members) : []));
  const unplaced = members.filter((member) => !lanes.some((lane) => isInLane(lane, member)));
  return unplaced.length > ASSIGNED_MAX
    ? []
    : unplaced.map(({ name }) => `--assign ${quoteIfNeeded(name)}=A_OR_B`);
}
