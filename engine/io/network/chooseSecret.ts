/**
 * Decides which secret (ACL token, HTTP login or Serf auth key) is sent to an API address, so that one product's or
 * cluster's secret doesn't leak to another. `attach.ts` calls it before it polls an agent. No other code decides this.
 *
 * - The address came with its secret, as CONSUL_HTTP_ADDR does with CONSUL_HTTP_TOKEN: it gets that secret.
 * - The user typed the address, and the tokens are in variables (`api.logins`): the address is asked without a token
 *   whether it is Consul or Nomad, and gets that product's token.
 * - The user typed the address and gave a token file, or the address is a default (`api.askFirst`): it gets the token,
 *   unless it answers like some other program.
 * - The address may belong to one of several clusters, its possible "owners" (`api.askFirst.owners`): it gets fra's
 *   secret if its IP address and Raft peers show that it belongs to fra, and none if they leave that open.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { isRefusal } from "../../observe/client/connection/apiProblems.ts";
import {
  hasSecret,
  loginOfOwner,
  type SecretDestination,
} from "../../observe/client/connection/secretOwners.ts";
import type { ApiAccess, HttpLogin } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import type { Tunnel } from "./transport/tunnel.ts";

export type HttpAccess = Extract<ApiAccess, { kind: "consulHttp" }>;
type RpcAccess = Extract<ApiAccess, { kind: "serfRpc" }>;
type Answer<Value> = Result<Value, PoolProblem>;

/** How an address is reached. */
export interface Route {
  readonly port: number;
  /** The IP addresses of the host. Empty if only a tunnel or a proxy can resolve the name. */
  readonly ips: () => Promise<readonly string[]>;
  readonly tunnel: Tunnel | undefined;
}

export interface SecretChoice {
  /** The credentials to send. For Serf's RPC, `login.token` is the auth key. */
  readonly login: HttpLogin;
  /** Set if the address gets no owner's secret, and says why. The caller then asks without one. */
  readonly withheld?: PoolProblem;
}

/** Fails if the address turns out to be some other program, or if it has to be identified and doesn't answer. */
export async function chooseSecret(api: HttpAccess | RpcAccess, route: Route): Promise<Answer<SecretChoice>> {
  if (api.kind === "consulHttp" && api.logins !== undefined) return chooseByProduct(api, route);

  const own: HttpLogin = api.kind === "consulHttp" ? api : { ...(api.authKey && { token: api.authKey }) };
  if (api.askFirst === undefined) return ok({ login: own });

  const shown = await (api.kind === "consulHttp" ? askHttp(api, route) : askRpc(route));
  const { owners } = api.askFirst;
  if (owners === undefined) return !shown.ok && shown.error.kind === "notAgent" ? shown : ok({ login: own });
  if (!shown.ok) return shown;
  if (shown.value === "needsNoKey") return ok({ login: {} });

  const login = loginOfOwner(owners, { ...shown.value, ips: await route.ips() });
  if (login.ok) return ok({ login: { ...login.value, ...(own.basicAuth && { basicAuth: own.basicAuth }) } });
  return ok({ login: own, ...(own.token === undefined && { withheld: login.error }) });
}

/** Detects the product without a token, so that Consul never gets Nomad's credentials, nor the reverse. */
async function chooseByProduct(api: HttpAccess, route: Route): Promise<Answer<SecretChoice>> {
  const { logins, likelyProduct = "consul", basicAuth } = api;
  const hasAny = hasSecret({ ...logins?.consul, ...logins?.nomad });
  const product = hasAny ? await withoutToken(api, route, (http) => http.product()) : ok(undefined);
  if (!product.ok) return product;

  return ok({ login: { ...logins?.[product.value ?? likelyProduct], ...(basicAuth && { basicAuth }) } });
}

/**
 * Asks the address for its Raft peers, which Consul and Nomad give without a token, and which identify the cluster.
 * Succeeds with no peers if the address answers, and may be an agent, but doesn't name them.
 */
function askHttp(api: HttpAccess, route: Route): Promise<Answer<Omit<SecretDestination, "ips">>> {
  const { owners, mayBeGateway = false } = api.askFirst ?? {};

  return withoutToken(api, route, async (http) => {
    const shown = (peers: readonly string[] = []) => ok({ address: http.url, peers });
    const status = await http.status(owners === undefined ? ASIDE_TIMEOUT_MS : undefined);
    if (status.ok) return shown(status.value.peers);

    // The status route is missing. An agent may still be there, behind a proxy that passes on only some routes, or
    // behind a gateway that answers 404 to every request without a token.
    if (status.error.kind === "notAgent") {
      const product = await http.product();
      if (product.ok) return shown();
      const isHidden = mayBeGateway && product.error.cause === "absent" && !(await isRing(api, route));
      return isHidden ? shown() : product;
    }

    // These errors still count as an answer: a proxy has turned us away, or the agent is up but reaches no server.
    const { kind } = status.error;
    const hasAnswered =
      ["forbidden", "refused", "stalled"].includes(kind) ||
      (kind === "timeout" && owners !== undefined && (await http.answersForItself()));
    return hasAnswered ? shown() : status;
  });
}

/** Asks a Serf agent without an auth key. All that this can show is whether the agent needs one. */
async function askRpc({
  ips,
  port,
  tunnel,
}: Route): Promise<Answer<Omit<SecretDestination, "ips"> | "needsNoKey">> {
  const { SerfAgent } = await import("./api/serfAgent.ts");
  const address: Address = { ip: (await ips())[0] ?? "", port };
  const agent = new SerfAgent(address, undefined, tunnel);
  const reading = await agent.read();
  agent.end();

  if (reading.ok) return ok("needsNoKey");
  return isRefusal(reading.error) ? ok({ address: formatAddress(address), peers: [] }) : reading;
}

async function isRing(api: HttpAccess, { tunnel }: Route): Promise<boolean> {
  const { RingAgent } = await import("./api/ringAgent.ts");
  const agent = RingAgent.at({ ...api, kind: "ringPage" }, tunnel);
  const reading = await agent.read();
  agent.end();
  return reading.ok;
}

/**
 * Runs `ask` on a temporary client that has no token. Basic authentication given for this address is still sent, since
 * a proxy in front of the agent may need it.
 */
async function withoutToken<Value>(
  { url, tls, basicAuth }: HttpAccess,
  { tunnel }: Route,
  ask: (http: ConsulHttp) => Promise<Value>,
): Promise<Value> {
  const http = new ConsulHttp(new URL(url), undefined, tls, {
    basicAuth: basicAuth && new Secret(basicAuth),
    tunnel,
  });
  try {
    return await ask(http);
  } finally {
    http.end();
  }
}
