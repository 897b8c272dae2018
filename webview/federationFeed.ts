/** Sends a dashboard the other pools of its cluster, from the editor or from `lanekeeper dashboard`. */
import type { PoolMirror } from "../engine/view/poolMirror.ts";
import type { PoolView } from "../engine/view/view.ts";
import { encodeView } from "./channel.ts";
import type { Push } from "./protocol.ts";

/**
 * The minimum time between two updates of a pool, ms, because the whole view is sent. Up to 500 members, that is no
 * longer than the time between two statuses, so the page keeps up with the side bar.
 */
function pauseMs({ count }: PoolView): number {
  return count / 2;
}

export class FederationFeed {
  private sent = new Map<string, { readonly view: PoolView; readonly atMs: number }>();
  private readonly sentEnds = new Map<string, unknown>();

  /** The next push, with the views and events that the page doesn't have yet; undefined if nothing is due. */
  next(
    views: readonly PoolView[],
    nowMs: number,
    mirrorOf?: (poolId: string) => Pick<PoolMirror, "events" | "vitals"> | undefined,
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
      const log = mirrorOf?.(id)?.events.log();
      return log && this.isNew(`log:${id}`, log.events.at(-1) ?? log.fromMs) ? [[id, log] as const] : [];
    });
    const samples = changed.flatMap(({ info: { id } }) => {
      const vitals = mirrorOf?.(id)?.vitals ?? [];
      if (!this.isNew(`samples:${id}`, vitals.at(-1))) return [];
      return [[id, vitals.map(({ atMs, roundTrips }) => ({ atMs, roundTrips }))] as const];
    });
    return { kind: "federation", ids, changed: changed.map(encodeView), logs, samples };
  }

  /** Whether a list ends differently than when it was last sent. */
  private isNew(list: string, end: unknown): boolean {
    const isNew = this.sentEnds.get(list) !== end;
    this.sentEnds.set(list, end);
    return isNew;
  }
}
