/** GM211: a join to a port that serves no gossip. */
import { msg, t } from "../../base/message.ts";
import { setPort } from "../fixes/edits.ts";
import type { Agent, GossipProduct } from "../model/agent.ts";
import { portOf, type Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const joinNonGossipPort: Rule = {
  code: "GM211",
  id: "join-non-gossip-port",
  summary: msg`A join address uses an RPC, HTTP, DNS, or gRPC port`,
  severity: "error",
  scope: "joins",
  *check(agent, fleet) {
    for (const join of agent.joins) {
      const port = portOf(join);
      if (port === undefined) continue;
      const owners = fleet.ownersOf(join, agent).filter(({ product }) => product === agent.product);
      const service = serviceOf(port, join, agent.product, owners);
      if (service === undefined) continue;
      const right = rightPort(join, agent.product, owners);
      // Agents of one pool usually share a port. If this agent's port isn't the default, the target's is
      // unknown.
      const isUsual = join.list === "rpc" || agent.ports[join.list] === right;
      yield {
        at: join.at,
        message: t`\`${join.text}\` uses the ${service} port. Joins need port ${right}.`,
        fix: {
          title: t`Use port ${right}`,
          edits: [setPort(join, right)],
          isSafe: isUsual || owners.length > 0,
        },
      };
    }
  },
};

/** Stays English: these are the names that the agents have for their ports. */
const SERVICES: Readonly<Record<GossipProduct, ReadonlyMap<number, string>>> = {
  consul: new Map([
    [8300, "server RPC"],
    [8500, "HTTP"],
    [8501, "HTTPS"],
    [8502, "gRPC"],
    [8503, "gRPC TLS"],
    [8600, "DNS"],
  ]),
  nomad: new Map([
    [4646, "HTTP"],
    [4647, "RPC"],
  ]),
  serf: new Map([[7373, "RPC"]]),
  memberlist: new Map(),
};

/** A Nomad client calls the servers' RPC port; these are wrong ports for it. */
const NOMAD_CLIENT = new Map([
  [4646, "HTTP"],
  [4648, "gossip"],
]);

/**
 * The service on that port: by the target's own ports if they are known, else by the port's usual meaning.
 */
function serviceOf(
  port: number,
  { list }: Join,
  product: GossipProduct,
  owners: readonly Agent[],
): string | undefined {
  if (list === "rpc") {
    const isRpc = owners.some(({ ports }) => ports.others.get(port) === "RPC");
    return isRpc ? undefined : NOMAD_CLIENT.get(port);
  }
  if (owners.some(({ ports }) => ports.lan === port || ports.wan === port)) return undefined;
  const own = owners.map(({ ports }) => ports.others.get(port)).find((name) => name !== undefined);
  return own ?? SERVICES[product].get(port);
}

function rightPort({ list }: Join, product: GossipProduct, owners: readonly Agent[]): number {
  const [owner] = owners;
  if (list === "rpc") {
    const rpc = [...(owner?.ports.others ?? [])].find(([, name]) => name === "RPC");
    return rpc?.[0] ?? 4647;
  }
  if (list === "wan") {
    const wan = owner?.ports.wan ?? 8302;
    return wan > 0 ? wan : 8302;
  }
  return owner?.ports.lan ?? (product === "consul" ? 8301 : product === "nomad" ? 4648 : 7946);
}
