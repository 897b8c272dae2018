/** Keeps a page's copy of one pool current: with one delta and the new events, however many there were meanwhile. */
import type { EventLog } from "../../engine/view/pool/event.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { deltaBetween, itemsAfter } from "./changes.ts";
import type { PoolChange } from "../protocol.ts";

export class PoolFeed {
  /** That of the page's copy, which skips the revisions in between. */
  private revision: number;

  /** The page has just been sent this view and this log. */
  constructor(
    private view: PoolView,
    private log: EventLog,
  ) {
    this.revision = view.revision;
  }

  /** Without a view, only the events. Undefined if the page needs the whole pool again. */
  next(log: EventLog, view = this.view): PoolChange[] | undefined {
    const isSameLog = this.log.events.length > 0 || log.fromMs === this.log.fromMs;
    const events = isSameLog ? itemsAfter(this.log.events, log.events) : undefined;
    if (events === undefined) return undefined;

    const changes: PoolChange[] = [];
    if (view !== this.view) {
      const delta = deltaBetween({ ...this.view, revision: this.revision }, view);
      if (delta === undefined) return undefined;
      changes.push({ kind: "delta", delta });
      this.revision = delta.revision;
    }
    if (events.length > 0) {
      const named = new Set(events.map(({ member }) => member));
      changes.push({ kind: "events", events, before: log.before.filter(([member]) => named.has(member)) });
    }

    this.view = view;
    this.log = log;
    return changes;
  }
}
