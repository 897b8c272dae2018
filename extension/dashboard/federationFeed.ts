/** The other pools that a dashboard shows too: those of its cluster. */
import type { EventLog, PoolView } from "../../engine/index.ts";
import { encodeView } from "../../webview/channel.ts";
import type { Push } from "../../webview/protocol.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Services } from "../services.ts";

/** The minimum time between two updates of a pool, ms. Longer for large pools, because the whole view is sent. */
function pauseMs({ count }: PoolView): number {
  return Math.max(1_000, count / 2);
}

export class FederationFeed {
  private sent = new Map<string, { readonly view: PoolView; readonly atMs: number }>();
  private readonly lastEvents = new Map<string, unknown>();

  /** The next push, with the views and events that the page doesn't have yet; undefined if nothing is due. */
  next(
    views: readonly PoolView[],
    nowMs: number,
    logOf?: (poolId: string) => EventLog | undefined,
  ): Push | undefined {
    const changed = views.filter((view) => {
      const last = this.sent.get(view.info.id);
      return last === undefined || (last.view !== view && nowMs - last.atMs >= pauseMs(view));
    });
    if (changed.length === 0 && views.length === this.sent.size) return undefined;
    const ids = views.map(({ info }) => info.id);
    this.sent = new Map([...this.sent].filter(([id]) => ids.includes(id)));
    for (const view of changed) this.sent.set(view.info.id, { view, atMs: nowMs });
    const logs = changed.flatMap(({ info: { id } }) => {
      const log = logOf?.(id);
      if (log === undefined || log.events.at(-1) === this.lastEvents.get(id)) return [];
      this.lastEvents.set(id, log.events.at(-1));
      return [[id, log] as const];
    });
    return { kind: "federation", ids, changed: changed.map(encodeView), logs };
  }
}

export function relatedPools({ statuses }: Services, id: string): PoolSession[] {
  const cluster = statuses.clusterOf(id);
  return cluster === undefined ? [] : [cluster.main, ...cluster.parts].filter(({ pool }) => pool.id !== id);
}
