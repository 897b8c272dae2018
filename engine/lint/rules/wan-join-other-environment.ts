/** GM207: a WAN join that federates two environments. */
import { msg, t } from "../../base/message.ts";
import { clusterOf, whyNoWanPool } from "../model/agent.ts";
import { isStrayWanJoin } from "../model/fleet.ts";
import { acceptsJoin } from "../model/gossip.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const wanJoinOtherEnvironment: Rule = {
  code: "GM207",
  id: "wan-join-other-environment",
  summary: msg`A WAN join address belongs to another environment, and federates the two`,
  severity: "warning",
  scope: "joins",
  products: ["consul"],
  *check(agent, fleet) {
    if (whyNoWanPool(agent) !== undefined) return;
    for (const join of agent.joins.filter(({ list }) => list === "wan")) {
      const other = fleet.ownersOf(join, agent).find((owner) => whyNoWanPool(owner) === undefined);
      // `datacenter-name-reused` reports two environments with one name.
      if (other?.product !== agent.product || clusterOf(agent) === clusterOf(other)) continue;
      if (!isStrayWanJoin(agent, other, fleet) || !acceptsJoin(other, agent)) continue;
      yield {
        at: join.at,
        message: t`\`${join.text}\` is a server of ${other.site} (${fleet.describe(other.home)}), so ${agent.site} and ${other.site} share one WAN pool. Use an address of this environment, or list both datacenters under \`federations\` in lanekeeper.yaml.`,
        related: [{ at: other.home, message: t`a server of ${other.site}` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
      break;
    }
  },
};
