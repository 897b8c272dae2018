/** Picks a command's pool: the one in its arguments, or else the one in a variable such as `CONSUL_HTTP_ADDR`. */
import { apiOf, hasApi, type RepeatedApis } from "../../io/network/apiAccess.ts";
import { warn } from "../terminal.ts";
import { withoutLogin } from "./accessArguments.ts";

const VARIABLES = [
  ["CONSUL_HTTP_ADDR", "http"],
  ["NOMAD_ADDR", "http"],
  ["SERF_RPC_ADDR", "rpc"],
] as const;

/** If nothing names a pool, adds a bare `--http` or `--rpc`, which reads the variables. */
export function withDefaultPool<Options extends RepeatedApis>(
  pools: readonly string[],
  options: Options,
): Options {
  const [first, second] = VARIABLES.filter(([name]) => process.env[name]);
  if (pools.length > 0 || hasApi(options) || first === undefined) return options;
  const [name, flag] = first;
  // No notice if both HTTP variables are set, because a bare `--http` then refuses to choose.
  if (second?.[1] !== flag) warn(`using ${name} (${withoutLogin(process.env[name] ?? "")})`);
  return { ...options, [flag]: true };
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
