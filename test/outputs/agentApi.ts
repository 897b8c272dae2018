/** Reads one pool of a simulated agent, as its API would list it. */
import assert from "node:assert";
import type { AgentReading } from "../../engine/observe/client/members/answer.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import type { SerfMember } from "../../engine/protocol/serf/members.ts";
import { decodeTags, type ListedMember } from "../../engine/protocol/serf/tags.ts";
import type { ClusterAgent } from "../../engine/simulate/testCluster/agent.ts";
import { forwardedFor } from "../../engine/view/cluster/sameCluster.ts";
import type { Plane, PoolView } from "../../engine/view/pool/poolView.ts";

export const READ_EVERY_MS = 10_000;

export class AgentApi {
  private readonly observer: Observer;

  constructor(
    private readonly agent: ClusterAgent,
    private readonly plane: Plane,
  ) {
    const { datacenter, product: kind } = agent.plan;
    const name = plane === "wan" ? "WAN" : `${datacenter} LAN`;
    this.observer = new Observer({
      id: name,
      name,
      kind,
      plane,
      environment: "unknown",
      attach: "api",
      encrypted: true,
    });
    this.observer.contact.intervalMs = READ_EVERY_MS;
  }

  read(nowMs: number, raft: Partial<AgentReading> = {}): void {
    const node = this.agent.nodes.get(this.plane)?.node;
    assert(node);
    this.observer.handleReading(nowMs, {
      reporter: urlOf(this.agent),
      self: node.name,
      members: [...node.members.all()].map(listed),
      partial: undefined,
      isEncrypted: true,
      problems: [],
      coordinates: [],
      ...raft,
    });
  }

  /** As a watch passes on what the LAN pool's API has heard from other datacenters. */
  hearFrom(api: AgentApi, nowMs: number): void {
    const answers = forwardedFor(this.view(nowMs), api.view(nowMs));
    this.observer.raft.handleShared(nowMs, { configurations: [], answers });
  }

  view(nowMs: number): PoolView {
    return this.observer.viewBuilder.snapshot(nowMs);
  }
}

export function urlOf({ plan }: ClusterAgent): string {
  return `http://${plan.lan.ip}:8500`;
}

function listed({ name, ip, port, status, meta }: SerfMember): ListedMember {
  const tags = decodeTags(meta);
  assert(tags.ok);
  return { name, ip, port, status, tags: tags.value, versions: [1, 5, 2, 2, 5, 4] };
}
