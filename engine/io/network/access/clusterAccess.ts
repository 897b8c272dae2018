/**
 * Parses a command's addresses, flags and environment variables into a `ClusterAccess`, which says how to reach one
 * cluster. `requestsOf` turns that into the requests with which `attach.ts` starts observing the cluster's gossip pools. The
 * commands share this one parser.
 *
 * A "way" is one address of the cluster with its secrets. For example, `10.1.0.4:8301 http://10.1.0.4:8500` has two
 * ways: a gossip address and an API. If the user gave only gossip addresses, the API in CONSUL_HTTP_ADDR or NOMAD_ADDR
 * is a "spare API": nobody asked for it, but it may tell us the Raft leader. `--via` names an SSH host or SOCKS proxy
 * through which all connections go.
 */
import { parseHostPort } from "../../../base/address.ts";
import { msg } from "../../../base/message.ts";
import { gossipPortOf, RAFT_KINDS, raftProductOf, type RaftKind } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import { addressesOfOwner, onlyFor, rpcApiAt } from "../../../observe/client/connection/secretOwners.ts";
import { READ_INTERVAL_MS_DEFAULT } from "../../../observe/client/guest/budget.ts";
import { splitMember } from "../../../observe/client/connection/tunnels.ts";
import { NO_VIA, parseVia, type Via } from "../../../base/via.ts";
import { kubeTarget } from "../../kubernetes/kubeFlags.ts";
import { readKeyFile } from "../../files/secretFiles.ts";
import type { ClusterId } from "../../../view/pool/clusterIds.ts";
import type { Plane, PoolInfo, PoolView } from "../../../view/pool/poolView.ts";
import type { AttachRequest, ClusterIdentity, HomeApi } from "../../../view/requests/poolProtocol.ts";
import { apiOf, hasApi, resolveApiTarget, type ApiFlags, type ApiTarget } from "./apiAccess.ts";
import { withoutCredentials, type Environment } from "./logins.ts";
import { testClusterAt } from "../../clusterControl.ts";
import { accessTo } from "../../../view/pool/testClusterInfo.ts";

export const NAME_A_POOL =
  "give the gossip address of one member (HOST:8301), the URL of an API (http://127.0.0.1:8500), or rpc://HOST:PORT; or set CONSUL_HTTP_ADDR or NOMAD_ADDR";

/** The advice when nothing shows that a spare API belongs to the observed cluster. */
export const NAME_THE_API = msg`If you are sure that it is of this cluster, give its URL beside the gossip address.`;

/** The parsed flags that say how to reach a pool. */
export interface PoolAccess extends ApiFlags {
  readonly keyFile?: string;
  readonly label?: string;
  readonly plane: Plane;
  /** The pool belongs to Loki, Tempo or Mimir. */
  readonly ring?: boolean;
  readonly cidr: readonly string[];
  readonly askServers?: boolean;
  readonly environment?: PoolInfo["environment"];
  /** All addresses in the command of an MCP server. Its URLs are the spare APIs, in place of those in the variables. */
  readonly mcpPools?: readonly string[];
  /** Set if the addresses and options are those of an entry in `clusters.yaml`. No variable applies then. */
  readonly named?: NamedAccess;
}

export interface NamedAccess extends Pick<
  ClusterIdentity,
  "datacenter" | "servers" | "members" | "urlOptions"
> {
  readonly name: string;
  /** How a printed command reaches this cluster: its name, and the options that were typed beside it. */
  readonly words: string;
  /** Of the pool that those words reach. */
  readonly plane: Plane;
  /** All that its entry has. */
  readonly addresses: readonly string[];
  /** For each address that is read, those that may stand in for it. */
  readonly fallbacks: ReadonlyMap<string, readonly string[]>;
  readonly clusterId: ClusterId | undefined;
}

export interface ClusterAccess {
  /** In the order in which the user gave them. */
  readonly targets: readonly AgentTarget[];
  /** APIs that may be asked for the leader, once they prove to belong to this cluster. Empty if the user named an API. */
  readonly raftApis: readonly RaftApi[];
  /** Besides the ways, only addresses in these ranges are contacted. */
  readonly ranges: readonly string[];
  readonly via: Via | undefined;
  readonly plane: Plane;
  readonly asksServers: boolean | undefined;
  readonly environment: PoolInfo["environment"];
  readonly named?: NamedAccess | undefined;
}

/** An API with its CA and token, or a gossip address with its keys and label. */
type AgentTarget = (ApiTarget | GossipAddress) &
  Pick<AttachRequest, "testCluster" | "fallbacks" | "identity">;

interface GossipAddress extends Pick<
  AttachRequest,
  "kind" | "seed" | "seedMember" | "keys" | "keyFile" | "label"
> {
  readonly address: string;
  readonly api?: never;
}

interface RaftApi {
  /** The product whose variable names this API. Undefined for one of `mcpPools`, which may be Consul or Nomad. */
  readonly product: RaftKind | undefined;
  /**
   * Whether the API gets the token only after showing that it belongs to this cluster. That is so if the address is
   * from a variable and the token from `--token-file`, since the two may be for different clusters.
   */
  readonly needsProof: boolean;
  /** Reads the API's token and certificates. This is deferred, because the API may never be needed. */
  readonly resolve: () => Promise<Result<AgentTarget, string>>;
}

/** HOST:PORT, a URL or `rpc://`; or the flags that name an API. */
export type AgentLocation = string | ApiFlags;

/**
 * `places` are the addresses that the user gave. If there are none, `options` must have `--http`, `--rpc` or `--kube`.
 * The error is a message for the user that suggests a correction.
 */
export async function parseClusterAccess(
  places: readonly AgentLocation[],
  options: PoolAccess,
  environment: Environment = process.env,
): Promise<Result<ClusterAccess, string>> {
  const variables = options.named === undefined ? environment : {};
  const { http: _http, rpc: _rpc, kube: _kube, ...rest } = options;
  const all = hasApi(options) ? [...places, options] : places;
  const shared = { ...rest, commandApis: await apisAmong(options.mcpPools ?? all, rest, variables) };
  const urls = all.filter((place) => (typeof place === "string" ? apiOf(place) : place)?.http !== undefined);

  const targets: AgentTarget[] = [];
  for (const place of all) {
    const own = { ...shared, ...(urls.length > 1 && { isUnpaired: true }) };
    const target = await (options.named && typeof place === "string"
      ? parseNamedTarget(place, own, options.named)
      : parseTarget(place, own, variables));
    if (!target.ok) return target;
    targets.push(target.value);
  }
  if (targets.length === 0) return fail(NAME_A_POOL);

  const via = options.via === undefined || options.via === NO_VIA ? ok(undefined) : parseVia(options.via);
  if (!via.ok) return fail(`--via: ${via.error}`);
  if (via.value !== undefined && targets.some(({ address }) => address.startsWith("unix:")))
    return fail("--via reaches TCP ports only, not a unix socket");

  // Use no spare API with `--via`: at the tunnel's far end, an address such as 127.0.0.1:8500 in a variable would mean
  // another machine, which must not get the token.
  const mayAskRaftApi =
    targets.every(({ api, testCluster }) => !api && !testCluster) &&
    !via.value &&
    options.askServers !== false;
  return ok({
    targets,
    raftApis: mayAskRaftApi ? raftApisOf(shared, variables) : [],
    ranges: options.cidr,
    via: via.value,
    plane: options.plane,
    asksServers: options.askServers,
    environment: options.environment ?? "unknown",
    named: options.named,
  });
}

/** An address of a named cluster, with its fallbacks and with what each of them must prove. */
async function parseNamedTarget(
  place: string,
  options: PoolAccess,
  named: NamedAccess,
): Promise<Result<AgentTarget, string>> {
  const own = await parseEntryAddress(place, options, named);
  if (!own.ok) return own;

  const targets = new Map([[place, own.value]]);
  const fallbacks = named.fallbacks.get(place) ?? [];
  for (const address of named.addresses.filter((each) => each !== place)) {
    const target = await parseEntryAddress(address, { ...options, commandApis: [], isUnpaired: true }, named);
    if (!target.ok) return target;
    targets.set(address, target.value);
  }

  const at = (addresses: readonly string[]) => addresses.flatMap((address) => targets.get(address) ?? []);
  const { name, words, urlOptions, clusterId: id, datacenter, servers, members } = named;
  const addresses = at(named.addresses).map(({ seed, api }) => ({
    seed,
    url: api && "url" in api ? api.url : undefined,
  }));
  const identity = { name, words, urlOptions, addresses, id, datacenter, servers, members };
  const agents = at([place, ...fallbacks]).map((target) =>
    target.api
      ? { seed: target.seed, api: target.api }
      : { seed: target.seed, seedMember: target.seedMember },
  );
  return ok({ ...own.value, identity, ...(fallbacks.length > 0 && { fallbacks: { addresses: agents } }) });
}

/** Each URL has the entry's token, to send after its proof. But a token that goes over TLS never goes out in clear. */
function parseEntryAddress(
  address: string,
  options: PoolAccess,
  { addresses }: NamedAccess,
): Promise<Result<AgentTarget, string>> {
  if (apiOf(address)?.http === undefined) return parseTarget(address, options, {});

  const firstUrl = addresses.find((each) => apiOf(each)?.http !== undefined) ?? "";
  const isInClear = /^https:/i.test(firstUrl) && /^http:/i.test(address);
  const { tokenFile: _file, ...withoutToken } = options;
  return parseTarget(address, { ...(isInClear ? withoutToken : options), commandApis: [] }, {});
}

/** The APIs of Consul, Nomad and Serf among several addresses. A test cluster's is left out, since it owns no secret. */
async function apisAmong(
  places: readonly AgentLocation[],
  options: PoolAccess,
  variables: Environment,
): Promise<HomeApi[]> {
  const flags = places.flatMap((place) => (typeof place === "string" ? apiOf(place) : place) ?? []);
  if (flags.length < 2) return [];

  const targets = await Promise.all(
    flags.map((place) => {
      const { tokenFile: _token, authFile: _key, ...bare } = { ...options, ...place };
      return parseTarget(bare, bare, withoutCredentials(variables));
    }),
  );
  return targets.flatMap((target) => {
    if (!target.ok || target.value.testCluster !== undefined) return [];
    const { api, seed } = target.value;
    if (api?.kind === "serfRpc") return rpcApiAt(seed);
    if (api?.kind !== "consulHttp") return [];
    return { url: api.url, seed, tls: api.tls, ...(api.basicAuth && { basicAuth: api.basicAuth }) };
  });
}

/** One request for each way. They share no socket and no secret. */
export function requestsOf(access: ClusterAccess): AttachRequest[] {
  return access.targets.map((target) => requestOf(access, target));
}

/** The request for a spare API. If it `needsProof`, its token may go only to the members of `pool`, as read over gossip. */
export async function raftApiRequest(
  access: ClusterAccess,
  api: RaftApi,
  pool: PoolView,
): Promise<Result<AttachRequest, string>> {
  const target = await api.resolve();
  if (!target.ok) return target;
  const request = requestOf(access, target.value);
  if (!api.needsProof || request.api === undefined) return ok(request);

  const { members } = new ViewReader().list(pool);
  const cluster = { name: pool.info.name, kind: api.product ?? "consul", ...addressesOfOwner(members) };
  return ok({ ...request, api: onlyFor(request.api, cluster, NAME_THE_API) });
}

/** For a command that asks one agent. `address` is undefined if a flag names it. */
export async function attachRequest(
  address: string | undefined,
  options: PoolAccess,
  variables: Environment = process.env,
): Promise<Result<AttachRequest, string>> {
  const access = await parseClusterAccess(address === undefined ? [] : [address], options, variables);
  if (!access.ok) return access;

  const [request, another] = requestsOf(access.value);
  return request !== undefined && another === undefined
    ? ok(request)
    : fail("give an address, or --http, --rpc or --kube: one pool at a time");
}

/**
 * Parses one address. If the address belongs to a test cluster that Lanekeeper runs on this machine, the way gets that
 * cluster's gossip key, and none of the credentials in the user's variables.
 */
async function parseTarget(
  place: AgentLocation,
  options: PoolAccess,
  variables: Environment,
): Promise<Result<AgentTarget, string>> {
  const { CONSUL_HTTP_ADDR } = variables;
  const isLocal = (options.via ?? NO_VIA) === NO_VIA;
  const testCluster = isLocal ? await testClusterAt(addressIn(place, CONSUL_HTTP_ADDR)) : undefined;
  if (testCluster === undefined) return parseAddress(place, options, variables);

  const keyFile = options.keyFile ?? testCluster.real?.keyFile;
  const target = await parseAddress(place, { ...options, ...(keyFile && { keyFile }) }, { CONSUL_HTTP_ADDR });
  return target.ok ? ok({ ...target.value, testCluster }) : target;
}

/** `127.0.0.1:8500` for `http://localhost:8500/`. A bare `--http` stands for `usualUrl`. */
function addressIn(place: AgentLocation, usualUrl = ""): string {
  const given = typeof place === "string" ? place : (place.http ?? "");
  const address = (given === true ? usualUrl : given).replace(/^http:\/\/|\/.*$/gi, "");
  const [host = "", port = gossipPortOf("consul", "lan")] = address.split(":");
  return `${host === "localhost" ? "127.0.0.1" : host}:${port}`;
}

async function parseAddress(
  place: AgentLocation,
  options: PoolAccess,
  variables: Environment,
): Promise<Result<AgentTarget, string>> {
  if (typeof place === "string" && apiOf(place) === undefined) return parseGossipAddress(place, options);

  const flags: ApiFlags = { ...options, ...(typeof place === "string" ? apiOf(place) : place) };
  const api = await (flags.kube === undefined
    ? resolveApiTarget(flags, variables)
    : kubeTarget(flags.kube, flags));
  if (!api.ok) return api;
  return api.value === undefined ? fail(NAME_A_POOL) : ok(api.value);
}

async function parseGossipAddress(
  address: string,
  options: PoolAccess,
): Promise<Result<GossipAddress, string>> {
  const { ring = false, plane, keyFile, label = "" } = options;
  const { member, place } = splitMember(address);
  const seed = parseHostPort(place, gossipPortOf(ring ? "ring" : "consul", plane));
  if (!seed.ok) return seed;

  const keys = keyFile === undefined ? ok([]) : await readKeyFile(keyFile);
  if (!keys.ok) return keys;
  return ok({
    address,
    kind: ring ? "ring" : "serf",
    seed: seed.value,
    seedMember: member,
    keys: keys.value.map((key) => key.reveal()),
    ...(keyFile !== undefined && { keyFile }),
    label,
  });
}

function raftApisOf(options: PoolAccess, variables: Environment): RaftApi[] {
  const apiAt = (http: string, product?: RaftKind): RaftApi => ({
    product,
    needsProof: options.mcpPools === undefined && options.tokenFile !== undefined,
    resolve: () => parseTarget({ http, isUnpaired: true }, options, variables),
  });
  if (options.mcpPools !== undefined)
    return options.mcpPools.flatMap((pool) => apiOf(pool)?.http ?? []).map((url) => apiAt(url));

  return RAFT_KINDS.flatMap((product) => {
    const url = variables[raftProductOf(product).api.addressVariable];
    return url ? apiAt(url, product) : [];
  });
}

function requestOf(access: ClusterAccess, { address, ...target }: AgentTarget): AttachRequest {
  const { plane, environment, asksServers, ranges, via } = access;
  // With a gossip address, Lanekeeper normally also asks the servers' RPC ports who leads. Skip that if one of the cluster's
  // APIs uses HTTPS: such servers refuse a call without TLS, and log it.
  const isInVain =
    target.api === undefined && access.targets.some((each) => each.address.startsWith("https:"));
  return {
    poolId: address,
    poolName: address,
    plane,
    environment,
    label: "",
    keys: [],
    confirmedCidrs: ranges,
    asksServers: isInVain ? false : asksServers,
    intervalMs: READ_INTERVAL_MS_DEFAULT,
    ...(via && { via }),
    ...(target.testCluster && accessTo(target.testCluster)),
    ...target,
  };
}
