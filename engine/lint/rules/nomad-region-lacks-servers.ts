/** GM905: Nomad servers that wait for each other, but are in different regions. */
import { msg, t } from "../../base/message.ts";
import { misnamedIn } from "../joins/classify.ts";
import { misnamedReports } from "../joins/reports.ts";
import {
  expectedServers,
  clusterLocation,
  clusterOf,
  isNomad,
  isNomadServer,
  isSpellingVariant,
  type Agent,
} from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Rule } from "../rule.ts";

export const nomadRegionLacksServers: Rule = {
  code: "GM905",
  id: "nomad-region-lacks-servers",
  summary: msg`A Nomad server waits for servers that are in other regions`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    yield* misnamedReports(fleet, isNomadServer);

    const agents = fleet.index.filter(isNomad);
    for (const agent of agents) {
      const expected = expectedServers(agent);
      const region = clusterOf(agent);
      if (agent.isDev || expected < 2 || region === undefined) continue;
      const joined = joinedServers(agent, fleet);
      if ([agent, ...joined].some((server) => misnamedIn(fleet).has(server))) continue;

      // `datacenter-name-variant` reports two spellings of one name.
      const elsewhere = joined.filter(
        (other) => clusterOf(other) !== region && !isSpellingVariant(clusterOf(other) ?? "", region),
      );
      const own = agents.filter((one) => isServerOf(one, agent));

      // A server that no file describes may be in this region.
      if (elsewhere.length === 0 || elsewhere.length < joined.length || own.length >= expected) continue;
      const names = [...new Set(elsewhere.flatMap((other) => clusterOf(other) ?? []))];
      yield {
        at: clusterLocation(agent),
        message: t`Region "${region}" has ${own.length} of the ${expected} servers that \`bootstrap_expect\` waits for, so it never elects a leader. The servers in this join list are in ${names.map((name) => `"${name}"`).join(", ")}. For one cluster, give all the same region. For several, expect only each region's own servers.`,
        related: elsewhere.map((other) => ({
          at: clusterLocation(other),
          message: t`region "${clusterOf(other) ?? ""}"`,
        })),
      };
    }
  },
};

/** The servers that the agent joins; empty if any join address belongs to no known agent. */
function joinedServers(agent: Agent, { contacts }: Fleet): readonly Agent[] {
  const joins = contacts.of(agent).filter(({ join }) => join.list === "lan");
  if (joins.some(({ owners }) => owners.length === 0)) return [];
  return joins.flatMap(({ owners }) => owners.filter((owner) => owner !== agent));
}

function isServerOf(one: Agent, agent: Agent): boolean {
  return isNomadServer(one) && one.site === agent.site && clusterOf(one) === clusterOf(agent);
}
