/**
 * Chooses the token, login or auth key that an address gets. Nothing else does.
 *
 * | the address                                     | gets                                                         |
 * | ----------------------------------------------- | ------------------------------------------------------------ |
 * | is stored with its secret, or is in a variable  | that secret                                                  |
 * | was typed, with tokens in variables (`logins`)  | the token of the product that answers                        |
 * | was typed with a token file, or is a default    | the token, unless another program answers                    |
 * | may be one of several clusters' (`owners`)      | the secret of the cluster that its answer shows, or else none |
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
  /** What its host resolves to. None if only a tunnel or a proxy knows. */
  readonly ips: () => Promise<readonly string[]>;
  readonly tunnel: Tunnel | undefined;
}

export interface SecretChoice {
  /** For Serf's RPC, its token is the auth key. */
  readonly login: HttpLogin;
  /** Why the address gets none of the owners' secrets. It is asked without one then. */
  readonly withheld?: PoolProblem;
}

/** Fails if the address is another program's, or has to show whose it is and doesn't answer. */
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

/** Consul never gets Nomad's credentials, nor the reverse. */
async function chooseByProduct(api: HttpAccess, route: Route): Promise<Answer<SecretChoice>> {
  const { logins, likelyProduct = "consul", basicAuth } = api;
  const hasAny = hasSecret({ ...logins?.consul, ...logins?.nomad });
  const product = hasAny ? await withoutToken(api, route, (http) => http.product()) : ok(undefined);
  if (!product.ok) return product;

  return ok({ login: { ...logins?.[product.value ?? likelyProduct], ...(basicAuth && { basicAuth }) } });
}

/** Consul and Nomad name their Raft peers to anybody. */
function askHttp(api: HttpAccess, route: Route): Promise<Answer<Omit<SecretDestination, "ips">>> {
  const { owners, mayBeGateway = false } = api.askFirst ?? {};

  return withoutToken(api, route, async (http) => {
    const shown = (peers: readonly string[] = []) => ok({ address: http.url, peers });
    const status = await http.status(owners === undefined ? ASIDE_TIMEOUT_MS : undefined);
    if (status.ok) return shown(status.value.peers);

    // A proxy may pass on only some routes, or none without a token.
    if (status.error.kind === "notAgent") {
      const product = await http.product();
      if (product.ok) return shown();
      const isHidden = mayBeGateway && product.error.cause === "absent" && !(await isRing(api, route));
      return isHidden ? shown() : product;
    }

    // A proxy has turned us away, or the agent reaches no server.
    const { kind } = status.error;
    const hasAnswered =
      ["forbidden", "refused", "stalled"].includes(kind) ||
      (kind === "timeout" && owners !== undefined && (await http.answersForItself()));
    return hasAnswered ? shown() : status;
  });
}

/** Without its key, a Serf agent shows only that it wants one. */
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

/** The login of the address itself is sent, since a proxy may want it. */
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
