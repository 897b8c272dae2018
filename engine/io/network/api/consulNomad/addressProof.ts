/**
 * The HTTP client for a URL of a named cluster. It lets a request pass only after the address has shown, without a token,
 * that it still leads to that cluster. `identity.ts` judges what it shows.
 *
 * A proof holds while the same program answers. So after each pause, a small request without a token goes first. If its
 * answer comes on a connection that the proved agent has used, that agent still runs. Otherwise it has been away, and
 * must prove its cluster again.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { ipOf } from "../../../../base/hostPort.ts";
import { fail, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import {
  judgeApi,
  knownIdentity,
  type IdentityVerdict,
  type KnownIdentity,
  type ShownIdentity,
} from "../../../../observe/client/connection/identity.ts";
import {
  changedIdAt,
  strangerAt,
  unprovedAt,
} from "../../../../observe/client/connection/identityProblems.ts";
import type { ClusterId } from "../../../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type {
  ApiAccess,
  AttachRequest,
  ClusterIdentity,
  TlsIdentity,
} from "../../../../view/requests/poolProtocol.ts";
import { now } from "../../../clock.ts";
import {
  HTTP_LIMITS,
  HttpClient,
  type HostError,
  type HttpAnswer,
  type ProvingClient,
} from "../../http/agentClient.ts";
import { namedRoute } from "../../namedRoute.ts";
import type { Tunnel } from "../../transport/tunnel.ts";
import { ANONYMOUS, ASIDE_TIMEOUT_MS, ConsulHttp, isTurnedAway } from "./consulHttp.ts";

/** No other program can take over an address in this time. */
const PAUSE_MS = 500;
/** Consul answers it without asking a server. Any other agent's 404 will do as well. */
const HELLO_PATH = "/v1/agent/version";
/** From this status on, a load balancer says that its agent is away. */
const BAD_GATEWAY = 502;

export class AddressProof extends HttpClient implements ProvingClient {
  /** Why the address isn't known to be of the cluster. Undefined before the first proof, too. */
  doubt: PoolProblem | undefined;
  private known: KnownIdentity;
  /** Those on which the agent that was last judged has answered. */
  private connections = new WeakSet<object>();
  private contact: { readonly at: Instant; readonly failure?: HostError } | undefined;
  private greeting: Promise<HostError | undefined> | undefined;

  constructor(
    private readonly attachRequest: AttachRequest,
    private readonly identity: ClusterIdentity,
    private readonly api: Extract<ApiAccess, { kind: "consulHttp" }>,
    private readonly via: Tunnel | undefined,
  ) {
    super(new URL(api.url), api.tls, HTTP_LIMITS, via);
    this.known = knownIdentity(identity, attachRequest);
  }

  override async get(
    path: string,
    headers: OutgoingHttpHeaders,
    timeoutMs?: number,
  ): Promise<Result<HttpAnswer, HostError>> {
    const failure = await this.greet(timeoutMs);
    if (failure !== undefined) return fail(failure);

    // The caller may have added the token before the doubt arose.
    const { doubt, connections } = this;
    if (doubt && (doubt.kind === "stranger" || carriesToken(headers)))
      return fail({ kind: "failed", message: doubt.message, problem: doubt });

    const answer = await super.get(path, headers, timeoutMs);
    if (!answer.ok || answer.value.status >= BAD_GATEWAY) this.contact = undefined;
    if (!answer.ok || connections !== this.connections) return answer;

    const { status, connection } = answer.value;
    if (status >= BAD_GATEWAY) this.connections = new WeakSet();
    else if (this.contact !== undefined) {
      this.contact = { at: now() };
      if (connection !== undefined) connections.add(connection);
    }
    return answer;
  }

  async prove(timeoutMs?: number): Promise<PoolProblem | undefined> {
    if (this.doubt !== undefined) [this.contact, this.connections] = [undefined, new WeakSet()];
    const failure = await this.greet(timeoutMs);
    return failure === undefined ? this.doubt : this.explainFailure(this.api.url, failure);
  }

  learnPeers(peers: readonly string[]): void {
    if (this.doubt === undefined && peers.length > 0)
      this.known = { ...this.known, servers: peers.map(ipOf), hosts: [] };
  }

  learnId(id: ClusterId): void {
    this.known = { ...this.known, id: [...new Set([...(this.known.id ?? []), ...id])] };
  }

  /** Resolves once `doubt` is about the program that has the address now, or with why none answers. */
  private greet(timeoutMs: number | undefined): Promise<HostError | undefined> {
    const { contact } = this;
    if (this.greeting === undefined && contact !== undefined && now() - contact.at < PAUSE_MS)
      return Promise.resolve(contact.failure);
    return (this.greeting ??= this.askWhoAnswers(timeoutMs).finally(() => (this.greeting = undefined)));
  }

  private async askWhoAnswers(timeoutMs: number | undefined): Promise<HostError | undefined> {
    const hello = await this.send(HELLO_PATH, {}, timeoutMs);
    const connection = hello.ok && hello.value.status < BAD_GATEWAY ? hello.value.connection : undefined;
    if (connection === undefined || !this.connections.has(connection)) {
      this.connections = new WeakSet(connection && [connection]);
      if (hello.ok) this.doubt = await this.judge();
    }
    this.contact = { at: now(), ...(!hello.ok && { failure: hello.error }) };
    return this.contact.failure;
  }

  /** Sends a request that has no token, and whose answer is only for the proof. */
  private async send(
    ...[path, headers, timeoutMs]: Parameters<HttpClient["get"]>
  ): ReturnType<HttpClient["get"]> {
    return super.get(path, headers, timeoutMs, () => this.send(path, headers, timeoutMs));
  }

  private async judge(): Promise<PoolProblem | undefined> {
    const { identity, api } = this;
    const { shown, isHidden } = await readIdentity(this.withoutProof(), this.known.id !== undefined);
    const verdict = await this.verdictOn(shown);

    // Where no proof is possible, the token goes only to the address that the user has named first.
    const isFirst = identity.addresses.find(({ url }) => url !== undefined)?.url === api.url;
    const hasToken = api.token !== undefined;
    const isGateway = isHidden && identity.servers.length === 0;
    if (verdict === "ours" || ((verdict === "unchallenged" || isGateway) && (isFirst || !hasToken))) {
      const [datacenter, another] = shown.datacenters;
      if (another === undefined)
        this.known = { ...this.known, datacenter: this.known.datacenter ?? datacenter };
      return undefined;
    }

    if (verdict === "changedId") return changedIdAt(api.url, identity, [this.known.id, shown.id]);
    if (verdict === "nothing" || verdict === "unchallenged") return unprovedAt(api.url, identity, hasToken);
    return strangerAt(api.url, identity, verdict);
  }

  /** If no peers are known, as for a handwritten entry, those that its other URLs show count. */
  private async verdictOn(shown: ShownIdentity): Promise<IdentityVerdict> {
    const { known, identity, api, tls, via } = this;
    const { ips, ownIps } = await namedRoute(this.attachRequest);
    const verdict = judgeApi(known, shown, [...ips, ...ownIps]);
    if (verdict === "ours" || known.servers.length > 0 || shown.peers.length === 0) return verdict;

    const others = identity.addresses.flatMap(({ url }) => (url === undefined || url === api.url ? [] : url));
    const peers = await Promise.all(others.map((url) => peersAt(url, tls, via)));
    return judgeApi({ ...known, servers: peers.flat() }, shown, [...ips, ...ownIps]);
  }

  /** It uses the connections of this client. */
  private withoutProof(): ConsulHttp {
    const { traffic, isInClear, connections } = this;
    const get: HttpClient["get"] = async (...request) => {
      const answer = await this.send(...request);
      if (answer.ok && answer.value.connection) connections.add(answer.value.connection);
      return answer;
    };
    const explainFailure = this.explainFailure.bind(this);
    const withProxy = this.withProxy.bind(this);
    const client = { traffic, isInClear, get, explainFailure, withProxy, end: () => undefined };
    return new ConsulHttp(new URL(this.api.url), undefined, this.tls, { client });
  }
}

/**
 * `http` has no token. The ID is asked for only if `withId`, since a Consul without a service mesh logs that as an error.
 * `isHidden` is set if even the peers are refused, as by a gateway that demands the token.
 */
export async function readIdentity(
  http: ConsulHttp,
  withId: boolean,
): Promise<{ shown: ShownIdentity; isHidden: boolean }> {
  const [status, datacenters, meshId] = await Promise.all([
    http.status(ASIDE_TIMEOUT_MS),
    http.datacenters(),
    withId ? http.clusterId("consul") : undefined,
  ]);
  const regions = isTurnedAway(datacenters) ? await http.regions() : undefined;
  const id = regions?.ok && withId ? await http.clusterId("nomad") : meshId;

  // Consul sorts its datacenters by their distance. Source: consul router.go, GetDatacentersByDistance.
  const own = datacenters.ok ? datacenters.value.slice(0, 1) : [];
  const shown = {
    product: regions?.ok ? "nomad" : "consul",
    datacenters: regions?.ok ? regions.value : own,
    id: id?.ok ? id.value.id : undefined,
    peers: status.ok ? status.value.peers.map(ipOf) : [],
  } as const;
  return {
    shown,
    isHidden: isTurnedAway(status) && shown.datacenters.length === 0 && shown.id === undefined,
  };
}

async function peersAt(url: string, tls: TlsIdentity, tunnel: Tunnel | undefined): Promise<string[]> {
  const http = new ConsulHttp(new URL(url), undefined, tls, { tunnel });
  const status = await http.status(ASIDE_TIMEOUT_MS);
  http.end();
  return status.ok ? status.value.peers.map(ipOf) : [];
}

function carriesToken(headers: OutgoingHttpHeaders): boolean {
  return "x-nomad-token" in headers || (headers["x-consul-token"] ?? ANONYMOUS) !== ANONYMOUS;
}
