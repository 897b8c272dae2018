/** GM905: Nomad servers that wait for each other, but are in different regions. */
import { msg, t } from "../../base/message.ts";
import {
  expectedServers,
  clusterLocation,
  clusterOf,
  isNomad,
  isNomadServer,
  type Agent,
} from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const nomadRegionLacksServers: Rule = {
  code: "GM905",
  id: "nomad-region-lacks-servers",
  summary: msg`A Nomad server waits for servers that are in other regions`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const agents = fleet.index.filter(isNomad);
    for (const agent of agents) {
      const expected = expectedServers(agent);
      const region = clusterOf(agent);
      if (agent.isDev || expected < 2 || region === undefined) continue;
      const joined = joinedServers(agent, fleet);
      const elsewhere = joined.filter((other) => clusterOf(other) !== region);
      const own = agents.filter((one) => isServerOf(one, agent));
      if (joined.length === 0 && own.length === 1) yield* oddOneOut(agent, region, fleet);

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

/** Without addresses in the files, only a count suggests the mistake: another region lacks exactly this server. */
function* oddOneOut(server: Agent, region: string, fleet: Fleet): Iterable<RuleReport> {
  const users = fleet.contacts.of(server).flatMap(({ seed }) => fleet.contacts.usersOf(seed));
  const others = [...new Set(users)].filter((user) => user !== server && isNomadServer(user));
  const [first] = others;
  const expected = expectedServers(server);
  if (first?.site !== server.site || others.length !== expected - 1) return;

  const theirs = clusterOf(first);
  if (theirs === undefined || !others.every((other) => isServerOf(other, first))) return;

  yield {
    at: clusterLocation(server),
    severity: "information",
    message: t`This server is in region "${region}", but the others with its join addresses are in "${theirs}". If these ${expected} are all the servers, it never gets a leader. Give all servers of one cluster the same region.`,
    related: [{ at: clusterLocation(first), message: t`region "${theirs}"` }],
  };
}

/** The servers that the agent joins; empty if any join address belongs to no known agent. */
function joinedServers(agent: Agent, { contacts }: Fleet): readonly Agent[] {
  const joins = contacts.of(agent).filter(({ join }) => join.list === "lan");
  if (joins.some(({ owners }) => owners.length === 0)) return [];
  return joins.flatMap(({ owners }) => owners.filter((owner) => owner !== agent));
}

function isServerOf(one: Agent, agent: Agent): boolean {
  return isNomadServer(one) && one.site === agent.site && clusterOf(one) === clusterOf(agent);
}
