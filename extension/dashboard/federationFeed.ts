/** The other pools that a dashboard shows too: those of its cluster and its federation, or of its test cluster. */
import { federatedWith, type EventLog, type PoolView } from "../../engine/index.ts";
import { encodeView } from "../../webview/channel.ts";
import type { Push } from "../../webview/protocol.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Services } from "../services.ts";

/** Whole views are sent, so a large pool's is sent more rarely: after this time, ms. */
function pauseMs({ count }: PoolView): number {
  return Math.max(1_000, count / 2);
}

export class FederationFeed {
  private sent = new Map<string, { readonly view: PoolView; readonly atMs: number }>();

  private lastEvent: unknown;

  /** What the page lacks of these pools, and of the WAN pool's events; undefined if nothing. */
  next(views: readonly PoolView[], nowMs: number, wanLog?: EventLog): Push | undefined {
    const changed = views.filter((view) => {
      const last = this.sent.get(view.info.id);
      return last === undefined || (last.view !== view && nowMs - last.atMs >= pauseMs(view));
    });
    if (changed.length === 0 && views.length === this.sent.size) return undefined;
    const ids = views.map(({ info }) => info.id);
    this.sent = new Map([...this.sent].filter(([id]) => ids.includes(id)));
    for (const view of changed) this.sent.set(view.info.id, { view, atMs: nowMs });
    const isLogNew = wanLog !== undefined && wanLog.events.at(-1) !== this.lastEvent;
    this.lastEvent = wanLog?.events.at(-1);
    return { kind: "federation", ids, changed: changed.map(encodeView), ...(isLogNew && { wanLog }) };
  }
}

export function relatedPools({ sessions, statuses, clusters }: Services, id: string): PoolSession[] {
  const own = sessions.get(id)?.view;
  if (own === undefined) return [];
  const testCluster = clusters.ofPool(id);
  const others = sessions
    .list()
    .filter(({ pool }) => pool.id !== id && clusters.ofPool(pool.id) === testCluster);
  if (testCluster !== undefined) return others;
  const federated = federatedWith(
    own,
    others.flatMap(({ view }) => view ?? []),
  );
  const cluster = statuses.clusterOf(id);
  const parts = cluster?.main.pool.id === id ? cluster.others : [];
  return others.filter((other) => parts.includes(other) || federated.some((view) => view === other.view));
}
