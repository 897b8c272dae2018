/** One datacenter's Raft, without a log: a server leads while it reaches a majority, after an election's delay. */
import type { Host, Network } from "./network.ts";

/** What the leader replicates. It is never changed in place, so a server that doesn't follow keeps an old one. */
export interface Replica {
  readonly index: number;
  readonly term: number;
  readonly peers: ReadonlyMap<Host, "voter" | "nonVoter">;
  /** Each node's `serfHealth`. */
  readonly catalog: ReadonlyMap<Host, "passing" | "critical">;
}

export interface ServerState {
  readonly replica: Replica;
  /** Absent until it has heard from a leader since its start. */
  readonly heard?: { readonly leader: Host; readonly atS: number };
}

/** With Consul's default `raft_multiplier` of 5. */
const LEASE_S = 3;
const HEARTBEAT_TIMEOUT_S = 7;
const ELECTION_S = [3, 9] as const;
/** Coordinates are written even if nothing else is. */
const WRITE_EVERY_S = 5;

const EMPTY: Replica = { index: 0, term: 0, peers: new Map(), catalog: new Map() };

export class Raft {
  leader: Host | undefined;
  private readonly first: ServerState;
  private readonly states = new Map<Host, ServerState>();
  private majorityAtS = 0;
  private electionAtS: number | undefined;

  /** The first server leads. */
  constructor(
    private readonly network: Network,
    readonly servers: Host[],
  ) {
    const peers = new Map(servers.map((server) => [server, "voter"] as const));
    this.first = { replica: { index: 20, term: 2, peers, catalog: new Map() } };
    this.leader = servers[0];
  }

  stateOf(server: Host): ServerState {
    return this.states.get(server) ?? this.first;
  }

  votersOf(server: Host): Host[] {
    return [...this.stateOf(server).replica.peers].flatMap(([peer, vote]) => (vote === "voter" ? peer : []));
  }

  /** Whom this server takes for the leader. */
  leaderOf(server: Host): Host | undefined {
    const { heard } = this.stateOf(server);
    if (heard === undefined || this.network.nowS - heard.atS > HEARTBEAT_TIMEOUT_S) return undefined;
    return heard.leader === server && this.leader !== server ? undefined : heard.leader;
  }

  /** The leader, if a write there succeeds now. */
  get workingLeader(): Host | undefined {
    return this.leader && this.hasMajority(this.leader) ? this.leader : undefined;
  }

  /** A new server has no data. */
  restart(server: Host): void {
    const isNew = !this.servers.includes(server);
    if (isNew) this.servers.push(server);
    this.states.set(server, { replica: isNew ? EMPTY : this.stateOf(server).replica });
    if (this.leader === server) this.leader = undefined;
  }

  /** The leader's connections go out, so it replicates even if its own port is closed. */
  commit(leader: Host, change?: Partial<Replica>): void {
    const before = this.stateOf(leader).replica;
    const replica = change === undefined ? before : { ...before, ...change, index: before.index + 1 };
    const heard = { leader, atS: this.network.nowS };

    for (const peer of replica.peers.keys())
      if (this.network.calls(leader, peer)) this.states.set(peer, { replica, heard });
  }

  tick(): void {
    const { nowS } = this.network;
    if (this.leader === undefined) this.elect();

    const leader = this.workingLeader;
    if (leader !== undefined) {
      this.majorityAtS = nowS;
      this.commit(leader, nowS % WRITE_EVERY_S === 0 ? {} : undefined);
    } else if (nowS - this.majorityAtS >= LEASE_S) this.leader = undefined;
  }

  private elect(): void {
    const { network } = this;
    const candidates = this.servers.filter((server) => this.hasMajority(server));
    if (candidates.length === 0) {
      this.electionAtS = undefined;
      return;
    }

    this.electionAtS ??= network.nowS + network.draw(ELECTION_S, `election ${network.nowS}`);
    if (network.nowS < this.electionAtS) return;

    const leader = candidates[network.draw([0, candidates.length - 1], `winner ${network.nowS}`)] as Host;
    this.electionAtS = undefined;
    this.leader = leader;
    this.commit(leader, { term: this.stateOf(leader).replica.term + 1 });
  }

  /** Nobody supports a server whose log is shorter than its own. */
  private hasMajority(server: Host): boolean {
    const voters = this.votersOf(server);
    const { index } = this.stateOf(server).replica;
    const supporters = voters.filter(
      (voter) => this.network.calls(server, voter) && this.stateOf(voter).replica.index <= index,
    );
    return voters.includes(server) && supporters.length > voters.length / 2;
  }
}
