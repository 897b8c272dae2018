/** Decides which memberlist configs (Loki, Tempo, Mimir, Cortex and others) belong to the same system. */
import { withoutPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { capital } from "../../view/text/formatting.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import type { Agent } from "./agent.ts";
import type { Fleet } from "./fleet.ts";
import { namespaceIn } from "./namespaces.ts";
import { environmentWord, exampleOfSite } from "./site.ts";
import { known, type Known } from "./source.ts";

/** Agents with a `memberlist` block, in path order. */
export function memberlistAgents({ index }: Fleet): readonly Agent[] {
  return index.filter(isOfMemberlist);
}

function isOfMemberlist({ product, isDev }: Agent): boolean {
  return product === "memberlist" && !isDev;
}

/** The cluster label; undefined if it isn't set, or is a placeholder. */
export function clusterLabel({ settings }: Agent): Known<string> | undefined {
  const label = settings.scalar("cluster_label");
  return label?.known === true && label.value !== "" ? { ...label, value: String(label.value) } : undefined;
}

/**
 * True if the two are certainly different systems: two programs, or one program in two environments or in two
 * namespaces, by the names in their join lists.
 */
export function areTwoSystems(one: Agent, other: Agent): boolean {
  if (one.system === UNKNOWN || other.system === UNKNOWN) return false;
  if (spanClusters(one, other)) return false;
  if (one.system !== other.system || one.site !== other.site) return true;
  const here = namespacesOf(one);
  const there = namespacesOf(other);
  return here.size > 0 && there.size > 0 && here.isDisjointFrom(there);
}

/** Whether both use an operator's `additionalPeers` to span Kubernetes clusters within one environment. */
function spanClusters(one: Agent, other: Agent): boolean {
  const hasPeers = ({ joins }: Agent): boolean => joins.some(({ written }) => written === "additionalPeers");
  return hasPeers(one) && hasPeers(other) && environmentWord(one.site) === environmentWord(other.site);
}

/** The namespaces that the agent's joins lead into. A name without a dot stays in the agent's own. */
function namespacesOf({ joins, namespace }: Agent): ReadonlySet<string> {
  return new Set(
    joins.flatMap((join) => namespaceIn(join) ?? (join.text.includes(".") ? [] : (namespace ?? []))),
  );
}

/** The value of `agent.system` if the program is unknown. */
const UNKNOWN = "memberlist";

/** `Tempo`, with its environment, or else its namespace, where it has one. */
export function systemName({ system, site, namespace = "" }: Agent): string {
  const name = system === UNKNOWN ? t`This pool` : capital(system);
  const environment = site.slice(exampleOfSite(site).length) || namespace;
  return environment === "" ? name : t`${name} of ${environment}`;
}

/**
 * Systems with their own port and protocol, each with the name of its label setting. They can only merge with
 * the same program.
 */
const APART: ReadonlyMap<string, string> = new Map([
  ["alertmanager", "--cluster.label"],
  ["alloy", "--cluster.name"],
  ["grafana", "ha_label"],
]);

export function gossipsApart({ system }: Agent): boolean {
  return APART.has(system);
}

/** The name of the system's label setting. */
export function labelName({ system }: Agent): string {
  return APART.get(system) ?? "cluster_label";
}

/** How many systems gossip in this workspace that could reach each other. */
export function systemCount(fleet: Fleet): number {
  const agents = memberlistAgents(fleet).filter((agent) => !gossipsApart(agent));
  const named = agents.filter(({ system }) => system !== UNKNOWN);
  // An unidentified program may be one of the identified ones, so it doesn't count.
  return new Set((named.length > 0 ? named : agents).map(({ system, site }) => `${site}\n${system}`)).size;
}

/** Words in host names that name a replica or a program, not a team. */
const COMMON =
  /^(?:[a-z]?\d*|alert(?:s|ing|manager)?|prom(?:etheus)?|alloy|grafana|monitoring|cluster|peers?|node\d*|server\d*|replica|master|slave|primary|secondary|tertiary|backup|main|standby|first|second|third|one|two|three|left|right|blue|green|gossip|ring|headless|operated|mesh|ha|localhost)$/;

/** The words in a host name that may name a team, such as `harbour` in `alerts-harbour-a.example.org`. */
function teamsIn(name: string): readonly string[] {
  const words = (name.split(".", 1)[0] ?? "").toLowerCase().split(/[-_]/);
  return words.filter((word) => !COMMON.test(word));
}

/** The teams that the agent may belong to, from its host names or else its folder. */
function teamsOf({ addresses, home }: Agent): readonly string[] {
  const names = addresses.filter(({ isName }) => isName).map(({ host }) => host);
  return (names.length > 0 ? names : [home.path.split("/").at(-2) ?? ""]).flatMap(teamsIn);
}

/**
 * The agent of another team that the host name points to, if it runs the same program and doesn't join back.
 */
export function otherTeamAt(host: string, agent: Agent, agents: readonly Agent[]): Agent | undefined {
  const own = teamsOf(agent);
  const wanted = teamsIn(host);
  if (!gossipsApart(agent) || own.length === 0 || wanted.some((team) => own.includes(team))) return undefined;
  return agents.find(
    (other) =>
      other !== agent &&
      other.system === agent.system &&
      teamsOf(other).some((team) => wanted.includes(team)) &&
      !other.joins.some(({ text }) => teamsIn(joinMemberHost(text) ?? "").some((team) => own.includes(team))),
  );
}

/**
 * The host of a join member, without the prefix that says how to look it up. Source: dskit dns/provider.go.
 */
export function joinMemberHost(text: string): string | undefined {
  const host = withoutPort(text.trim())
    .replace(/^dns(?:srv(?:noa)?)?\+/, "")
    .replace(/\.$/, "")
    .toLowerCase();
  return /^[\w.:[\]-]+$/.test(host) ? host : undefined;
}

/** `tempo` of `tempo-gossip-ring.…`. Only the first label counts: a namespace may hold several systems. */
export function systemInName(host: string): string | undefined {
  const words = (host.split(".", 1)[0] ?? "").split(/[-_]/);
  const named = RING_SYSTEMS.filter((system) => words.includes(system));
  return named.length === 1 ? named[0] : undefined;
}

/** Whether the agent has no label; a placeholder counts as one. */
export function lacksLabel({ settings }: Agent): boolean {
  const label = settings.scalar("cluster_label");
  return label === undefined || known(label) === "";
}
