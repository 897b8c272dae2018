/** GM303: two agents of one cluster with the same node name or node ID. */
import { msg, t } from "../../base/message.ts";
import { expectedServers, type Agent } from "../model/agent.ts";
import { addTo } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Fleet } from "../model/fleet.ts";
import { areRolesOfOneHost, mayBeOneAgent } from "../model/relation.ts";
import { isSameLocation, known, type Known, type Located } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { switchSetting } from "../sources/settings.ts";

export const duplicateNodeIdentity: Rule = {
  code: "GM303",
  id: "duplicate-node-identity",
  summary: msg`Two agents of one cluster have the same node name or node ID`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const seen = new Map<string, { readonly agent: Agent; readonly setting: Known<string> }[]>();
    for (const agent of fleet.index.sharing(identityKeys)) {
      for (const [what, setting] of identitiesOf(agent)) {
        const key = identityKey(agent, what, setting);
        const first = (seen.get(key) ?? []).find((one) => areMates(one.agent, agent, fleet));
        // Several agents may read one file; a setting isn't a duplicate of itself.
        if (first === undefined) addTo(seen, key, { agent, setting });
        if (first === undefined || isSameLocation(first.setting.at, setting.at)) continue;
        yield {
          at: setting.at,
          ...(mayBeOneAgent(first.agent, agent) ? { severity: "information" as const } : {}),
          restsOn: [fleet.clusters.relation(first.agent, agent)],
          message: t`Node ${what} "${setting.value}" is also used by ${fleet.describe(first.setting.at)} in the same ${PRODUCTS[agent.product].clusterNoun}. Give each agent its own.`,
          related: [{ at: first.setting.at, message: t`the same node ${what}` }],
        };
      }
    }

    for (const server of fleet.index.filter(mayServeSeveralServers))
      if (fleet.clusters.isOnlyServer(server) && (fleet.laneOf(server)?.servers.length ?? 1) === 1)
        yield* ifShared(server);
  },
};

/** Whether it has peers and joins them, and nothing but its node name ties it to one machine. */
function mayServeSeveralServers(agent: Agent): boolean {
  const { isServer, isDev, joins, addresses, nodeName } = agent;
  const hasPeers = agent.product === "memberlist" ? joins.length > 1 : expectedServers(agent) > 1;
  const joinsPeers = hasPeers && joins.some(({ list }) => list === "lan");
  const hasOwnAddress = addresses.some(
    ({ at }) => nodeName === undefined || !isSameLocation(at, nodeName.at),
  );
  return isServer === true && !isDev && joinsPeers && !hasOwnAddress;
}

function ifShared(server: Agent): RuleReport[] {
  return identitiesOf(server).map(([what, { at, value }]) => ({
    at,
    severity: "information",
    message: t`This agent joins others. If they use this file too, all have the node ${what} "${value}" and can't form a cluster. Give each its own before their first start.`,
  }));
}

/** Whether they are two, and connected. Unconnected agents with one name are usually separate examples. */
function areMates(one: Agent, other: Agent, fleet: Fleet): boolean {
  // Without a label, members of a ring have no cluster's name in common, but only their joins.
  const areJoined =
    other.product === "memberlist" && other.joins.some((join) => fleet.ownersOf(join, other).includes(one));
  return (
    (areJoined || fleet.clusters.relation(one, other).certainty !== "unknown") &&
    !areRolesOfOneHost(one, other)
  );
}

type Identity = readonly [what: "name" | "id", setting: Known<string>];

/** Nomad clients aren't pool members, and one often has the name of the server on its machine. */
function identitiesOf({ nodeName, nodeId, product, system, isServer, settings }: Agent): Identity[] {
  const ifKnown = (what: "name" | "id", setting: Located<string> | undefined): Identity[] =>
    setting?.known === true && setting.value !== "" ? [[what, setting] as const] : [];
  if (PRODUCTS[product].onlyServersGossip && isServer !== true) return [];
  // Loki and its like add a random suffix by default. Alertmanager doesn't.
  const mayRandomize = product === "memberlist" && system !== "alertmanager";
  if (mayRandomize && known(switchSetting(settings, "randomize_node_name")) !== false) return [];
  return [...ifKnown("name", nodeName), ...ifKnown("id", nodeId)];
}

function identityKey({ product, site, nameScope }: Agent, what: string, { value }: Known<string>): string {
  return `${product}|${site}|${nameScope}|${what}|${value.toLowerCase()}`;
}

function identityKeys(agent: Agent): string[] {
  return agent.isDev ? [] : identitiesOf(agent).map(([what, setting]) => identityKey(agent, what, setting));
}
