/** Sends a dashboard the other pools of its cluster, from the editor or from `lanekeeper dashboard`. */
import { NO_EVENTS } from "../../engine/view/pool/event.ts";
import type { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import type { RoundTripSample } from "../../engine/view/pool/roundTrips.ts";
import { itemsAfter } from "./changes.ts";
import { encodeView } from "../channel.ts";
import { PoolFeed } from "./poolFeed.ts";
import type { Push, RelatedPool } from "../protocol.ts";

type Past = Pick<PoolMirror, "events" | "roundTrips">;

interface Sent {
  readonly feed: PoolFeed;
  readonly view: PoolView;
  readonly samples: readonly RoundTripSample[];
  readonly atMs: number;
}

/**
 * The minimum time between two updates of a pool, ms, because the page joins all its members to its own again. Up to
 * 500 members, that is no longer than the time between two statuses, so the page keeps up with the side bar.
 */
function pauseMs({ count }: PoolView): number {
  return count / 2;
}

export class FederationFeed {
  private sent = new Map<string, Sent>();

  /** The next push, with what the page doesn't have yet; undefined if nothing is due. */
  next(
    views: readonly PoolView[],
    nowMs: number,
    pastOf?: (poolId: string) => Past | undefined,
  ): Push | undefined {
    const due = views.filter((view) => {
      const last = this.sent.get(view.info.id);
      return last === undefined || (last.view !== view && nowMs - last.atMs >= pauseMs(view));
    });
    if (due.length === 0 && views.length === this.sent.size) return undefined;

    const ids = views.map(({ info }) => info.id);
    this.sent = new Map([...this.sent].filter(([id]) => ids.includes(id)));
    const changed = due.map((view) => this.newsOf(view, pastOf?.(view.info.id), nowMs));
    return { kind: "federation", ids, changed };
  }

  private newsOf(view: PoolView, past: Past | undefined, atMs: number): RelatedPool {
    const { id } = view.info;
    const log = past?.events.log() ?? NO_EVENTS;
    const samples = past?.roundTrips ?? [];

    const last = this.sent.get(id);
    const changes = last?.feed.next(log, view);
    const newSamples = last && itemsAfter(last.samples, samples);
    if (last !== undefined && changes !== undefined && newSamples !== undefined) {
      this.sent.set(id, { feed: last.feed, view, samples, atMs });
      return { id, changes, samples: newSamples };
    }

    this.sent.set(id, { feed: new PoolFeed(view, log), view, samples, atMs });
    return { id, view: encodeView(view), log, samples };
  }
}
