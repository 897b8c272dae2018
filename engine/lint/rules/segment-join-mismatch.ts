/** GM607: a client of a network segment joins another segment's port. */
import { either, msg, t } from "../../base/message.ts";
import { CONSUL } from "../../base/products.ts";
import { setPort } from "../fixes/edits.ts";
import { segmentsOf, type Agent } from "../model/agent.ts";
import { agentsOfDatacenter, type Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const segmentJoinMismatch: Rule = {
  code: "GM607",
  id: "segment-join-mismatch",
  summary: msg`A client of a network segment joins another segment's port`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const agent of fleet.index.filter(namesSegment)) {
      const segment = known(agent.segment) ?? "";
      if (agent.isServer === true && agent.settings.has("segments")) yield* portReports(agent);
      else if (agent.isServer !== true && segment !== "") yield* joinReports(agent, segment, fleet);
    }
  },
};

function* joinReports(agent: Agent, segment: string, fleet: Fleet): Iterable<RuleReport> {
  for (const join of agent.joins) {
    if (join.list !== "lan" || join.target.kind !== "host") continue;
    const servers = serversBehind(join, agent, fleet);
    const ports = portsOf(servers, segment);
    const port = join.target.port ?? CONSUL.gossipPort;
    if (ports.size === 0 || ports.has(port)) continue;
    const [right] = ports;
    yield {
      at: join.at,
      message: t`This client is in segment "${segment}", but joins ${listenerText(servers, port)}. Use port ${either([...ports].map(String))}.`,
      ...(right === undefined || ports.size > 1
        ? {}
        : { fix: { title: t`Use port ${right}`, edits: [setPort(join, right)], isSafe: true } }),
    };
  }
}

/** The servers at the address. If no file describes one, all servers of the agent's datacenter. */
function serversBehind(join: Join, agent: Agent, fleet: Fleet): readonly Agent[] {
  const owners = fleet.ownersOf(join, agent).filter((owner) => owner.isServer === true);
  if (owners.length > 0) return owners;
  return agentsOfDatacenter(agent, fleet).filter(({ isServer }) => isServer === true);
}

function portsOf(servers: readonly Agent[], segment: string): ReadonlySet<number> {
  const segments = servers.flatMap((server) => segmentsOf(server));
  return new Set(segments.filter(({ name }) => name === segment).map(({ port }) => port.value));
}

function listenerText(servers: readonly Agent[], port: number): string {
  const other = servers
    .flatMap((server) => segmentsOf(server))
    .find((segment) => segment.port.value === port);
  if (other !== undefined) return t`port ${port} of segment "${other.name}"`;
  return servers.some(({ ports }) => ports.lan === port)
    ? t`port ${port} of the default segment`
    : t`port ${port}`;
}

/** Reports segments that share a port on one address. */
function* portReports(agent: Agent): Iterable<RuleReport> {
  const taken = new Map<string, string>();
  const listener = (bind: string | undefined, port: number): string => `${bind ?? ""}:${port}`;
  if (agent.ports.lan !== undefined) taken.set(listener(undefined, agent.ports.lan), "`ports.serf_lan`");
  if (agent.ports.wan !== undefined) taken.set(listener(undefined, agent.ports.wan), "`ports.serf_wan`");
  const own = new Set(agent.addresses.map(({ host }) => host));
  for (const { name, bind, port } of segmentsOf(agent)) {
    const location = listener(bind === undefined || own.has(bind) ? undefined : bind, port.value);
    const other = taken.get(location);
    if (other !== undefined) {
      yield {
        at: port.at,
        message: t`Segment "${name}" has port ${port.value}, which is also the port of ${other}. Use another port.`,
      };
    }
    taken.set(location, t`segment "${name}"`);
  }
}

function namesSegment({ product, isDev, segment, settings }: Agent): boolean {
  return product === "consul" && !isDev && (segment !== undefined || settings.has("segments"));
}
