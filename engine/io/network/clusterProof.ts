/**
 * Finds out whether an address is of the same cluster as a secret's home, without sending it that secret.
 *
 * - If both have a cluster ID, the IDs decide.
 * - Otherwise they must share a Raft peer, and the address must be at the IP of a member that the home lists.
 * - Serf has neither ID nor Raft, so there the IP is all.
 *
 * This guards against slips. An agent that lies passes, and so does a copy of the cluster from a snapshot.
 */
import { ipOf } from "../../base/hostPort.ts";
import type { RaftKind } from "../../base/products.ts";
import { ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import {
  isSameApi,
  rpcApiAt,
  unprovedProblem,
  type WhyUnproved,
} from "../../observe/client/connection/secretOwners.ts";
import { isSameId, type ClusterId } from "../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { HomeApi, HomedLogin, HttpLogin } from "../../view/requests/poolProtocol.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { resolveHost } from "./transport/addresses.ts";
import type { Tunnel } from "./transport/tunnel.ts";

/** How an address is reached. */
export interface Route {
  readonly seed: HomeApi["seed"];
  /** The IP addresses of the host. Empty if only a tunnel or a proxy can resolve the name. */
  readonly ips: () => Promise<readonly string[]>;
  readonly tunnel: Tunnel | undefined;
}

/** The API that would get the secret. `http` has no token. */
interface Destination extends Route {
  readonly url: string;
  readonly http: ConsulHttp;
  readonly product: RaftKind;
}

/** What a cluster tells anybody about itself. */
interface Marks {
  readonly id: ClusterId | undefined;
  readonly peers: readonly string[];
}

/** Undefined if the destination may get the secret, and otherwise why not. */
export async function proveHttp(
  destination: Destination,
  homed: HomedLogin,
): Promise<PoolProblem | undefined> {
  const { url, tunnel } = destination;
  const { home, silence } = await homeOf(homed, destination);
  if (isSameApi(home, destination)) return undefined;

  const why =
    home.url.startsWith("https:") && url.startsWith("http:")
      ? "noTls"
      : (silence ?? (await askHome(home, homed.login, tunnel, (http) => compare(http, destination))));
  return why && unprovedProblem(url, home, homed.login, why);
}

/** The same for a Serf agent's RPC port. */
export async function proveRpc(route: Route, { login, homes }: HomedLogin): Promise<PoolProblem | undefined> {
  const destination = rpcApiAt(route.seed);
  const [home = destination] = homes;
  if (isSameApi(home, destination)) return undefined;
  const unproved = (why: WhyUnproved): PoolProblem => unprovedProblem(destination.url, home, login, why);

  const ips = await resolveHost(home.seed.host);
  if (!ips.ok) return unproved(ips.error);

  const { SerfAgent } = await import("./api/serfAgent.ts");
  const address = { ip: ips.value[0] ?? "", port: home.seed.port };
  const agent = new SerfAgent(address, login.token && new Secret(login.token), tunnelTo(home, route.tunnel));
  const reading = await agent.read();
  agent.end();

  if (!reading.ok) return unproved(reading.error);
  const listed = (reading.value.members ?? []).map(({ ip }) => ip);
  return (await isAmong(route, listed)) ? undefined : unproved("noProof");
}

/**
 * Passes over those that show themselves to be another program. One that doesn't show what it is stays the home, but
 * isn't sent the secret: `silence` says what came of asking it.
 */
async function homeOf(
  { homes, product }: HomedLogin,
  destination: Destination,
): Promise<{ home: HomeApi; silence?: PoolProblem }> {
  const { url, seed, tunnel } = destination;
  for (const home of homes) {
    if (home.isNamed === true || isSameApi(home, destination)) return { home };

    const shown = await askHome(home, {}, tunnel, (http) => http.product());
    if (shown.ok) {
      if (product === undefined || (shown.value ?? product) === product) return { home };
      continue;
    }

    // A gateway may answer 404 to hide its agent.
    const { kind, cause } = shown.error;
    const isOtherProgram =
      kind === "notAgent" && (cause !== "absent" || (await isRing(home, tunnelTo(home, tunnel))));
    if (!isOtherProgram) return { home, silence: shown.error };
  }
  return { home: { url, seed, tls: {} } };
}

export async function isRing(
  api: Pick<HomeApi, "url" | "tls" | "basicAuth">,
  tunnel: Tunnel | undefined,
): Promise<boolean> {
  const { RingAgent } = await import("./api/ringAgent.ts");
  const agent = RingAgent.at({ ...api, kind: "ringPage" }, tunnel);
  const reading = await agent.read();
  agent.end();
  return reading.ok;
}

async function compare(home: ConsulHttp, destination: Destination): Promise<WhyUnproved | undefined> {
  const { http, product } = destination;
  const [ours, theirs] = await Promise.all([marksOf(home, product), marksOf(http, product)]);
  if (!ours.ok) return ours.error;
  if (!theirs.ok) return "noProof";

  const { id, peers } = ours.value;
  if (id && theirs.value.id) return isSameId(id, theirs.value.id) ? undefined : "otherCluster";
  if (!theirs.value.peers.some((peer) => peers.includes(peer))) return "noProof";

  // The peers are members too, and in an outage they may be all that the home can tell.
  if (await isAmong(destination, peers.map(ipOf))) return undefined;
  const list = await (product === "nomad" ? home.nomadMembers() : home.members(false));
  if (!list.ok) return list.error;
  const listed = (list.value.members ?? []).map(({ ip }) => ip);
  return (await isAmong(destination, listed)) ? undefined : "noProof";
}

async function marksOf(http: ConsulHttp, product: RaftKind): Promise<Result<Marks, PoolProblem>> {
  const [id, status] = await Promise.all([http.clusterId(product), http.status(ASIDE_TIMEOUT_MS)]);
  if (!id.ok && !status.ok) return status;
  return ok({ id: id.ok ? id.value.id : undefined, peers: status.ok ? status.value.peers : [] });
}

/** Each connection may go to another address of a name, so all of them must be listed. */
async function isAmong(route: Route, listed: readonly string[]): Promise<boolean> {
  const ips = await route.ips();
  return ips.length > 0 && ips.every((ip) => listed.includes(ip));
}

async function askHome<Value>(
  home: HomeApi,
  { token, product, basicAuth }: HttpLogin,
  tunnel: Tunnel | undefined,
  ask: (http: ConsulHttp) => Promise<Value>,
): Promise<Value> {
  const proxyLogin = home.basicAuth ?? basicAuth;
  const http = new ConsulHttp(new URL(home.url), token && new Secret(token), home.tls, {
    basicAuth: proxyLogin && new Secret(proxyLogin),
    tokenOf: product,
    tunnel: tunnelTo(home, tunnel),
  });
  try {
    return await ask(http);
  } finally {
    http.end();
  }
}

function tunnelTo({ isOutsideTunnel }: HomeApi, tunnel: Tunnel | undefined): Tunnel | undefined {
  return isOutsideTunnel === true ? undefined : tunnel;
}
