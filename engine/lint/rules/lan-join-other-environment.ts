/** GM106: a LAN join into another environment, which only the network can block. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import type { Crossing } from "../joins/crossing.ts";
import { firstOfEachPair, whoseAddress } from "../joins/reports.ts";
import { isNomad } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const lanJoinOtherEnvironment: Rule = {
  code: "GM106",
  id: "lan-join-other-environment",
  summary: msg`A LAN join address belongs to another environment, and can merge the two`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    for (const crossing of firstOfEachPair(crossingsFor("lan-join-other-environment", fleet))) {
      const { join, other } = crossing;
      const { sentence, related } = whoseAddress(crossing, fleet);
      yield {
        at: join.at,
        message: t`${sentence} ${consequenceOf(crossing)} Use an address of this environment.`,
        related,
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};

function consequenceOf({ agent, join, name, site, barrier }: Crossing): string {
  const noun = PRODUCTS[agent.product].clusterNoun;
  if (join.list === "rpc") return t`If ${agent.site} can reach it, this client runs the jobs of ${site}.`;
  if (barrier === "key") return t`If ${agent.site} can reach it, only the gossip key keeps the two apart.`;
  if (barrier === "name")
    return t`If ${agent.site} can reach it, at most the name of the ${noun} keeps the two apart.`;
  if (isNomad(agent))
    return t`Nomad's servers are one pool whatever their regions. If ${agent.site} can reach it, the two merge into one pool.`;

  const merges = t`If ${agent.site} can reach it, the two merge into one cluster.`;
  return name === undefined ? merges : t`The ${noun} there is called "${name}" too. ${merges}`;
}
