/** A pool that the user named, as the tests of sessions and trees need one. */
import { makeReport } from "../../engine/judge/makeReport.ts";
import { poolStatus, type PoolTitle } from "../../engine/incidents/poolStatus.ts";
import { poolRow, type MainFacts } from "../../extension/trees/poolRows.ts";
import type { KnownPool } from "../../extension/pools/pool.ts";
import { PoolSession } from "../../extension/pools/poolSession.ts";
import type { TreeRow } from "../../extension/trees/treeRow.ts";
import { wholeOf } from "../engine/view/judged.ts";

export const KNOWN_POOL: KnownPool = {
  id: "lan/10.1.0.1:8301",
  name: "dc1 LAN",
  kind: "consul",
  plane: "lan",
  host: "10.1.0.1",
  port: 8301,
  label: "",
  confirmedCidrs: [],
};

/** What the tree gets for a cluster of these pools. */
export function factsOf(pools: Parameters<typeof wholeOf>, title: Partial<PoolTitle> = {}): MainFacts {
  const whole = wholeOf(...pools);
  const about = (view: typeof whole.own) => ({
    pool: { ...KNOWN_POOL, id: view.info.id },
    view,
    problem: undefined,
    status: undefined,
  });
  const status = poolStatus(
    { ...whole.own.info, address: "", ...title },
    whole,
    makeReport({ cluster: whole }),
  );
  return { ...about(whole.own), status, whole, parts: whole.pools.slice(1).map(({ view }) => about(view)) };
}

export function rowFor(facts: MainFacts): TreeRow {
  return poolRow(facts, makeReport({ cluster: facts.whole }));
}

/** A session whose worker does nothing. */
export function idleSession(pool = KNOWN_POOL): PoolSession {
  const done = (): Promise<void> => Promise.resolve();
  return new PoolSession(pool, "guest", { send: () => undefined, end: done, kill: done });
}
