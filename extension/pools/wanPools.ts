/**
 * Observes along with each Consul LAN pool the WAN pool that its servers advertise, with the same key and within
 * the same IP ranges. It is listed once it has answered. No VS Code here.
 */
import {
  areLinked,
  roleOf,
  waitsForUser,
  wanAddressesOf,
  wanSeeds,
  type PoolProblem,
  type PoolView,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { isNamed, wanPoolOf, type KnownPool } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";
import type { Sessions } from "./sessions.ts";

/** After each server was tried once, one is tried this often. */
const RETRY_MS = 60_000;

interface Search {
  tries: number;
  /** Infinity while a server is being asked, and once only the user can help. */
  dueAtMs: number;
  wan?: PoolSession | undefined;
  problem?: Pick<PoolProblem, "message" | "advice"> | undefined;
}

export class WanPools {
  /** By LAN pool. */
  private readonly searches = new Map<PoolSession, Search>();

  constructor(
    private readonly sessions: Pick<Sessions, "list" | "observeUnlisted" | "adopt">,
    private readonly clock: () => number,
  ) {}

  /** Starts the WAN pools that are missing, and ends those that are no longer needed. */
  renew(): void {
    const all = this.sessions.list();
    for (const [lan, { wan }] of this.searches) {
      const isBetter = ({ pool }: PoolSession): boolean =>
        isNamed(pool) || (pool.api === undefined && lan.pool.api !== undefined);
      const isReplaced = wan !== undefined && this.observedWan(lan).some(isBetter);
      if (all.includes(lan) && !isReplaced) continue;
      this.searches.delete(lan);
      void wan?.worker.end();
    }
    for (const lan of all) {
      if (lan.role === "followed" || lan.view?.info.poolType !== "lan" || lan.hasEnded) continue;
      const search = this.searches.get(lan) ?? { tries: 0, dueAtMs: 0 };
      this.searches.set(lan, search);
      if (this.clock() < search.dueAtMs || this.observedWan(lan).length > 0) continue;
      const seeds = seedsOf(lan.pool, lan.view);
      const seed = seeds[search.tries % seeds.length];
      if (seed !== undefined) void this.ask(lan, wanPoolOf(lan.pool, seed), search, seeds.length);
    }
  }

  /** Why the WAN pool isn't read; undefined if it is, or is about to be, or if there is none. */
  noteOn(lan: PoolSession): string | undefined {
    const search = this.searches.get(lan);
    if (search === undefined || lan.view === undefined || this.observedWan(lan).length > 0) return undefined;
    const { problem } = search;
    if (problem !== undefined) return t`The WAN pool isn't read: ${problem.message} ${problem.advice}`;
    if (wanAddressesOf(lan.view).length === 0 || seedsOf(lan.pool, lan.view).length > 0) return undefined;
    return lan.pool.api === undefined
      ? t`The WAN pool isn't read, because no server is in the IP ranges that you allowed.`
      : t`The WAN pool isn't read, because only a server's API lists it.`;
  }

  /** An API shows no suspicions, so it doesn't replace a guest. */
  private observedWan({ pool, view }: PoolSession): PoolSession[] {
    return this.sessions
      .list()
      .filter((wan) => wan.role !== "followed" && !wan.hasEnded)
      .filter((wan) => wan.pool.api === undefined || pool.api !== undefined)
      .filter((wan) => wan.view !== undefined && view !== undefined && areLinked(wan.view, view));
  }

  private async ask(lan: PoolSession, pool: KnownPool, search: Search, servers: number): Promise<void> {
    Object.assign(search, { tries: search.tries + 1, dueAtMs: Infinity });
    const retryLater = (): number => this.clock() + (search.tries < servers ? 0 : RETRY_MS);
    const wan = await this.sessions.observeUnlisted(pool, lan.pool.id).catch(() => undefined);
    search.wan = wan;
    await wan?.settled();
    const isWanted = this.searches.get(lan) === search && this.observedWan(lan).length === 0;
    if (isWanted && wan?.view !== undefined && lan.view !== undefined && areLinked(wan.view, lan.view)) {
      search.problem = undefined;
      wan.onUpdate(({ kind }) => kind === "ended" && (search.dueAtMs = retryLater()));
      this.sessions.adopt(wan);
      // The listeners that it has now have missed its first view.
      return wan.worker.send({ kind: "snapshot" });
    }
    const stranger = { message: t`Another pool answered on its port.`, advice: "" };
    search.problem = wan?.problem ?? (isWanted && wan?.view !== undefined ? stranger : undefined);
    search.dueAtMs = wan?.problem !== undefined && waitsForUser(wan.problem) ? Infinity : retryLater();
    search.wan = undefined;
    await wan?.worker.end();
  }
}

function seedsOf(pool: KnownPool, view: PoolView): Pick<KnownPool, "host" | "port">[] {
  if (pool.api === undefined)
    return wanSeeds(view, pool.host, pool.confirmedCidrs).map(({ ip, port }) => ({ host: ip, port }));
  const isServer = roleOf(view, view.reporters[0]?.member ?? -1) === "server";
  return isServer && wanAddressesOf(view).length > 0 ? [pool] : [];
}
