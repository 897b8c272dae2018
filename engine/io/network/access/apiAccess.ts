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
import { decodeText, requireText } from "../../files/decodeText.ts";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { formatAddress, parseHostPort } from "../../../base/address.ts";
import { NOMAD, RAFT_KINDS, raftProductOf, SERF, type RaftKind } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { NO_VIA } from "../../../base/via.ts";
import { hasSecret, isSameApi, rpcApiAt } from "../../../observe/client/connection/secretOwners.ts";
import { parseApiUrl, splitLogin } from "../../../protocol/products/apiUrl.ts";
import type {
  ApiAccess,
  AttachRequest,
  HomeApi,
  TlsFiles,
  TlsIdentity,
} from "../../../view/requests/poolProtocol.ts";
import {
  assignLogins,
  bytesOf,
  isFirst,
  loginInFile,
  loginInVariables,
  type AskedApi,
  type Environment,
  type VariableLogin,
} from "./logins.ts";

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
  /** All APIs of the command, in their order, if there are several. The first one owns `tokenFile` and `authFile`. */
  readonly commandApis?: readonly HomeApi[];
  /** The SSH host or SOCKS proxy through which the API is reached. */
  readonly via?: string | undefined;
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

/** The part of an attach request that is about the API. */
export interface ApiTarget {
  readonly address: string;
  readonly kind: AttachRequest["kind"];
  readonly seed: AttachRequest["seed"];
  readonly api: ApiAccess;
}

const WHICH_ADDRESS =
  'both CONSUL_HTTP_ADDR and NOMAD_ADDR are set; write --http "$CONSUL_HTTP_ADDR" or --http "$NOMAD_ADDR"';
/** Where the products' own commands ask if their variable is empty. */
const LOCAL_APIS = { consul: "127.0.0.1:8500", nomad: `http://127.0.0.1:${NOMAD.api.ports.http}` };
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
  const located = await locate(flags, given, environment);
  if (!located.ok) return located;
  const { api, product, owner, exactOwner } = located.value;
  const asked = askedApi(api, flags);

  const inFile = flags.tokenFile === undefined ? ok(undefined) : await loginInFile(flags.tokenFile);
  if (!inFile.ok) return inFile;

  const known = given === true ? (owner ?? "consul") : exactOwner;
  const withToken = inFile.value === undefined || !isFirst(asked);
  const variables: VariableLogin[] = [];
  for (const each of known === undefined ? RAFT_KINDS : [known]) {
    const login = await loginInVariables(each, environment, { withToken });
    if (!login.ok) return login;
    const usual = hasSecret(login.value) ? await usualApi(each, flags, environment) : undefined;
    if (usual !== undefined)
      variables.push({ product: each, login: login.value, usual, isAsked: each === known });
  }

  const { own, others } = await assignLogins(asked, inFile.value, variables, environment);
  const askFirst = { mayBeGateway: given !== true && flags.isUnpaired !== true };
  const { url, seed, tls, basicAuth } = api;
  const { CONSUL_PARTITION: partition = "", NOMAD_REGION: region = "" } = environment;
  // The agent would take the file's token to the region that is meant for the address and token in the variables.
  const isOtherNomad = inFile.value !== undefined && owner !== "nomad" && Boolean(environment["NOMAD_ADDR"]);
  return ok({
    address: url,
    kind: "consul",
    seed,
    api: {
      kind: "consulHttp",
      url,
      tls,
      ...(url.startsWith("https:") && { tlsFiles: tlsFilesOf(flags, environment, product) }),
      ...own,
      ...(others.length > 0 && { logins: others, likelyProduct: product }),
      ...(own.token && exactOwner === undefined && { askFirst }),
      ...(basicAuth && { basicAuth }),
      ...(partition === "" || owner === "nomad" ? {} : { partition }),
      ...(region === "" || isOtherNomad ? {} : { region }),
    },
  });
}

interface LocatedApi extends Pick<HttpTarget, "owner" | "exactOwner"> {
  readonly api: HomeApi;
  /** The product that it likely is, and whose TLS variables apply. */
  readonly product: RaftKind;
}

/** Where an HTTP API is, and the certificates for it. */
async function locate(
  flags: ApiFlags,
  given: string | true,
  environment: Environment,
): Promise<Result<LocatedApi, string>> {
  const consul = splitLogin(environment["CONSUL_HTTP_ADDR"] ?? "");
  if (!consul.ok) return fail(`CONSUL_HTTP_ADDR: ${consul.error}`);
  const nomad = splitLogin(environment["NOMAD_ADDR"] ?? "");
  if (!nomad.ok) return fail(`NOMAD_ADDR: ${nomad.error}`);

  const named = [consul.value, nomad.value].filter(({ text }) => text !== "");
  if (given === true && named.length > 1) return fail(WHICH_ADDRESS);
  const asked = given === true ? ok(named[0] ?? { text: LOCAL_APIS.consul, login: "" }) : splitLogin(given);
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

  // A `name:password@` in a URL is for that address only, and overrides CONSUL_HTTP_AUTH or NOMAD_HTTP_AUTH. Source:
  // nomad api.go, toHTTP.
  const ofOwner = owner === undefined ? "" : (owner === "consul" ? consul : nomad).value.login;
  const login = asked.value.login || ofOwner;
  const api = { url, seed, tls: tls.value, ...(login !== "" && { basicAuth: bytesOf(login) }) };
  return ok({ api, product, owner, exactOwner });
}

/** The API that the product's own command line would ask. Undefined if its variables are unusable. */
async function usualApi(
  product: RaftKind,
  flags: ApiFlags,
  environment: Environment,
): Promise<HomeApi | undefined> {
  const named = environment[raftProductOf(product).api.addressVariable] ?? "";
  const address = named || LOCAL_APIS[product];
  const [withFlags, withoutFlags] = await Promise.all([
    locate(flags, address, environment),
    locate({}, address, environment),
  ]);
  if (!withFlags.ok) return undefined;

  // The flags may be for another cluster's certificates, so they only fill in what the variables lack.
  const { api } = withFlags.value;
  return {
    ...api,
    tls: { ...api.tls, ...(withoutFlags.ok && withoutFlags.value.api.tls) },
    isNamed: named !== "",
  };
}

function askedApi(api: HomeApi, { commandApis, via = NO_VIA }: ApiFlags): AskedApi {
  const alike = commandApis?.filter(({ url }) => url.startsWith("rpc:") === api.url.startsWith("rpc:"));
  return { api, commandApis: alike?.length ? alike : undefined, isTunnelled: via !== NO_VIA };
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
  const texts = await Promise.all(files.map((file) => readFile(file).then(decodeText, () => "")));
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
  flags: ApiFlags,
  given: string | true,
  environment: Environment,
): Promise<Result<ApiTarget, string>> {
  const { SERF_RPC_ADDR: named = "", SERF_RPC_AUTH: key = "" } = environment;
  const usualSeed = parseHostPort(named || "127.0.0.1", SERF.rpcPort);
  const seed = given === true ? usualSeed : parseHostPort(given, SERF.rpcPort);
  if (!seed.ok) return seed;
  const asked = askedApi(rpcApiAt(seed.value), flags);

  const inFile = flags.authFile === undefined ? ok(undefined) : await loginInFile(flags.authFile, "auth");
  if (!inFile.ok) return inFile;

  const variables: VariableLogin[] = [];
  if (usualSeed.ok && key.trim() !== "" && (inFile.value === undefined || !isFirst(asked))) {
    const usual = { ...rpcApiAt(usualSeed.value), isNamed: named !== "" };
    variables.push({ login: { token: bytesOf(key.trim()) }, usual, isAsked: isSameApi(usual, asked.api) });
  }

  const { own, others } = await assignLogins(asked, inFile.value, variables, environment);
  const { host, port } = seed.value;
  return ok({
    address: formatAddress({ ip: host, port }),
    kind: "serf",
    seed: seed.value,
    api: {
      kind: "serfRpc",
      ...(own.token && { authKey: own.token }),
      ...(others.length > 0 && { logins: others }),
    },
  });
}

/** The error names the file, but never its content. */
async function readPem(file: string): Promise<Result<string, string>> {
  try {
    return ok(requireText(await readFile(file)));
  } catch (error) {
    return fail(`cannot read the PEM file ${file}: ${reasonOf(error)}`);
  }
}
