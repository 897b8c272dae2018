/** Gives each side of a runbook the token or auth key that is its own. `chooseSecret` tells whose an address is. */
import { isLoopback } from "../../../base/address.ts";
import { msg, t, type Message } from "../../../base/message.ts";
import { raftProductOf, SERF } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { ownSide } from "../../../io/files/confirmedAccess.ts";
import { resolveHost } from "../../../io/network/transport/addresses.ts";
import { loginInFile } from "../../../io/network/access/logins.ts";
import { apiOf, resolveApiTarget } from "../../../io/network/access/apiAccess.ts";
import { NO_VIA } from "../../../base/via.ts";
import { hasSecret } from "../../../observe/client/connection/secretOwners.ts";
import { ACCESS_OPTIONS, ownerOfSide } from "../../../remediate/runbook/readings/access.ts";
import { SIDES, type CaseMember, type RunbookCase } from "../../../remediate/runbook/state/case.ts";
import type { Access } from "../../../remediate/runbook/state/journal.ts";
import type {
  ApiAccess,
  AskFirst,
  AttachRequest,
  HttpLogin,
  SecretOwner,
} from "../../../view/requests/poolProtocol.ts";

type ApiOption = "http" | "rpc";

export const SECRET_FILES = {
  http: { a: "tokenFile", b: "tokenFileB" },
  rpc: { a: "authFile", b: "authFileB" },
} as const satisfies Record<ApiOption, Record<SideKey, keyof Access>>;

type SecretOptions = Pick<Access, "assign" | (typeof SECRET_FILES)[ApiOption][SideKey]> & {
  readonly via?: string | undefined;
};

/** The secret in the variables, and whose it is. */
interface Inherited {
  readonly login: HttpLogin;
  /** The address to which the product's own command line sends it. */
  readonly address?: string;
  readonly side?: SideKey | undefined;
}

/** `requests` have no secrets yet, but for a login in their URL. */
export async function withSideSecrets(
  runbookCase: RunbookCase,
  way: ApiOption,
  requests: readonly AttachRequest[],
  options: SecretOptions,
): Promise<Result<AttachRequest[], string>> {
  if (requests.length === 0) return ok([]);
  const inherited = await fromVariables(runbookCase, way, options);
  if (!inherited.ok) return inherited;

  const owners = new Map<SideKey, SecretOwner>();
  for (const side of SIDES) {
    const field = SECRET_FILES[way][side];
    const inFile = await loginInFile(options[field], way === "rpc" ? "auth" : undefined);
    if (!inFile.ok) return inFile;

    const usual = side === inherited.value.side ? inherited.value.login : {};
    const proxyLogin = usual.basicAuth && { basicAuth: usual.basicAuth };
    owners.set(side, {
      ...ownerOfSide(runbookCase, side),
      login: options[field] === undefined ? usual : { ...inFile.value, ...proxyLogin },
      ifMissing: msg`Add ${ACCESS_OPTIONS[field]} FILE. If both sides have the same secret, give that file twice.`,
    });
  }

  const askFirstAt = (address: string): AskFirst => {
    const assigned = assignedSide(address, options);
    const all = [...owners].map(([side, owner]) => ({ ...owner, isAssigned: side === assigned }));
    return {
      owners: { all, ifUnknown: howToAssign(runbookCase, address) },
      mayBeGateway: assigned !== undefined || address === inherited.value.address,
    };
  };
  const hasAny = owners.values().some(({ login }) => hasSecret(login));

  return ok(
    requests.map((request) => {
      const { poolId: address, testCluster } = request;
      const own =
        address === inherited.value.address && testCluster === undefined ? inherited.value.login : {};
      return withSecrets(request, own, hasAny ? askFirstAt(address) : undefined);
    }),
  );
}

function withSecrets(request: AttachRequest, own: HttpLogin, askFirst: AskFirst | undefined): AttachRequest {
  const { api } = request;
  if (api?.kind === "serfRpc")
    return {
      ...request,
      api: { ...api, ...(own.token && { authKey: own.token }), ...(askFirst && { askFirst }) },
    };
  if (api?.kind !== "consulHttp") return request;

  const { logins: _logins, ...bare } = api;
  return { ...request, api: { ...own, ...bare, ...(askFirst && { askFirst }) } };
}

/** A variable's secret belongs to the address in its variable. Without one, it belongs to the side that the plan read. */
async function fromVariables(
  runbookCase: RunbookCase,
  way: ApiOption,
  options: SecretOptions,
): Promise<Result<Inherited, string>> {
  const { addressVariable, ports } = raftProductOf(runbookCase.poolKind).api;
  const [variable, port] = way === "rpc" ? ["SERF_RPC_ADDR", SERF.rpcPort] : [addressVariable, ports.http];
  const named = process.env[variable] ?? "";
  const address = named || `127.0.0.1:${port}`;

  const resolved = await resolveApiTarget({ [way]: address }, { ...process.env, [variable]: address });
  if (!resolved.ok) return resolved;
  const target = resolved.value;
  if (target === undefined) return ok({ login: {} });
  const login = loginIn(target.api);

  const planned = named === "" ? ownSide(runbookCase) : undefined;
  if (planned !== undefined) return ok({ login, side: planned });

  // Behind a tunnel, 127.0.0.1 is another machine.
  const { host } = target.seed;
  if ((options.via ?? NO_VIA) !== NO_VIA && isLoopback(host)) return ok({ login: {} });

  const ips = await resolveHost(host);
  const atHost = runbookCase.members.filter(({ ip }) => ips.ok && ips.value.includes(ip));
  return ok({
    login,
    address: target.address,
    side: commonSide(atHost) ?? assignedSide(target.address, options),
  });
}

function loginIn(api: ApiAccess): HttpLogin {
  if (api.kind === "serfRpc") return { ...(api.authKey && { token: api.authKey }) };
  if (api.kind !== "consulHttp") return {};

  const { token, tokenFile, product, basicAuth } = api;
  return {
    ...(token && { token }),
    ...(tokenFile && { tokenFile }),
    ...(product && { product }),
    ...(basicAuth && { basicAuth }),
  };
}

function assignedSide(address: string, { assign = [] }: SecretOptions): SideKey | undefined {
  return SIDES.find((side) => assign.includes(`${address}=${side}`));
}

/** Undefined if there are no members, or they aren't all on one side. */
export function commonSide(members: readonly CaseMember[]): SideKey | undefined {
  return members.length === 0 ? undefined : SIDES.find((key) => members.every(({ side }) => side === key));
}

/** Finds the slips that would send a secret to the wrong side. `typed` has only this command's options. */
export function slipIn(
  { names }: RunbookCase,
  typed: Access,
  remembered: Access,
  requests: readonly AttachRequest[],
): string | undefined {
  const addresses = requests.flatMap(({ api, poolId }) => (api === undefined ? [] : poolId));
  const unused = typed.assign
    ?.map((word) => word.slice(0, -2))
    .find((address) => !addresses.includes(address));
  if (unused !== undefined)
    return t`--assign names ${unused}, which isn't an API of this runbook. It has: ${addresses.join(" ") || "none"}`;

  // `unmix plan` takes side B's file under the name that is side A's here.
  for (const { a, b } of Object.values(SECRET_FILES)) {
    const file = typed[a];
    if (file !== undefined && file === remembered[b] && file !== remembered[a] && typed[b] === undefined)
      return t`${ACCESS_OPTIONS[a]} is for ${names.a}, but that file is remembered for ${names.b}. Leave the option out. If both sides have the same secret, give the file with ${ACCESS_OPTIONS[b]} too`;
  }
  return undefined;
}

function howToAssign({ names }: RunbookCase, address: string): Message {
  const [a = "", b = ""] = SIDES.map((side) => quoteIfNeeded(`${address}=${side}`));
  return msg`Add \`--assign ${a}\` if it belongs to ${names.a}, or \`--assign ${b}\` if it belongs to ${names.b}.`;
}

/** Which option takes the secret of which side. */
export function sideSecretsHint({ names }: RunbookCase, way: ApiOption): Message {
  const [a, b] = SIDES.map((side) => ACCESS_OPTIONS[SECRET_FILES[way][side]]);
  return msg`add ${a ?? ""} for ${names.a}, and ${b ?? ""} for ${names.b}`;
}

/** The words of `--assign`, with each address as the runbook remembers it. */
export async function parseAssigned(words: readonly string[]): Promise<Result<string[], string>> {
  const assigned: string[] = [];
  for (const word of words) {
    const [, address, side] = /^(.+)=([ab])$/.exec(word) ?? [];
    if (address === undefined)
      return fail(t`--assign takes URL=a or URL=b; for Serf, HOST:PORT=a or HOST:PORT=b`);

    const target = await resolveApiTarget(apiOf(address) ?? { rpc: address }, addressVariables());
    if (!target.ok) return fail(t`--assign: ${target.error}`);
    assigned.push(`${target.value?.address ?? address}=${side ?? ""}`);
  }
  return ok(assigned);
}

/** Only the variables with addresses, so that no token file is read. */
export function addressVariables(): Readonly<Record<string, string | undefined>> {
  const { CONSUL_HTTP_ADDR, CONSUL_HTTP_SSL, NOMAD_ADDR, SERF_RPC_ADDR } = process.env;
  return { CONSUL_HTTP_ADDR, CONSUL_HTTP_SSL, NOMAD_ADDR, SERF_RPC_ADDR };
}
