/**
 * Works out how to reach an agent's API: its address, token, login and TLS files. The input is Lanekeeper's flags, and
 * the environment variables that the `consul`, `nomad` and `serf` commands read. A flag takes precedence over its
 * variable. `clusterAccess.ts` puts the result into an `AttachRequest`, the options with which Lanekeeper starts observing a
 * gossip pool.
 *
 * For example, a bare `--http` with CONSUL_HTTP_ADDR=https://consul.example:8501 gives that URL, the token in
 * CONSUL_HTTP_TOKEN, and the CA in CONSUL_CACERT.
 *
 * The "owner" of an address is the product whose variable names it: Consul for CONSUL_HTTP_ADDR, Nomad for NOMAD_ADDR.
 * A "ring" is a pool of Loki, Tempo, Mimir or Alertmanager.
 */
import { withoutPort } from "../../../base/hostPort.ts";
import { reasonOf } from "../../files/fileReason.ts";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { formatAddress, parseHostPort } from "../../../base/address.ts";
import { CONSUL, NOMAD, RAFT_KINDS, raftProductOf, SERF, type RaftKind } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { parseApiUrl, splitLogin } from "../../../protocol/products/apiUrl.ts";
import type {
  ApiAccess,
  AttachRequest,
  HttpLogin,
  TlsFiles,
  TlsIdentity,
} from "../../../view/requests/poolProtocol.ts";
import { readTokenFile } from "../../files/secretFiles.ts";

export interface ApiFlags {
  /** The address of an HTTP API, or `true` for a bare `--http`, which takes it from the environment. `rpc` is alike. */
  readonly http?: string | true;
  readonly rpc?: string | true;
  /** `NAMESPACE[/SELECTOR]`. */
  readonly kube?: string;
  readonly kubeContext?: string;
  /** `http` is the address of a member of Loki, Tempo, Mimir or Alertmanager. */
  readonly ring?: boolean;
  readonly tokenFile?: string;
  readonly authFile?: string;
  readonly caFile?: string;
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  readonly tlsServerName?: string;
  /**
   * Set if `http` is one of several URLs or our own guess, so that `tokenFile` may be meant for another address.
   * Normally a URL that answers 404 is tried again with the token, since a gateway may hide the agent until it sees
   * one. With this flag, it isn't.
   */
  readonly isUnpaired?: boolean;
}

/** For commands that take several `--http` or `--rpc`. */
export type RepeatedApis = Partial<
  Record<"http" | "rpc", true | string | readonly (string | true)[] | undefined>
>;

/**
 * Splits repeated `--http` or `--rpc` flags into one set of flags per address. If both flags were given, they stay
 * together in one set, so that `resolveApiTarget` reports the mistake.
 */
export function apiFlagsOf({ http = [], rpc = [] }: RepeatedApis): Pick<ApiFlags, "http" | "rpc">[] {
  const urls = [http].flat();
  const ports = [rpc].flat();
  if (urls[0] !== undefined && ports[0] !== undefined) return [{ http: urls[0], rpc: ports[0] }];
  return [...urls.map((url) => ({ http: url })), ...ports.map((port) => ({ rpc: port }))];
}

/**
 * Turns an address argument into the flag that it stands for: `http://10.1.0.4:8500` into `http`, and
 * `rpc://10.1.0.4:7373` into `rpc`. Undefined for a gossip address such as `10.1.0.4:8301`.
 */
export function apiOf(pool = ""): { readonly http?: string; readonly rpc?: string } | undefined {
  const [scheme] = /^[a-z]+:\/\//i.exec(pool) ?? [];
  if (scheme === undefined) return undefined;
  return scheme.toLowerCase() === "rpc://" ? { rpc: pool.slice(scheme.length) } : { http: pool };
}

export function hasApi({ http, rpc, kube }: Partial<Record<"http" | "rpc" | "kube", unknown>>): boolean {
  return (http ?? rpc ?? kube) !== undefined;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** The part of an attach request that is about the API. */
export interface ApiTarget {
  readonly address: string;
  readonly kind: AttachRequest["kind"];
  readonly seed: AttachRequest["seed"];
  readonly api: ApiAccess;
}

const WHICH_ADDRESS =
  'both CONSUL_HTTP_ADDR and NOMAD_ADDR are set; write --http "$CONSUL_HTTP_ADDR" or --http "$NOMAD_ADDR"';
const RING_PAGE = /(?<!\/)\/(?:memberlist|(?:ingester\/)?ring|api\/v2\/status)\/?$/;
/** The ports that Consul and Nomad use if the address in their variable has none. */
const WEB_PORTS = { http: 80, https: 443 };

/** The API to ask, with the files that flags and variables name; undefined without `--http` and `--rpc`. */
export async function resolveApiTarget(
  flags: ApiFlags,
  environment: Environment,
): Promise<Result<ApiTarget | undefined, string>> {
  if (flags.http !== undefined && flags.rpc !== undefined)
    return fail("--http and --rpc are two ways to ask; give one of them");
  if (flags.http !== undefined && (flags.ring === true || RING_PAGE.test(String(flags.http))))
    return ringTarget(flags, flags.http);
  if (flags.http !== undefined) return consulTarget(flags, flags.http, environment);
  if (flags.rpc !== undefined) return serfTarget(flags, flags.rpc, environment);
  return ok(undefined);
}

/**
 * The target for an HTTP API of Consul or Nomad. Its kind is "consul" for both, because the product is detected on
 * connecting. Source of the variables' names and meaning: consul api/api.go; nomad api/api.go.
 */
async function consulTarget(
  flags: ApiFlags,
  given: string | true,
  environment: Environment,
): Promise<Result<ApiTarget, string>> {
  const consul = splitLogin(environment["CONSUL_HTTP_ADDR"] ?? "");
  if (!consul.ok) return fail(`CONSUL_HTTP_ADDR: ${consul.error}`);
  const nomad = splitLogin(environment["NOMAD_ADDR"] ?? "");
  if (!nomad.ok) return fail(`NOMAD_ADDR: ${nomad.error}`);

  const named = [consul.value, nomad.value].filter(({ text }) => text !== "");
  if (given === true && named.length > 1) return fail(WHICH_ADDRESS);
  const asked = given === true ? ok(named[0] ?? { text: "127.0.0.1:8500", login: "" }) : splitLogin(given);
  if (!asked.ok) return asked;

  const target = httpTarget(asked.value.text, {
    ...environment,
    CONSUL_HTTP_ADDR: consul.value.text,
    NOMAD_ADDR: nomad.value.text,
  });
  if (!target.ok) return target;

  const { url, seed, owner, exactOwner } = target.value;
  const product = owner ?? (seed.port === NOMAD.api.ports.http ? "nomad" : "consul");
  const tls = await tlsIdentity(flags, environment, product);
  if (!tls.ok) return tls;
  const login = await readLogin(flags, environment, given === true ? (owner ?? "consul") : exactOwner);
  if (!login.ok) return login;

  // A `name:password@` in a URL is for that address only, and overrides CONSUL_HTTP_AUTH or NOMAD_HTTP_AUTH. Source:
  // nomad api.go, toHTTP.
  const ofOwner = owner === undefined ? "" : (owner === "consul" ? consul : nomad).value.login;
  const ownLogin = asked.value.login || ofOwner;
  const askFirst = { mayBeGateway: given !== true && flags.isUnpaired !== true };
  const { CONSUL_PARTITION: partition = "", NOMAD_REGION: region = "" } = environment;
  return ok({
    address: url,
    kind: "consul",
    seed,
    api: {
      kind: "consulHttp",
      url,
      tls: tls.value,
      ...(url.startsWith("https:") && { tlsFiles: tlsFilesOf(flags, environment, product) }),
      ...login.value,
      ...(login.value.logins && { likelyProduct: product }),
      ...(login.value.token && exactOwner === undefined && { askFirst }),
      ...(ownLogin === "" ? {} : { basicAuth: bytesOf(ownLogin) }),
      ...(partition === "" || owner === "nomad" ? {} : { partition }),
      ...(region === "" ? {} : { region }),
    },
  });
}

/**
 * The target for a ring member's web page. It ignores Consul's and Nomad's variables, so that a ring never gets their
 * tokens.
 */
async function ringTarget(flags: ApiFlags, given: string | true): Promise<Result<ApiTarget, string>> {
  if (given === true || flags.tokenFile !== undefined)
    return fail("with --ring, give --http a member's URL, such as http://loki-0:3100, and no token");
  const bare = splitLogin(given);
  if (!bare.ok) return bare;
  const { text, login: basicAuth } = bare.value;
  const parsed = parseApiUrl(text.replace(RING_PAGE, ""), false, WEB_PORTS);
  if (!parsed.ok) return parsed;
  const tls = await tlsIdentity(flags, {}, "consul");
  if (!tls.ok) return tls;
  const { url, ...seed } = parsed.value;
  const secret = basicAuth === "" ? {} : { basicAuth: bytesOf(basicAuth) };
  return ok({ address: url, kind: "ring", seed, api: { kind: "ringPage", url, tls: tls.value, ...secret } });
}

interface HttpTarget {
  readonly url: string;
  readonly seed: AttachRequest["seed"];
  /** The product whose variable has the same scheme, host and port. Undefined if neither has, or both. */
  readonly owner: RaftKind | undefined;
  /** Like `owner`, but the path must match too, since one gateway may serve Consul at /consul and Nomad at /nomad. */
  readonly exactOwner: RaftKind | undefined;
}

/**
 * Parses an address as the products' own commands would, and finds its owner. For example, CONSUL_HTTP_SSL=true turns
 * `consul.example:8501` into an https URL, but doesn't apply to the address in NOMAD_ADDR.
 */
function httpTarget(text: string, environment: Environment): Result<HttpTarget, string> {
  const { CONSUL_HTTP_ADDR: consul = "", NOMAD_ADDR: nomad = "", CONSUL_HTTP_SSL: ssl = "" } = environment;
  const isSsl = isTlsForced(environment);
  // CONSUL_HTTP_SSL doesn't apply to an address that only NOMAD_ADDR names.
  const isNomadText = text === nomad && text !== consul;
  if (!isNomadText && !isSsl && !/^(0|f|false|)$/i.test(ssl))
    return fail(`CONSUL_HTTP_SSL is "${ssl}"; write true or false`);

  if (/^unix:\/\//i.test(text)) {
    if (isSsl && !isNomadText)
      return fail("TLS over a unix socket is not supported; set CONSUL_HTTP_SSL=false for it");
    const file = text.slice("unix://".length);
    const url = `unix://${file.startsWith("/") ? file : pathToFileURL(file).pathname}`;
    const owner = ownerOf(text === consul, text === nomad);
    return ok({ url, seed: { host: "localhost", port: 0 }, owner, exactOwner: owner });
  }

  const defaultPorts = text === consul || text === nomad ? WEB_PORTS : undefined;
  const asWritten = parseApiUrl(text, false, defaultPorts);
  const isNomadPort = asWritten.ok && asWritten.value.port === NOMAD.api.ports.http && /^http:/i.test(text);
  // If a variable names this host and port with https://, use TLS: the same port can't also speak plain HTTP.
  const isNamedWithTls = [consul, nomad].some((named) => {
    const other = /^https:/i.test(named) ? parseApiUrl(named, true, WEB_PORTS) : undefined;
    return (
      other?.ok === true &&
      asWritten.ok &&
      other.value.host === asWritten.value.host &&
      other.value.port === asWritten.value.port
    );
  });
  const url = parseApiUrl(text, isNamedWithTls || (isSsl && !isNomadText && !isNomadPort), defaultPorts);
  if (!url.ok) return url;

  const ownerBy = (part: "origin" | "href"): RaftKind | undefined => {
    const isAt = (variable: string, isTls = false): boolean => {
      const named = parseApiUrl(variable, isTls, WEB_PORTS);
      return named.ok && new URL(named.value.url)[part] === new URL(url.value.url)[part];
    };
    return ownerOf(isAt(consul, isSsl), isAt(nomad));
  };
  const { host, port } = url.value;
  return ok({
    url: url.value.url,
    seed: { host, port },
    owner: ownerBy("origin"),
    exactOwner: ownerBy("href"),
  });
}

export function isTlsForced({ CONSUL_HTTP_SSL = "" }: Environment): boolean {
  return /^(1|t|true)$/i.test(CONSUL_HTTP_SSL);
}

function ownerOf(isConsul: boolean, isNomad: boolean): RaftKind | undefined {
  if (isConsul === isNomad) return undefined;
  return isConsul ? "consul" : "nomad";
}

/**
 * Reads the token and the basic-auth login. `--token-file` is for either product, but each variable is for one. If it
 * isn't known yet whether the address is Consul's or Nomad's (no `owner`), the result may have both sets, in `logins`.
 * `chooseSecret.ts` picks one after detecting the product.
 */
async function readLogin(
  { tokenFile }: ApiFlags,
  environment: Environment,
  owner: RaftKind | undefined,
): Promise<Result<HttpLogin & Pick<Extract<ApiAccess, { kind: "consulHttp" }>, "logins">, string>> {
  const fileToken = tokenFile === undefined ? undefined : await readTokenFile(tokenFile);
  const basicAuthOf = (product: RaftKind): string =>
    environment[raftProductOf(product).api.loginVariable] ?? "";
  const hasBasicAuth = RAFT_KINDS.some((product) => basicAuthOf(product) !== "");
  if (fileToken?.ok === false) return fileToken;

  const differsByProduct = owner === undefined && hasBasicAuth;
  if (fileToken !== undefined && !differsByProduct)
    return login(fileToken.value, owner && basicAuthOf(owner), tokenFile);

  const consulToken = async (): Promise<Result<string, string>> => {
    const file = environment["CONSUL_HTTP_TOKEN_FILE"] ?? "";
    const text = file === "" ? ok("") : await readTokenFile(file);
    return text.ok && text.value === "" ? ok(environment[CONSUL.api.tokenVariable] ?? "") : text;
  };
  const loginFor = async (product: RaftKind): Promise<Result<HttpLogin, string>> => {
    const readToken =
      product === "consul" ? consulToken : () => ok(environment[NOMAD.api.tokenVariable] ?? "");
    const token = fileToken ?? (await readToken());
    const file = tokenFile ?? (product === "consul" ? environment["CONSUL_HTTP_TOKEN_FILE"] : "");
    const credentials = token.ok ? login(token.value, basicAuthOf(product), file) : token;
    const isFromEnvironment =
      fileToken === undefined && credentials.ok && credentials.value.token !== undefined;
    return isFromEnvironment ? ok({ ...credentials.value, product }) : credentials;
  };

  if (owner !== undefined) return loginFor(owner);
  const consul = await loginFor("consul");
  if (!consul.ok) return consul;
  const nomad = await loginFor("nomad");
  return nomad.ok ? ok({ logins: { consul: consul.value, nomad: nomad.value } }) : nomad;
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
  const text = token.trim();
  if (/[^\x21-\x7e]/.test(text)) return fail("the token has characters that no token has");
  return ok({
    ...(text === "" ? {} : { token: bytesOf(text) }),
    ...(text === "" || tokenFile === "" ? {} : { tokenFile }),
    ...(basicAuth === ""
      ? {}
      : { basicAuth: bytesOf(basicAuth.includes(":") ? basicAuth : `${basicAuth}:`) }),
  });
}

function bytesOf(secret: string): Uint8Array {
  return new TextEncoder().encode(secret);
}

function tlsFilesOf(flags: ApiFlags, environment: Environment, owner: RaftKind): TlsFiles {
  const prefix = raftProductOf(owner).api.variablePrefix;
  return {
    ca: flags.caFile ?? environment[`${prefix}_CACERT`],
    clientCertificate: flags.clientCertFile ?? environment[`${prefix}_CLIENT_CERT`],
    clientKey: flags.clientKeyFile ?? environment[`${prefix}_CLIENT_KEY`],
  };
}

async function tlsIdentity(
  flags: ApiFlags,
  environment: Environment,
  owner: RaftKind,
): Promise<Result<TlsIdentity, string>> {
  const prefix = raftProductOf(owner).api.variablePrefix;
  const files = tlsFilesOf(flags, environment, owner);
  const serverName = flags.tlsServerName ?? environment[`${prefix}_TLS_SERVER_NAME`] ?? "";
  const identity: Record<string, string> = serverName === "" ? {} : { serverName: withoutPort(serverName) };

  for (const [name, file] of Object.entries(files)) {
    if (file === undefined || file === "") continue;
    const text = await readPem(file);
    if (!text.ok) return text;
    identity[name] = text.value;
  }

  const folder = environment[`${prefix}_CAPATH`] ?? "";
  if (identity["ca"] !== undefined || folder === "") return ok(identity);
  const ca = await certificatesIn(folder);
  return ca.ok ? ok({ ...identity, ca: ca.value }) : fail(`${prefix}_CAPATH: ${ca.error}`);
}

async function certificatesOf(files: readonly string[]): Promise<string[]> {
  const texts = await Promise.all(files.map((file) => readFile(file, "utf8").catch(() => "")));
  return texts.filter((text) => text.includes("-----BEGIN CERTIFICATE-----"));
}

/** All certificates below a folder, which is used if no CA file is named. Source: go-rootcerts, LoadCACerts. */
async function certificatesIn(folder: string): Promise<Result<string, string>> {
  try {
    const files = (await readdir(folder, { recursive: true })).map((name) => path.join(folder, name));
    const found = await certificatesOf(files);
    return found.length === 0 ? fail(`no file in ${folder} holds a PEM certificate`) : ok(found.join("\n"));
  } catch (error) {
    return fail(`cannot read ${folder}: ${reasonOf(error)}`);
  }
}

/**
 * The target for a Serf agent's RPC port. Source of the variables: serf cmd/serf/command, RPCAddrFlag and RPCAuthFlag.
 */
async function serfTarget(
  { authFile }: ApiFlags,
  given: string | true,
  environment: Environment,
): Promise<Result<ApiTarget, string>> {
  const text = given === true ? environment["SERF_RPC_ADDR"] || "127.0.0.1" : given;
  const seed = parseHostPort(text, SERF.rpcPort);
  if (!seed.ok) return seed;

  const file =
    authFile === undefined ? ok(environment["SERF_RPC_AUTH"] ?? "") : await readTokenFile(authFile, "auth");
  if (!file.ok) return file;

  const key = file.value.trim();
  const secret = key === "" ? {} : { authKey: bytesOf(key) };
  const { host, port } = seed.value;
  return ok({
    address: formatAddress({ ip: host, port }),
    kind: "serf",
    seed: seed.value,
    api: { kind: "serfRpc", ...secret },
  });
}

/** The error names the file, but never its content. */
async function readPem(file: string): Promise<Result<string, string>> {
  try {
    return ok(await readFile(file, "utf8"));
  } catch (error) {
    return fail(`cannot read the PEM file ${file}: ${reasonOf(error)}`);
  }
}
