/** GM101: a LAN join that reaches an agent of another datacenter. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import type { Fix } from "../finding.ts";
import { listBeside, moveJoin, REVEALED_BY_WAN_JOIN } from "../fixes/edits.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import { misnamedReports } from "../joins/reports.ts";
import { clusterLocation, clusterOf, isNomad, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { type Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const lanJoinOtherDatacenter: Rule = {
  code: "GM101",
  id: "lan-join-other-datacenter",
  summary: msg`A LAN join address belongs to an agent of another datacenter`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    yield* misnamedReports(fleet, (agent) => !isNomad(agent));

    for (const { agent, join, other, name = "?" } of crossingsFor("lan-join-other-datacenter", fleet)) {
      const own = clusterOf(agent) ?? "?";
      const noun = PRODUCTS[agent.product].clusterNoun;
      const where = other === undefined ? t`by its name` : fleet.describe(clusterLocation(other));
      yield {
        at: join.at,
        restsOn: other === undefined ? [] : [fleet.reaches(join, [other])],
        message: t`\`${join.text}\` is an agent of ${noun} "${name}" (${where}), but this is the LAN join list of ${noun} "${own}". ${advice(agent, own)}`,
        related:
          other === undefined
            ? []
            : [{ at: clusterLocation(other), message: t`an agent of ${noun} "${name}"` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet, movesToWan(join, agent, other, fleet)),
      };
    }
  },
};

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
