/** A pool that the user named, as the tests of sessions and trees need one. */
import type { KnownPool } from "../../extension/pools/pool.ts";
import { PoolSession } from "../../extension/pools/poolSession.ts";

export const KNOWN_POOL: KnownPool = {
  id: "lan/10.1.0.1:8301",
  name: "dc1 LAN",
  kind: "consul",
  poolType: "lan",
  host: "10.1.0.1",
  port: 8301,
  label: "",
  confirmedCidrs: [],
};

/** A session whose worker does nothing. */
export function idleSession(pool = KNOWN_POOL): PoolSession {
  const done = (): Promise<void> => Promise.resolve();
  return new PoolSession(pool, "guest", { send: () => undefined, end: done, kill: done });
}
