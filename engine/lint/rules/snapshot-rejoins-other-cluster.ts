/** GM704: an agent that starts joins another cluster again, which no config of its names. */
import { subnetOf } from "../../lanes/words.ts";
import { folderOf } from "../fileNames.ts";
import type { Agent } from "../model/agent.ts";
import type { Cluster } from "../model/clusters.ts";
import { addTo } from "../model/collections.ts";
import type { Rejoin } from "../model/facts.ts";
import { datacenterKey, type Fleet } from "../model/fleet.ts";
import { known } from "../model/located.ts";
import type { Report, Rule } from "../rule.ts";

export const snapshotRejoinsOtherCluster: Rule = {
  code: "GM704",
  id: "snapshot-rejoins-other-cluster",
  summary: "A Serf snapshot makes an agent rejoin another cluster",
  severity: "error",
  presets: ["recommended", "strict"],
  scope: "fleet",
  *check(fleet) {
    const files = new Map<string, Rejoin[]>();
    // Consul's WAN pool and Nomad's pool are meant to hold several clusters.
    for (const rejoin of fleet.rejoins)
      if (!/(?:remote\.snapshot|server\/serf.snapshot)$/.test(rejoin.at.path))
        addTo(files, rejoin.at.path, rejoin);
    for (const [path, rejoins] of files) yield* checkFile(path, rejoins, fleet);
  },
};

function* checkFile(path: string, rejoins: readonly Rejoin[], fleet: Fleet): Iterable<Report> {
  const owners = rejoins.map((rejoin) => ({ rejoin, agent: agentAt(rejoin, fleet) }));
  const own = ownCluster(path, owners, fleet);
  for (const { rejoin, agent } of owners) {
    if (agent === undefined || own === undefined || fleet.clusters.of(agent) === own) continue;
    // Clients whose joins no file explains may well be in the cluster that has their name.
    const isAlike = own.agents.some((mate) => datacenterKey(mate) === datacenterKey(agent));
    if (
      isAlike &&
      [own, fleet.clusters.of(agent)].some(({ agents }) => !agents.some(({ isServer }) => isServer))
    )
      continue;
    const cluster = agent.cluster.kind === "unknown" ? "another cluster" : `"${agent.cluster.name}"`;
    yield {
      at: rejoin.at,
      message: `When the agent starts, it joins ${rejoin.name} (${rejoin.host}) of ${cluster} again, whatever its config says. Stop the agent and delete this file before the next start.`,
      related: [{ at: agent.home, message: `the agent at ${rejoin.host}` }],
    };
  }
  const unnamed = rejoins.filter((rejoin) => !isNamed(rejoin.host, fleet));
  const networks = networksOf(fleet);
  const far = unnamed.filter(({ host }) => !networks.has(subnetOf(host)));
  const [told, severity] = far.length > 0 ? [far, "warning" as const] : [unnamed, "information" as const];
  const [first] = told;
  if (first === undefined) return;
  const names = told.slice(0, 5).map(({ name, host }) => `${name} (${host})`);
  const where = far.length > 0 ? " in other networks" : "";
  yield {
    at: first.at,
    severity,
    message: `When the agent starts, it also joins members${where} that no config here names: ${names.join(", ")}${told.length > 5 ? ` and ${told.length - 5} more` : ""}. If they belong to another cluster, stop the agent and delete this file.`,
  };
}

function agentAt({ host, port }: Rejoin, { agents }: Fleet): Agent | undefined {
  return agents.find(
    ({ addresses, ports }) => ports.lan === port && addresses.some((address) => address.host === host),
  );
}

/** The cluster of the agent whose data folder holds the file; else the one that most of its members belong to. */
function ownCluster(
  path: string,
  owners: readonly { readonly agent: Agent | undefined }[],
  { agents, clusters }: Fleet,
): Cluster | undefined {
  const folder = `/${folderOf(folderOf(path))}`;
  const local = agents.filter(({ settings }) => {
    const place = String(known(settings.scalar("data_dir")) ?? "").replace(/\/+$/, "");
    return place !== "" && folder.endsWith(place);
  });
  const [only] = local;
  if (only !== undefined && local.length === 1) return clusters.of(only);
  const counts = new Map<Cluster, number>();
  for (const { agent } of owners) {
    if (agent === undefined) continue;
    const cluster = clusters.of(agent);
    counts.set(cluster, (counts.get(cluster) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}

/** Whether any config has the address, as an agent's own or in a join list. */
function isNamed(host: string, fleet: Fleet): boolean {
  return addressesIn(fleet).includes(host);
}

/** A cluster's clients are rarely named, but mostly live beside members that are. */
function networksOf(fleet: Fleet): ReadonlySet<string> {
  return new Set(addressesIn(fleet).map(subnetOf));
}

function addressesIn({ agents }: Fleet): string[] {
  return agents.flatMap(({ addresses, joins }) => [
    ...addresses.map(({ host }) => host),
    ...joins.flatMap(({ target }) => (target.kind === "host" ? [target.host] : [])),
  ]);
}
