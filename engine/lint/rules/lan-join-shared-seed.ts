/** GM102: one LAN seed for two datacenters. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import { firstOfEachPair, whoseAddress } from "../joins/reports.ts";
import { clusterOf } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const lanJoinSharedSeed: Rule = {
  code: "GM102",
  id: "lan-join-shared-seed",
  summary: msg`Agents of two datacenters have the same LAN join address`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const crossings = crossingsFor("lan-join-shared-seed", fleet);

    for (const crossing of firstOfEachPair(crossings.filter(({ evidence }) => evidence === "inventory"))) {
      const { agent, join } = crossing;
      const { sentence, related } = whoseAddress(crossing, fleet);
      const noun = PRODUCTS[agent.product].clusterNoun;
      yield {
        at: join.at,
        message: t`${sentence} It is in a join list of ${agent.site}. Give each ${noun} its own join addresses.`,
        related,
      };
    }

    for (const { agent, join, other, name = "?", at } of crossings.filter(
      ({ evidence }) => evidence !== "inventory",
    )) {
      const noun = PRODUCTS[agent.product].clusterNoun;
      yield {
        at: join.at,
        message: t`\`${join.text}\` is in the LAN join lists of ${noun} "${clusterOf(agent) ?? "?"}" here and of ${noun} "${name}" in ${fleet.describe(at)}. It belongs to only one of them. Remove it where it doesn't belong.`,
        related: [{ at, message: t`also a join address of ${noun} "${name}"` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};
