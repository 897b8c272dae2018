/**
 * Decides which secret (ACL token, HTTP login or Serf auth key) is sent to an API address, so that one product's or
 * cluster's secret doesn't leak to another. `attach.ts` calls it before it polls an agent. No other code decides this.
 *
 * - The address is the secret's home, as CONSUL_HTTP_ADDR is for CONSUL_HTTP_TOKEN (see `access/logins.ts`): it gets
 *   that secret. If the user typed it, or it is a default (`api.askFirst`), it must not answer like some other program.
 * - The secret may have another home (`api.logins`): the address gets it only after `clusterProof.ts` has shown, without
 *   sending it there, that both are of one cluster.
 * - The address may belong to one of several clusters, its possible "owners" (`api.askFirst.owners`): it gets fra's
 *   secret if its IP address and Raft peers show that it belongs to fra, and none if they leave that open.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { isRefusal } from "../../observe/client/connection/apiProblems.ts";
import { loginOfOwner, type SecretDestination } from "../../observe/client/connection/secretOwners.ts";
import type { ApiAccess, HomedLogin, HttpLogin } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { isRing, proveHttp, proveRpc, type Route } from "./clusterProof.ts";

export type HttpAccess = Extract<ApiAccess, { kind: "consulHttp" }>;
type RpcAccess = Extract<ApiAccess, { kind: "serfRpc" }>;
type Answer<Value> = Result<Value, PoolProblem>;

export interface SecretChoice {
  /** The credentials to send. For Serf's RPC, `login.token` is the auth key. */
  readonly login: HttpLogin;
  /** Set if the address gets no owner's secret, and says why. The caller then asks without one. */
  readonly withheld?: PoolProblem;
}

/** Fails if the address turns out to be some other program, or if it has to be identified and doesn't answer. */
export async function chooseSecret(api: HttpAccess | RpcAccess, route: Route): Promise<Answer<SecretChoice>> {
  if (api.logins !== undefined)
    return api.kind === "consulHttp" ? chooseToken(api, api.logins, route) : chooseAuthKey(api.logins, route);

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

/** Detects the product first, so that Consul never gets Nomad's credentials, nor the reverse. */
function chooseToken(
  api: HttpAccess,
  logins: readonly HomedLogin[],
  route: Route,
): Promise<Answer<SecretChoice>> {
  return withoutToken(api, route, async (http) => {
    const detected = await http.product();
    if (!detected.ok) return detected;
    const product = detected.value ?? api.likelyProduct ?? "consul";

    let login: HttpLogin = api;
    let withheld: PoolProblem | undefined;
    for (const each of logins.filter((homed) => (homed.product ?? product) === product)) {
      const unproved = await proveHttp({ http, url: api.url, product, ...route }, each);
      if (unproved === undefined) login = withMissing(login, each.login);
      else withheld ??= unproved;
    }
    if (withheld === undefined) return ok({ login });
    // If even the product is hidden, a proxy may want the login that was held back.
    if (login.token !== undefined) return ok({ login, ...(detected.value === undefined && { withheld }) });

    // Without a token, ACLs may still show a part of the cluster. That must not pass for all of it.
    const self = await http.isServer();
    return !self.ok && isRefusal(self.error) ? fail(withheld) : ok({ login, withheld });
  });
}

/** `login`, with the token or the proxy's login of `more` if it has none. */
function withMissing(login: HttpLogin, more: HttpLogin): HttpLogin {
  const basicAuth = login.basicAuth ?? more.basicAuth;
  return { ...(login.token === undefined ? more : login), ...(basicAuth && { basicAuth }) };
}

async function chooseAuthKey(logins: readonly HomedLogin[], route: Route): Promise<Answer<SecretChoice>> {
  const shown = await askRpc(route);
  if (!shown.ok) return shown;
  if (shown.value === "needsNoKey") return ok({ login: {} });

  let withheld: PoolProblem | undefined;
  for (const each of logins) {
    const unproved = await proveRpc(route, each);
    if (unproved === undefined) return ok({ login: each.login });
    withheld ??= unproved;
  }
  return ok({ login: {}, ...(withheld && { withheld }) });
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
      const isHidden = mayBeGateway && product.error.cause === "absent" && !(await isRing(api, route.tunnel));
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
  seed: { port },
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
