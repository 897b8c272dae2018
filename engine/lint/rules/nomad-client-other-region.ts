/** GM901: a Nomad client that registers in the wrong region. */
import { msg, t } from "../../base/message.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import { misnamedReports } from "../joins/reports.ts";
import { clusterLocation, clusterOf, isNomad } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const nomadClientOtherRegion: Rule = {
  code: "GM901",
  id: "nomad-client-other-region",
  summary: msg`A Nomad client joins servers of another region`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    yield* misnamedReports(fleet, (agent) => isNomad(agent) && agent.isServer !== true);

    for (const { agent, join, other = agent, name = "?" } of crossingsFor(
      "nomad-client-other-region",
      fleet,
    )) {
      const own = clusterOf(agent) ?? "?";
      const at = clusterLocation(other);
      yield {
        at: join.at,
        restsOn: [fleet.reaches(join, [other])],
        message: t`\`${join.text}\` is a server of region "${name}" (${fleet.describe(at)}). This client is in region "${own}". Use a server of "${own}".`,
        related: [{ at, message: t`region "${name}"` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};
