/** GM204: a WAN join that names a client. */
import { msg, t } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const wanJoinNonServer: Rule = {
  code: "GM204",
  id: "wan-join-non-server",
  summary: msg`A WAN join address belongs to a client`,
  severity: "error",
  scope: "joins",
  products: ["consul"],
  *check(agent, fleet) {
    for (const join of agent.joins.filter(({ list }) => list === "wan")) {
      const owners = fleet.ownersOf(join, agent).filter(({ product }) => hasWanPool(product));
      const [client] = owners;
      if (client === undefined || client === agent || owners.some(({ isServer }) => isServer !== false))
        continue;
      const location = client.nodeName?.at ?? client.home;
      yield {
        at: join.at,
        restsOn: [fleet.reaches(join, owners)],
        message:
          t`\`${join.text}\` is a client agent (${fleet.describe(location)}). Only servers can be in the WAN pool. ${serversText(client, fleet)}`.trim(),
        related: [{ at: location, message: t`the client agent` }],
      };
    }
  },
};

/** The servers that the list could name instead. */
function serversText(client: Agent, fleet: Fleet): string {
  const servers = fleet.laneOf(client)?.servers ?? [];
  const names = servers.flatMap(
    (server) => server.addresses.find(({ isName }) => !isName)?.host ?? known(server.nodeName) ?? [],
  );
  return names.length === 0 ? "" : t`Use a server of that datacenter: ${names.slice(0, 3).join(", ")}.`;
}
