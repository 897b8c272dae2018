/** GM904: two Nomad clusters that find each other in one Consul. */
import { msg, t } from "../../base/message.ts";
import { expectedServers, type Agent } from "../model/agent.ts";
import { discoverEachOther, registrationsOf } from "../model/nomadDiscovery.ts";
import type { Rule } from "../rule.ts";

export const nomadConsulAutoJoinShared: Rule = {
  code: "GM904",
  id: "nomad-consul-auto-join-shared",
  summary: msg`Two Nomad clusters can find each other through Consul`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const registrations = registrationsOf(fleet);
    const reported = new Set<string>();
    for (const [index, one] of registrations.entries()) {
      const first = registrations.slice(0, index).find((earlier) => discoverEachOther(earlier, one, fleet));
      const group = groupOf(one.agent);
      if (first === undefined || reported.has(group)) continue;
      reported.add(group);
      yield {
        at: one.at,
        // A server looks for others only while it has no leader, and one that expects no others elects
        // itself.
        severity: [first, one].every(({ agent }) => expectedServers(agent) === 1) ? "information" : "warning",
        message: t`Nomad servers of ${clusterText(first.agent)} (${fleet.describe(first.at)}) register as the same Consul service, "${one.service}", so \`server_auto_join\` joins the two clusters. Give each its own \`server_service_name\`.`,
        related: [{ at: first.at, message: t`the same Consul for ${clusterText(first.agent)}` }],
      };
    }
  },
};

function groupOf({ site, cluster, key }: Agent): string {
  const name = cluster.kind === "unknown" ? "" : cluster.name;
  return [site, name, key?.kind === "literal" ? key.identity : ""].join("\n");
}

function clusterText({ cluster, site }: Agent): string {
  const name = cluster.kind === "unknown" ? t`another cluster` : t`region "${cluster.name}"`;
  return site === "" ? name : t`${name} of ${site}`;
}
