/**
 * The HTTP API of one Consul or Nomad agent, with a method for each request that Lanekeeper sends. Despite its name, it
 * serves both products, which share the paths for members, Raft and the leader. The other files of this folder decide
 * when to ask. This one adds the credentials, parses the answers, and turns errors into a `PoolProblem`: a message with
 * advice for the user.
 *
 * For example, `status()` reads /v1/status/leader and /v1/status/peers, and returns
 * `{ leader: "10.1.0.4:8300", peers: [...] }`. A body with the same bytes as last time isn't parsed again.
 *
 * Methods such as `statusIn` ask about another datacenter or region. The agent forwards such a request along with its
 * token, and the receiver may be somebody else's cluster, so these methods are anonymous unless the caller says otherwise.
 */
import { hideSecrets, hideValues } from "../../../../base/hideSecrets.ts";
import { asRecord, field, parseJson } from "../../../../base/foreignJson.ts";
import { fail, ok, type Result } from "../../../../base/result.ts";
import { Secret } from "../../../../base/secret.ts";
import { msg, textOf } from "../../../../base/message.ts";
import type { RaftKind } from "../../../../base/products.ts";
import {
  namesSegment,
  readAgentMembers,
  readClusterHealth,
  readClusterNames,
  readCoordinates,
  readWanCoordinates,
  readFailedNodes,
  readHasRaftData,
  readIsServer,
  readLeader,
  readNodeId,
  readCatalogNodes,
  type CatalogNodes,
  readNomadMembers,
  readNomadStats,
  readPeers,
  readRaft,
  readSelf,
  type ClusterHealth,
  type ConsulRaftPeer,
  type ConsulSelf,
  type NomadMembers,
  type Unreadable,
  type NomadStats,
} from "../../../../protocol/products/agentJson.ts";
import { buildOf, isAtLeast } from "../../../../protocol/products/mergeGuards.ts";
import {
  httpRefusal,
  isFailure,
  notConsul,
  notForwarded,
  tooManyMembers,
} from "../../../../observe/client/connection/apiProblems.ts";
import { readKeyrings } from "../../../../observe/client/connection/keyringJson.ts";
import {
  readFederationStates,
  readKeyIds,
  readPeerings,
  readTrustDomain,
  type ListedPeering,
} from "../../../../observe/client/raft/meshJson.ts";
import { isWellFormed, type RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { VivaldiCoordinate } from "../../../../protocol/serf/coordinate.ts";
import type { ListedMember } from "../../../../protocol/serf/tags.ts";
import type { ClusterId, IdReading } from "../../../../view/pool/clusterIds.ts";
import { KEYRING_IN_CLEAR, type KeyringAnswer } from "../../../../view/requests/keyring.ts";
import type { Plane, PoolProblem } from "../../../../view/pool/poolView.ts";
import { readTlsAgain, readTokenAgain } from "../../rotatedSecrets.ts";
import {
  HTTP_LIMITS,
  HttpClient,
  type AgentClient,
  type HttpAnswer,
  type ProvingClient,
} from "../../http/agentClient.ts";
import { isRenewalDue } from "../../http/certificateDates.ts";
import { ClosedStreams } from "./closedStreams.ts";
import type { Tunnel } from "../../transport/tunnel.ts";
import type { HttpLogin, TlsFiles, TlsIdentity } from "../../../../view/requests/poolProtocol.ts";

/**
 * Says that ACLs hid some results. It is `true` or absent, and only sent for requests with a token. Source: consul
 * agent_endpoint.go, AgentMembers.
 */
const FILTERED_HEADER = "x-consul-results-filtered-by-acls";
const FILTERED_HEADER_SINCE = [1, 11, 0] as const;
/**
 * Agents that know `FILTERED_HEADER` send this one with every answer. If it arrives, no proxy is dropping their
 * headers.
 */
const POLICY_HEADER = "x-consul-default-acl-policy";

/** The secret of Consul's built-in anonymous token. */
export const ANONYMOUS = "anonymous";

export interface ConsulMemberList {
  /**
   * `null` for a client that was asked about the WAN. The same object as before if the body has the same
   * bytes.
   */
  readonly members: readonly ListedMember[] | null;
  /** Whether ACLs hid members, as the agent says; undefined if it does not say. */
  readonly isFiltered: boolean | undefined;
  /**
   * True if the agent can't have restarted since the previous list, because this one came on a connection that was
   * already open then. Undefined if the client doesn't identify its connections.
   */
  readonly hasAgentRun: boolean | undefined;
}

interface IdAnswer extends Pick<IdReading, "keysIndex"> {
  readonly id: ClusterId;
}

/** The nodes whose `serfHealth` check is critical in the catalog, because the leader's gossip has them as failed. */
export interface FailedNodes {
  readonly names: readonly string[];
  /** Whether the answer's headers show that ACLs hid no node. Always false for a request without a token. */
  readonly isWhole: boolean;
  /** The agent says that ACLs hid a failing check, of a node or of a service. */
  readonly isFiltered?: boolean;
}

/**
 * The timeout for side requests, which must not delay the member list. Without a leader, Consul takes 7 s to answer
 * them.
 */
export const ASIDE_TIMEOUT_MS = 2_500;
/**
 * The timeout for requests that the agent forwards. During an election, Consul holds them for 7 s before it gives an
 * error.
 */
const FORWARDED_TIMEOUT_MS = 9_000;
/**
 * Requests that prove that the leader is reachable: only the leader answers them, and they need no token. Consul's is a
 * consistent read of a node named "none", for which the leader first confirms its quorum. Nomad has no such read, but
 * forwards every request without `stale` to the leader.
 */
const LEADER_PATHS = { consul: "/v1/catalog/node/none?consistent&", nomad: "/v1/status/leader?" };
/**
 * Autopilot's health report. Its status is 429 while a server is unhealthy. A rate limit gives 429 too, but no
 * "Servers".
 */
const HEALTH_PATH = "/v1/operator/autopilot/health";
const FAILED_NODES_PATH = "/v1/health/state/critical?stale&filter=CheckID%3D%3DserfHealth&";
const ROOTS_PATH = "/v1/connect/ca/roots?stale";
const KEYS_PATH = "/.well-known/jwks.json?stale&";
/** Long, because listing keys queries all members and waits for unresponsive ones. */
const KEYRING_TIMEOUT_MS = 60_000;

export interface MoreAccess {
  readonly basicAuth?: Secret | undefined;
  /** The product that the token is for; undefined if it is for any. */
  readonly tokenOf?: HttpLogin["product"] | undefined;
  /** The admin partition to ask for; undefined for the agent's own. */
  readonly partition?: string | undefined;
  /** The region of Nomad whose Raft is read; undefined for the agent's own. */
  readonly region?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly tlsFiles?: TlsFiles | undefined;
  readonly tunnel?: Tunnel | undefined;
  /** Replaces the default `HttpClient`, as in Kubernetes. */
  readonly client?: AgentClient;
  /** Replaces it too. */
  readonly proof?: ProvingClient | undefined;
}

interface Kept {
  readonly body: Buffer;
  readonly value: unknown;
}

export class ConsulHttp {
  readonly url: string;
  /** Whether the last member list had the form of Nomad's API. */
  isNomad = false;
  /** Whether the servers have network segments (Consul Enterprise). If so, we request the members of all segments. */
  hasSegments = false;
  private readonly client: AgentClient;
  /** The last body of each path, with its parsed value. */
  private readonly kept = new Map<string, Kept>();
  private readonly closedStreams = new ClosedStreams();
  /** Whether a request has failed with the present token and certificates. */
  private wasRefused = false;
  /** Set once `askLeader` was refused without the token, and worked with it. */
  private leaderNeedsToken = false;
  /** The same for `clusterId`. */
  private idNeedsToken = false;
  /**
   * For each connection, the value of `lists` (the number of member lists read) when it was first used. See `hasAgentRun`.
   */
  private readonly connections = new WeakMap<object, number>();
  private lists = 0;
  /** Whether all alive members are new enough to send `FILTERED_HEADER`, so that its absence means "nothing hidden". */
  private tellsOfFilters = false;

  constructor(
    private readonly base: URL,
    private token: Secret | undefined,
    public tls: TlsIdentity,
    private readonly more: MoreAccess = {},
  ) {
    this.url = more.client?.name ?? base.href.replace(/\/$/, "");
    this.client = more.proof ?? more.client ?? new HttpClient(base, tls, HTTP_LIMITS, more.tunnel);
  }

  get host(): string {
    return this.base.hostname.replace(/^\[|\]$/g, "");
  }

  get hasToken(): boolean {
    return this.token !== undefined;
  }

  get proof(): ProvingClient | undefined {
    return this.more.proof;
  }

  get region(): string | undefined {
    return this.more.region;
  }

  get partition(): string | undefined {
    return this.more.partition;
  }

  get tunnel(): Tunnel | undefined {
    return this.more.tunnel;
  }

  get traffic(): HttpClient["traffic"] {
    return this.client.traffic;
  }

  /** A client for the agent at another `ip:port`. It gets the same certificates and tunnel, but no token and no login. */
  withoutLoginAt(address: string, serverName: string | undefined): ConsulHttp {
    const { serverName: _own, ...files } = this.tls;
    const tls = serverName === undefined ? files : { ...files, serverName };
    return new ConsulHttp(new URL(`${this.base.protocol}//${address}`), undefined, tls, {
      tunnel: this.more.tunnel,
    });
  }

  /** Begins a round of requests. Returns whether they are sent with other secrets than the last ones. */
  async renewSecrets(): Promise<boolean> {
    const haveFilesChanged = await this.readSecretsAgain();
    const wasWithheld = this.proof?.doubt !== undefined;
    await this.proof?.prove();
    return haveFilesChanged || (wasWithheld && this.proof?.doubt === undefined);
  }

  /** Reads the files of token and certificates again, after a refusal or when a renewal is due. Returns whether one has changed. */
  private async readSecretsAgain(): Promise<boolean> {
    if (!this.wasRefused) return isRenewalDue(this) && this.renewCertificates();
    const changes = await Promise.all([this.renewToken(), this.renewCertificates()]);
    this.wasRefused = !changes.includes(true);
    return !this.wasRefused;
  }

  /**
   * Detects whose API this is; undefined if that is unclear. Consul gives anybody a member list, possibly an
   * empty one. Nomad may refuse its list, but never its regions. An error means that the API can't be asked
   * now, or is another product's.
   */
  async product(): Promise<Result<RaftKind | undefined, PoolProblem>> {
    const list = await this.members(false);
    if (list.ok) return ok("consul");
    if (this.isNomad) return ok("nomad");
    if (list.error.kind === "timeout" && (await this.answersForItself())) return ok("consul");
    if (list.error.kind !== "forbidden" && list.error.kind !== "notAgent") return list;
    if (await this.hasRegions()) return ok("nomad");
    return list.error.kind === "notAgent" ? list : ok(undefined);
  }

  /**
   * Whether the agent itself is up, even if it reaches no server. With ACLs, even the member list waits for a server,
   * but /v1/agent/version (Consul 1.16 and later) doesn't.
   */
  async answersForItself(): Promise<boolean> {
    const version = await this.read("/v1/agent/version", parseJson, ASIDE_TIMEOUT_MS, this.proxyHeaders());
    return version.ok && field(asRecord(version.value), "HumanVersion") !== undefined;
  }

  /** Whether /v1/regions answers, which identifies Nomad. */
  async hasRegions(): Promise<boolean> {
    return (await this.regions()).ok;
  }

  regions(): Promise<Result<readonly string[], PoolProblem>> {
    return this.read("/v1/regions", readClusterNames, ASIDE_TIMEOUT_MS);
  }

  /** Consul's datacenters, the agent's own among them. A client knows them too. */
  datacenters(): Promise<Result<readonly string[], PoolProblem>> {
    return this.read("/v1/catalog/datacenters", readClusterNames, ASIDE_TIMEOUT_MS);
  }

  /**
   * The datacenters that Consul has on record in Raft. Unlike the WAN list, that outlasts a restart. Once an hour, the
   * primary's leader drops those that it doesn't know. Source: consul leader_federation_state_ae.go.
   */
  recordedDatacenters(): Promise<Result<readonly string[], PoolProblem>> {
    return this.read("/v1/internal/federation-states?stale", readFederationStates, ASIDE_TIMEOUT_MS);
  }

  async members(isWan: boolean): Promise<Result<ConsulMemberList, PoolProblem>> {
    const path = isWan
      ? "/v1/agent/members?wan=1"
      : this.inPartition(`/v1/agent/members?${this.hasSegments ? "segment=_all&" : ""}`);
    const answer = await this.ask(path);
    if (!answer.ok) return answer;

    const read = this.parse(path, answer.value, (text) => {
      const members = readAgentMembers(text);
      return members.ok ? ok(members.value ?? null) : members;
    });
    if (!read.ok) {
      this.isNomad = readNomadMembers(answer.value.body.toString("utf8")).ok;
      return read;
    }

    if (!isWan && !this.hasSegments && read.value?.some(namesSegment) === true) {
      this.hasSegments = true;
      return this.members(false);
    }

    const { connection } = answer.value;
    const hasAgentRun = connection && this.connections.get(connection) !== this.lists;
    this.lists += 1;
    return ok({
      members: read.value,
      isFiltered: this.isFiltered(answer.value, read.value ?? []),
      hasAgentRun,
    });
  }

  /** The list of a Nomad server. The same object as before if the body has the same bytes. */
  nomadMembers(): Promise<Result<NomadMembers, PoolProblem>> {
    return this.read("/v1/agent/members", readNomadMembers);
  }

  nomadStats(): Promise<Result<NomadStats, PoolProblem>> {
    return this.read("/v1/agent/self", readNomadStats);
  }

  self(): Promise<Result<ConsulSelf, PoolProblem>> {
    return this.read("/v1/agent/self", readSelf);
  }

  nodeId(): Promise<Result<string, PoolProblem>> {
    return this.read("/v1/agent/self", readNodeId, ASIDE_TIMEOUT_MS);
  }

  /** Raft's peers, as the asked server knows them. A client forwards the request to a server. */
  raft(): Promise<Result<readonly ConsulRaftPeer[], PoolProblem>> {
    return this.read(this.inRegion("/v1/operator/raft/configuration?stale&"), readRaft, ASIDE_TIMEOUT_MS);
  }

  /** Whether the agent is a server that has ever had a leader; undefined if it doesn't say. */
  async hasRaftData(): Promise<Result<boolean | undefined, PoolProblem>> {
    const answer = await this.ask("/v1/agent/self", ASIDE_TIMEOUT_MS);
    // Cache under another key than the path, because `self()` parses the same body into a different value.
    return answer.ok ? this.parse("hasRaftData", answer.value, readHasRaftData) : answer;
  }

  async isServer(): Promise<Result<boolean, PoolProblem>> {
    const answer = await this.ask("/v1/agent/self");
    return answer.ok ? this.parse("isServer", answer.value, readIsServer) : answer;
  }

  /** Leader and peers, which need no token. A client that reaches no server takes 7 s to say so. */
  status(timeoutMs?: number): Promise<Result<RaftStatus, PoolProblem>> {
    return this.readStatus(this.inRegion("?stale&"), timeoutMs);
  }

  /** The leader and peers of another datacenter or region. They need no token. */
  async statusIn(product: RaftKind, cluster: string): Promise<Result<RaftStatus, PoolProblem>> {
    const query = `?stale&${clusterQuery(product, cluster)}`;
    const status = await this.readStatus(query, FORWARDED_TIMEOUT_MS, this.anonymousHeaders(product));
    return isTurnedAway(status) && (await this.proxyDemandsToken(product))
      ? fail(notForwarded(this.url, cluster))
      : status;
  }

  /**
   * Sends a request that only the leader of the agent's cluster can answer. It adds the token only if refused without
   * it.
   */
  async askLeader(product: RaftKind): Promise<Result<unknown, PoolProblem>> {
    const path = this.inRegion(LEADER_PATHS[product]);
    if (!this.leaderNeedsToken) {
      const answer = await this.read(path, parseJson, FORWARDED_TIMEOUT_MS, this.proxyHeaders());
      if (answer.ok || isFailure(answer.error) || this.token === undefined) return answer;
    }

    const answer = await this.read(path, parseJson, FORWARDED_TIMEOUT_MS);
    this.leaderNeedsToken ||= answer.ok;
    return answer;
  }

  /** Like `askLeader`, for another datacenter or region, and never with a token. */
  askLeaderIn(product: RaftKind, cluster: string): Promise<Result<unknown, PoolProblem>> {
    const path = LEADER_PATHS[product] + clusterQuery(product, cluster);
    return this.read(path, parseJson, FORWARDED_TIMEOUT_MS, this.anonymousHeaders(product));
  }

  /** What the leader knows of each server. */
  autopilot(): Promise<Result<ClusterHealth, PoolProblem>> {
    return this.read(this.inRegion(`${HEALTH_PATH}?`), readClusterHealth, ASIDE_TIMEOUT_MS);
  }

  /** Like `autopilot`, for another datacenter or region. With `withToken`, the agent forwards the token there. */
  autopilotIn(
    product: RaftKind,
    cluster: string,
    withToken: boolean,
  ): Promise<Result<ClusterHealth, PoolProblem>> {
    const path = `${HEALTH_PATH}?${clusterQuery(product, cluster)}`;
    const login = withToken ? this.loginHeaders() : this.anonymousHeaders(product);
    return this.read(path, readClusterHealth, FORWARDED_TIMEOUT_MS, login);
  }

  /** All peerings, or the one with this name. Only the leader answers. */
  peerings(name?: string): Promise<Result<readonly ListedPeering[], PoolProblem>> {
    const path = name === undefined ? "/v1/peerings?" : `/v1/peering/${name}?`;
    return this.read(this.inPartition(path), readPeerings, ASIDE_TIMEOUT_MS);
  }

  /**
   * The cluster's ID, as the asked server has it. It needs no token, and a server of another cluster wouldn't know
   * ours. So the token is added only if a proxy turns the request away.
   */
  async clusterId(product: RaftKind): Promise<Result<IdAnswer, PoolProblem>> {
    if (!this.idNeedsToken) {
      const id = await this.readId(product, this.proxyHeaders());
      if (id.ok || id.error.kind !== "forbidden" || this.token === undefined) return id;
    }

    const id = await this.readId(product);
    this.idNeedsToken ||= id.ok;
    return id;
  }

  /** The mesh ID of another datacenter. It is requested without the token. */
  clusterIdIn(datacenter: string): Promise<Result<ClusterId, PoolProblem>> {
    const path = `${ROOTS_PATH}&${clusterQuery("consul", datacenter)}`;
    return this.read(path, readTrustDomain, FORWARDED_TIMEOUT_MS, this.anonymousHeaders("consul"));
  }

  failedNodes(): Promise<Result<FailedNodes, PoolProblem>> {
    return this.readFailedNodes(this.inPartition(FAILED_NODES_PATH), ASIDE_TIMEOUT_MS, this.loginHeaders());
  }

  /** The nodes of the catalog. The query changes with the members, so the last answer has its own key. */
  async nodes(query: string): Promise<Result<CatalogNodes, PoolProblem>> {
    const answer = await this.ask(this.inPartition(`/v1/catalog/nodes?${query}&`), ASIDE_TIMEOUT_MS);
    return answer.ok ? this.parse("nodes", answer.value, readCatalogNodes) : answer;
  }

  failedNodesIn(datacenter: string, withToken: boolean): Promise<Result<FailedNodes, PoolProblem>> {
    const login = withToken ? this.loginHeaders() : this.anonymousHeaders("consul");
    return this.readFailedNodes(
      FAILED_NODES_PATH + clusterQuery("consul", datacenter),
      FORWARDED_TIMEOUT_MS,
      login,
    );
  }

  /** Whether the token may read every node of that datacenter. The agent forwards the token there. */
  async showsAllNodesIn(datacenter: string): Promise<Result<boolean, PoolProblem>> {
    const path = `/v1/catalog/nodes?stale&${clusterQuery("consul", datacenter)}`;
    const answer = await this.ask(path, FORWARDED_TIMEOUT_MS);
    return answer.ok ? ok(this.hidesNothing(answer.value, this.loginHeaders())) : answer;
  }

  coordinates(): Promise<Result<readonly (readonly [string, VivaldiCoordinate])[], PoolProblem>> {
    return this.read(this.inPartition("/v1/coordinate/nodes?stale&"), readCoordinates, ASIDE_TIMEOUT_MS);
  }

  /** The names of the servers that have a coordinate in the WAN pool. A client knows them too. */
  wanCoordinates(): Promise<Result<readonly string[], PoolProblem>> {
    return this.read("/v1/coordinate/datacenters", readWanCoordinates, ASIDE_TIMEOUT_MS);
  }

  /**
   * Makes the servers query every member. The body has the keys, so it is not kept. For the WAN pool, the agent
   * forwards the token to every datacenter.
   */
  async keyring(plane: Plane): Promise<KeyringAnswer> {
    if (this.client.isInClear) return KEYRING_IN_CLEAR;

    const answer = await this.ask(
      `/v1/operator/keyring${plane === "wan" ? "" : "?local-only=true"}`,
      KEYRING_TIMEOUT_MS,
    );
    if (answer.ok) return readKeyrings(answer.value.body.toString("utf8"), plane);
    return { kind: "unknown", reason: hideSecrets(textOf(answer.error.message)) };
  }

  /**
   * The leader's address, for `BalancerCheck`. Closes its connection, so that repeated calls can reach different
   * agents.
   */
  leaderAnew(): Promise<string | undefined> {
    return this.readAndClose(this.inRegion("/v1/status/leader?stale&"), readLeader);
  }

  /** The name of the agent that answers. Like `leaderAnew`, it closes its connection. */
  async nameAnew(product: RaftKind): Promise<string | undefined> {
    return product === "nomad"
      ? (await this.readAndClose("/v1/agent/members", readNomadMembers))?.self
      : (await this.readAndClose("/v1/agent/self", readSelf))?.nodeName;
  }

  end(): void {
    this.client.end();
  }

  /**
   * Reads `path` and closes the connection, so that a TCP load balancer picks an agent again. Undefined on any failure.
   */
  private async readAndClose<T>(
    path: string,
    reader: (text: string) => Result<T, Unreadable>,
  ): Promise<T | undefined> {
    const answer = await this.client.get(
      path,
      { ...this.loginHeaders(), connection: "close" },
      ASIDE_TIMEOUT_MS,
    );
    if (!answer.ok || answer.value.status !== 200) return undefined;

    const read = reader(answer.value.body.toString("utf8"));
    return read.ok ? read.value : undefined;
  }

  private async readId(
    product: RaftKind,
    login?: Record<string, string>,
  ): Promise<Result<IdAnswer, PoolProblem>> {
    const path = product === "nomad" ? this.inRegion(KEYS_PATH) : ROOTS_PATH;
    const answer = await this.ask(path, ASIDE_TIMEOUT_MS, login);
    if (!answer.ok) return answer;
    const id = this.parse(path, answer.value, product === "nomad" ? readKeyIds : readTrustDomain);
    if (!id.ok) return id;

    const index = Number(answer.value.headers["x-nomad-index"]);
    return ok({ id: id.value, keysIndex: Number.isSafeInteger(index) && index > 0 ? index : undefined });
  }

  private async readFailedNodes(
    path: string,
    timeoutMs: number,
    login: Record<string, string>,
  ): Promise<Result<FailedNodes, PoolProblem>> {
    const answer = await this.ask(path, timeoutMs, login);
    if (!answer.ok) return answer;
    const names = this.parse(path, answer.value, readFailedNodes);
    if (!names.ok) return names;

    const isFiltered = answer.value.headers[FILTERED_HEADER] === "true";
    return ok({ names: names.value, isWhole: this.hidesNothing(answer.value, login), isFiltered });
  }

  /** Whether the agent would have said so if ACLs had hidden a part of this answer, and didn't. */
  private hidesNothing({ headers }: HttpAnswer, login: Record<string, string>): boolean {
    // A missing filter header proves a complete answer only if it would have arrived: the request had a token, the agents
    // are new enough, and no proxy drops their headers.
    const wouldTell =
      (login["x-consul-token"] ?? ANONYMOUS) !== ANONYMOUS &&
      this.tellsOfFilters &&
      headers[POLICY_HEADER] !== undefined;
    return wouldTell && headers[FILTERED_HEADER] !== "true";
  }

  /**
   * Whether ACLs hid members of this list. Undefined if the header is missing, but might be missing for another reason.
   */
  private isFiltered({ headers }: HttpAnswer, members: readonly ListedMember[]): boolean | undefined {
    if (headers[FILTERED_HEADER] === "true") return true;
    if (!("x-consul-token" in this.loginHeaders()) || headers[POLICY_HEADER] === undefined) return undefined;

    // We may not know which member answered, so all must be new enough to send the header.
    const running = members.filter(({ status }) => status === "alive");
    this.tellsOfFilters = running.every(({ tags }) => isAtLeast(buildOf(tags), FILTERED_HEADER_SINCE));
    return this.tellsOfFilters ? false : undefined;
  }

  /** Whether a proxy in front of the agent turns away even the status of its own cluster, unless the token comes along. */
  private async proxyDemandsToken(product: RaftKind): Promise<boolean> {
    if (this.token === undefined) return false;

    const without = await this.readStatus("?stale", ASIDE_TIMEOUT_MS, this.anonymousHeaders(product));
    return isTurnedAway(without) && (await this.readStatus("?stale", ASIDE_TIMEOUT_MS)).ok;
  }

  private async readStatus(
    query: string,
    timeoutMs?: number,
    login?: Record<string, string>,
  ): Promise<Result<RaftStatus, PoolProblem>> {
    const leader = await this.read(`/v1/status/leader${query}`, readLeader, timeoutMs, login);
    if (!leader.ok) return leader;
    const peers = await this.read(`/v1/status/peers${query}`, readPeers, timeoutMs, login);
    if (!peers.ok) return peers;

    const status = { leader: leader.value, peers: peers.value };
    return isWellFormed(status) ? ok(status) : fail(notConsul(this.url, msg`its peers aren't addresses`));
  }

  private async renewToken(): Promise<boolean> {
    const token = await readTokenAgain(this.more.tokenFile);
    if (token === undefined || token === (this.token && headerText(this.token))) return false;

    this.token = new Secret(new TextEncoder().encode(token));
    return true;
  }

  private async renewCertificates(): Promise<boolean> {
    const tls = await readTlsAgain(this.tls, this.more.tlsFiles);
    if (tls === this.tls) return false;

    this.tls = tls;
    if (this.client instanceof HttpClient) this.client.tls = tls;
    return true;
  }

  private async read<T>(
    path: string,
    reader: (text: string) => Result<T, Unreadable>,
    timeoutMs?: number,
    login?: Record<string, string>,
  ): Promise<Result<T, PoolProblem>> {
    const answer = await this.ask(path, timeoutMs, login);
    if (!answer.ok) return answer;
    return this.parse(path, answer.value, reader);
  }

  private async ask(
    path: string,
    timeoutMs?: number,
    login = this.loginHeaders(),
  ): Promise<Result<HttpAnswer, PoolProblem>> {
    const answer = await this.closedStreams.getPast(path, () => this.client.get(path, login, timeoutMs));
    this.wasRefused ||= !answer.ok;
    if (!answer.ok) return fail(this.client.explainFailure(this.url, answer.error));
    const { status, body, headers, connection } = answer.value;
    if (connection && !this.connections.has(connection)) this.connections.set(connection, this.lists);
    if (status === 200 || (status === 429 && path.startsWith(HEALTH_PATH) && body.includes('"Servers"')))
      return answer;

    this.wasRefused = true;
    // Hide our credentials before the text is shortened. It also ends up in views and recordings.
    const sent = Object.values(this.loginHeaders()).map((value) => value.replace(/^Basic /, ""));
    const text = hideValues(body.toString("utf8", 0, 20_000), sent);
    return fail(this.client.withProxy(httpRefusal(this.url, path, status, text, headers.location)));
  }

  /**
   * Appends the partition to `path`, which must end in `?` or `&`. Without the parameter, Consul uses the agent's own
   * partition. Source: consul agent_endpoint.go, AgentMembers.
   */
  private inPartition(path: string): string {
    const { partition } = this;
    return partition === undefined ? path.slice(0, -1) : `${path}partition=${encodeURIComponent(partition)}`;
  }

  /** Appends Nomad's region, if one was given, to `path`, which must end in `?` or `&`. */
  private inRegion(path: string): string {
    const { region } = this;
    return region === undefined ? path.slice(0, -1) : `${path}region=${encodeURIComponent(region)}`;
  }

  /** The authentication headers. A token that isn't tied to one product goes in both Consul's and Nomad's header. */
  private loginHeaders(): Record<string, string> {
    const { tokenOf } = this.more;
    const token = this.token === undefined || this.proof?.doubt ? undefined : headerText(this.token);
    return {
      ...(token === undefined || tokenOf === "nomad" ? {} : { "x-consul-token": token }),
      ...(token === undefined || tokenOf === "consul" ? {} : { "x-nomad-token": token }),
      ...this.proxyHeaders(),
    };
  }

  /**
   * The headers for a request that the agent may forward to somebody else's cluster. To a request that names no token,
   * Consul adds the agent's default token. Source: consul agent/http.go, parseTokenWithDefault.
   */
  private anonymousHeaders(product: RaftKind): Record<string, string> {
    return { ...(product === "consul" && { "x-consul-token": ANONYMOUS }), ...this.proxyHeaders() };
  }

  /** The basic authentication for a proxy in front of the agent. The agent doesn't forward that. */
  private proxyHeaders(): Record<string, string> {
    const login = this.more.basicAuth?.reveal();
    return login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString("base64")}` };
  }

  private parse<T>(
    path: string,
    { body }: HttpAnswer,
    reader: (text: string) => Result<T, Unreadable>,
  ): Result<T, PoolProblem> {
    const kept = this.kept.get(path);
    if (kept?.body.equals(body) === true) return ok(kept.value as T);
    const value = reader(body.toString("utf8"));
    if (!value.ok) {
      const { error } = value;
      if (typeof error === "string") return fail(notConsul(this.url, error));
      return fail(tooManyMembers(this.url, error.members));
    }
    this.kept.set(path, { body, value: value.value });
    return value;
  }
}

function clusterQuery(product: RaftKind, cluster: string): string {
  return `${product === "nomad" ? "region" : "dc"}=${encodeURIComponent(cluster)}`;
}

/** A proxy may refuse a request, hide the agent, or redirect to its login page. */
export function isTurnedAway(answer: Result<unknown, PoolProblem>): boolean {
  return !answer.ok && ["forbidden", "notAgent", "refused"].includes(answer.error.kind);
}

function headerText(token: Secret): string {
  return new TextDecoder().decode(token.reveal());
}
