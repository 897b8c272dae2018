/** The stored description of a pool, and the request to attach it. Keys and tokens are stored elsewhere. */
import {
  decodeText,
  formatAddress,
  formatVia,
  type AttachRequest,
  type PoolAddress,
  type PoolInfo,
  type TlsIdentity,
} from "../../engine/index.ts";
import { accessTo } from "../../engine/view/pool/testClusterInfo.ts";

export interface KnownTls {
  readonly caFile?: string;
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  readonly serverName?: string;
}

/** An agent's API through which a pool is observed. Files are kept as paths; secrets are in SecretStorage. */
export type KnownApi =
  | (KnownTls & { readonly kind: "consulHttp"; readonly url: string })
  | { readonly kind: "serfRpc" }
  /** Only the user picks such a pool, in *Observe Pool…*: no setting can name one. */
  | { readonly kind: "kubernetes"; readonly context: string; readonly target: string };

/** Kept in the workspace's state; its secrets are in SecretStorage under the same id. No setting can give it a `via`. */
export interface KnownPool extends PoolAddress {
  readonly label: string;
  readonly api?: KnownApi;
}

type PoolLocation = Pick<KnownPool, "host" | "port" | "api">;

/** Two pools with the same address, plane, label, API and `via` are the same pool. */
export function poolId(pool: PoolLocation & Pick<KnownPool, "plane" | "label" | "via">): string {
  const apiPrefix = pool.api?.kind === "serfRpc" ? "rpc/" : "api/";
  const way = pool.api === undefined ? "" : apiPrefix;
  const via = pool.via === undefined ? "" : `${formatVia(pool.via)}/`;
  return `${via}${way}${pool.plane}/${seedText(pool)}${pool.label === "" ? "" : `/${pool.label}`}`;
}

/** `host:port` or the URL, as shown. */
export function seedText({ host, port, api }: PoolLocation): string {
  if (api?.kind === "consulHttp") return api.url;
  if (api?.kind === "kubernetes") return `${api.target} (${api.context})`;
  return formatAddress({ ip: host, port });
}

/** What an entry of `clusters.yaml` adds to the request for one of its pools. */
export type EntryAccess = Pick<
  AttachRequest,
  "api" | "keys" | "keyFile" | "fallbacks" | "identity" | "seedMember" | "asksServers"
>;

/** Secrets that only the pool's worker gets. */
export interface AttachSecrets {
  /** Gossip keys, the primary one first. */
  readonly keys: readonly Uint8Array[];
  /** ACL token of Consul or auth key of Serf's RPC. */
  readonly token: Uint8Array | undefined;
  /** Read from the files that the pool names. */
  readonly tls: TlsIdentity;
  /** The socket of this window's ssh or kubectl login. */
  readonly socket?: string | undefined;
  /** What the environment has for this very address. The pool's own token and files come first. */
  readonly inherited?: AttachRequest["api"];
  /** For a cluster of `clusters.yaml`, in place of all other secrets. */
  readonly ofEntry?: EntryAccess;
}

/** Adds the secrets and the limits from the settings to a known pool. */
export function createAttachRequest(
  pool: KnownPool,
  secrets: AttachSecrets,
  pace: Pick<AttachRequest, "intervalMs" | "bindIp" | "membersMax" | "isTraced" | "asksServers">,
): AttachRequest {
  return {
    poolId: pool.id,
    poolName: pool.name,
    kind: pool.kind,
    plane: pool.plane,
    environment: pool.environment ?? "unknown",
    seed: { host: pool.host, port: pool.port },
    ...apiOf(pool, secrets),
    ...(pool.via === undefined ? {} : { via: pool.via }),
    ...(pool.via === undefined || secrets.socket === undefined ? {} : { sshSocket: secrets.socket }),
    label: pool.label,
    keys: pool.api === undefined ? secrets.keys : [],
    confirmedCidrs: pool.confirmedCidrs,
    intervalMs: pace.intervalMs,
    asksServers: pace.asksServers,
    ...(pace.membersMax === undefined ? {} : { membersMax: pace.membersMax }),
    ...(pace.bindIp === undefined ? {} : { bindIp: pace.bindIp }),
    ...(pool.testCluster && accessTo(pool.testCluster)),
    ...(pace.isTraced === true ? { isTraced: true } : {}),
    ...secrets.ofEntry,
    ...(secrets.ofEntry?.api?.kind === "kubernetes" && {
      api: { ...secrets.ofEntry.api, socket: secrets.socket },
    }),
  };
}

/** What is known of a pool before its first answer. */
export function poolInfo({ id, name, kind, plane, api, environment = "unknown" }: KnownPool): PoolInfo {
  const attach = api === undefined ? "shadow" : "api";
  return { id, name, kind, plane, environment, attach, encrypted: undefined };
}

function apiOf(
  { api }: KnownPool,
  { token, tls, socket, inherited }: AttachSecrets,
): Pick<AttachRequest, "api"> {
  if (api === undefined) return {};
  if (api.kind === "kubernetes")
    return { api: { ...api, socket, ...(token === undefined ? {} : { token }) } };
  if (api.kind === "serfRpc")
    return { api: token === undefined ? (inherited ?? api) : { kind: "serfRpc", authKey: token } };

  const { url, caFile, clientCertFile, clientKeyFile } = api;
  const base = inherited?.kind === "consulHttp" ? inherited : undefined;
  const tlsFiles = {
    ca: caFile ?? base?.tlsFiles?.ca,
    clientCertificate: clientCertFile ?? base?.tlsFiles?.clientCertificate,
    clientKey: clientKeyFile ?? base?.tlsFiles?.clientKey,
  };
  const access = { ...base, kind: api.kind, url, tls: { ...base?.tls, ...tls }, tlsFiles };
  if (token === undefined) return { api: access };

  const { tokenFile: _file, logins: _logins, likelyProduct: _likely, ...rest } = access;
  return { api: { ...rest, token } };
}

/** Reads the files at every call, because certificates are renewed; an error names the file. */
export async function readTlsFiles(api: KnownApi | undefined): Promise<TlsIdentity> {
  if (api?.kind !== "consulHttp") return {};
  // Imported only when needed, so that activation stays fast.
  const { readFile } = await import("node:fs/promises");
  const read = (file: string): Promise<string> => readFile(file).then(decodeText);
  const { caFile, clientCertFile, clientKeyFile, serverName } = api;
  return {
    ...(caFile === undefined ? {} : { ca: await read(caFile) }),
    ...(clientCertFile === undefined ? {} : { clientCertificate: await read(clientCertFile) }),
    ...(clientKeyFile === undefined ? {} : { clientKey: await read(clientKeyFile) }),
    ...(serverName === undefined ? {} : { serverName }),
  };
}

/** A test cluster of real agents has a gossip key of its own, and gets none of the user's secrets. */
export async function readTestSecrets(keyFile: string): Promise<AttachSecrets> {
  const { readFile } = await import("node:fs/promises");
  const key = Buffer.from(await readFile(keyFile, "utf8"), "base64");
  return { keys: [new Uint8Array(key)], token: undefined, tls: {} };
}
