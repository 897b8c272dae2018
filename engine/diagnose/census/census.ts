/**
 * The census of a pool: the ways in which its members fall into groups. It shows what is there and judges
 * nothing, because only the user knows whether `blue-*` and `green-*` are meant to be one cluster. Its groups
 * are also the sides that firewall rules and runbooks offer.
 */
import { expectedServers, isClient, isServer, type Member } from "../evidence/member.ts";
import { groupNames } from "../../view/text/groupNames.ts";
import type { RaftPeer } from "../../view/pool/poolView.ts";
import { isIngester } from "./names.ts";
import { selectorFor } from "./selectorFor.ts";
import { groupKeys, haveOwnNames, type GroupKey, type Trait } from "./traits.ts";

export interface Group {
  /** Selects exactly these members as `--a` or `--b`: `dc1`, `prod-*`, `10.1.0.0/24`, or a list. */
  readonly selector: string;
  /** For people: the selector, or what the names have in common if that says more. */
  readonly name: string;
  readonly members: readonly Member[];
  /** Whether the group could be a cluster by itself. */
  readonly isWhole: boolean;
}

export interface Grouping {
  /** Every trait that tells these groups apart, the strongest first. */
  readonly by: readonly Trait[];
  /** At least two, none of them empty; the largest first. */
  readonly groups: readonly Group[];
  /** Members that the trait says nothing about, such as clients in a grouping by Raft. */
  readonly unplaced: readonly Member[];
}

/** More groups than this are a list of hosts or racks, not sides. */
const GROUPS_MAX = 12;

/** Traits that the agents or Kubernetes report. The others are only habits of naming and addressing. */
const REPORTED: readonly Trait[] = ["origin", "datacenter", "release", "raft"];

const NEVER_EXTENDED: readonly Trait[] = ["origin", "release"];

interface Partition {
  readonly by: Trait[];
  readonly parts: ReadonlyMap<string, readonly Member[]>;
}

/** Every way to divide the members, the most telling first. Empty if nothing tells them apart. */
export function takeCensus(
  members: readonly Member[],
  raft: readonly { readonly peers: readonly RaftPeer[] }[] = [],
): Grouping[] {
  const partitions = groupKeys(members, raft)
    .map((key) => partition(members, key))
    .filter(
      ({ by, parts }) =>
        parts.size > 1 && parts.size <= GROUPS_MAX && (by[0] === "release" || !isListOfHosts(parts)),
    );
  return mergeAgreeing(partitions)
    .map((each) => groupingOf(each, members))
    .sort((a, b) => rank(b) - rank(a) || a.groups.length - b.groups.length);

  function isListOfHosts(parts: Partition["parts"]): boolean {
    return parts.size > 2 && parts.size === members.length && members.every((member) => !isServer(member));
  }
}

function partition(members: readonly Member[], { trait, keyOf }: GroupKey): Partition {
  const parts = Map.groupBy(members, keyOf);
  parts.delete("");
  // Clients may have any number of names and networks. Then only the groups with servers count.
  const isTooMany = parts.size > GROUPS_MAX;
  const kept = [...parts].filter(([, part]) => !isTooMany || part.some(isServer));
  return { by: [trait], parts: new Map(kept) };
}

/**
 * Partitions that agree become one, with the traits of both. Raft places only servers, so names that divide
 * the servers in the same way also place the clients. Origin is not extended like this: a member that joined
 * after the merge may belong to either side, whatever its name or address. Neither are releases: the pod that
 * has a failed member's address may be of the other side, and named like it.
 */
function mergeAgreeing(partitions: readonly Partition[]): Partition[] {
  const merged: Partition[] = [];
  for (const next of partitions) {
    const index = merged.findIndex(
      (known) =>
        includesGroups(known, next) ||
        (!known.by.some((trait) => NEVER_EXTENDED.includes(trait)) && includesGroups(next, known)),
    );
    const known = merged[index];
    if (known === undefined) merged.push(next);
    else {
      const by = [...new Set([...known.by, ...next.by])];
      merged[index] = { by, parts: includesGroups(known, next) ? known.parts : next.parts };
    }
  }
  return merged;
}

/** Whether `larger` has the groups of `smaller`, perhaps with more members in them. */
function includesGroups(larger: Partition, smaller: Partition): boolean {
  if (larger.parts.size !== smaller.parts.size) return false;
  const keys = new Map([...larger.parts].flatMap(([key, part]) => part.map((member) => [member, key])));
  const matched = [...smaller.parts.values()].map((part) => {
    const [key, ...others] = new Set(part.map((member) => keys.get(member)));
    return others.length === 0 ? key : undefined;
  });
  return !matched.includes(undefined) && new Set(matched).size === matched.length;
}

export function groupingOf({ by, parts }: Partition, all: readonly Member[]): Grouping {
  const groups = [...parts.values()].map((members, at) => {
    let selector: string | undefined;
    return {
      // Computed lazily: a selector takes several passes over the whole pool, and most groupings are never shown.
      get selector(): string {
        return (selector ??= selectorFor(members, all, by));
      },
      get name(): string {
        return sideNames([...parts.values()], by)?.[at] ?? this.selector;
      },
      members,
      isWhole: by.includes("raft") || isWhole(members, all),
    };
  });

  const firstName = ({ members }: Group): string => members.reduce((a, b) => (a.name < b.name ? a : b)).name;
  const placed = new Set(groups.flatMap(({ members }) => members));
  return {
    by,
    groups: groups.sort(
      (a, b) => b.members.length - a.members.length || (firstName(a) < firstName(b) ? -1 : 1),
    ),
    unplaced: all.filter((member) => !placed.has(member)),
  };
}

/** Names each side after its members. Undefined if the groups already have names, or member names are too alike. */
export function sideNames(sides: readonly (readonly Member[])[], by: readonly Trait[]): string[] | undefined {
  return haveOwnNames(by) ? undefined : groupNames(sides.map((side) => side.map(({ name }) => name)));
}

/** Servers that a cluster needs, where their tags don't say how many they expect. */
const USUAL_SERVERS = 3;

/** A whole group has a full set of servers, a ring's ingesters, or any two plain Serf agents. */
export function isWhole(group: readonly Member[], all: readonly Member[]): boolean {
  if (all.some(isServer)) {
    const servers = group.filter(isServer);
    return servers.some((server) => servers.length >= setSize(server));
  }
  return all.some(isIngester) ? group.some(isIngester) : group.length > 1;
}

/** The size of the set that a server belongs to. */
export function setSize(server: Member): number {
  return expectedServers(server) || USUAL_SERVERS;
}

/** Whether the group's servers could have held a first election by themselves: as many as one of them expects. */
export function couldBootstrap(group: readonly Member[]): boolean {
  const expects = group.filter(isServer).map(expectedServers);
  return expects.some((expect) => expect > 0 && expect <= expects.length);
}

/**
 * Whether a group that has joined `others` may have come with a leader. Two servers that expect three may have lost the
 * third, but two that expect five are less than half. Servers that expect nothing never hold a first election. They count
 * only if the setting may have been removed since: they have clients, or the others lack it too.
 */
export function mayHaveLeader(group: readonly Member[], others: readonly Member[]): boolean {
  const expects = group.filter(isServer).map(expectedServers);
  const mayBeRemoved =
    group.some(isClient) || others.filter(isServer).every((server) => expectedServers(server) === 0);
  return expects.some((expect) => (expect === 0 ? mayBeRemoved : expect <= 2 * expects.length));
}

/** Reported traits rank highest, then groupings whose groups are all whole, then those with more traits. */
function rank({ by, groups }: Grouping): number {
  const reported = REPORTED.findIndex((trait) => by.includes(trait));
  if (reported >= 0) return 100 - reported;
  const isAllWhole = groups.every((group) => group.isWhole);
  return (isAllWhole ? 10 : 0) + by.filter((trait) => trait !== "version").length;
}
