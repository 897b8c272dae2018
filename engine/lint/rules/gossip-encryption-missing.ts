/** GM401: a cluster without gossip encryption, which any agent can join. */
import { msg, series, t } from "../../base/message.ts";
import { hasRaft, PRODUCTS } from "../../base/products.ts";
import { folderOf } from "../fileNames.ts";
import { hasNeighbors, misnamedIn } from "../joins/classify.ts";
import { clusterLocation, clusterOf, keyLocation, type Agent } from "../model/agent.ts";
import { federatedNames, type Fleet } from "../model/fleet.ts";
import { boundAddress, ipOfSetting } from "../model/gossip.ts";
import { isLoopbackHost } from "../model/host.ts";
import { isRealEnvironment } from "../model/site.ts";
import { known } from "../model/source.ts";
import type { Rule } from "../rule.ts";
import { INTENDED_KEY } from "../sources/helm.ts";

export const gossipEncryptionMissing: Rule = {
  code: "GM401",
  id: "gossip-encryption-missing",
  summary: msg`A server has no gossip key`,
  severity: "information",
  scope: "fleet",
  *check(fleet) {
    const seen = new Set<string>();
    for (const agent of fleet.index.filter(lacksKey)) {
      // If another agent of the cluster has a key, `encryption-inconsistent-in-datacenter` reports this one.
      if (seen.has(clusterKey(agent)) || poolMates(agent, fleet).some(hasKey)) continue;
      if (misnamedIn(fleet).has(agent) || isAloneOnLoopback(agent, fleet)) continue;
      seen.add(clusterKey(agent));

      const isAmongOthers = agent.product === "serf" || (hasNeighbors(agent, fleet) && !isInside(agent));
      const isExposed = isAmongOthers && !isInLab(agent, fleet);
      const name = clusterOf(agent);
      const cluster =
        name === undefined ? t`this cluster` : `${PRODUCTS[agent.product].clusterNoun} "${name}"`;

      const [intended] = agent.settings.history(INTENDED_KEY);
      if (intended !== undefined) {
        yield {
          at: keyLocation(intended),
          severity: "warning",
          message: t`This gives ${cluster} no gossip key. Under \`global.gossipEncryption\`, the chart needs \`autoGenerate\`, or both \`secretName\` and \`secretKey\`.`,
        };
        continue;
      }

      const names = federatedNames(fleet.laneOf(agent), fleet);
      const advice =
        names.length > 1 ? t`Set one key for the whole federation of ${series(names)}.` : t`Set a key.`;
      yield {
        at: clusterLocation(agent),
        severity: isExposed ? "warning" : "information",
        message: t`No gossip key is set for ${cluster}, so any agent that reaches the gossip port can join it. ${advice}`,
      };
    }
  },
};

/** In Consul and Nomad, the servers' key decides; in Serf, every agent that joins others needs one. */
function needsKey({ product, isServer, joins, settings }: Agent): boolean {
  if (product === "serf") return joins.length > 0 || settings.has("discover");
  return hasRaft(product) && isServer === true;
}

function poolMates(agent: Agent, fleet: Fleet): readonly Agent[] {
  return (
    fleet.laneOf(agent)?.agents ??
    fleet.contacts.of(agent).flatMap(({ owners }) => owners.filter(({ site }) => site === agent.site))
  );
}

function isAloneOnLoopback(agent: Agent, fleet: Fleet): boolean {
  const isAlone = agent.joins.length === 0 && fleet.clusters.of(agent).agents.length === 1;
  return isAlone && isLoopbackHost(ipOfSetting(boundAddress(agent)) ?? "");
}

function lacksKey(agent: Agent): boolean {
  return !agent.isDev && agent.isClosed && needsKey(agent) && !hasKey(agent);
}

function hasKey({ key, hasKeyElsewhere }: Agent): boolean {
  return key !== undefined || hasKeyElsewhere;
}

/** Whether the agent has no outside address, so that only containers of its Compose project reach it. */
function isInside({ nameScope, addresses }: Agent): boolean {
  return nameScope.startsWith("compose:") && addresses.every(({ isName, scope }) => isName || scope !== "");
}

/** Whether it listens on loopback only, or runs in Vagrant and no folder names a real environment. */
function isInLab({ settings, site, home }: Agent, fleet: Fleet): boolean {
  const binds = ["bind_addr", "bind"].flatMap((key) => known(settings.scalar(key)) ?? []);
  if (binds.some((bind) => /^(?:127\.|localhost\b|\[?::1\b)/.test(String(bind)))) return true;
  return !isRealEnvironment(site) && fleet.vagrantFolders.some((folder) => home.path.startsWith(folder));
}

function clusterKey(agent: Agent): string {
  const folder = folderOf(agent.home.path);
  return [agent.product, agent.site, clusterOf(agent) ?? `${folder}/`].join("|");
}
