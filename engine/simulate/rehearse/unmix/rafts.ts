/**
 * Raft of a rehearsed pool, as far as the runbook reads it: the voters in each server's configuration, and
 * who can lead. There is no log. A leader removes a server that its own list shows as left, and adds one of
 * its own datacenter or region that is alive there, as the leaders of Consul and Nomad do when they
 * reconcile. Source: consul leader.go, shouldHandleMember, handleLeftMember, joinConsulServer; nomad
 * leader.go, reconcileMember.
 */
import { rpcPortOf } from "../../../base/products.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { CaseMember, RunbookCase } from "../../../remediate/runbook/state/case.ts";
import type { RaftReading } from "../../../remediate/runbook/state/observation.ts";
import type { SimulatedPool } from "./simulatedPool.ts";
import { clusterName } from "../../../diagnose/evidence/member.ts";

/** Time between two checks of a leader's list for servers to add, ms. */
const RECONCILE_MS = 60_000;

export class Rafts {
  private readonly voters = new Map<number, ReadonlySet<number>>();
  private reconciledAt = 0;

  constructor(
    private readonly servers: readonly CaseMember[],
    private readonly own: RunbookCase,
    private readonly pool: SimulatedPool,
  ) {
    const isMerged = own.kind === "raft" || own.kind === "lan-wan";
    for (const { id, side } of servers)
      this.voters.set(
        id,
        new Set(servers.filter((other) => isMerged || other.side === side).map((other) => other.id)),
      );
  }

  /** Updates the voters from the lists and the network as they are now. */
  update(): void {
    const now = this.pool.world.now;
    const isReconciling = now - this.reconciledAt >= RECONCILE_MS;
    if (isReconciling) this.reconciledAt = now;
    for (const leader of new Set(this.servers.map(({ id }) => this.leaderFor(id)))) {
      if (leader === undefined) continue;
      const before = this.voters.get(leader) ?? new Set<number>();
      const [home] = this.servers.filter(({ id }) => id === leader).map(clusterName);
      const after = this.servers.filter((server) => {
        const { id } = server;
        const state = this.pool.stateOn(leader, id);
        if (before.has(id)) return state !== "left" || id === leader;
        return isReconciling && clusterName(server) === home && state === "alive" && this.hasRpc(leader, id);
      });
      this.replicate(leader, new Set(after.map(({ id }) => id)));
    }
  }

  /** Writes one `peers.json`, with all servers of the side, on each of them. */
  recover(side: SideKey): void {
    const own = this.servers.filter((server) => server.side === side).map(({ id }) => id);
    for (const id of own) this.voters.set(id, new Set(own));
  }

  readings(atMs: number): RaftReading[] {
    return this.servers
      .filter(({ id }) => this.pool.isRunning(id))
      .map(({ id: server }) => {
        const leader = this.leaderFor(server);
        const peers = [...(this.voters.get(server) ?? [])].map((id) => ({
          id,
          raftId: `rehearsed-${id}`,
          voter: true,
          leader: id === leader,
        }));
        return { server, atMs, peers };
      });
  }

  /** The first electable server that `server` can reach. All servers pick the same one, as Raft's terms ensure. */
  private leaderFor(server: number): number | undefined {
    if (!this.pool.isRunning(server)) return undefined;
    return [...(this.voters.get(server) ?? [])].find(
      (other) => this.hasRpc(server, other) && this.isElectable(other),
    );
  }

  private isElectable(server: number): boolean {
    const voters = this.voters.get(server) ?? new Set<number>();
    if (!this.pool.isRunning(server) || !voters.has(server)) return false;
    const reached = [...voters].filter(
      // A server whose configuration lacks this one does not vote for it.
      (other) => this.hasRpc(server, other) && (this.voters.get(other)?.has(server) ?? false),
    );
    return reached.length > voters.size / 2;
  }

  private hasRpc(one: number, other: number): boolean {
    if (!this.pool.isRunning(one) || !this.pool.isRunning(other)) return false;
    const { network } = this.pool;
    const port = (id: number): number =>
      rpcPortOf(
        this.servers.find((server) => server.id === id),
        this.own.poolKind,
      );
    return (
      one === other ||
      (network.passes(one, other, "tcp", port(other)) && network.passes(other, one, "tcp", port(one)))
    );
  }

  private replicate(leader: number, voters: ReadonlySet<number>): void {
    for (const id of voters) if (this.hasRpc(leader, id)) this.voters.set(id, voters);
  }
}
