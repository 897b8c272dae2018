/**
 * The APIs that variables such as `CONSUL_HTTP_ADDR` name. Their tokens and logins are read whenever a pool at exactly
 * that address is asked, and are never stored. No VS Code here.
 */
import type { AttachRequest, Result } from "../../engine/index.ts";
import { loadTools } from "../tools.ts";
import { seedText, type KnownPool } from "./pool.ts";

export interface NamedApi {
  readonly variable: string;
  readonly address: string;
  /** The error says what is wrong with the variables, or with a file that they name. */
  readonly request: Result<AttachRequest, string>;
}

export async function environmentApis(variables = process.env): Promise<NamedApi[]> {
  const { attachRequest, namedApis } = await loadTools();
  return Promise.all(
    namedApis(variables).map(async ({ origin, address, flags }) => ({
      variable: origin,
      address,
      request: await attachRequest(undefined, { ...flags, plane: "lan", cidr: [] }, variables),
    })),
  );
}

/** What the variables say about this pool's API; undefined unless they name its address. */
export async function environmentAccess(
  pool: KnownPool,
  variables = process.env,
): Promise<AttachRequest["api"]> {
  // Behind a tunnel, the same address means another machine.
  if (pool.api === undefined || pool.via !== undefined) return undefined;

  const requests = (await environmentApis(variables)).flatMap(({ request }) =>
    request.ok ? [request.value] : [],
  );
  return requests.find(({ api, poolId }) => api?.kind === pool.api?.kind && poolId === seedText(pool))?.api;
}

export function hasToken(api: AttachRequest["api"]): boolean {
  return api !== undefined && ("token" in api || "authKey" in api);
}
