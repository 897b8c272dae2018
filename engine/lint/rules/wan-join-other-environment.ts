/** GM207: a WAN join that federates two environments. */
import { msg, t } from "../../base/message.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import { whoseAddress } from "../joins/reports.ts";
import type { Agent } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const wanJoinOtherEnvironment: Rule = {
  code: "GM207",
  id: "wan-join-other-environment",
  summary: msg`A WAN join address belongs to another environment, and federates the two`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const reported = new Set<Agent>();
    for (const crossing of crossingsFor("wan-join-other-environment", fleet)) {
      const { agent, join, other, site, owner, barrier } = crossing;
      if (reported.has(agent)) continue;
      reported.add(agent);

      const { sentence, related } = whoseAddress(crossing, fleet);
      const consequence =
        barrier === "key"
          ? t`Only the gossip key keeps ${agent.site} out of its WAN pool.`
          : t`With this join, ${agent.site} and ${site} share one WAN pool.`;
      // Two datacenters with one name can't be federated.
      const advice =
        owner === "foreigner"
          ? t`Use an address of this environment, or list both datacenters under \`federations\` in lanekeeper.yaml.`
          : t`Use an address of this environment.`;
      yield {
        at: join.at,
        message: [sentence, consequence, advice].join(" "),
        related,
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};
