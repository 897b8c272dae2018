/** Compares the port that a join dials with the one on which the agent at that address listens. */
import { flattened, majorityOf, memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { CONSUL, NOMAD, productOfPort, PRODUCTS } from "../../base/products.ts";
import { setPort } from "../fixes/edits.ts";
import { agentName, clusterOf, joinsWan, whyNoWanPool, type Agent } from "../model/agent.ts";
import type { AgentCluster, Division } from "../model/clusters.ts";
import { seedKey } from "../model/contacts.ts";
import type { Fleet } from "../model/fleet.ts";
import { advertisedAddress } from "../model/gossip.ts";
import { portLocation, portOf, type Join, type JoinList } from "../model/join.ts";
import { SERVERS_MAX } from "../model/lane.ts";
import { isWhollyInSight, stateOf } from "../model/settingState.ts";
import type { Location } from "../model/source.ts";
import type { RuleReport } from "../rule.ts";
import { PUBLISHED } from "../sources/containers.ts";
import { portBehind } from "../sources/settings.ts";

/** A join that dials a port on which its target doesn't listen. */
interface Miss {
  readonly agent: Agent;
  readonly join: Join;
  readonly target: Agent;
  readonly dialed: number;
  readonly listening: number;
}

export function* portReports(fleet: Fleet): Iterable<RuleReport> {
  const suspects = fleet.clusters.divisions.flatMap(suspectsIn).concat(fleet.index.filter(joinsWan));
  for (const agent of suspects) {
    const misses = missesOf(agent, fleet);
    for (const miss of misses) {
      const alike = misses.filter(
        ({ join, dialed }) => join.list === miss.join.list && dialed === miss.dialed,
      );
      const moved = movedPortReport(miss, fleet);
      if (moved !== undefined) yield moved;
      else if (alike[0] === miss) yield joinReport(miss, alike, fleet);
    }
  }
}

/** No join can miss if all agents listen on one port and dial no other. A shortcut, because this runs after each keystroke. */
const suspectsIn = memoize(({ components }: Division): Agent[] => {
  const agents = [...components.keys()];
  const hasSeveralPorts = (list: "lan" | "rpc"): boolean =>
    new Set(flattened(agents, (agent) => portsInUse(agent)[list])).size > 1;
  return hasSeveralPorts("lan") || hasSeveralPorts("rpc") ? agents : [];
});

const portsInUse = memoize((agent: Agent) => {
  const portsOf = (list: JoinList): number[] => {
    const dialed = agent.joins.filter((join) => join.list === list).map((join) => dialedPort(join, agent));
    return [listeningPort(agent, list), ...dialed].filter((port) => port !== undefined);
  };
  return { lan: portsOf("lan"), rpc: portsOf("rpc") };
});

function dialedPort(join: Join, agent: Agent): number | undefined {
  return portOf(join) ?? (join.list === "rpc" ? NOMAD.raft.port : listeningPort(agent, join.list));
}

export function missesOf(agent: Agent, fleet: Fleet): Miss[] {
  return agent.joins.flatMap((join) => missOf(join, agent, fleet) ?? []);
}

/** The agent at the address. If no file has it, another server stands in, provided that they all use one port. */
function targetOf(join: Join, agent: Agent, fleet: Fleet): Agent | undefined {
  const owners = fleet.ownersOf(join, agent).filter(({ product }) => product === agent.product);
  // A machine with several agents may have one more.
  if (owners.length > 0) return owners.length === 1 && owners[0] !== agent ? owners[0] : undefined;

  // A port that is written in the address may be a proxy's.
  if (join.list !== "lan" || portOf(join) !== undefined || seedKey(join, agent) === undefined)
    return undefined;
  const servers = (fleet.laneOf(agent)?.servers.slice(0, SERVERS_MAX) ?? []).filter(
    (server) => server !== agent && fleet.clusters.relation(agent, server).certainty === "certain",
  );
  return new Set(servers.map((server) => listeningPort(server, "lan"))).size === 1 ? servers[0] : undefined;
}

function missOf(join: Join, agent: Agent, fleet: Fleet): Miss | undefined {
  const { list } = join;
  const target = targetOf(join, agent, fleet);
  if (target === undefined || agent.isDev) return undefined;

  const dialed = dialedPort(join, agent);
  const listening = listeningPort(target, list);
  if (dialed === undefined || listening === undefined || dialed === listening) return undefined;

  const isIntended = list === "wan" || (target.site === agent.site && clusterOf(target) === clusterOf(agent));
  if (!isIntended || (portOf(join) !== undefined && isOtherService(dialed, join, target))) return undefined;
  return { agent, join, target, dialed, listening };
}

/** Undefined if the files don't prove it. A container's port may be published under another number. */
function listeningPort(agent: Agent, list: JoinList): number | undefined {
  const { product, ports, settings } = agent;
  const isBehindHost = settings.has(PUBLISHED) && advertisedAddress(agent) !== undefined;
  if (product === "memberlist" || !isWhollyInSight(agent) || isBehindHost || settings.has("segments"))
    return undefined;
  if (portKeys(agent, list).some((key) => stateOf(agent, key).is === "unknown")) return undefined;

  // `settings-conflict` reports a gossip port that another listener has too.
  if (ports.others.has(ports.lan ?? 0)) return undefined;

  if (list === "wan") return whyNoWanPool(agent) === undefined ? ports.wan : undefined;
  // Behind NAT, Nomad advertises another port than it listens on.
  const advertised = portBehind(settings.scalar(list === "rpc" ? "advertise.rpc" : "advertise.serf"));
  return (
    advertised ??
    (list === "lan" ? ports.lan : [...ports.others].find(([, service]) => service === "RPC")?.[0])
  );
}

/** The ports of other pools, services and products have rules of their own, such as `lan-join-wan-port`. */
function isOtherService(port: number, { list }: Join, { product, ports }: Agent): boolean {
  if (list === "rpc") return port === NOMAD.gossipPort || port === NOMAD.api.ports.http;
  const ofOtherPool = list === "lan" ? [ports.wan, CONSUL.wanPort] : [ports.lan, CONSUL.gossipPort];
  return (
    ofOtherPool.includes(port) ||
    ports.others.has(port) ||
    port in PRODUCTS[product].services ||
    (productOfPort(port) ?? product) !== product
  );
}

function portKeys({ product }: Agent, list: JoinList): string[] {
  if (product === "serf") return ["advertise", "bind"];
  if (product === "consul") return [`ports.serf_${list}`];
  return list === "rpc" ? ["ports.rpc"] : ["ports.serf"];
}

function portSetting(agent: Agent, list: JoinList): Location | undefined {
  return portKeys(agent, list).flatMap((key) => agent.settings.scalar(key)?.at ?? [])[0];
}

const usualPorts = memoize(({ agents }: AgentCluster) => {
  const usual = (list: JoinList) => majorityOf(agents.flatMap((agent) => listeningPort(agent, list) ?? []));
  return { lan: usual("lan"), wan: usual("wan"), rpc: usual("rpc") };
});

/** If one end has another port than the rest of its cluster, that line is the slip, and the join lists are right. */
function movedPortReport(
  { agent, join, target, dialed, listening }: Miss,
  fleet: Fleet,
): RuleReport | undefined {
  const usual = usualPorts(fleet.clusters.of(target))[join.list];
  const dialsOwnPort = portOf(join) === undefined && join.list !== "rpc";

  if (usual === dialed) {
    return {
      at: portSetting(target, join.list) ?? target.home,
      severity: isCutOff(target, join.list, fleet) ? "error" : "warning",
      message: t`This agent listens on port ${String(listening)}, but ${fleet.describe(join.at)} joins it on ${String(dialed)}. Use ${String(dialed)} like the other agents, or name the ports in the join lists.`,
      related: [{ at: join.at, message: t`the join` }],
    };
  }

  const at = portSetting(agent, join.list) ?? (agent.isServer === true ? agent.home : undefined);
  if (usual !== listening || !dialsOwnPort || at === undefined) return undefined;
  return {
    at,
    severity: isCutOff(agent, join.list, fleet) ? "error" : "warning",
    message: t`A join without a port uses this agent's own, ${String(dialed)}, but the other agents listen on ${String(listening)}. Use ${String(listening)} here too, or name the ports in the join lists.`,
    related: [{ at: join.at, message: t`the join` }],
  };
}

function joinReport(
  { agent, join, target, dialed, listening }: Miss,
  alike: readonly Miss[],
  fleet: Fleet,
): RuleReport {
  const there = portSetting(target, join.list) ?? target.home;
  const dials =
    portOf(join) === undefined
      ? t`\`${join.text}\` has no port, so this agent dials ${String(dialed)}.`
      : t`\`${join.text}\` has the wrong port.`;

  return {
    at: portLocation(join),
    severity: isCutOff(agent, join.list, fleet) ? "error" : "warning",
    restsOn: [fleet.reaches(join, [target])],
    message: t`${dials} ${agentName(target)} listens on ${String(listening)} (${fleet.describe(there)}). Put that port into the address.`,
    related: [{ at: there, message: t`listens on ${String(listening)}` }],
    fix: {
      title: t`Use port ${String(listening)}`,
      edits: alike.map((each) => setPort(each.join, each.listening)),
      isSafe: false,
    },
  };
}

/** Whether the agent has such a list, and the files prove that none of its joins reaches another agent. */
function isCutOff(agent: Agent, list: JoinList, fleet: Fleet): boolean {
  const joins = agent.joins.filter(
    (join) => join.list === list && !fleet.ownersOf(join, agent).includes(agent),
  );
  return (
    joins.length > 0 &&
    joins.every((join) => fleet.ownersOf(join, agent).length > 0 && missOf(join, agent, fleet) !== undefined)
  );
}
