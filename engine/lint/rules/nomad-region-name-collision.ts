/** GM902: a join between two Nomad clusters with the same region name. */
import { msg, t } from "../../base/message.ts";
import { crossingsFor } from "../joins/classify.ts";
import { clusterLocation } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const nomadRegionNameCollision: Rule = {
  code: "GM902",
  id: "nomad-region-name-collision",
  summary: msg`Two Nomad clusters with the same region name join each other`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const { agent, join, other = agent, name = "?", barrier } of crossingsFor(
      "nomad-region-name-collision",
      fleet,
    )) {
      const at = clusterLocation(other);
      const consequence =
        barrier === "key" ? t`Only the gossip key keeps them apart.` : t`This join merges them.`;
      yield {
        at: join.at,
        severity: barrier === "key" ? "warning" : "error",
        message: t`This server joins ${join.text} of another cluster that is also region "${name}" (${fleet.describe(at)}). ${consequence} Remove the address. If the two should be federated, give each cluster its own region name instead.`,
        related: [{ at, message: t`also region "${name}"` }],
      };
    }
  },
};
