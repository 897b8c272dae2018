/**
 * Which addresses a command may contact for a runbook: those that are typed now, and the remembered ones if
 * this user typed them earlier on this machine. So a folder from somebody else never decides where a token
 * goes.
 */
import { existsSync } from "node:fs";
import path from "node:path";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { confirmAccess, isAccessConfirmed } from "../../../io/files/confirmedAccess.ts";
import { Kubectl } from "../../../io/kubernetes/kubectl.ts";
import { ownAddresses } from "../../../io/network/transport/addresses.ts";
import { resolveApiTarget, type ApiFlags, type RepeatedApis } from "../../../io/network/access/apiAccess.ts";
import { withoutCredentials } from "../../../io/network/access/logins.ts";
import { NO_VIA } from "../../../base/via.ts";
import { attachRequest } from "../../../io/network/access/clusterAccess.ts";
import { hasAddress, tunnelsOf, withoutLoopback } from "../../../remediate/runbook/readings/access.ts";
import type { Access, Journal } from "../../../remediate/runbook/state/journal.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import { isAlertmanager } from "../../../view/members/ringRoles.ts";
import { warn } from "../../../io/log.ts";
import { addressVariables, withSideSecrets } from "./sideSecrets.ts";

export interface AccessOptions extends Omit<ApiFlags, "http" | "rpc" | "kube">, RepeatedApis {
  readonly kube?: string | readonly string[];
  readonly via?: string | undefined;
  readonly keyFile?: string;
  readonly tokenFileB?: string;
  readonly authFileB?: string;
  /** As `parseAssigned` returns them. */
  readonly assign?: readonly string[];
  readonly label?: string;
  readonly cidr?: readonly string[];
}

const FILE_FIELDS = [
  "keyFile",
  "tokenFile",
  "tokenFileB",
  "authFile",
  "authFileB",
  "caFile",
  "clientCertFile",
  "clientKeyFile",
] as const;
const TEXT_FIELDS = ["via", "label", "tlsServerName", "kubeContext"] as const;

/** The remembered record if this user has confirmed it, else an empty one. */
export function confirmedAccess({ case: { id }, access }: Journal): Access {
  return access !== undefined && isAccessConfirmed(id, access) ? access : {};
}

/** The confirmed addresses that look like tunnels which the user made. */
export function confirmedTunnels(journal: Journal): string[] {
  return tunnelsOf(journal, confirmedAccess(journal), ownAddresses());
}

/**
 * The remembered options that still apply. A new `--via` drops loopback addresses, which would now mean another
 * machine. A new Kubernetes target or context drops the tokens, which were given for another installation.
 */
function keptAccess(
  journal: Journal,
  { via, kube, kubeContext }: Pick<AccessOptions, "via" | "kube" | "kubeContext">,
): Access {
  const confirmed = confirmedAccess(journal);
  const access =
    via === undefined || via === (confirmed.via ?? NO_VIA) ? confirmed : withoutLoopback(confirmed);
  const { tokenFile: _a, tokenFileB: _b, ...withoutTokens } = access;
  const targets = [kube ?? access.kube ?? []].flat();
  const isSameTarget = access.kube?.every((target, at) => target === targets[at]) ?? targets.length === 0;
  const isSameContext = kubeContext === undefined || kubeContext === access.kubeContext;
  return isSameTarget && isSameContext ? access : withoutTokens;
}

/** One request for each address. A typed option replaces the remembered one of the same name. */
export async function poolRequests(
  journal: Journal,
  gossip: readonly string[],
  options: AccessOptions,
): Promise<Result<AttachRequest[], string>> {
  if (options.http !== undefined && options.rpc !== undefined)
    return fail("--http and --rpc are two ways to ask; give one of them");

  const remembered = keptAccess(journal, options);
  const given = { ...remembered, ...options };
  const {
    http,
    rpc,
    kube = [],
    cidr = [],
    tokenFile,
    tokenFileB,
    authFile: _a,
    authFileB: _b,
    ...rest
  } = given;
  const { plane, poolKind, members } = journal.case;
  const shared = {
    ...rest,
    cidr: cidr.length > 0 ? cidr : (remembered.cidr ?? []),
    plane,
    ring: poolKind === "ring" && !isAlertmanager(members),
  };

  const places = gossip.length > 0 ? gossip : (remembered.gossip ?? []);
  const byGossip = await allOf(places.map((at) => attachRequest(at, shared)));
  if (!byGossip.ok) return byGossip;

  const variables = withoutCredentials(process.env);
  const secrets = { ...given, assign: allAssigned(remembered, options) };
  const byApi: AttachRequest[] = [];
  for (const way of ["http", "rpc"] as const) {
    const addresses = listOf({ http, rpc }[way]);
    const bare = await allOf(
      addresses.map((at) => attachRequest(undefined, { ...shared, [way]: at }, variables)),
    );
    const requests = bare.ok ? await withSideSecrets(journal.case, way, bare.value, secrets) : bare;
    if (!requests.ok) return requests;
    byApi.push(...requests.value);
  }

  const { via: _via, ...withoutVia } = shared;
  const byKube = await allOf(
    [kube].flat().map((target, at) => {
      // The first `--kube` uses `--token-file`, and the second `--token-file-b`.
      const file = [tokenFile, tokenFileB][at];
      return attachRequest(undefined, { ...withoutVia, ...(file && { tokenFile: file }), kube: target });
    }),
  );
  return byKube.ok ? ok([...byGossip.value, ...byApi, ...byKube.value]) : byKube;
}

async function allOf(
  pending: readonly Promise<Result<AttachRequest, string>>[],
): Promise<Result<AttachRequest[], string>> {
  const results = await Promise.all(pending);
  const failure = results.find((result) => !result.ok);
  return failure ?? ok(results.flatMap((result) => (result.ok ? result.value : [])));
}

/**
 * Adds the typed options to what this user has confirmed, confirms the result, and keeps it in the journal.
 */
export function rememberAccess(journal: Journal, typed: Access): Journal {
  const kept = keptAccess(journal, typed);
  const assign = allAssigned(kept, typed);
  const { via = NO_VIA, ...rest } = { ...kept, ...typed, ...(assign.length > 0 && { assign }) };
  const access = via === NO_VIA ? rest : { via, ...rest };
  if (Object.keys(typed).length === 0 || !hasAddress(access)) return journal;
  const confirmed = confirmAccess(journal.case.id, access);
  if (!confirmed.ok) warn(t`note: these addresses must be given again next time: ${confirmed.error.message}`);
  return { ...journal, access };
}

/** Each address keeps its side until the user gives it another. */
function allAssigned(remembered: Access, typed: Pick<Access, "assign">): string[] {
  const words = [...(remembered.assign ?? []), ...(typed.assign ?? [])];
  return [...new Map(words.map((word) => [word.slice(0, -2), word])).values()];
}

/** Names the context, so that a later step reads the same cluster after `kubectl config use-context`. */
export async function withKubeContext<Options extends AccessOptions>(
  options: Options,
  journal?: Journal,
): Promise<Options> {
  if (options.kube === undefined || options.kubeContext !== undefined) return options;
  const kubectl = await Kubectl.open((journal && confirmedAccess(journal).kubeContext) ?? "");
  return kubectl.ok && kubectl.value.context !== ""
    ? { ...options, kubeContext: kubectl.value.context }
    : options;
}

/** The options without logins, and with absolute paths, so that they work from any folder. */
export async function typedAccess(gossip: readonly string[], options: AccessOptions): Promise<Access> {
  const access: { -readonly [Field in keyof Access]: Access[Field] } = {};
  const { cidr = [], assign = [] } = options;
  if (gossip.length > 0) access.gossip = gossip;
  if (cidr.length > 0) access.cidr = cidr;
  if (assign.length > 0) access.assign = assign;
  if (options.kube !== undefined) access.kube = [options.kube].flat();
  for (const field of TEXT_FIELDS) if (options[field] !== undefined) access[field] = options[field];

  for (const field of FILE_FIELDS) {
    const file = options[field];
    // Store only paths that exist: the user may have typed the secret instead of a path.
    if (file !== undefined && !isStream(file) && existsSync(file)) access[field] = path.resolve(file);
  }

  for (const field of ["http", "rpc"] as const) {
    const places = await Promise.all(
      listOf(options[field]).map((at) => resolveApiTarget({ [field]: at }, addressVariables())),
    );
    const urls = places.flatMap((place) =>
      place.ok && place.value !== undefined ? [place.value.address] : [],
    );
    if (urls.length > 0) access[field] = urls;
  }

  return access;
}

/** Standard input, or a pipe such as `<(vault read …)`: neither can be read a second time. */
function isStream(file: string): boolean {
  return file === "-" || /^\/(?:dev\/(?:fd\/|stdin$)|proc\/self\/)/.test(file);
}

function listOf(addresses: RepeatedApis["http"]): readonly (string | true)[] {
  return [addresses ?? []].flat();
}
