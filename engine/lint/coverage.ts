/**
 * Counts the joins that were worked out, and lists the places that may hide others. An all-clear needs that
 * list to be empty.
 */
import { memoize } from "../base/collections.ts";
import { t } from "../base/message.ts";
import { hasRaft, PRODUCTS } from "../base/products.ts";
import { settingsIn } from "./changes/referenceChains.ts";
import { folderOf } from "./fileNames.ts";
import { misnamedIn } from "./joins/classify.ts";
import { missesOf } from "./joins/ports.ts";
import { hasTemplateMarks, isTemplateName } from "./parse/template.ts";
import { withoutCommentLines } from "./sources/shell.ts";
import { fileKind } from "./sources/readFacts.ts";
import { NOT_DEPLOYED } from "./sources/programCode.ts";
import { expectedServers, type Agent } from "./model/agent.ts";
import type { JoinContact } from "./model/contacts.ts";
import type { FileFacts, UnreadLocation } from "./model/facts.ts";
import type { Fleet } from "./model/fleet.ts";
import { canGossipTogether } from "./model/gossip.ts";
import { isLoopbackHost, isShortName } from "./model/host.ts";
import { portOf, type Join } from "./model/join.ts";
import type { ConfigLane } from "./model/lane.ts";
import { isBelowAny, overlaysOf } from "./model/overlay.ts";
import { areOneFleet, environmentWord, siteOf } from "./model/site.ts";
import type { Location } from "./model/source.ts";

export interface LintCoverage {
  /** The entries of all join lists. One that several agents share counts once. */
  readonly joinCount: number;
  /** The entries whose address a template or a script computes. */
  readonly computed: readonly Location[];
  /** The places that may add joins or change them. */
  readonly unread: readonly UnreadLocation[];
  /** The agents that may get a join list from settings that no file shows. */
  readonly incomplete: readonly Location[];
  /** Such as `prod`, if there is a `prod.tfvars` or a `prod/main.tf`. */
  readonly terraformEnvironments: readonly string[];
}

export function coverageOf(
  fleet: Fleet,
  files: readonly FileFacts[],
  more: readonly UnreadLocation[],
): LintCoverage {
  const { agents, lanes } = fleet;
  const joins = agents.flatMap((agent) => agent.joins);
  const computed = distinct(joins.filter(isComputed)).map(({ at }) => at);
  const unread = distinct([...files.flatMap((file) => file.unread), ...more]);

  const pathsWithGaps = new Set([...computed, ...unread.map(({ at }) => at)].map(({ path }) => path));
  const otherAgents = agents.filter((agent) => !agent.files.some((path) => pathsWithGaps.has(path)));
  const templates = new Set(files.filter(isTemplate).map(({ source }) => source.path));
  const openAgents = otherAgents
    .filter(mayJoinElsewhere)
    .filter((agent) => !belongsToNeighbor(agent, agents) && !isAddition(agent, agents))
    .map(({ home }) => ({ at: home }));

  return {
    joinCount: distinct(joins).length,
    computed,
    unread: [
      ...unread,
      ...uncomparedAgents(fleet),
      ...unappliedOverlays(files, agents),
      ...(pathsWithGaps.size + openAgents.length === 0
        ? lanes.flatMap((lane) => missingJoin(lane, fleet))
        : []),
      ...distinct(lanes.flatMap((lane) => joinsBesidePort(lane, fleet))),
      ...distinct(joinsWithoutServer(fleet)),
      ...distinct(joinsOnOneMachine(fleet)),
      ...distinct(joinsBesideNamesake(fleet)),
      ...distinct(otherAgents.flatMap((agent) => templateGaps(agent, templates))),
      ...distinct(otherAgents.flatMap(joinsWithoutAgent)),
      ...(agents.length + unread.length === 0 ? strayJoins(files) : []),
    ],
    incomplete: distinct(openAgents).map(({ at }) => at),
    terraformEnvironments: terraformEnvironmentsIn(files),
  };
}

function terraformEnvironmentsIn(files: readonly FileFacts[]): string[] {
  const paths = files.map(({ source }) => source.path).filter((path) => /\.tf(?:vars)?$/.test(path));
  const names = paths.flatMap(
    (path) => environmentWord(path) ?? environmentWord(siteOf(path, new Set())) ?? [],
  );
  return [...new Set(names)];
}

/** The places that prevent an all-clear. What was skipped comes first, then those that hold a join. */
export function gapsOf({ computed, unread, incomplete }: LintCoverage): UnreadLocation[] {
  const read = unread.filter(({ isSkipped }) => isSkipped !== true);
  return [
    ...unread.filter(({ isSkipped }) => isSkipped),
    ...computed.map((at): UnreadLocation => ({
      at,
      what: t`this join address is computed`,
      join: "computed",
    })),
    ...read.filter(({ join }) => join !== undefined),
    ...incomplete.map((at) => ({ at, what: t`this agent may have joins elsewhere` })),
    ...read.filter(({ join }) => join === undefined),
  ];
}

/** Whether the address is only known later. A chart's built-in join doesn't count: it reaches its own release. */
export function isComputed({ target, written }: Join): boolean {
  if (target.kind === "autoJoin") return target.autoJoin.hasPlaceholder;
  return target.kind === "unknown" && written !== "chart";
}

/** Whether the agent reads settings that no file shows, and its join list may be among them. */
export function mayJoinElsewhere({ isClosed, isDev, joins }: Agent): boolean {
  const hasList = joins.some(({ source, written }) => source === "setting" && written !== "chart");
  return !isClosed && !isDev && !hasList;
}

/**
 * Most rules leave out agents with `-dev`. That hides nothing if the agent is the only one, or keeps to itself: it has
 * no join or key, and no other server joins it.
 */
function uncomparedAgents({ agents, contacts }: Fleet): UnreadLocation[] {
  const trials = agents.filter(({ isDev }) => isDev);
  if (trials.length === 0) return [];

  const byProduct = Map.groupBy(agents, ({ product }) => product);
  const servers = agents.filter(({ isServer }) => isServer !== false);
  const joined = new Set(servers.flatMap((server) => contacts.of(server)).flatMap(({ owners }) => owners));
  const what = t`agents with \`-dev\` aren't compared with the others`;
  return trials
    .filter(({ product }) => (byProduct.get(product)?.length ?? 0) > 1)
    .filter((agent) => agent.joins.length > 0 || agent.key !== undefined || joined.has(agent))
    .map(({ home }) => ({ at: home, what, isSkipped: true }));
}

/** Whether `part`, a unit or fragment that names no cluster, lies near a complete config that no command starts. */
export function belongsToNeighbor(part: Agent, agents: readonly Agent[]): boolean {
  if (!part.isPart || part.cluster.kind !== "unknown" || part.cluster.setting !== undefined) return false;
  const above = folderOf(folderOf(part.home.path));
  return agents.some(
    ({ product, site, isClosed, isPart, home }) =>
      isClosed &&
      isPart &&
      product === part.product &&
      site === part.site &&
      [folderOf(home.path), folderOf(folderOf(home.path))].includes(above),
  );
}

/** Whether the files say nothing of gossip, like a list of volumes, while a complete config is elsewhere. */
function isAddition(part: Agent, agents: readonly Agent[]): boolean {
  const { isPart, cluster, isServer, key, bootstrapExpect, addresses, files } = part;
  const isConfig = isPart && files.every((path) => ["hcl", "json"].includes(fileKind(path) ?? ""));
  if (!isConfig || cluster.kind !== "unknown" || isServer === true || addresses.length > 0) return false;
  if ((cluster.setting ?? key ?? bootstrapExpect) !== undefined) return false;

  return agents.some(
    ({ isClosed, product, site }) => isClosed && product === part.product && site === part.site,
  );
}

/** The output of `helm template` or `kubectl get`. Tags that are left in it belong to alerts and dashboards. */
const RENDERED = /^---\n# Source: |^ +"?resourceVersion"?: "\d+"/m;

/** Whether the file is an unrendered template for an agent. False once Ansible's evaluation has replaced it. */
const isTemplate = memoize(({ source: { path, text }, fragments, launches }: FileFacts): boolean => {
  if (fragments.length + launches.length === 0) return false;
  const isRendered = RENDERED.test(text) && !isTemplateName(path) && !path.includes("templates/");
  return !isRendered && hasTemplateMarks(path, withoutCommentLines(text));
});

/** A template may add joins, and may give the same ones to several clusters. */
function templateGaps(agent: Agent, templates: ReadonlySet<string>): UnreadLocation[] {
  const { cluster, joins, files, home } = agent;
  const fixed = joins.find(({ target, written }) => written !== "chart" && target.kind !== "unknown");
  if (fixed !== undefined && cluster.kind === "unknown" && cluster.setting !== undefined)
    return [{ at: fixed.at, what: t`this join is fixed, but the cluster's name is computed`, join: "fixed" }];
  if (!files.some((path) => templates.has(path))) return [];
  if (fixed !== undefined) {
    const what = t`a template may add to this join, or give it to several clusters`;
    return [{ at: fixed.at, what, join: "fixed" }];
  }
  return mayJoinElsewhere(agent) ? [] : [{ at: home, what: t`a template may give this agent joins` }];
}

/** A piece of config that names no cluster, as in `echo 'retry_join = […]' >> consul.hcl`: any agent may get it. */
function joinsWithoutAgent({ product, isClosed, isPart, cluster, joins: [join] }: Agent): UnreadLocation[] {
  if (!hasRaft(product) || isClosed || isPart || join?.source !== "setting") return [];
  if (cluster.kind !== "unknown" || cluster.setting !== undefined) return [];

  return [{ at: join.at, what: t`no file shows which agent gets this join`, join: "fixed" }];
}

/** Anything that looks like a join. If no reader found an agent, such a join shows that one was missed. */
function strayJoins(files: readonly FileFacts[]): UnreadLocation[] {
  return files.flatMap(({ source }) => {
    if (NOT_DEPLOYED.test(source.path) || ["readme", "script"].includes(fileKind(source.path) ?? ""))
      return [];
    const join = settingsIn(source).find(
      ({ goal, statement }) => goal === "join" && statement.values.some(({ text }) => /[.$={]/.test(text)),
    );
    if (join === undefined) return [];
    const what = t`this join has a form that Lanekeeper can't read`;
    return [{ at: source.at(join.statement.span), what, join: "computed" }];
  });
}

/** Servers find each other by a join. Consul's chart adds one, and Nomad's servers without one can ask Consul. */
function missingJoin(lane: ConfigLane, { contacts }: Fleet): UnreadLocation[] {
  const reliesOnJoins =
    lane.product === "consul" || lane.servers.every(({ joins }) => joins.some(({ list }) => list === "lan"));
  if (!reliesOnJoins) return [];

  const waiting = lane.servers.filter(
    (server) => expectedServers(server) > 1 && !server.nameScope.startsWith("helm:"),
  );
  const mayConnect = (server: Agent, joiner: Agent): boolean =>
    contacts
      .of(joiner)
      .filter((contact) => contact.join.list === "lan" && !isDeadEnd(contact, joiner, lane))
      .some(({ owners }) => joiner === server || owners.length === 0 || owners.includes(server));
  const alone = waiting.find((server) => !lane.agents.some((joiner) => mayConnect(server, joiner)));

  const what = t`this server waits for others, but no file has a LAN join between it and them`;
  return alone?.bootstrapExpect === undefined ? [] : [{ at: alone.bootstrapExpect.at, what }];
}

/** Whether the join leads back to the joiner, or names no other server although Compose starts them all. */
function isDeadEnd(
  { join: { target }, owners }: JoinContact,
  joiner: Agent,
  { agents, servers }: ConfigLane,
): boolean {
  if (target.kind !== "host" || owners.some((owner) => owner !== joiner)) return false;

  const isOwnPort = target.port === undefined || target.port === joiner.ports.lan;
  if (isLoopbackHost(target.host)) return agents.length === 1 || isOwnPort;
  if (!target.isName) return owners.length > 0;

  const startsAll = joiner.nameScope.startsWith("compose:") && servers.length === expectedServers(joiner);
  return startsAll && isShortName(target.host);
}

/** Joins that miss the port to which all servers have moved. They work only if something that no file shows forwards them. */
function joinsBesidePort({ product, agents, servers }: ConfigLane, fleet: Fleet): UnreadLocation[] {
  const [port, ...others] = new Set(servers.map(({ ports }) => ports.lan));
  const usual = PRODUCTS[servers[0]?.system === "alertmanager" ? "alertmanager" : product].gossipPort;
  if (port === undefined || others.length > 0 || port === usual) return [];

  const unproven = agents.filter((agent) => missesOf(agent, fleet).length === 0);
  return unproven.flatMap(({ joins, ports }): UnreadLocation[] => {
    const lan = joins.filter(({ list }) => list === "lan");
    if (lan[0] === undefined || lan.some((join) => (portOf(join) ?? ports.lan ?? port) === port)) return [];
    return [
      {
        at: lan[0].at,
        what: t`this join doesn't use port ${port}, on which its cluster gossips`,
        join: "fixed",
      },
    ];
  });
}

/** Clients of a cluster without any server, beside servers of another name that state no address and so may be the ones joined. */
function joinsWithoutServer(fleet: Fleet): UnreadLocation[] {
  const { lanes, contacts } = fleet;
  const byFleet = Map.groupBy(
    lanes.filter(({ product }) => hasRaft(product)),
    ({ product, site }) => `${product}|${site}`,
  );

  return [...byFleet.values()].flatMap((alike) => {
    const served = new Set(alike.filter(({ servers }) => servers.length > 0).map(({ name }) => name));
    const other = alike.find(({ servers }) =>
      servers.some(({ addresses }) => addresses.every(({ isName }) => isName)),
    );
    if (other === undefined) return [];

    return alike
      .filter(({ name, agents }) => !served.has(name) && agents.every(({ isServer }) => isServer === false))
      .flatMap(({ name, agents }): UnreadLocation[] => {
        const contact = agents
          .filter((agent) => !misnamedIn(fleet).has(agent))
          .flatMap((agent) => contacts.of(agent))
          .find(({ owners }) => owners.length === 0);
        const what = t`no file has a server of "${name}", and this join may lead to those of "${other.name}"`;
        return contact === undefined ? [] : [{ at: contact.join.at, what, join: "fixed" }];
      });
  });
}

/** Joins to a loopback address that only another environment has, such as 127.0.2.1. No file shows if they share a machine. */
function joinsOnOneMachine({ agents, contacts }: Fleet): UnreadLocation[] {
  const claims = agents.flatMap((agent) =>
    agent.addresses
      .filter(({ host }) => host.startsWith("127.") && host !== "127.0.0.1")
      .map(({ host }) => ({ host, agent })),
  );
  if (claims.length === 0) return [];

  const byHost = Map.groupBy(claims, ({ host, agent }) => `${agent.product} ${host}`);
  const what = t`this join leads into another environment if both run on one machine`;
  return agents.flatMap((joiner) =>
    contacts.of(joiner).flatMap(({ join: { at, target }, owners }): UnreadLocation[] => {
      const others =
        target.kind === "host" && owners.length === 0 ? byHost.get(`${joiner.product} ${target.host}`) : [];
      return others?.some(({ agent }) => agent.site !== joiner.site && areOneFleet(agent.site, joiner.site))
        ? [{ at, what, join: "fixed" }]
        : [];
    }),
  );
}

/**
 * Joins to an address that no file has, from a cluster whose servers all have theirs. That may be a retired server, or a
 * machine of another cluster with the same name and key.
 */
function joinsBesideNamesake({ clusters, contacts }: Fleet): UnreadLocation[] {
  const what = t`no file has this address, and it may belong to the other cluster of this name`;
  return clusters.divisions.flatMap(({ sets }) => {
    const servers = sets.length < 2 ? [] : sets.flatMap((agents) => describedServer(agents) ?? []);
    const hasNamesake = (server: Agent): boolean =>
      servers.some(
        (other) => other !== server && other.site === server.site && canGossipTogether(server, other),
      );
    return servers
      .filter(hasNamesake)
      .flatMap((server) => clusters.of(server).agents.flatMap((agent) => contacts.of(agent)))
      .flatMap(({ join: { at, list, target }, owners }): UnreadLocation[] =>
        list === "lan" && owners.length === 0 && target.kind === "host" && !target.isName
          ? [{ at, what, join: "fixed" }]
          : [],
      );
  });
}

/** One of these servers, if as many have an IP address as they expect. */
function describedServer(agents: readonly Agent[]): Agent | undefined {
  const servers = agents.filter(
    ({ isServer, addresses }) => isServer === true && addresses.some(({ isName }) => !isName),
  );
  return servers.find((server) => expectedServers(server) > 0 && expectedServers(server) <= servers.length);
}

function unappliedOverlays(files: readonly FileFacts[], agents: readonly Agent[]): UnreadLocation[] {
  const overlays = overlaysOf(files).filter(({ changesObjects }) => changesObjects);
  if (overlays.length === 0) return [];
  const paths = [...new Set(agents.flatMap((agent) => agent.files))];
  return overlays
    .filter(({ resources }) => paths.some((path) => isBelowAny(path, resources)))
    .map(({ at }) => ({ at, what: t`the changes of this Kustomize overlay weren't applied` }));
}

function distinct<T extends { readonly at: Location }>(items: readonly T[]): T[] {
  const keyOf = ({ at: { path, span } }: T): string => `${span.start}:${span.end}:${path}`;
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}
