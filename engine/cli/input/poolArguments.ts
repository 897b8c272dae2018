/** Picks a command's pool: the one in its arguments, else in a variable such as `CONSUL_HTTP_ADDR`, else the local agent. */
import { CONSUL } from "../../base/products.ts";
import { apiOf, hasApi, type ApiFlags, type RepeatedApis } from "../../io/network/access/apiAccess.ts";
import { localApis, namedApis } from "../../io/network/access/usualApis.ts";
import { withoutLogin } from "../../protocol/products/apiUrl.ts";
import { warn } from "../../io/log.ts";

/** An API that the products' own commands would ask. */
export interface UsualApi {
  /** Such as `CONSUL_HTTP_ADDR (https://consul:8501)`. */
  readonly name: string;
  readonly flags: Pick<ApiFlags, "http" | "rpc" | "isUnpaired">;
}

type PoolFlags = RepeatedApis & { readonly via?: string | undefined; readonly ring?: boolean };

/** None if the command names a pool. Two if there is both a Consul and a Nomad. */
export async function usualApis(pools: readonly string[], options: PoolFlags): Promise<UsualApi[]> {
  if (pools.length > 0 || hasApi(options)) return [];

  const named = namedApis().map(({ origin, address, flags }) => ({ name: `${origin} (${address})`, flags }));
  if (named.length > 0 || options.via !== undefined || options.ring === true) return named;

  const local = await localApis();
  return local.map(({ origin, address, flags }) => ({ name: `the local ${origin} (${address})`, flags }));
}

/** If nothing names a pool, adds the usual API. It never chooses between two. */
export async function withDefaultPool<Given extends PoolFlags>(
  pools: readonly string[],
  options: Given,
): Promise<Given> {
  const [api, another] = await usualApis(pools, options);
  if (api === undefined) return options;
  if (another === undefined) {
    warn(`using ${api.name}`);
    return { ...options, ...api.flags };
  }

  // With both variables set, a bare `--http` is refused with the two ways to choose.
  if (process.env[CONSUL.api.addressVariable]) return { ...options, http: true };
  warn(`both ${api.name} and ${another.name} answer`);
  return options;
}

/** Moves the URLs in `--from` to `--http` and `--rpc`, which is how a runbook remembers them. */
export function withApiFlags<Options extends RepeatedApis>(
  from: readonly string[],
  options: Options,
): Omit<Options, "from" | keyof RepeatedApis> & RepeatedApis & { readonly from: string[] } {
  const apis: RepeatedApis = {};
  for (const flag of ["http", "rpc"] as const) {
    const urls = from.flatMap((pool) => apiOf(pool)?.[flag] ?? []);
    if (urls.length > 0) apis[flag] = [options[flag] ?? [], urls].flat();
  }
  return { ...options, ...apis, from: from.filter((pool) => apiOf(pool) === undefined) };
}

/** For a command that needs gossip: the error message if one of `pools` is an API, otherwise undefined. */
export function refusalOfApi(pools: readonly string[]): string | undefined {
  const url = pools.find((pool) => apiOf(pool) !== undefined);
  return (
    url &&
    `this needs a member's gossip address, not an API. \`lanekeeper observe ${withoutLogin(url)} --once\` lists them`
  );
}
