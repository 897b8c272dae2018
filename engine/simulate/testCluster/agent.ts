/** One agent of a cluster: its plan, its state, and its nodes while it runs. */
import { formatAddress, type Address } from "../../base/address.ts";
import { CONSUL } from "../../base/products.ts";
import { lanGuard, wanGuard } from "../../protocol/products/mergeGuards.ts";
import { wanName } from "../../protocol/products/wanNames.ts";
import { reconnectTimeoutMs } from "../../protocol/products/reconnectTimeout.ts";
import { clientTags, serverLanTags, serverWanTags, type ConsulServer } from "../../protocol/products/tags.ts";
import { consulLan, consulWan, serfAgent } from "../../protocol/serf/config.ts";
import type { SerfOptions } from "../../protocol/serf/node.ts";
import type { SerfSnapshot } from "../../protocol/serf/snapshot.ts";
import type { Tags } from "../../protocol/serf/tags.ts";
import type { NetworkEnd } from "../world/network.ts";
import { lan, wan, type SwimConfig } from "../../protocol/swim/config.ts";
import type { AgentStatus, ClusterSpec } from "../../view/testCluster/testCluster.ts";
import type { Plane } from "../../view/pool/poolView.ts";
import type { RunningNode } from "./runtime.ts";
import { sizeOf, type AgentPlan } from "./topology.ts";

export class ClusterAgent implements NetworkEnd {
  readonly nodes = new Map<Plane, RunningNode>();
  state: AgentStatus["state"] = "killed";
  /** The Serf snapshot that the agent finds on disk at its next start. */
  snapshot: SerfSnapshot | undefined;
  /** Where its LAN node listens from its next start on, if not at the address that it advertises. */
  bind: Address | undefined;

  constructor(
    readonly plan: AgentPlan,
    /** The pool that its LAN node is in, as `ClusterPool.key`. */
    readonly lanPool: string,
  ) {}

  get name(): string {
    return this.plan.name;
  }

  get datacenter(): string {
    return this.plan.datacenter;
  }

  /** Latencies depend on the datacenter. */
  get zone(): string {
    return this.plan.datacenter;
  }

  get isThere(): boolean {
    return this.state === "running" || this.state === "paused";
  }

  get status(): AgentStatus {
    const { name, datacenter, product, role, lan } = this.plan;
    return { name, datacenter, product, role, state: this.state, address: formatAddress(lan) };
  }
}

/** The Consul version that our members announce; real agents of any 1.x accept it. */
const BUILD = "1.8.7:";

/** The options of the agent's node in a plane. Only Consul servers have a WAN node. */
export function nodeOptions(plan: AgentPlan, plane: Plane, spec: ClusterSpec): Options | undefined {
  return plane === "lan" ? lanOptions(plan, spec) : wanOptions(plan);
}

function nameIn(plan: AgentPlan, plane: Plane): string {
  return plane === "lan" ? plan.name : wanName(plan.name, plan.datacenter);
}

/** Compression saves nothing on one machine; receivers read both forms. */
const SWIM: Partial<SwimConfig> = { enableCompression: false };

type Options = Pick<SerfOptions, "name" | "address" | "config" | "tags" | "guard">;

/**
 * In larger clusters members keep no coordinates (a standard option of Serf), because each would remember its round
 * trips to all others.
 */
export const COORDINATES_MAX = 2_000;

function lanOptions(plan: AgentPlan, spec: ClusterSpec): Options {
  const { datacenter, id, lan: address, role } = plan;
  const name = plan.nodeName ?? plan.name;
  const common = { swim: lan(SWIM), disableCoordinates: sizeOf(spec) > COORDINATES_MAX };
  if (plan.product === "serf" || isPlainRogue(plan))
    return { name, address, config: serfAgent(common), tags: serfTags(plan) };

  const guard = lanGuard({ node: name, datacenter, id, segment: "" });
  const tags = role === "server" ? serverLanTags(serverOf(plan)) : clientTags(identityOf(plan));
  return {
    name,
    address,
    config: consulLan({
      ...common,
      timeoutOverride: reconnectTimeoutMs,
      enableNameConflictResolution: role !== "server",
    }),
    tags,
    guard,
  };
}

function wanOptions(plan: AgentPlan): Options | undefined {
  if (plan.wan === undefined) return undefined;
  const config = consulWan({
    swim: wan({ gossipNodes: 3, ...SWIM }),
    timeoutOverride: reconnectTimeoutMs,
  });
  const tags = serverWanTags(serverOf(plan));
  return { name: nameIn(plan, "wan"), address: plan.wan, config, tags, guard: wanGuard() };
}

/** A rogue is a plain Serf agent without tags, unless it is there to duplicate a member's name. */
function isPlainRogue({ role, nodeName }: AgentPlan): boolean {
  return role === "rogue" && nodeName === undefined;
}

function serfTags(plan: AgentPlan): Tags {
  const { role, datacenter } = plan;
  if (isPlainRogue(plan)) return [];
  return [
    ["dc", datacenter],
    ["role", role === "server" ? "db" : "web"],
  ];
}

function identityOf({ name: node, datacenter, id }: AgentPlan): Omit<ConsulServer, "port"> {
  return { node, datacenter, id, build: BUILD };
}

function serverOf(plan: AgentPlan): ConsulServer {
  return { ...identityOf(plan), port: CONSUL.raft.port, wanPort: plan.wan?.port ?? CONSUL.wanPort };
}
