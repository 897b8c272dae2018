/** GM704: a snapshot that makes an agent rejoin another cluster at startup. */
import { msg, series, t } from "../../base/message.ts";
import { subnetOf } from "../../base/address.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { snapshotsOf, type AgentSnapshot } from "../model/snapshot.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const snapshotRejoinsOtherCluster: Rule = {
  code: "GM704",
  id: "snapshot-rejoins-other-cluster",
  summary: msg`A Serf snapshot makes an agent rejoin another cluster`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const snapshot of snapshotsOf(fleet)) yield* reportsOf(snapshot, fleet);
  },
};

function* reportsOf({ rejoins, foreignMembers }: AgentSnapshot, fleet: Fleet): Iterable<RuleReport> {
  for (const { rejoin, agent } of foreignMembers) {
    const cluster = agent.cluster.kind === "unknown" ? t`another cluster` : `"${agent.cluster.name}"`;
    yield {
      at: rejoin.at,
      message: t`When the agent starts, it joins ${rejoin.name} (${rejoin.host}) of ${cluster} again, whatever its config says. Stop the agent and delete this file before the next start.`,
      related: [{ at: agent.home, message: t`the agent at ${rejoin.host}` }],
    };
  }

  const unnamed = rejoins.filter(({ host }) => fleet.index.withKey(addressesOf, host).length === 0);
  const inOtherNetworks = unnamed.filter(
    ({ host }) => fleet.index.withKey(networksOf, subnetOf(host)).length === 0,
  );
  const reported = inOtherNetworks.length > 0 ? inOtherNetworks : unnamed;
  const [first] = reported;
  if (first === undefined) return;

  const names = series(
    reported.map(({ name, host }) => `${name} (${host})`),
    5,
  );

  yield {
    at: first.at,
    severity: inOtherNetworks.length > 0 ? "warning" : "information",
    message:
      inOtherNetworks.length > 0
        ? t`When the agent starts, it also joins members in other networks that no config here names: ${names}. If they belong to another cluster, stop the agent and delete this file.`
        : t`When the agent starts, it also joins members that no config here names: ${names}. If they belong to another cluster, stop the agent and delete this file.`,
  };
}

/** The addresses in an agent's config: its own, and those of its join lists. */
function addressesOf({ addresses, joins }: Agent): string[] {
  return [
    ...addresses.map(({ host }) => host),
    ...joins.flatMap(({ target }) => (target.kind === "host" ? [target.host] : [])),
  ];
}

/** Clients are rarely listed, but usually share a network with members that are. */
function networksOf(agent: Agent): string[] {
  return addressesOf(agent).map(subnetOf);
}
