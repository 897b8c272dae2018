/**
 * Reads the tokens, proxy logins and auth keys that flags and variables name, and finds the address that each belongs to:
 * its "home". `../chooseSecret.ts` sends a secret elsewhere only after that address has proved to be of the home's cluster.
 *
 * - A file's home is the command's first API.
 * - A variable's home is the address in its product's variable. Without one, it is the local agent if that answers, and
 *   otherwise the command's first API.
 */
import { once } from "node:events";
import { connect } from "node:net";
import { isLoopback } from "../../../base/address.ts";
import { raftProductOf, type RaftKind } from "../../../base/products.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { tokenIn } from "../../../base/secret.ts";
import { hasSecret, isSameApi } from "../../../observe/client/connection/secretOwners.ts";
import type { HomeApi, HomedLogin, HttpLogin } from "../../../view/requests/poolProtocol.ts";
import { readTokenFile } from "../../files/secretFiles.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** The API that is to be asked, and what else its command names. */
export interface AskedApi {
  readonly api: HomeApi;
  /** All APIs of the command, in their order, if there are several. */
  readonly commandApis: readonly HomeApi[] | undefined;
  readonly isTunnelled: boolean;
}

/** What one product's variables hold. */
export interface VariableLogin {
  readonly product?: RaftKind;
  readonly login: HttpLogin;
  /** Where the product's own command line sends it: to the address in its variable (`isNamed`), or to the local agent. */
  readonly usual: HomeApi;
  /** Whether nothing has to be asked to know that the API in question is that one. */
  readonly isAsked: boolean;
}

/** `own` was given for the asked API. `others` may belong elsewhere; the first takes precedence. */
export async function assignLogins(
  asked: AskedApi,
  inFile: HttpLogin | undefined,
  variables: readonly VariableLogin[],
  environment: Environment,
): Promise<{ own: HttpLogin; others: HomedLogin[] }> {
  const typed = asked.commandApis ?? [asked.api];
  let own = inFile !== undefined && isFirst(asked) ? inFile : {};
  const others: HomedLogin[] = inFile?.token && !isFirst(asked) ? [{ login: inFile, homes: typed }] : [];

  for (const { product, login, usual, isAsked } of variables.filter((each) => hasSecret(each.login))) {
    const local = await localHome(usual, asked, environment);
    const homes = [local ?? [], usual.isNamed ? usual : typed].flat();
    // A token's address must first show which product it is. An auth key is for only one.
    const isOwn = isAsked
      ? local?.isOutsideTunnel !== true
      : product === undefined && isSameApi(homes[0] ?? usual, asked.api);
    if (isOwn && others.length === 0) own = { ...login, ...own };
    else others.push({ login, homes, ...(product && { product }) });
  }
  return { own, others };
}

/** Whether the asked API is the first of its command, so that a secret in a file is its own. */
export function isFirst({ api, commandApis = [] }: AskedApi): boolean {
  return isSameApi(api, commandApis[0] ?? api);
}

/** The agent on this machine, if it is the usual API and answers. Behind a tunnel, its address means another machine. */
async function localHome(
  usual: HomeApi,
  { isTunnelled }: AskedApi,
  environment: Environment,
): Promise<HomeApi | undefined> {
  if (usual.isNamed && !isTunnelled) return undefined;

  const isHere =
    usual.url.startsWith("unix:") ||
    (isLoopback(usual.seed.host) && (await hasLocalAgent(usual.seed, usual.isNamed ? {} : environment)));
  return isHere ? { ...usual, isOutsideTunnel: isTunnelled } : undefined;
}

/** The token and the proxy's login in a product's variables. Source: consul api/api.go; nomad api/api.go. */
export async function loginInVariables(
  product: RaftKind,
  environment: Environment,
  { withToken }: { readonly withToken: boolean },
): Promise<Result<HttpLogin, string>> {
  const { loginVariable, tokenVariable } = raftProductOf(product).api;
  if (!withToken) return login("", environment[loginVariable]);

  const file = (product === "consul" && environment["CONSUL_HTTP_TOKEN_FILE"]) || "";
  const inFile = file === "" ? ok("") : await readTokenFile(file);
  if (!inFile.ok) return inFile;

  const read = login(inFile.value || (environment[tokenVariable] ?? ""), environment[loginVariable], file);
  return read.ok && read.value.token !== undefined ? ok({ ...read.value, product }) : read;
}

/**
 * The environment without its tokens and logins, for asking a cluster that must not get them. The TLS variables stay,
 * because presenting a client certificate gives away no secret.
 */
export function withoutCredentials(environment: Environment): Environment {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !/TOKEN|_AUTH$/.test(name)));
}

/** The token or auth key in a file; empty without a file. */
export async function loginInFile(
  file: string | undefined,
  what?: "auth",
): Promise<Result<HttpLogin, string>> {
  if (file === undefined) return ok({});
  const text = await readTokenFile(file, what);
  if (!text.ok) return text;
  // A Serf auth key may be any text, so skip the check of a token's characters.
  return what === "auth" && text.value !== ""
    ? ok({ token: bytesOf(text.value) })
    : login(text.value, "", file);
}

/**
 * Builds credentials from text, leaving out the empty parts. Fails if the token has anything but visible ASCII
 * characters.
 */
export function login(token: string, basicAuth = "", tokenFile = ""): Result<HttpLogin, string> {
  const text = tokenIn(token);
  if (/[^\x21-\x7e]/.test(text))
    return fail(
      tokenFile === ""
        ? t`the token has characters that no token has`
        : t`${tokenFile} has characters that no token has. Save only the token's secret ID in it`,
    );
  return ok({
    ...(text === "" ? {} : { token: bytesOf(text) }),
    ...(text === "" || tokenFile === "" ? {} : { tokenFile }),
    ...(basicAuth === ""
      ? {}
      : { basicAuth: bytesOf(basicAuth.includes(":") ? basicAuth : `${basicAuth}:`) }),
  });
}

export function bytesOf(secret: string): Uint8Array {
  return new TextEncoder().encode(secret);
}

/** Whether something listens at an agent's port on this machine. It opens a connection, and sends nothing. */
export async function hasLocalAgent(
  at: { readonly host: string; readonly port: number },
  variables: Environment,
): Promise<boolean> {
  // Our tests set this variable, so that they never ask a contributor's own agent.
  if (variables["LANEKEEPER_NO_LOCAL_AGENT"]) return false;

  const socket = connect({ ...at, signal: AbortSignal.timeout(1_000) });
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
