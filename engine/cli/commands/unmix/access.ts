/**
 * Which addresses a command may contact for a runbook: those that are typed now, and the remembered ones if
 * this user typed them earlier on this machine. So a folder from somebody else never decides where a token
 * goes.
 */
import path from "node:path";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { confirmAccess, isAccessConfirmed } from "../../../io/files/confirmedAccess.ts";
import { ownAddresses } from "../../../io/network/addresses.ts";
import { resolveApiTarget, type ApiFlags, type RepeatedApis } from "../../../io/network/apiAccess.ts";
import { attachRequest, NO_VIA } from "../../../io/network/attachRequest.ts";
import { hasAddress, isOnSideB, tunnelsOf, withoutLoopback } from "../../../remediate/runbook/access.ts";
import type { Access, Journal } from "../../../remediate/runbook/journal.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import { isAlertmanager } from "../../../view/ring.ts";
import { warn } from "../../terminal.ts";

export interface AccessOptions extends Omit<ApiFlags, "http" | "rpc">, RepeatedApis {
  readonly via?: string;
  readonly keyFile?: string;
  readonly tokenFileB?: string;
  readonly label?: string;
  readonly cidr?: readonly string[];
}

const FILE_FIELDS = [
  "keyFile",
  "tokenFile",
  "tokenFileB",
  "authFile",
  "caFile",
  "clientCertFile",
  "clientKeyFile",
] as const;
const TEXT_FIELDS = ["via", "label", "tlsServerName"] as const;

/** The remembered record if this user has confirmed it, else an empty one. */
export function confirmedAccess({ case: { id }, access }: Journal): Access {
  return access !== undefined && isAccessConfirmed(id, access) ? access : {};
}

/** The confirmed addresses that look like tunnels which the user made. */
export function confirmedTunnels(journal: Journal): string[] {
  return tunnelsOf(journal, confirmedAccess(journal), ownAddresses());
}

/**
 * What stays of the confirmed record when `via` is typed. Loopback is another machine on another way, so such
 * addresses don't stay: a token would go to whatever listens there.
 */
function keptAccess(journal: Journal, via: string | undefined): Access {
  const access = confirmedAccess(journal);
  return via === undefined || via === (access.via ?? NO_VIA) ? access : withoutLoopback(access);
}

/** One request for each address. A typed option replaces the remembered one of the same name. */
export async function poolRequests(
  journal: Journal,
  gossip: readonly string[],
  options: AccessOptions,
): Promise<Result<AttachRequest[], string>> {
  if (options.http !== undefined && options.rpc !== undefined)
    return fail("--http and --rpc are two ways to ask; give one of them");
  const remembered = keptAccess(journal, options.via);
  const { http, rpc, cidr = [], tokenFileB, ...rest } = { ...remembered, ...options };
  const { poolType, poolKind, members } = journal.case;
  const shared = {
    ...rest,
    cidr: cidr.length > 0 ? cidr : (remembered.cidr ?? []),
    poolType,
    ring: poolKind === "ring" && !isAlertmanager(members),
  };
  const tokenFor = (url: string | true) =>
    tokenFileB !== undefined && url !== true && isOnSideB(journal, url) ? { tokenFile: tokenFileB } : {};
  const results = await Promise.all([
    ...(gossip.length > 0 ? gossip : (remembered.gossip ?? [])).map((at) => attachRequest(at, shared)),
    ...listOf(http).map((at) => attachRequest(undefined, { ...shared, ...tokenFor(at), http: at })),
    ...listOf(rpc).map((at) => attachRequest(undefined, { ...shared, rpc: at })),
  ]);
  const failure = results.find((result) => !result.ok);
  return failure?.ok === false ? failure : ok(results.flatMap((result) => (result.ok ? [result.value] : [])));
}

/**
 * Adds the typed options to what this user has confirmed, confirms the result, and keeps it in the journal.
 */
export function rememberAccess(journal: Journal, typed: Access): Journal {
  const { via = NO_VIA, ...rest } = { ...keptAccess(journal, typed.via), ...typed };
  const access = via === NO_VIA ? rest : { via, ...rest };
  if (Object.keys(typed).length === 0 || !hasAddress(access)) return journal;
  const confirmed = confirmAccess(journal.case.id, access);
  if (!confirmed.ok) warn(t`note: these addresses must be given again next time: ${confirmed.error.message}`);
  return { ...journal, access };
}

/** The options without logins, and with absolute paths, so that they work from any folder. */
export async function typedAccess(gossip: readonly string[], options: AccessOptions): Promise<Access> {
  const access: { -readonly [Field in keyof Access]: Access[Field] } = {};
  const { cidr = [] } = options;
  if (gossip.length > 0) access.gossip = gossip;
  if (cidr.length > 0) access.cidr = cidr;
  for (const field of TEXT_FIELDS) if (options[field] !== undefined) access[field] = options[field];
  for (const field of FILE_FIELDS) {
    const file = options[field];
    if (file !== undefined && !isStream(file)) access[field] = path.resolve(file);
  }
  // Without the variables that name secrets, no file is read here.
  const { CONSUL_HTTP_ADDR, CONSUL_HTTP_SSL, NOMAD_ADDR, SERF_RPC_ADDR } = process.env;
  const environment = { CONSUL_HTTP_ADDR, CONSUL_HTTP_SSL, NOMAD_ADDR, SERF_RPC_ADDR };
  for (const field of ["http", "rpc"] as const) {
    const places = await Promise.all(
      listOf(options[field]).map((at) => resolveApiTarget({ [field]: at }, environment)),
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
