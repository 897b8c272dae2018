/**
 * Finds agents whose datacenter or region is misspelled or missing. All their joins seem to lead into another cluster, but
 * the line to change is the name.
 */
import { memoize } from "../../base/collections.ts";
import { hasRaft } from "../../base/products.ts";
import { closestName } from "../config/ruleNames.ts";
import { clusterLocation, clusterOf, expectedServers, type Agent } from "../model/agent.ts";
import { agentsOfDatacenter, type Fleet } from "../model/fleet.ts";
import type { Crossing } from "./crossing.ts";

export interface Misnamed {
  readonly agent: Agent;
  /** An agent of the cluster that it belongs to. */
  readonly peer: Agent;
  /** Whether the addresses are in the agents' own files, and not just in both join lists. */
  readonly isCertain: boolean;
}

export function findMisnamed(all: readonly Crossing[], fleet: Fleet): Map<Agent, Misnamed> {
  const crossings = all.filter(
    ({ owner, join, evidence, agent, site }) =>
      owner === "neighbor" &&
      join.list !== "wan" &&
      site === agent.site &&
      (evidence === "address" || evidence === "seed"),
  );
  const from = Map.groupBy(crossings, ({ agent }) => agent);
  const to = Map.groupBy(
    crossings.filter(({ evidence }) => evidence === "address"),
    ({ other }) => other,
  );

  const found = new Map<Agent, Misnamed>();
  for (const agent of new Set([...from.keys(), ...to.keys()])) {
    const misnamed = agent && asMisnamed(agent, from.get(agent) ?? [], to.get(agent) ?? [], fleet);
    if (misnamed !== undefined) found.set(misnamed.agent, misnamed);
  }
  return found;
}

function asMisnamed(
  agent: Agent,
  outgoing: readonly Crossing[],
  incoming: readonly Crossing[],
  fleet: Fleet,
): Misnamed | undefined {
  const peers = [...outgoing.flatMap(({ other }) => other ?? []), ...incoming.map((each) => each.agent)];
  const [peer] = peers;
  if (peer === undefined || peers.some((each) => clusterOf(each) !== clusterOf(peer))) return undefined;

  const joinsOnlyThem = fleet.contacts
    .of(agent)
    .every(({ join, owners }) => owners.includes(agent) || outgoing.some((each) => each.join === join));
  if (!joinsOnlyThem || !belongsTo(peer, agent, outgoing.length > 0 && incoming.length > 0, fleet))
    return undefined;

  const isCertain = [...outgoing, ...incoming].some(({ evidence }) => evidence === "address");
  // One wrong address of a client is as likely as a wholly different name, unless a server joins it too.
  const isSeedOfServer = !isCertain && peer.isServer === true;
  const isOtherName =
    agent.cluster.kind === "named" &&
    closestName(agent.cluster.name, [clusterOf(peer) ?? ""], 2) === undefined;
  if (agent.isServer !== true && peers.length === 1 && isOtherName && !isSeedOfServer) return undefined;

  return { agent, peer, isCertain };
}

/** Whether the name is likelier to be wrong than the join list. */
function belongsTo(peer: Agent, agent: Agent, isMutual: boolean, fleet: Fleet): boolean {
  const theirServers = serversOf(agentsOfDatacenter(peer, fleet));
  const ownServers = serversOf(agentsOfDatacenter(agent, fleet));
  const isInPath = clusterLocation(agent)
    .path.toLowerCase()
    .split(/[/.]/)
    .some((part) => `-${part}-`.includes(`-${clusterOf(agent)}-`));
  const isConfirmed = isInPath || ownServers > Number(agent.isServer === true);

  if (agent.isServer !== true) return !isConfirmed && theirServers > 0;
  if (theirServers < 2 || (isConfirmed && !isMutual)) return false;
  return hasRaft(agent.product)
    ? expectedServers(agent) !== 1 && (isMutual || theirServers < expectedServers(peer))
    : isMutual;
}

const serversOf = memoize(
  (agents: readonly Agent[]) => agents.filter(({ isServer }) => isServer === true).length,
);
