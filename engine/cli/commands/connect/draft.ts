/** Writes down, as options, what flags and variables have given for a cluster. An entry gets nothing from variables later. */
import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { t } from "../../../base/message.ts";
import { hasRaft, raftProductOf } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { tokenIn } from "../../../base/secret.ts";
import { formatVia } from "../../../base/via.ts";
import { decodeText } from "../../../io/files/decodeText.ts";
import { readAgain } from "../../../io/files/secretFiles.ts";
import { Kubectl } from "../../../io/kubernetes/kubectl.ts";
import type { PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { ENTRY_KEYS, type ClusterEntry } from "../../../io/network/access/clusterEntry.ts";
import { chooseSecret } from "../../../io/network/chooseSecret.ts";
import { namedRoute } from "../../../io/network/namedRoute.ts";
import { openTunnel } from "../../../io/network/transport/openTunnel.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import type { AttachRequest, HttpLogin } from "../../../view/requests/poolProtocol.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";

export interface Draft {
  /** Without addresses and ranges. */
  readonly entry: ClusterEntry;
  /** What has answered, and what it has shown. */
  readonly answers: readonly { readonly request: AttachRequest; readonly view: PoolView }[];
  /** The secret that the API was sent. */
  readonly login: HttpLogin;
  /** Set if that secret is in this variable, and not yet in the file that the entry names. */
  readonly tokenVariable: string | undefined;
}

const FILES = ["tokenFile", "authFile", "keyFile", "caFile", "clientCertFile", "clientKeyFile"] as const;

/** `stem` is the path, without an ending, of the file in which the user is told to save a secret from a variable. */
export async function draftOf(
  sessions: readonly LocalSession[],
  options: PoolAccess,
  stem: string,
): Promise<Result<Draft, string>> {
  const answers = sessions.flatMap(({ request, movedTo, view }) =>
    view ? { request: { ...request, ...movedTo }, view } : [],
  );
  const { request, view } = answers.find((each) => each.request.api) ?? answers[0] ?? {};
  const login = request === undefined ? {} : await loginOf(request);
  const http = request?.api?.kind === "consulHttp" ? request.api : undefined;

  const entry = withoutUndefined({
    kube: options.kube,
    // The current context may be another tomorrow.
    kubeContext: options.kube && (options.kubeContext ?? (await currentContext())),
    via: request?.via && formatVia(request.via),
    tokenFile: options.tokenFile ?? login.tokenFile,
    authFile: options.authFile,
    keyFile: options.keyFile,
    caFile: http?.tlsFiles?.ca ?? options.caFile,
    clientCertFile: http?.tlsFiles?.clientCertificate ?? options.clientCertFile,
    clientKeyFile: http?.tlsFiles?.clientKey ?? options.clientKeyFile,
    tlsServerName: http?.tlsFiles ? http.tls.serverName : options.tlsServerName,
    label: options.label,
    plane: options.plane === "wan" ? "wan" : undefined,
    ring: options.ring,
    askServers: options.askServers === false ? false : undefined,
    environment: options.environment === "unknown" ? undefined : options.environment,
  });
  const refusal = whyNoEntry(entry, request, login);
  if (refusal !== undefined) return fail(refusal);

  const paths = Object.fromEntries(FILES.map((field) => [field, entry[field] && path.resolve(entry[field])]));
  const field = http === undefined ? "authFile" : "tokenFile";
  if (login.token === undefined || entry[field] !== undefined)
    return ok({ entry: { ...entry, ...paths }, answers, login, tokenVariable: undefined });

  const kind = view?.info.kind ?? "serf";
  const variable = hasRaft(kind) && http ? raftProductOf(kind).api.tokenVariable : "SERF_RPC_AUTH";
  const file = await fileFor(login.token, stem);
  const tokenVariable = existsSync(file) ? undefined : variable;
  return ok({ entry: { ...entry, ...paths, [field]: file }, answers, login, tokenVariable });
}

/** One that has this token, or doesn't exist. Another token is that of a cluster which had this name before. */
async function fileFor(token: Uint8Array, stem: string): Promise<string> {
  for (let count = 1; ; count += 1) {
    const file = count === 1 ? `${stem}.token` : `${stem}-${count}.token`;
    if (!existsSync(file) || tokenIn((await readAgain(file)) ?? "") === decodeText(token)) return file;
  }
}

function withoutUndefined(fields: {
  [Field in keyof ClusterEntry]: ClusterEntry[Field] | undefined;
}): ClusterEntry {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

async function currentContext(): Promise<string | undefined> {
  const kubectl = await Kubectl.open("");
  return kubectl.ok ? kubectl.value.context : undefined;
}

/** A variable's token may be another cluster's. This one then didn't get it, and its entry mustn't either. */
async function loginOf(request: AttachRequest): Promise<HttpLogin> {
  const { api, seed } = request;
  const tunnel = await openTunnel(request);
  if (!tunnel.ok || (api?.kind !== "consulHttp" && api?.kind !== "serfRpc")) return {};

  const ips = async (): Promise<readonly string[]> => (await namedRoute(request)).ips;
  const choice = await chooseSecret(api, { seed, ips, tunnel: tunnel.value });
  return choice.ok ? choice.value.login : {};
}

/** Without one of these, the name would fail, or would read something else than this command has. */
function whyNoEntry(
  entry: ClusterEntry,
  request: AttachRequest | undefined,
  login: HttpLogin,
): string | undefined {
  const { api } = request ?? {};
  const piped = FILES.find(
    (field) => entry[field] && !statSync(entry[field], { throwIfNoEntry: false })?.isFile(),
  );
  if (piped !== undefined)
    return t`an entry names files, so give --${ENTRY_KEYS[piped][0]} one, and not a pipe`;
  if (entry.kube !== undefined && !entry.kubeContext)
    return t`kubectl has no current context. Add --kube-context`;

  if (login.basicAuth !== undefined || (api?.kind === "ringPage" && api.basicAuth !== undefined))
    return t`an entry can't hold a proxy's login. Give the address of an agent behind the proxy`;
  if (api?.kind !== "consulHttp") return undefined;

  if (api.tlsFiles !== undefined && api.tls.ca !== undefined && !entry.caFile)
    return t`an entry can't hold a folder of certificates. Add --ca-file`;
  if (api.partition !== undefined || (api.region !== undefined && login.product !== "consul"))
    return t`an entry can't hold CONSUL_PARTITION or NOMAD_REGION. Unset it, and give the URL of an agent there`;
  return undefined;
}
