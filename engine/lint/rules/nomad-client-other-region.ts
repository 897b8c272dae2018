/** GM901: a Nomad client that registers in the wrong region. */
import { msg, t } from "../../base/message.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const nomadClientOtherRegion: Rule = {
  code: "GM901",
  id: "nomad-client-other-region",
  summary: msg`A Nomad client joins servers of another region`,
  severity: "error",
  scope: "joins",
  products: ["nomad"],
  *check(agent, fleet) {
    const { cluster } = agent;
    if (cluster.kind === "unknown") return;

    for (const join of agent.joins) {
      if (join.list !== "rpc") continue;

      const servers = fleet
        .ownersOf(join, agent)
        .filter(({ product, isServer }) => product === "nomad" && isServer === true);
      const [server] = servers;
      const isForeign = servers.every(
        ({ cluster: other }) => other.kind !== "unknown" && other.name !== cluster.name,
      );
      if (server === undefined || server.cluster.kind === "unknown" || !isForeign) continue;

      const at = server.cluster.kind === "named" ? server.cluster.setting.at : server.home;
      yield {
        at: join.at,
        restsOn: [fleet.reaches(join, servers)],
        message: t`\`${join.text}\` is a server of region "${server.cluster.name}" (${fleet.describe(at)}). This client is in region "${cluster.name}". Use a server of "${cluster.name}".`,
        related: [{ at, message: t`region "${server.cluster.name}"` }],
        ...wrongJoinFixes(join, poolOf(server, fleet), fleet),
      };
    }
  },
};
