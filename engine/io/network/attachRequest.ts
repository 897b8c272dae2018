/** Turns the options for a live pool into a request to attach to it. */
import { parseHostPort } from "../../base/address.ts";
import { gossipPortOf } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { READ_INTERVAL_MS_DEFAULT } from "../../observe/client/budget.ts";
import { splitMember } from "../../observe/client/tunnels.ts";
import { parseVia } from "../../base/via.ts";
import { kubeTarget } from "../kubernetes/kubeFlags.ts";
import { readKeyFile } from "../files/secretFiles.ts";
import type { PoolType, PoolInfo } from "../../view/view.ts";
import type { AttachRequest } from "../../view/poolProtocol.ts";
import { apiOf, hasApi, resolveApiTarget, type ApiFlags, type Environment } from "./apiAccess.ts";

/** The value of `--via` that clears the tunnel saved in a runbook. */
export const NO_VIA = "none";

export const NAME_A_POOL =
  "give the gossip address of one member (HOST:8301), the URL of an API (http://127.0.0.1:8500), or rpc://HOST:PORT; or set CONSUL_HTTP_ADDR or NOMAD_ADDR";

export interface PoolAccess extends ApiFlags {
  readonly via?: string | undefined;
  readonly keyFile?: string;
  readonly label?: string;
  readonly poolType: PoolType;
  /** The pool belongs to Loki, Tempo or Mimir. */
  readonly ring?: boolean;
  readonly cidr: readonly string[];
  readonly askServers?: boolean;
  readonly environment?: PoolInfo["environment"];
}

/** `address` is HOST:PORT, a URL or `rpc://`; undefined if an option names the pool. Errors suggest a correction. */
export async function attachRequest(
  address: string | undefined,
  options: PoolAccess,
  environment: Environment = process.env,
): Promise<Result<AttachRequest, string>> {
  const request = await directRequest(address, options, environment);
  if (!request.ok || options.via === undefined || options.via === NO_VIA) return request;
  if (request.value.poolId.startsWith("unix:"))
    return fail("--via reaches TCP ports only, not a unix socket");
  const via = parseVia(options.via);
  return via.ok ? ok({ ...request.value, via: via.value }) : fail(`--via: ${via.error}`);
}

async function directRequest(
  address: string | undefined,
  options: PoolAccess,
  environment: Environment,
): Promise<Result<AttachRequest, string>> {
  if (address !== undefined && hasApi(options))
    return fail("give an address, or --http, --rpc or --kube: one pool at a time");
  const { kube } = options;
  const flags = { ...options, ...apiOf(address) };
  const api = await (kube === undefined ? resolveApiTarget(flags, environment) : kubeTarget(kube, options));
  if (!api.ok) return api;
  if (api.value === undefined) return gossipRequest(address, options);
  const { address: poolId, ...access } = api.value;
  return ok({ ...sharedRequest(poolId, options), ...access });
}

async function gossipRequest(
  address: string | undefined,
  options: PoolAccess,
): Promise<Result<AttachRequest, string>> {
  if (address === undefined) return fail(NAME_A_POOL);
  const { member, place } = splitMember(address);
  const usualPort = gossipPortOf(options.ring === true ? "ring" : "consul", options.poolType);
  const seed = parseHostPort(place, usualPort);
  if (!seed.ok) return seed;
  const keys = options.keyFile === undefined ? ok([]) : await readKeyFile(options.keyFile);
  if (!keys.ok) return keys;
  const named = member === undefined ? {} : { seedMember: member };
  return ok({
    ...sharedRequest(address, options),
    ...named,
    seed: seed.value,
    keys: keys.value.map((key) => key.reveal()),
  });
}

function sharedRequest(address: string, options: PoolAccess): Omit<AttachRequest, "seed"> {
  return {
    poolId: address,
    poolName: address,
    kind: options.ring === true ? "ring" : "serf",
    poolType: options.poolType,
    environment: options.environment ?? "unknown",
    label: options.label ?? "",
    keys: [],
    confirmedCidrs: options.cidr,
    asksServers: options.askServers,
    updatesPerSecondMax: 4,
    intervalMs: READ_INTERVAL_MS_DEFAULT,
  };
}
