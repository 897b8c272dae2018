/** Keeps what each pool's next reader should start with. `poolMemory.ts` says what that is. */
import type { PoolView } from "../../view/pool/poolView.ts";
import type { PoolMemory } from "../../view/requests/poolProtocol.ts";
import { memoryOf, memoryOfApi } from "../client/connection/poolMemory.ts";
import { givenId, type Session } from "../cluster/session.ts";
import type { Store } from "./store.ts";

const POOLS_MAX = 200;
/** Going through a pool takes time, so one of 10,000 members is looked at every ten seconds. */
const PAUSE_MS_PER_MEMBER = 1;

export class PoolMemories {
  private all: ReadonlyMap<string, PoolMemory>;
  private readonly looks = new WeakMap<Session, { readonly view: PoolView; readonly atMs: number }>();

  constructor(private readonly store: Store) {
    this.all = new Map(store.read("pools"));
  }

  get(poolId: string): PoolMemory | undefined {
    return this.all.get(poolId);
  }

  poolIds(): string[] {
    return [...this.all.keys()].map(givenId);
  }

  update(session: Session, nowMs: number): void {
    const { pool, view, role } = session;
    if (view === undefined || role === "followed" || pool.testCluster !== undefined) return;

    // An agent without a leader may give no member list. That must not erase what the last one has shown.
    if (view.count === 0 && this.all.has(pool.id)) return;

    const last = this.looks.get(session);
    if (last && (last.view === view || nowMs - last.atMs < view.count * PAUSE_MS_PER_MEMBER)) return;
    this.looks.set(session, { view, atMs: nowMs });

    const memory =
      pool.api === undefined
        ? memoryOf(view, pool.host, pool.confirmedCidrs)
        : memoryOfApi(view, pool.host, this.get(pool.id));
    if (memory === undefined || JSON.stringify(memory) === JSON.stringify(this.get(pool.id))) return;
    this.replace([[pool.id, memory], ...[...this.all].filter(([id]) => id !== pool.id)]);
  }

  /** Forgets the pool, and the pools that were observed along with it. */
  forget(poolId: string): void {
    this.replace([...this.all].filter(([id]) => givenId(id) !== poolId));
  }

  private replace(latestFirst: readonly (readonly [string, PoolMemory])[]): void {
    const kept = latestFirst.slice(0, POOLS_MAX);
    this.all = new Map(kept);
    this.store.write("pools", kept);
  }
}
