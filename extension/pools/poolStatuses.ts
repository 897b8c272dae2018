/**
 * The status of each attached pool, for all views that show it. Refreshed on updates and by a timer, because
 * a silent pool sends none.
 */
import * as vscode from "vscode";
import { areOnePool, byUrgency, isTest, poolStatus, type PoolStatus } from "../../engine/index.ts";
import { Refresh } from "../trees/tree.ts";
import { seedText } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";
import type { Sessions } from "./sessions.ts";

/** How often ages are renewed, ms. */
const LOOK_MS = 5_000;

export class PoolStatuses implements vscode.Disposable {
  private statuses: readonly PoolStatus[] = [];
  private readonly changes = new vscode.EventEmitter<void>();
  /** At most four times a second. */
  readonly onChange = this.changes.event;
  private timer: NodeJS.Timeout | undefined;
  private readonly subscriptions: vscode.Disposable;

  constructor(private readonly sessions: Sessions) {
    const refresh = new Refresh(() => this.renew());
    this.subscriptions = vscode.Disposable.from(
      refresh,
      this.changes,
      sessions.onUpdate(({ update }) => update.kind !== "events" && refresh.soon()),
      sessions.onListChange(() => this.renew()),
    );
  }

  /** The worst first. */
  list(): readonly PoolStatus[] {
    return this.statuses;
  }

  get(poolId: string): PoolStatus | undefined {
    return this.statuses.find(({ id }) => id === poolId);
  }

  dispose(): void {
    clearInterval(this.timer);
    this.subscriptions.dispose();
  }

  private renew(): void {
    const sessions = this.sessions.list();
    this.statuses = sessions.map((session) => statusOf(session, sessions)).sort(byUrgency);
    if (sessions.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => this.renew(), LOOK_MS);
    this.changes.fire();
  }
}

function statusOf(session: PoolSession, all: readonly PoolSession[]): PoolStatus {
  const { pool, view, problem, aheadMs, hasEnded } = session;
  const address = seedText(pool);
  const isNamesake = all.some((other) => other !== session && other.pool.name === pool.name);
  const title = {
    id: pool.id,
    name: isNamesake ? `${pool.name} (${address})` : pool.name,
    address,
    meant: session.meant,
    sameAs: all
      .filter((other) => other !== session && isSamePool(session, other))
      .map((other) => ({ id: other.pool.id, name: other.pool.name, address: seedText(other.pool) })),
    environment: pool.environment ?? ("unknown" as const),
  };
  return poolStatus(title, view, hasEnded || problem !== undefined, Date.now() + aheadMs);
}

/** Test clusters are skipped, because their pools are known. */
function isSamePool({ pool, view }: PoolSession, other: PoolSession): boolean {
  if (view === undefined || other.view === undefined || isTest(view) || isTest(other.view)) return false;
  return areOnePool({ name: pool.name, view }, { name: other.pool.name, view: other.view });
}
