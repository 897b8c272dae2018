/** GM101: a LAN join that reaches an agent of another datacenter. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { listBeside, moveJoin, REVEALED_BY_WAN_JOIN } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import { clusterLocation, clusterOf, isSpellingVariant, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { type Join } from "../model/join.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const lanJoinOtherDatacenter: Rule = {
  code: "GM101",
  id: "lan-join-other-datacenter",
  summary: msg`A LAN join address belongs to an agent of another datacenter`,
  severity: "error",
  scope: "joins",
  // Nomad's server lists cross regions on purpose.
  products: ["consul", "serf"],
  *check(agent, fleet) {
    const own = clusterOf(agent);
    if (own === undefined) return;

    for (const { join, owners } of fleet.contacts.of(agent)) {
      const target = foreignOwner(owners, own);
      const other = target === undefined ? datacenterInName(join, agent, own) : clusterOf(target);
      if (other === undefined) continue;

      const noun = PRODUCTS[agent.product].clusterNoun;
      const where = target === undefined ? t`by its name` : fleet.describe(clusterLocation(target));
      yield {
        at: join.at,
        restsOn: target === undefined ? [] : [fleet.reaches(join, [target])],
        message: t`\`${join.text}\` is an agent of ${noun} "${other}" (${where}), but this is the LAN join list of ${noun} "${own}". ${advice(agent, own)}`,
        related:
          target === undefined
            ? []
            : [{ at: clusterLocation(target), message: t`an agent of ${noun} "${other}"` }],
        ...wrongJoinFixes(join, poolOf(target, fleet), fleet, movesToWan(join, agent, target, fleet)),
      };
    }
  },
};

/**
 * The first owner, if all owners are in other clusters. An owner in an unknown cluster may be in this one.
 */
function foreignOwner(owners: readonly Agent[], own: string): Agent | undefined {
  const areForeign = owners.every((owner) => {
    const other = clusterOf(owner);
    // `datacenter-name-variant` reports two spellings of one name.
    return other !== undefined && other !== own && !isSpellingVariant(other, own);
  });
  return areForeign ? owners[0] : undefined;
}

/** `web.node.dc2.consul` and `consul.service.dc2.consul` carry their datacenter. */
function datacenterInName({ target }: Join, { product }: Agent, own: string): string | undefined {
  if (product !== "consul" || target.kind !== "host") return undefined;
  const name = /\.(?:node|service)\.([a-z0-9_-]+)\.consul$/.exec(`.${target.host}`)?.[1];
  return name === undefined || name === own || isSpellingVariant(name, own) ? undefined : name;
}

function advice({ product, isServer }: Agent, own: string): string {
  if (!hasRaft(product)) return t`Use an agent of "${own}".`;
  return isServer === true
    ? t`Use \`retry_join_wan\`, or a server of "${own}".`
    : t`Use a server of "${own}".`;
}

function movesToWan(join: Join, agent: Agent, target: Agent | undefined, fleet: Fleet): Fix[] {
  if (join.source !== "command" && (!hasWanPool(agent.product) || agent.isServer !== true)) return [];
  const beside = listBeside(join, "retry_join_wan", agent);
  const port = target?.ports.wan;
  const move = {
    title: t`Join ${join.text} over the WAN pool instead`,
    edits: moveJoin(
      join,
      "retry_join_wan",
      { port: port === CONSUL.wanPort ? undefined : port, beside },
      fleet,
    ),
    isSafe: false,
    reveals: REVEALED_BY_WAN_JOIN,
  };
  return [move];
}
