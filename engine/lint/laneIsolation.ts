/**
 * Builds a roster for firewall rules from the configs of two lanes, before any agent runs. An address that
 * appears only in a join list gets no side: the user must assign it, because that seed may be the mistake.
 */
import { listed, msg, t, textOf } from "../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../base/products.ts";
import { CLI } from "../view/text/commandWords.ts";
import { lineText } from "../remediate/firewall/plainText.ts";
import type { Roster } from "../remediate/firewall/roster.ts";
import { agentIn, type RosterMember } from "../diagnose/evidence/member.ts";
import { NO_FACTS, type AgentFacts } from "../protocol/products/agentFacts.ts";
import { sideOfMembers, type SideRule, type SidesRule } from "../diagnose/census/sides.ts";
import { agentName, lanPortOf, whyNoWanPool, type Agent } from "./model/agent.ts";
import type { Fleet } from "./model/fleet.ts";
import { isLinkLocal, isLoopbackHost, isUnspecified } from "./model/host.ts";
import type { Join } from "./model/join.ts";
import type { ConfigLane } from "./model/lane.ts";

const SOURCE_NOTE = msg`These rules may be incomplete, because their hosts come from configuration files. A single missing host keeps the pools connected. If the pools are running, read their members instead${CLI.fromPool}.`;

export interface LaneIsolation {
  readonly roster: Roster;
  /** The agents of each lane, as if assigned by hand. The user must assign the other members. */
  readonly sides: SidesRule;
}

/** The two sides to isolate from each other, from lanes of one product. */
export function rosterOfLanes(
  configs: Fleet,
  a: readonly ConfigLane[],
  b: readonly ConfigLane[],
): LaneIsolation {
  const lanes = [...a, ...b];
  const product = lanes[0]?.product ?? "consul";
  const sites = new Set(lanes.map(({ site }) => site));
  const nameless = configs.agents.filter(
    (agent) =>
      agent.product === product && !agent.isDev && sites.has(agent.site) && agent.cluster.kind === "unknown",
  );

  const known = [
    ...lanes.flatMap((lane) => lane.agents.filter(isMember).flatMap((agent) => membersOf(agent, lane))),
    ...nameless
      .filter(isMember)
      .flatMap((agent) => membersOf(agent).filter(({ member }) => member.ip !== "")),
  ];
  const seeds = unownedSeeds(configs, lanes);
  const assigned = [...known, ...seeds.members];

  const side = (of: readonly ConfigLane[]): SideRule =>
    sideOfMembers(
      [...new Set(of.map(({ name }) => name))].join("+"),
      assigned.flatMap(({ lane }, id) => (lane !== undefined && of.includes(lane) ? [id] : [])),
    );

  const memberIps = new Set(assigned.map(({ member }) => member.ip));
  const others = configs.agents.filter(({ isDev }) => !isDev).flatMap(literalIps);
  return {
    roster: {
      name: t`as configured`,
      kind: product,
      plane: "lan",
      members: assigned.map(({ member }, id) => ({ ...member, id })),
      unread: [],
      bystanders: [...new Set(others)].filter((ip) => !memberIps.has(ip)),
      notes: [textOf(SOURCE_NOTE), ...seeds.notes],
    },
    sides: { a: side(a), b: side(b), apart: [] },
  };
}

interface LaneMember {
  readonly member: Omit<RosterMember, "id">;
  /** Undefined if no file shows the member's lane. */
  readonly lane: ConfigLane | undefined;
}

/** Nomad's clients speak RPC only. */
function isMember({ product, isServer }: Agent): boolean {
  return !PRODUCTS[product].onlyServersGossip || isServer !== false;
}

/**
 * One member for each literal address, since a host may send from any of them. An agent without a literal address
 * becomes one member with an empty IP.
 */
function membersOf(agent: Agent, lane?: ConfigLane): LaneMember[] {
  const ips = literalIps(agent);

  // An agent that may be a server counts as one: better to close too many of its ports than too few.
  const isServer = agent.isServer !== false && hasRaft(agent.product);
  const hasWan = hasWanPool(agent.product) && whyNoWanPool(agent) === undefined;
  const rpc = [...agent.ports.others].find(([, purpose]) => purpose === "RPC")?.[0];
  const facts: AgentFacts = {
    ...agentIn(agent.product, lane?.name ?? ""),
    role: isServer ? "server" : "unknown",
    wanJoinPort: hasWan ? (agent.ports.wan ?? 0) : 0,
    rpcPort: isServer ? (rpc ?? 0) : 0,
  };

  return (ips.length === 0 ? [""] : ips).map((ip) => ({
    lane,
    member: {
      name: agentName(agent),
      ip,
      port: lanPortOf(agent),
      state: "unknown",
      agent: facts,
      known: "type",
    },
  }));
}

function literalIps({ addresses }: Agent): string[] {
  const literal = addresses.filter(
    ({ host, isName, plane }) =>
      !isName && plane !== "wan" && !isLoopbackHost(host) && !isUnspecified(host) && !isLinkLocal(host),
  );
  return [...new Set(literal.map(({ host }) => host))];
}

/** Members for join addresses at which no file describes an agent. */
function unownedSeeds(
  configs: Fleet,
  lanes: readonly ConfigLane[],
): { readonly members: readonly LaneMember[]; readonly notes: readonly string[] } {
  const joiners = new Map<string, { readonly port: number; readonly lanes: Set<string> }>();
  const names = new Set<string>();
  const selecting = new Set<string>();

  for (const lane of lanes)
    for (const agent of lane.agents)
      for (const join of agent.joins.filter(isLanJoin)) {
        const { target } = join;
        if (target.kind === "autoJoin") selecting.add(lane.name);
        if (target.kind !== "host" || configs.ownersOf(join, agent).length > 0) continue;
        if (target.isName) names.add(target.host);
        else {
          const port = target.port ?? lanPortOf(agent);
          const seen = joiners.get(target.host) ?? { port, lanes: new Set() };
          joiners.set(target.host, { ...seen, lanes: seen.lanes.add(lane.name) });
        }
      }

  return {
    members: [...joiners].map(([ip, { port, lanes: by }]) => ({
      lane: undefined,
      member: {
        name: ip,
        ip,
        port,
        clue: t`joined by ${listed([...by].map((name) => lineText(name, 40)))}`,
        state: "unknown",
        agent: NO_FACTS,
        known: "nothing",
      },
    })),
    notes: [
      ...(names.size === 0
        ? []
        : [t`These rules don't include the hosts behind ${listed([...names])}, which are joined by name.`]),
      ...(selecting.size === 0
        ? []
        : [
            t`${listed([...selecting])} ${selecting.size}{finds|find} members by a cloud selector. These rules don't include the machines that it finds.`,
          ]),
    ],
  };
}

function isLanJoin({ list }: Join): boolean {
  return list === "lan";
}
