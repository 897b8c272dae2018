/** The agents of a fleet as gossip members: one in the LAN pool, another in the WAN pool, and one for each segment. */
import type { Address } from "../../base/address.ts";
import { CONSUL, NOMAD } from "../../base/products.ts";
import { lanGuard, nomadGuard, wanGuard } from "../../protocol/products/mergeGuards.ts";
import { clientTags, serverLanTags, serverWanTags, type ConsulServer } from "../../protocol/products/tags.ts";
import { belongsToNeighbor } from "../../lint/coverage.ts";
import {
  agentName,
  gossips,
  lanPortOf,
  segmentsOf,
  whyNoWanPool,
  type Agent,
} from "../../lint/model/agent.ts";
import { allowListOf, allows } from "../../lint/model/allowList.ts";
import type { Fleet } from "../../lint/model/fleet.ts";
import { reachableIp, encryptionOf, type GossipEncryption } from "../../lint/model/gossip.ts";
import { isUnspecified } from "../../lint/model/host.ts";
import { clusterLabel } from "../../lint/model/memberlistSystem.ts";
import { known } from "../../lint/model/source.ts";
import type { Tags } from "../../protocol/serf/tags.ts";
import type { PlannedPool, SimulatedMember } from "./plan.ts";
import { WAN, type PlannedPools } from "./pools.ts";

/** A current version. Merge guards use it only to decide whether node ids count. */
const BUILD = "1.21.0:";

/** An unknown seed, described as the join list that names it implies. */
export interface UnknownSeed {
  readonly pool: PlannedPool;
  readonly datacenter: string;
  readonly lanPort: number;
  readonly seal: GossipEncryption;
  readonly label: string;
}

export class SimulatedMembers {
  readonly members: SimulatedMember[] = [];
  private readonly byAgent = new Map<Agent, SimulatedMember[]>();
  private readonly names = new Set<string>();
  private hosts = 0;

  constructor(
    private readonly fleet: Fleet,
    private readonly pools: PlannedPools,
  ) {
    for (const agent of fleet.agents)
      if (gossips(agent) && !onlyStartsOthers(agent, fleet)) this.enter(agent);
  }

  /** The agent's member in one pool. */
  side(agent: Agent, plane: "lan" | "wan"): SimulatedMember | undefined {
    return this.byAgent.get(agent)?.find(({ pool }) => pool.plane === plane);
  }

  /** The agent's member that listens on `port`. Prefers a segment that is bound to `host`. */
  at(agent: Agent, port: number, host?: string): SimulatedMember | undefined {
    const here = this.byAgent.get(agent)?.filter(({ address }) => address.port === port) ?? [];
    return (
      here.find(({ bind }) => bind !== undefined && bind === host) ??
      here.find(({ bind }) => bind === undefined)
    );
  }

  /** Adds the member behind an unknown seed; for Consul a server, with its member in the WAN pool. */
  addUnknownSeed(name: string, { pool, datacenter, lanPort, seal, label }: UnknownSeed): SimulatedMember[] {
    const ip = this.nextIp();
    const shared = { agent: undefined, seal, label, bind: undefined };
    if (pool.product !== "consul") {
      return [
        this.add({
          ...shared,
          name,
          pool,
          address: { ip, port: lanPort },
          tags: [],
          guard: undefined,
          ...(pool.product === "nomad" ? NOMAD_SERVER : {}),
        }),
      ];
    }

    const server = { ...identity(name, datacenter, this.hosts), port: CONSUL.raft.port };
    const lan = this.consulLan(shared, server, pool, { ip, port: lanPort }, serverLanTags(server), "");
    return [lan, this.consulWan(shared, server, { ip, port: CONSUL.wanPort })];
  }

  private enter(agent: Agent): void {
    const pool = this.pools.of(agent);
    const ip = this.nextIp();
    const lanPort = lanPortOf(agent);
    const name = agentName(agent);
    const seal = encryptionOf(agent, this.fleet.clusters.of(agent).agents);
    const shared = { agent, seal, label: clusterLabel(agent)?.value ?? "", bind: undefined };
    const address = { ip, port: lanPort };

    if (agent.product !== "consul") {
      const own = agent.product === "nomad" ? NOMAD_SERVER : { tags: tagsOf(agent), guard: undefined };
      return void this.add({ ...shared, ...own, name, pool, address });
    }

    const datacenter = agent.cluster.kind === "unknown" ? pool.title : agent.cluster.name;
    const who = identity(name, datacenter, this.hosts);
    if (agent.isServer !== true) {
      const segment = known(agent.segment) ?? "";
      const tags = clientTags({ ...who, segment });
      return void this.consulLan(shared, who, this.pools.segment(pool, segment), address, tags, segment);
    }

    this.server(agent, shared, { ...who, port: CONSUL.raft.port }, pool, address);
  }

  private server(
    agent: Agent,
    shared: Shared,
    server: ConsulServer,
    pool: PlannedPool,
    address: Address,
  ): void {
    this.consulLan(shared, server, pool, address, serverLanTags(server), "");

    for (const { name, port, bind } of segmentsOf(agent)) {
      const isOwnAddress = bind !== undefined && !isUnspecified(bind) && bind !== reachableIp(agent)?.value;
      // Consul does not start with two pools at one address and port.
      if (!isOwnAddress && this.at(agent, port.value) !== undefined) continue;

      const place = { ip: isOwnAddress ? this.nextIp() : address.ip, port: port.value };
      const inside = { ...server, segment: name };
      const listener = { ...shared, bind: isOwnAddress ? bind : undefined };
      this.consulLan(listener, inside, this.pools.segment(pool, name), place, serverLanTags(inside), name);
    }

    const wanPort = agent.ports.wan ?? CONSUL.wanPort;
    const isFree = this.at(agent, wanPort) === undefined;
    if (whyNoWanPool(agent) === undefined && isFree)
      this.consulWan(shared, server, { ip: address.ip, port: wanPort });
  }

  private consulLan(
    shared: Shared,
    { node, datacenter, id }: Pick<ConsulServer, "node" | "datacenter" | "id">,
    pool: PlannedPool,
    address: Address,
    tags: Tags,
    segment: string,
  ): SimulatedMember {
    const guard = lanGuard({ node, datacenter, id, segment });
    return this.add({
      ...shared,
      name: segment === "" ? node : `${node}/${segment}`,
      pool,
      address,
      tags,
      guard,
    });
  }

  private consulWan(shared: Shared, server: ConsulServer, address: Address): SimulatedMember {
    const name = `${server.node}.${server.datacenter}`;
    return this.add({ ...shared, name, pool: WAN, address, tags: serverWanTags(server), guard: wanGuard() });
  }

  private add(member: Omit<SimulatedMember, "admits">): SimulatedMember {
    let { name } = member;
    for (let i = 2; this.names.has(name); i += 1) name = `${member.name}~${i}`;
    this.names.add(name);
    const added = { ...member, name, admits: admission(member) };
    this.members.push(added);
    if (member.agent !== undefined)
      this.byAgent.set(member.agent, [...(this.byAgent.get(member.agent) ?? []), added]);
    return added;
  }

  /** The next simulated IP, from the benchmarking range. Real IPs won't do: two sites may use the same one. */
  private nextIp(): string {
    this.hosts += 1;
    return `198.${18 + (this.hosts >> 16)}.${(this.hosts >> 8) & 0xff}.${this.hosts & 0xff}`;
  }
}

/** Applies the pool's allowed CIDRs. An address that no file names is assumed to be allowed. */
function admission({ agent, pool }: Pick<SimulatedMember, "agent" | "pool">): SimulatedMember["admits"] {
  const list = agent === undefined ? undefined : allowListOf(agent, `serf_${pool.plane}_allowed_cidrs`);
  if (list === undefined || !list.isComplete || list.entries.length === 0) return undefined;
  return (other) => {
    const ip = other.agent === undefined || other.agent === agent ? undefined : reachableIp(other.agent);
    return ip === undefined || allows(list, ip.value);
  };
}

const NOMAD_SERVER: Pick<SimulatedMember, "tags" | "guard"> = {
  tags: [["role", NOMAD.roles.server]],
  guard: nomadGuard(),
};

/** The tags of a Serf agent that the guards of other products look at. */
function tagsOf({ settings }: Agent): Tags {
  return ["role", "dc", "segment"].flatMap((name) => {
    const value = known(settings.scalar(`tags.${name}`));
    return value === undefined ? [] : [[name, String(value).slice(0, TAG_CHARS_MAX)] as const];
  });
}

/** Three tags of this length fit into a member's 512 bytes of metadata, even with multi-byte characters. */
const TAG_CHARS_MAX = 48;

type Shared = Pick<SimulatedMember, "agent" | "seal" | "label" | "bind">;

function identity(node: string, datacenter: string, host: number): ConsulServer {
  const id = `00000000-0000-4000-8000-${host.toString(16).padStart(12, "0")}`;
  return { node, datacenter, id, build: BUILD, port: CONSUL.raft.port };
}

/** Whether this is only a unit that starts neighboring configs, with no join or address to make it a member itself. */
function onlyStartsOthers(agent: Agent, { agents }: Fleet): boolean {
  const hasOwn = agent.joins.length + agent.addresses.length > 0;
  return !agent.isClosed && !hasOwn && belongsToNeighbor(agent, agents);
}
