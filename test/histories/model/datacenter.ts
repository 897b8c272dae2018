/** A LAN pool, its Raft, and what the leader does with both: it keeps the catalog, and runs Autopilot. */
import type { Host, Network } from "./network.ts";
import { Pool, type Status } from "./pool.ts";
import { Raft, type Replica } from "./raft.ts";

/** What Autopilot last noted of a peer. */
export interface Figures {
  readonly status: Status | undefined;
  readonly isVoter: boolean;
  readonly index: number;
  readonly term: number;
  readonly lastContactMs: number;
  /** Absent while it is unhealthy. */
  readonly healthySinceS: number | undefined;
}

/** Autopilot's defaults. */
const RENEW_EVERY_S = 2;
const RECONCILE_EVERY_S = 10;
const STABLE_AFTER_S = 10;
const TRAILING_MAX = 250;

export class Datacenter {
  readonly lan: Pool;
  readonly raft: Raft;
  figures: ReadonlyMap<Host, Figures> = new Map();
  /** Nomad 2's Autopilot drops a crashed server from Raft, and leaves it failed in gossip. */
  autopilot: "consul" | "nomad2" = "consul";

  constructor(
    private readonly network: Network,
    private readonly wan: Pool,
    servers: readonly Host[],
    /** Their `bootstrap_expect`. */
    readonly expected = servers.length,
  ) {
    this.lan = new Pool(network, "lan");
    this.raft = new Raft(network, [...servers]);
  }

  tick(): void {
    const { nowS } = this.network;
    this.lan.tick();
    this.raft.tick();

    if (this.raft.leader === undefined) this.figures = new Map();
    const leader = this.raft.workingLeader;
    if (leader === undefined) return;

    this.followGossip(leader);
    if (nowS % RENEW_EVERY_S === 0 || this.figures.size === 0) this.renewFigures(leader);
    if (nowS % RECONCILE_EVERY_S === 0) this.reconcile(leader);
  }

  /** A server that leaves waits until Raft has let it go. The only one stays. */
  release(server: Host): void {
    const leader = this.raft.workingLeader;
    if (
      leader === undefined ||
      !this.network.talks(server, leader) ||
      this.raft.votersOf(leader).length === 1
    )
      return;

    this.dropPeer(server, leader);
    if (server === leader) this.raft.leader = undefined;
  }

  private dropPeer(server: Host, leader: Host): void {
    const peers = new Map(this.replicaOf(leader).peers);
    if (peers.delete(server)) this.raft.commit(leader, { peers });
  }

  /** The leader drops whom it doesn't list. So after its restart, the catalog has forgotten the dead too. */
  private followGossip(leader: Host): void {
    const before = this.replicaOf(leader);
    const peers = new Map<Host, "voter" | "nonVoter">();
    const catalog = new Map<Host, "passing" | "critical">();

    for (const [member, { status }] of this.lan.listOf(leader)) {
      if (status === "left" || member.role === "stray") continue;
      catalog.set(member, status === "alive" ? "passing" : "critical");

      const vote = before.peers.get(member);
      if (member.role === "server" && (vote !== undefined || status === "alive"))
        peers.set(member, vote ?? "nonVoter");
    }

    if (!areEqual(peers, before.peers) || !areEqual(catalog, before.catalog))
      this.raft.commit(leader, { peers, catalog });
  }

  /** A server that doesn't answer keeps its last figures, and stays healthy by them. */
  private renewFigures(leader: Host): void {
    const { network } = this;
    const own = this.replicaOf(leader);
    const figures = new Map<Host, Figures>();

    for (const [peer, vote] of own.peers) {
      const last = this.figures.get(peer);
      const contactMs =
        peer === leader ? 0 : network.draw([1, 99_999], `${peer.name} ${network.nowS}`) / 1_000;
      const { index, term, lastContactMs } =
        network.talks(leader, peer) && !peer.isRpcClosed
          ? { ...this.replicaOf(peer), lastContactMs: contactMs }
          : (last ?? { index: 0, term: 0, lastContactMs: 0 });

      const status = this.lan.statusOf(peer, leader);
      const isHealthy = status === "alive" && term === own.term && own.index - index <= TRAILING_MAX;
      const healthySinceS = isHealthy ? (last?.healthySinceS ?? network.nowS) : undefined;
      figures.set(peer, { status, isVoter: vote === "voter", index, term, lastContactMs, healthySinceS });
    }
    this.figures = figures;
  }

  /** Gives stable servers their vote, and forces out failed ones, as long as those are a minority. */
  private reconcile(leader: Host): void {
    let spare = Math.floor((this.raft.votersOf(leader).length - 1) / 2);

    for (const [peer, { status, isVoter, healthySinceS = Infinity }] of this.figures) {
      if (!isVoter && this.network.nowS - healthySinceS >= STABLE_AFTER_S)
        this.raft.commit(leader, { peers: new Map(this.replicaOf(leader).peers).set(peer, "voter") });

      if (status !== "failed" || (isVoter && spare === 0)) continue;
      if (isVoter) spare -= 1;
      if (this.autopilot === "nomad2") this.dropPeer(peer, leader);
      else for (const pool of [this.lan, this.wan]) pool.announceLeave(peer, leader);
    }
  }

  private replicaOf(server: Host): Replica {
    return this.raft.stateOf(server).replica;
  }
}

function areEqual(some: ReadonlyMap<Host, string>, others: ReadonlyMap<Host, string>): boolean {
  return some.size === others.size && [...some].every(([host, value]) => others.get(host) === value);
}
