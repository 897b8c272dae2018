/** GM1002: two systems with the same cluster label, which then doesn't separate them. */
import { msg, t } from "../../base/message.ts";
import {
  areTwoSystems,
  clusterLabel,
  gossipsApart,
  memberlistAgents,
  systemName,
} from "../model/memberlistSystem.ts";
import type { Rule } from "../rule.ts";

export const memberlistLabelShared: Rule = {
  code: "GM1002",
  id: "memberlist-label-shared",
  summary: msg`Two systems have the same \`cluster_label\``,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const agents = memberlistAgents(fleet);
    for (const agent of agents) {
      const label = clusterLabel(agent);
      if (label === undefined) continue;
      for (const other of agents) {
        const same = clusterLabel(other);
        if (same?.value !== label.value || !areTwoSystems(agent, other)) continue;
        if (agent.system !== other.system && [agent, other].some(gossipsApart)) continue;
        yield {
          at: label.at,
          message: t`Label "${label.value}" is also used by ${systemName(other)} (${fleet.describe(same.at)}), so the two pools can merge. Give ${systemName(agent)} a label of its own.`,
          related: [{ at: same.at, message: t`the label of ${systemName(other)}` }],
        };
        break;
      }
    }
  },
};
