/** Agents that gossip, but whose updates no longer reach the servers. No member list shows that. */
import { msg } from "../../base/message.ts";
import { rpcPortOf } from "../../base/products.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { isServer } from "../evidence/member.ts";
import type { Found } from "./cause.ts";
import type { Tally } from "./tally.ts";

export function notReporting(tally: Tally): Found[] {
  const members = tally
    .all("stillCoordinate")
    .map(({ member }) => member)
    .sort(compareNames);
  const count = members.length;
  const server = count === 0 ? undefined : tally.pool.members.find(isServer);
  if (server === undefined) return [];

  return [
    {
      kind: "notReporting",
      certainty: "possible",
      members,
      port: rpcPortOf(server, "consul"),
      sentence: msg`${tally.names(members)} ${count}{gossips, but no longer reaches|gossip, but no longer reach} the servers.`,
      evidence: [
        msg`The servers have missed three updates of ${count}{its network coordinate|their network coordinates}, while those of other agents arrive.`,
      ],
      toBeCertain: msg`Look for "Coordinate update" in the agent's log. An agent that keeps restarting, or now has \`disable_coordinates\`, looks the same.`,
    },
  ];
}
