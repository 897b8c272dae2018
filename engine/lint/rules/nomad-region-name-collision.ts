/** GM902: a join between two Nomad clusters with the same region name. */
import { msg, t } from "../../base/message.ts";
import { isNomadServer, type Agent } from "../model/agent.ts";
import { agentsAnywhereAt, meansOneMachine, type Fleet } from "../model/fleet.ts";
import { haveDifferentKeys } from "../model/gossip.ts";
import { isAnsweredNearby } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import { configFolderOf } from "../model/relation.ts";
import { isOriginalOf } from "../model/site.ts";
import { isSameLocation, known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

/** Source: nomad command/agent/config.go, DefaultConfig. */
const DEFAULT_REGION = "global";

export const nomadRegionNameCollision: Rule = {
  code: "GM902",
  id: "nomad-region-name-collision",
  summary: msg`Two Nomad clusters with the same region name join each other`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const servers = fleet.index.filter(isNomadServer);
    if (servers.length < 2) return;

    for (const agent of servers) {
      for (const join of agent.joins) {
        const other = foreignServerBehind(agent, join, servers, fleet);
        if (other === undefined) continue;

        // The original needs its join list, so only the copy is told to change.
        const isCopied = (each: Join): boolean =>
          each.text === join.text && foreignServerBehind(other, each, servers, fleet) !== undefined;
        if (isOriginalOf(agent.site, other.site) && other.joins.some(isCopied)) continue;

        const at = other.cluster.kind === "named" ? other.cluster.setting.at : other.home;
        yield {
          at: join.at,
          message: t`This server joins ${join.text} of another cluster that is also region "${regionOf(agent) ?? ""}" (${fleet.describe(at)}). This join merges them. Remove the address. If the two should be federated, give each cluster its own region name instead.`,
          related: [{ at, message: t`also region "${regionOf(agent) ?? ""}"` }],
        };
      }
    }
  },
};

/** A server of another cluster with the same name, reached by its address or by a seed that both name. */
function foreignServerBehind(
  agent: Agent,
  { list, target, at }: Join,
  servers: readonly Agent[],
  fleet: Fleet,
): Agent | undefined {
  if (list !== "lan" || target.kind !== "host" || !meansOneMachine(target)) return undefined;
  const owners = agentsAnywhereAt(target.host, fleet).filter(isNomadServer);
  if (owners.length === 0 && isAnsweredNearby(target.host)) return undefined;
  const reached = owners.length > 0 ? owners : servers.filter((server) => namesSeed(server, target.host));
  // The join is fine if a server of the agent's own cluster also has or joins this address. A server that merely shares
  // the same config line doesn't count.
  const vouches = (other: Agent): boolean =>
    owners.length > 0 || !other.joins.some((each) => isSameLocation(each.at, at));
  if (reached.some((other) => other !== agent && isSameCluster(agent, other) && vouches(other)))
    return undefined;
  return reached.find((other) => other !== agent && isNamesake(agent, other));
}

function namesSeed({ joins }: Agent, host: string): boolean {
  return joins.some(({ list, target }) => list === "lan" && target.kind === "host" && target.host === host);
}

function isNamesake(one: Agent, other: Agent): boolean {
  const isSameName =
    one.cluster.kind !== "unknown" &&
    other.cluster.kind !== "unknown" &&
    one.cluster.name === other.cluster.name;
  return isSameName && !isSameCluster(one, other);
}

/** A server that names no region is in the default one; a placeholder may be any. */
function regionOf({ cluster }: Agent): string | undefined {
  if (cluster.kind !== "unknown") return cluster.name;
  return cluster.setting === undefined ? DEFAULT_REGION : undefined;
}

function isSameCluster(one: Agent, other: Agent): boolean {
  if (one.site !== other.site) return false;
  if (!haveDifferentKeys(one, other) || !startsCluster(one) || !startsCluster(other)) return true;

  // Side by side and with one join list, it is the keys that are wrong.
  const listOf = ({ joins }: Agent): string =>
    joins
      .map(({ text }) => text)
      .sort()
      .join();
  return configFolderOf(one) === configFolderOf(other) && listOf(one) === listOf(other);
}

function startsCluster({ bootstrapExpect }: Agent): boolean {
  return (known(bootstrapExpect) ?? 0) > 0;
}
