/** Classifies each join once: whose address it is, how surely, and what stops it. The rules only put that into words. */
import { memoize } from "../../base/collections.ts";
import { clusterOf, isSpellingVariant, whyNoWanPool, type Agent } from "../model/agent.ts";
import { areDeclaredFederated, isStrayWanJoin, type Fleet } from "../model/fleet.ts";
import { acceptsJoin, canGossipTogether } from "../model/gossip.ts";
import type { Join } from "../model/join.ts";
import { namespaceIn } from "../model/namespaces.ts";
import { areTwoEnvironments, areProductionAndStage, exampleOfSite } from "../model/site.ts";
import {
  listKindOf,
  outcomeOf,
  type JoinBarrier,
  type Crossing,
  type CrossingRule,
  type JoinDestination,
  type AddressOwner,
} from "./crossing.ts";
import { datacenterIn, destinationsOf, inventoriesOf } from "./destinations.ts";
import { findMisnamed, type Misnamed } from "./misnamed.ts";
import { foreignNameOf } from "./rings.ts";

/** The joins that this rule reports. */
export function crossingsFor(rule: CrossingRule, fleet: Fleet): readonly Crossing[] {
  return classified(fleet).byOutcome.get(rule) ?? [];
}

/** The agents whose joins are right, and whose cluster name is wrong. */
export function misnamedIn(fleet: Fleet): ReadonlyMap<Agent, Misnamed> {
  return classified(fleet).misnamed;
}

/** Whether the agent's fleet has several clusters of its product. A misnamed agent isn't one. */
export function hasNeighbors(agent: Agent, fleet: Fleet): boolean {
  return (clusterNames(fleet).get(fleetKey(agent)) ?? 0) > 1;
}

const clusterNames = memoize((fleet: Fleet): ReadonlyMap<string, number> => {
  const lanes = fleet.lanes.filter(({ agents }) => !agents.every((agent) => misnamedIn(fleet).has(agent)));
  return new Map(
    [...Map.groupBy(lanes, fleetKey)].map(([key, own]) => [
      key,
      new Set(own.map(({ name, site }) => `${name}|${site}`)).size,
    ]),
  );
});

function fleetKey({ product, site }: Pick<Agent, "product" | "site">): string {
  return `${product}|${exampleOfSite(site)}`;
}

const classified = memoize((fleet: Fleet) => {
  const all = suspectsIn(fleet).flatMap((agent) =>
    agent.joins.flatMap((join) => classify(join, agent, fleet) ?? []),
  );
  const misnamed = findMisnamed(all, fleet);

  const isExplained = ({ agent, other, owner }: Crossing): boolean =>
    owner === "neighbor" && (misnamed.has(agent) || (other !== undefined && misnamed.has(other)));
  return {
    misnamed,
    byOutcome: Map.groupBy(
      all.filter((crossing) => !isExplained(crossing)),
      outcomeOf,
    ),
  };
});

/** The agents that may have a join that leaves their cluster. A shortcut, because this runs after each keystroke. */
function suspectsIn({ agents, clusters, index, records }: Fleet): readonly Agent[] {
  if (inventoriesOf(records).sites.size > 1) return agents;
  return index.sorted(
    [...new Set([...clusters.withOutsideContacts(), ...index.filter(joinsFar)])],
    (agent) => agent,
  );
}

function joinsFar({ joins }: Agent): boolean {
  return joins.some((join) => join.list === "wan" || (namespaceIn(join) ?? datacenterIn(join)) !== undefined);
}

/** Undefined if the join stays in its cluster, or no file shows where it leads. */
function classify(join: Join, agent: Agent, fleet: Fleet): Crossing | undefined {
  if (join.list === "wan" && whyNoWanPool(agent) !== undefined) return undefined;
  // `memberlist-join-other-system` reports these.
  if (foreignNameOf(join, agent, fleet) !== undefined) return undefined;

  const crossings = destinationsOf(join, agent, fleet).flatMap((candidates): Crossing[] => {
    const owners = candidates.map((each) => ownerOf(each, join, agent, fleet));
    const [destination] = candidates;
    const [owner] = owners;
    if (destination === undefined || owner === undefined || owners.includes(undefined)) return [];
    return [{ ...destination, agent, join, owner, barrier: barrierOf(destination, join, agent) }];
  });

  // A name may stand for several machines, and an intended one mustn't hide the others.
  return crossings.find((crossing) => outcomeOf(crossing) !== "federation") ?? crossings[0];
}

/** Undefined if it is the agent's own cluster, or may be. */
function ownerOf(
  { other, name, site, evidence }: JoinDestination,
  join: Join,
  agent: Agent,
  fleet: Fleet,
): AddressOwner | undefined {
  const { clusters } = fleet;
  const own = clusterOf(agent);
  // Servers in two zones may complete each other, but those of staging and production never should.
  if (
    other !== undefined &&
    clusters.of(other) === clusters.of(agent) &&
    !areProductionAndStage(agent.site, site)
  )
    return undefined;
  // `wan-join-non-server` reports a WAN join that ends at a client.
  if (
    join.list === "wan" &&
    evidence === "address" &&
    other !== undefined &&
    whyNoWanPool(other) !== undefined
  )
    return undefined;
  if (agent.isDev && (evidence !== "address" || other === undefined)) return undefined;
  if (agent.isDev && other?.isDev === false) return "realCluster";

  if (other?.isDev === false && areTwoEnvironments(agent.site, site)) {
    if ((name !== own || own === undefined) && mayFederate(join, agent, other, fleet)) return "neighbor";
    if (name === undefined || own === undefined) return "foreignUnnamed";
    return name === own ? "foreignNamesake" : "foreigner";
  }

  // `datacenter-name-variant` reports two spellings of one name.
  if (name !== own)
    return name === undefined || own === undefined || isSpellingVariant(name, own) ? undefined : "neighbor";
  if (other === undefined || other.isDev) return undefined;

  // A wrong key doesn't make a second cluster.
  const areTwo =
    canGossipTogether(agent, other) || (clusters.standsAlone(agent) && clusters.standsAlone(other));
  return areTwo ? "namesake" : undefined;
}

/** Whether the list federates, and something shows that these two environments belong together. */
function mayFederate(join: Join, agent: Agent, other: Agent, fleet: Fleet): boolean {
  const kind = listKindOf(join, agent);
  if (kind === "wan") return !isStrayWanJoin(agent, other, fleet);
  return kind === "servers" && areDeclaredFederated(agent, other, fleet);
}

function barrierOf({ other, name }: JoinDestination, join: Join, agent: Agent): JoinBarrier {
  const kind = listKindOf(join, agent);
  if (kind === "rpc") return "none";
  if (other !== undefined && !acceptsJoin(other, agent)) return "key";
  return (kind === "lan" || kind === "ring") && name !== clusterOf(agent) ? "name" : "none";
}
