/**
 * Reads and validates the pools in the setting `lanekeeper.pools`, which may be untrusted. No VS Code here.
 */
import * as v from "valibot";
import { POOL_KINDS } from "../../engine/base/products.ts";
import { parseCidr, type Plane } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { poolId, type KnownApi, type KnownPool } from "./pool.ts";
import { readSource, type SourceAddress } from "../observe/sources.ts";

const POOLS_MAX = 100;
const PLANES = ["lan", "wan"] as const satisfies readonly Plane[];
/** The environments that a pool can be declared to be in. */
export const ENVIRONMENTS = ["production", "staging", "development"] as const;

/** A function, because most windows have no entries, and activation need not build it for them. */
const declaredPool = () =>
  v.strictObject({
    name: v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(128)),
    kind: v.picklist(POOL_KINDS),
    plane: v.optional(v.picklist(PLANES), "lan"),
    seed: v.optional(v.string()),
    apiAddress: v.optional(v.string()),
    label: v.optional(v.pipe(v.string(), v.maxLength(255)), ""),
    cidrs: v.optional(
      v.pipe(
        v.array(
          v.pipe(
            v.string(),
            v.check((text) => parseCidr(text).ok, t`enter a range such as 10.1.0.0/16`),
          ),
        ),
        v.maxLength(64),
      ),
      [],
    ),
    environment: v.optional(v.picklist(ENVIRONMENTS)),
  });

export interface DeclaredPools {
  readonly pools: readonly KnownPool[];
  /** One sentence each: which entry, and what is wrong with it. */
  readonly problems: readonly string[];
}

/** Reads the setting. An invalid entry is left out and described in `problems`. */
export function declaredPools(setting: unknown): DeclaredPools {
  if (!Array.isArray(setting))
    return { pools: [], problems: [t`The setting lanekeeper.pools has to be a list of pools.`] };
  const pools: KnownPool[] = [];
  const problems: string[] = [];
  setting.slice(0, POOLS_MAX).forEach((entry: unknown, index) => {
    const read = v.safeParse(declaredPool(), entry);
    const pool = read.success ? poolOf(read.output) : problemOf(read.issues[0]);
    if (typeof pool === "string") problems.push(t`lanekeeper.pools, entry ${index + 1}: ${pool}.`);
    else pools.push(pool);
  });
  if (setting.length > POOLS_MAX)
    problems.push(t`lanekeeper.pools has ${setting.length} entries. Only the first ${POOLS_MAX} are read.`);
  return { pools, problems };
}

function poolOf(entry: v.InferOutput<ReturnType<typeof declaredPool>>): KnownPool | string {
  const { name, kind, plane, seed, apiAddress, label, cidrs, environment } = entry;
  if ((seed === undefined) === (apiAddress === undefined)) return t`set either "seed" or "apiAddress"`;
  const apiKind = kind === "serf" ? "serfRpc" : "consulHttp";
  const sourceKind = apiAddress === undefined ? "gossip" : apiKind;
  const source = readSource(sourceKind, apiAddress ?? seed ?? "", { kind, plane });
  if (!source.ok) return source.error;
  const { host, port } = source.value;
  const api = apiOf(source.value);
  const location = { plane, host, port, label, ...(api === undefined ? {} : { api }) };
  const more = environment === undefined ? {} : { environment };
  return { ...location, ...more, id: poolId(location), name, kind, confirmedCidrs: cidrs };
}

function apiOf({ kind, url = "" }: SourceAddress): KnownApi | undefined {
  if (kind === "consulHttp") return { kind, url };
  return kind === "serfRpc" ? { kind } : undefined;
}

function problemOf(issue: v.BaseIssue<unknown>): string {
  const path = issue.path?.map(({ key }) => String(key)).join(".") ?? "";
  return path === "" ? issue.message : `${path}: ${issue.message}`;
}
