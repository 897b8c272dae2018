/**
 * Reads the cluster's ID from the agent that the user named, and from each running server that may be asked.
 * The ID is the trust domain of Consul's service mesh, or the IDs of Nomad's signing keys. Servers with different IDs hold
 * different clusters' data. `RaftReader` adds the result to each poll while Lanekeeper monitors a cluster's health.
 * Consul's servers also give their lists of datacenters, because one that has restarted has forgotten a dead datacenter.
 *
 * An ID that changes, or that differs between servers, is passed on only after a second reading (one round of requests to
 * all these servers) has confirmed it. For example, a restore reaches the followers a moment after the leader, and that
 * moment must not look like a merge.
 */
import type { RaftKind } from "../../../../base/products.ts";
import type { Instant } from "../../../../base/time.ts";
import { areSeveral, type ClusterId, type IdReading } from "../../../../view/pool/clusterIds.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";
import type { ListedServer, OtherServers } from "./otherServers.ts";

export interface IdRound {
  readonly now: Instant;
  /** The agent's own name, if it says. */
  readonly self: string | undefined;
  /** Set if Consul's service mesh is turned off, so that a request for the cluster's ID would only log an error. */
  readonly hasNoId?: boolean;
}

interface ClusterRound extends IdRound {
  /** The datacenter or region. */
  readonly cluster: string;
}

const EVERY_MS = 15_000;
/** The least time between the two readings. */
const SECOND_READING_MS = 2_500;

export class ClusterIdReader {
  /** The datacenters that any other server listed at the last reading. */
  datacenters: readonly string[] = [];
  private dueAt: Instant = -Infinity;
  /** The running servers at the last reading, as one string. */
  private readAmong = "";
  /** The last round that had a member list. */
  private listed: ClusterRound | undefined;
  private passedOn: IdReading | undefined;
  /** The agent's own ID, when it last gave one that was passed on. */
  private lastOwn: ClusterId | undefined;
  /** A reading with a changed ID, or with several IDs, that is waiting to be confirmed. */
  private unconfirmed: IdReading | undefined;

  constructor(
    private readonly http: Pick<ConsulHttp, "clusterId">,
    private readonly failed: FailedRequests,
    private readonly kind: RaftKind,
    private readonly otherServers: Pick<OtherServers, "askEach">,
  ) {}

  get isUndecided(): boolean {
    return this.unconfirmed !== undefined;
  }

  /** `servers` are the running ones of the agent's own datacenter or region. */
  async read(round: IdRound, servers: readonly ListedServer[]): Promise<IdReading | undefined> {
    const [server] = servers;
    this.listed = server && { ...round, cluster: server.cluster };
    return this.listed && this.readConfirmed(this.listed, servers);
  }

  /**
   * Asks only the agent. A cluster whose data was replaced has lost our token too, so it refuses us its list. If it always
   * has, the reading names no datacenter.
   */
  async readWithoutList(now: Instant, isTokenRefused = false): Promise<IdReading | undefined> {
    const round = this.listed ?? (isTokenRefused ? { self: undefined, cluster: "" } : undefined);
    return round && this.readConfirmed({ ...round, now }, []);
  }

  private async readConfirmed(
    round: ClusterRound,
    servers: readonly ListedServer[],
  ): Promise<IdReading | undefined> {
    const { now } = round;
    // If the set of servers has changed, read again at once. The old ID may be another cluster's, for example if a forwarded
    // port leads elsewhere now.
    const among = String(servers.map(({ agent }) => agent.nodeId).sort());
    const areOthers = among !== this.readAmong;
    if (now < this.dueAt && !areOthers) return this.passedOn;
    if (areOthers) this.passedOn = this.unconfirmed = undefined;
    this.readAmong = among;

    const reading = await this.ask(round, servers);
    const isConfirmed = !this.isSurprising(reading) || this.confirms(reading);
    this.unconfirmed = isConfirmed ? undefined : reading;
    this.dueAt = now + (isConfirmed ? EVERY_MS : SECOND_READING_MS);
    if (!isConfirmed) return this.passedOn;

    this.lastOwn = reading.own ?? this.lastOwn;
    return (this.passedOn = reading);
  }

  private async ask(
    { now, self, hasNoId, cluster }: ClusterRound,
    servers: readonly ListedServer[],
  ): Promise<IdReading> {
    const { http, failed, kind, otherServers } = this;
    const others = servers.filter(({ name }) => name !== self);
    const [answer, ofOthers] = await Promise.all([
      hasNoId ? undefined : failed.ask("clusterId", now, () => http.clusterId(kind)),
      otherServers.askEach(now, others, async (server) => ({
        id: hasNoId ? undefined : await server.clusterId(kind),
        datacenters: kind === "consul" ? await server.datacenters() : undefined,
      })),
    ]);
    const lists = [...ofOthers.values()].flatMap(({ datacenters }) =>
      datacenters?.ok ? datacenters.value : [],
    );
    this.datacenters = [...new Set(lists)];

    const own = answer?.ok ? answer.value : undefined;
    const idOf = (server: ListedServer): ClusterId | undefined => {
      const its = server.name === self ? answer : ofOthers.get(server)?.id;
      return its?.ok ? its.value.id : undefined;
    };
    return {
      cluster,
      own: own?.id,
      keysIndex: own?.keysIndex,
      servers: servers.map((server) => ({ name: server.name, id: idOf(server) })),
    };
  }

  private isSurprising(reading: IdReading): boolean {
    return areSeveral([this.lastOwn, reading.own]) || hasSeveralIds(reading);
  }

  /** Whether the reading before this one showed the same change, or several IDs too. */
  private confirms(reading: IdReading): boolean {
    const before = this.unconfirmed ?? this.passedOn;
    if (before === undefined || areSeveral([before.own, reading.own])) return false;
    if (before.own === undefined && reading.own !== undefined) return false;
    return !hasSeveralIds(reading) || hasSeveralIds(before);
  }
}

function hasSeveralIds({ servers }: IdReading): boolean {
  return areSeveral(servers.map(({ id }) => id));
}
