/** GM803: Serf, Consul and Nomad speak one protocol, so an agent of one can join another's pool. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, productOfPort, PRODUCTS } from "../../base/products.ts";
import type { Agent, GossipProduct } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const serfJoinForeignProduct: Rule = {
  code: "GM803",
  id: "serf-join-foreign-product",
  summary: msg`An agent joins the pool of another product`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const { index } = fleet;
    const hasSeveralProducts = index.count(productsOf) > 1;
    for (const agent of hasSeveralProducts ? fleet.agents : index.filter(namesForeignPort)) {
      if (agent.isDev || agent.product === "memberlist") continue;
      for (const join of agent.joins) {
        if (join.list !== "rpc" && join.target.kind === "host") yield* reportsOf(agent, join, fleet);
      }
    }
  },
};

function productsOf({ product }: Agent): GossipProduct[] {
  return [product];
}

function hostsOf({ product, addresses }: Agent): string[] {
  return product === "memberlist" ? [] : addresses.map(({ host }) => host);
}

function namesForeignPort({ product, joins }: Agent): boolean {
  return joins.some(
    ({ target }) => target.kind === "host" && (productOfPort(target.port ?? 0) ?? product) !== product,
  );
}

function* reportsOf(agent: Agent, join: Join, fleet: Fleet): Iterable<RuleReport> {
  if (join.target.kind !== "host") return;
  const { host, port } = join.target;
  const joinedPort = port ?? (join.list === "wan" ? CONSUL.wanPort : PRODUCTS[agent.product].gossipPort);

  // The agent at this port is of the same product, whatever the number suggests.
  const owners = fleet.ownersOf(join, agent);
  if (
    owners.some(
      ({ product, ports }) => product === agent.product && [ports.lan, ports.wan].includes(joinedPort),
    )
  )
    return;

  const foreign = ownerAt(fleet.index.withKey(hostsOf, host), agent, host, joinedPort);
  const product = foreign?.product ?? (port === undefined ? undefined : productOfPort(port));
  if (product === undefined || product === agent.product) return;

  yield {
    at: join.at,
    message: t`\`${join.text}\` is a ${PRODUCTS[product].name} gossip port. This ${PRODUCTS[agent.product].name} agent becomes a member of that pool. Use the address of a ${PRODUCTS[agent.product].name} agent.`,
    ...(foreign === undefined
      ? {}
      : { related: [{ at: foreign.home, message: t`the ${PRODUCTS[product].name} agent` }] }),
    ...wrongJoinFixes(join, poolOf(foreign, fleet), fleet),
  };
}

/** An agent of another product that gossips at just this address and port. */
function ownerAt(agents: readonly Agent[], joiner: Agent, host: string, port: number): Agent | undefined {
  return agents.find(
    ({ product, ports, addresses, site }) =>
      product !== joiner.product &&
      site === joiner.site &&
      [ports.lan, ports.wan].includes(port) &&
      addresses.some(
        (address) => address.host === host && (address.scope === "" || address.scope === joiner.nameScope),
      ),
  );
}
