/** GM106: a LAN join into another environment, which only the network can block. */
import { joinMessages, msg, t, textOf, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { clusterOf, type Agent } from "../model/agent.ts";
import type { Crossing } from "../model/clusters.ts";
import { copiedSeeds, isLikelyCopy } from "../model/copiedSeeds.ts";
import type { Fleet } from "../model/fleet.ts";
import { acceptsJoin } from "../model/gossip.ts";
import { foreignNamespaceOf, namespaceIn } from "../model/namespaces.ts";
import { areTwoEnvironments } from "../model/site.ts";
import type { Location } from "../model/source.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const lanJoinOtherEnvironment: Rule = {
  code: "GM106",
  id: "lan-join-other-environment",
  summary: msg`A LAN join address belongs to another environment, and can merge the two`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const reported = new Set<string>();
    const reached = fleet.clusters.crossings.filter(
      ({ isDescribed, join }) => isDescribed || join.target.kind !== "host",
    );

    for (const crossing of [
      ...reached,
      ...copiedSeeds(fleet),
      ...namespaceCrossings(fleet),
      ...clientCrossings(fleet),
    ]) {
      const { agent, join, other } = crossing;
      const pair = `${agent.product}|${clusterOf(agent) ?? ""}|${agent.site}|${other.site}|${join.list}`;
      const consequence = areTwoEnvironments(agent.site, other.site)
        ? consequenceOf(crossing, fleet)
        : undefined;
      if (reported.has(pair) || consequence === undefined) continue;
      reported.add(pair);

      const isSure = crossing.isDescribed || mayMerge(crossing) || isLikelyCopy(crossing);
      const { what, at } = locationBehind(crossing, fleet);
      yield {
        at: join.at,
        severity: isSure ? "warning" : "information",
        message: textOf(
          joinMessages([
            msg`\`${join.text}\` is ${what} of ${other.site} (${fleet.describe(at)}).`,
            ...consequence,
            msg`Use an address of this environment.`,
          ]),
        ),
        related: [{ at, message: t`${what} of ${other.site}` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};

/** Sentences that say what the join can cause; undefined if another rule reports the join. */
function consequenceOf(crossing: Crossing, fleet: Fleet): (Message | string)[] | undefined {
  const { agent, join, other } = crossing;
  const isDescribed = fleet.ownersOf(join, agent).length > 0;
  if (agent.isDev || other.isDev) return undefined;

  if (join.list === "rpc")
    return [msg`If ${agent.site} can reach it, this client runs the jobs of ${other.site}.`];
  if (mayMerge(crossing))
    return [
      whyOne(crossing),
      PRODUCTS[agent.product].onlyServersGossip
        ? msg`If ${agent.site} can reach it, the two merge into one pool.`
        : msg`If ${agent.site} can reach it, the two merge into one cluster.`,
    ];

  if (isDescribed || join.target.kind !== "host" || !["consul", "serf"].includes(agent.product))
    return undefined;
  return [
    acceptsJoin(other, agent)
      ? msg`If ${agent.site} can reach it, at most the name of the ${PRODUCTS[agent.product].clusterNoun} keeps the two apart.`
      : msg`If ${agent.site} can reach it, only the gossip key keeps the two apart.`,
  ];
}

/** Joins from a Nomad client to a server of another environment. */
function clientCrossings(fleet: Fleet): Crossing[] {
  return fleet.index.filter(isNomadClient).flatMap((agent) =>
    fleet.contacts.of(agent).flatMap(({ join, owners }) => {
      const [other] = owners;
      const isForeign = join.list === "rpc" && owners.every(({ site }) => site !== agent.site);
      return other !== undefined && isForeign ? [{ agent, join, other, isDescribed: true }] : [];
    }),
  );
}

function isNomadClient({ joins }: Agent): boolean {
  return joins.some(({ list }) => list === "rpc");
}

/** Joins by the name of a service in another environment's namespace. */
function namespaceCrossings(fleet: Fleet): Crossing[] {
  return fleet.index.filter(joinsService).flatMap((agent) =>
    agent.joins.flatMap((join) => {
      const other = join.list === "lan" ? foreignNamespaceOf(join, agent, fleet)?.other : undefined;
      return other === undefined ? [] : [{ agent, join, other, isDescribed: true }];
    }),
  );
}

function joinsService({ product, joins }: Agent): boolean {
  return product !== "memberlist" && joins.some((join) => namespaceIn(join) !== undefined);
}

/**
 * Whether the join can merge two pools. Consul needs equal datacenter names for that. Nomad servers with equal region
 * names are left to `nomad-region-name-collision`.
 */
function mayMerge({ agent, join, other }: Crossing): boolean {
  const isOneName = clusterOf(agent) === clusterOf(other);
  if (join.list !== "lan" || !acceptsJoin(other, agent)) return false;
  return PRODUCTS[agent.product].onlyServersGossip ? agent.isServer === true && !isOneName : isOneName;
}

function whyOne({ agent, other }: Crossing): string {
  const name = clusterOf(other);
  if (agent.product === "nomad") return t`Nomad's servers are one pool whatever their regions.`;
  return name === undefined
    ? ""
    : t`The ${PRODUCTS[agent.product].clusterNoun} there is called "${name}" too.`;
}

function locationBehind(
  { join, other, isDescribed }: Crossing,
  fleet: Fleet,
): { what: string; at: Location } {
  const { target } = join;
  const host = target.kind === "host" ? target.host : undefined;
  const address = other.addresses.find((one) => one.host === host);
  if (isDescribed) return { what: t`an agent's address`, at: address?.at ?? other.home };
  const seed = other.joins.find((one) => one.target.kind === "host" && one.target.host === host);
  return {
    what: t`a join address`,
    at: fleet.clusters.of(other).agents.length > 0 ? (seed?.at ?? other.home) : other.home,
  };
}
