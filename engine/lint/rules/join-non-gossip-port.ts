/** GM211: a join to a port that serves no gossip. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, NOMAD, PRODUCTS } from "../../base/products.ts";
import { setPort } from "../fixes/edits.ts";
import type { Agent, GossipProduct } from "../model/agent.ts";
import { portLocation, portOf, type Join } from "../model/join.ts";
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
      // The members of a ring usually share one config.
      const targets = owners.length === 0 && agent.product === "memberlist" ? [agent] : owners;
      const service = serviceOf(port, join, agent.product, targets);
      if (service === undefined) continue;

      const right = rightPort(join, agent.product, targets);
      // Agents of one pool usually share a port. If this agent's port isn't the default, the target's is
      // unknown.
      const isUsual = join.list === "rpc" || agent.ports[join.list] === right;
      yield {
        at: portLocation(join),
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

/** A Nomad client calls the servers' RPC port; these are wrong ports for it. */
const NOMAD_CLIENT = new Map([
  [NOMAD.api.ports.http, "HTTP"],
  [NOMAD.gossipPort, "gossip"],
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
  return own ?? PRODUCTS[product].services[port];
}

function rightPort({ list }: Join, product: GossipProduct, owners: readonly Agent[]): number {
  const [owner] = owners;
  if (list === "rpc") {
    const rpc = [...(owner?.ports.others ?? [])].find(([, name]) => name === "RPC");
    return rpc?.[0] ?? NOMAD.raft.port;
  }
  if (list === "wan") {
    const wan = owner?.ports.wan ?? CONSUL.wanPort;
    return wan > 0 ? wan : CONSUL.wanPort;
  }
  return owner?.ports.lan ?? PRODUCTS[product].gossipPort;
}
