/** GM306: several servers that elect themselves. */
import { msg, t } from "../../base/message.ts";
import { setValue } from "../fixes/edits.ts";
import { folderOf } from "../fileNames.ts";
import type { Fix } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { memoize } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Fleet } from "../model/fleet.ts";
import { isShortName } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { ConfigLane } from "../model/lane.ts";
import { mayBeOneAgent } from "../model/relation.ts";
import { isSameLocation, known, type Known, type Location } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const severalSelfBootstrappingServers: Rule = {
  code: "GM306",
  id: "several-self-bootstrapping-servers",
  summary: msg`Several servers of one datacenter elect themselves as leader`,
  severity: "error",
  scope: "fleet",
  check: reportsIn,
};

/** The servers that this rule warns about. Each is probably one of several leaders in its pool. */
export function rivalLeaders(fleet: Fleet): Agent[] {
  const reports = [...reportsIn(fleet)].filter(({ severity }) => severity !== "information");
  const places = new Set<Location | undefined>(reports.map(({ at }) => at));
  return fleet.agents.filter((agent) => places.has(bootstrapsAlone(agent)?.at));
}

function* reportsIn(fleet: Fleet): Iterable<RuleReport> {
  for (const lane of fleet.lanes.filter(hasSeveralAlone))
    for (const cluster of new Set(lane.servers.map((server) => fleet.clusters.of(server))))
      yield* reportsOf(
        lane,
        lane.servers.filter((server) => fleet.clusters.of(server) === cluster),
        fleet,
      );
  for (const server of fleet.index.filter(isSelfElecting)) yield* withUndescribedPeers(server, fleet);
}

/** One file often serves all servers. Then only its join list shows how many there are. */
function* withUndescribedPeers(server: Agent, fleet: Fleet): Iterable<RuleReport> {
  const setting = bootstrapsAlone(server);
  if (setting === undefined || !fleet.clusters.isOnlyServer(server)) return;

  const seeds = fleet.contacts
    .of(server)
    .filter(
      ({ join, seed, owners }) => join.list === "lan" && seed && owners.every((owner) => owner === server),
    );
  const count = new Set(seeds.map(({ seed }) => seed)).size;
  // A name or a cloud tag may stand for many servers, or only for this one.
  const open = seeds.find(({ join, owners }) => owners.length === 0 && mayFindSeveral(join));
  if (count < 2 && open === undefined) return;

  const joined = count > 1 ? t`${count} addresses` : t`whatever \`${open?.join.text ?? ""}\` finds`;
  yield {
    at: setting.at,
    severity: count > 1 ? "warning" : "information",
    message: t`This server elects itself, but joins ${joined}. If other servers have this setting too, each starts a cluster with its own data. Set \`bootstrap_expect\` to the number of servers before their first start.`,
  };
}

function mayFindSeveral({ target }: Join): boolean {
  return target.kind !== "host" || (target.isName && !isShortName(target.host));
}

function isSelfElecting(agent: Agent): boolean {
  return agent.isServer === true && !agent.isDev && bootstrapsAlone(agent) !== undefined;
}

/** `lan-join-second-cluster` reports joins between the servers of two clusters. */
function* reportsOf(lane: ConfigLane, all: readonly Agent[], fleet: Fleet): Iterable<RuleReport> {
  const servers = all
    .filter((server) => bootstrapsAlone(server) !== undefined)
    .filter((server, at, others) => !others.slice(0, at).some((other) => mayBeOneAgent(server, other)));
  const alone = servers.flatMap((server) => bootstrapsAlone(server) ?? []);
  if (alone.length < 2) return;
  // Nomad's servers look for others in Consul only while they have no leader.
  if (lane.product === "nomad" && all.every(({ joins }) => joins.length === 0)) return;

  const isSure = areApart(servers);
  for (const setting of alone) {
    yield {
      at: setting.at,
      restsOn: servers.slice(1).map((server) => fleet.clusters.relation(servers[0] ?? server, server)),
      ...(isSure ? {} : { severity: "warning" as const }),
      message: t`${alone.length} servers of ${PRODUCTS[lane.product].clusterNoun} "${lane.name}" bootstrap themselves${areShared(alone) ? ` (${fleet.describe(setting.at)})` : ""}. Each starts a cluster of its own before they join. Set \`bootstrap_expect\` to the number of servers before their first start.`,
      related: servers
        .filter((server) => bootstrapsAlone(server) !== setting)
        .map((server) => ({ at: locationOf(server, setting), message: t`bootstraps itself too` })),
      ...fixOf(setting, serverCount(all, isSure), fleet),
    };
  }
}

/** Whether several servers, such as containers, read one file. */
function areShared(settings: readonly Known<unknown>[]): boolean {
  return new Set(settings.map(({ at }) => `${at.path}:${at.span.start}`)).size < settings.length;
}

/**
 * Where to report: the setting, or for servers that share a file, such as containers, each server's own
 * location.
 */
function locationOf(server: Agent, { at }: Known<boolean | number>): Location {
  const own = bootstrapsAlone(server)?.at ?? server.home;
  return isSameLocation(own, at) ? (server.addresses.find(({ isName }) => isName)?.at ?? server.home) : own;
}

function bootstrapsAlone({ bootstrap, bootstrapExpect }: Agent): Known<boolean | number> | undefined {
  if (bootstrap?.known === true && bootstrap.value) return bootstrap;
  return bootstrapExpect?.known === true && bootstrapExpect.value === 1 ? bootstrapExpect : undefined;
}

/** Whether they are certainly several machines. Two folders may also hold variants of one server's config. */
function areApart(servers: readonly Agent[]): boolean {
  const locations = servers.map(
    ({ nodeName, addresses, host }) => known(nodeName) ?? addresses[0]?.host ?? host,
  );
  const folders = servers.map(({ home }) => folderOf(home.path));
  return (
    new Set(locations.filter((location) => location !== undefined)).size > 1 ||
    new Set(folders).size < folders.length
  );
}

/**
 * The number that the other servers expect. If none sets it, the number of servers, provided each has its own
 * files.
 */
function serverCount(servers: readonly Agent[], isSure: boolean): number | undefined {
  const others = servers.flatMap(({ bootstrapExpect }) => known(bootstrapExpect) ?? []);
  const expected = new Set(others.filter((count) => count > 1));
  if (expected.size === 0 && isSure) return servers.length;
  const [only] = expected;
  return expected.size === 1 ? only : undefined;
}

function fixOf(setting: Known<boolean | number>, servers: number | undefined, texts: Texts): { fix?: Fix } {
  if (setting.value !== 1 || servers === undefined) return {};
  return {
    fix: { title: t`Expect ${servers} servers`, edits: [setValue(setting, servers, texts)], isSafe: false },
  };
}

const hasSeveralAlone = memoize(({ servers }: ConfigLane) => servers.filter(bootstrapsAlone).length > 1);
