/** Agents that gossip, but whose updates no longer reach the servers. No member list shows that. */
import { msg } from "../../base/message.ts";
import { rpcPortOf } from "../../base/products.ts";
import { sortedNames } from "../../view/text/nameOrder.ts";
import { clusterName, isPresent, isServer } from "../evidence/member.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import type { Tally } from "../model/tally.ts";

/**
 * The servers of this release close a stream that was idle for 5 s, and an agent doesn't repeat the update that meets it. So
 * the coordinate of a healthy, idle agent stands still. Source: consul v2.0.4 agent/consul/rpc.go, handleConsulConn.
 */
const LOSES_UPDATES = "2.0.4";

export function notReporting(tally: Tally): NamedDetection[] {
  const members = sortedNames(tally.all("stillCoordinate").map(({ member }) => member));
  const count = members.length;
  const server = count === 0 ? undefined : tally.pool.members.find(isServer);
  if (server === undefined) return [];

  const servers = tally.pool.members.filter(isServer).filter(isPresent);
  if (servers.length > 0 && servers.every(({ name }) => members.includes(name)))
    return [nothingStored(clusterName(server))];
  if (servers.some(({ agent }) => agent.build === LOSES_UPDATES)) return [];

  return [
    {
      kind: "notReporting",
      certainty: "possible",
      members,
      port: rpcPortOf(server, "consul"),
      sentence: msg`${tally.names(members)} ${count}{gossips, but no longer reaches|gossip, but no longer reach} the servers.`,
      evidence: [
        msg`The servers have missed three updates of ${count}{its network coordinate|their network coordinates}.`,
      ],
      toBeCertain: msg`Look for "Coordinate update" in the agent's log. An agent that keeps restarting, or now has \`disable_coordinates\`, looks the same.`,
    },
  ];
}

/** No path explains that the leader's own updates are missing. */
function nothingStored(datacenter: string): NamedDetection {
  return {
    kind: "notReporting",
    certainty: "possible",
    subject: aboutDatacenter(datacenter),
    about: datacenter,
    scope: "datacenter",
    members: [],
    sentence: msg`Writes may fail in ${datacenter}: the servers no longer store their own network coordinates.`,
    evidence: [msg`Three updates of each are missing.`],
    toBeCertain: msg`Try a write. Blocked UDP, or a rejected agent token, looks the same.`,
  };
}
