/**
 * A reader's copy of a pool, kept current by updates. The extension, the page, its server and the metrics
 * each have one.
 */
import { groupBy } from "../../base/collections.ts";
import { applyDelta, follows, type ViewDelta } from "./delta.ts";
import { EventRing, type EventLog, type PoolEvent, type StateBefore } from "./event.ts";
import { idsWith, memberDatacenter, stateCode, type PoolView } from "./poolView.ts";
import { addVitals, type DatacenterRoundTrips, type Vitals, type VitalsSample } from "./vitals.ts";

export type PoolUpdate =
  | { readonly kind: "view"; readonly view: PoolView }
  | { readonly kind: "delta"; readonly delta: ViewDelta }
  /** `before`: see `EventUpdate`. A mirror adds it for the mirrors downstream. */
  | {
      readonly kind: "events";
      readonly events: readonly PoolEvent[];
      readonly before?: readonly StateBefore[];
    };

export class PoolMirror {
  /** Undefined before the first view. */
  view: PoolView | undefined;
  /** The most recent events since the first view. */
  events = new EventRing();
  /** The most recent samples of the vitals, one every few seconds. */
  vitals: readonly VitalsSample[] = [];
  private isViewAsked = false;
  private firstViewMs = Infinity;
  private isContinued = false;

  /** `askForView` is called once after each gap in the deltas. */
  constructor(private readonly askForView: () => void = () => undefined) {}

  /**
   * Applies an update and returns what to pass on: undefined for a delta that doesn't follow the view, and
   * for events from before the first view.
   */
  handle(update: PoolUpdate): PoolUpdate | undefined {
    if (update.kind === "events") {
      // A new reader reports all members of its first list as joined.
      const news = update.events.filter(({ atMs }) => !this.isContinued || atMs > this.firstViewMs);
      const { events, before } = this.events.add({ events: news, before: update.before ?? [] });
      return events.length === 0 ? undefined : { kind: "events", events, before };
    }

    if (update.kind === "view") {
      this.view = update.view;
      this.firstViewMs = Math.min(this.firstViewMs, update.view.atMs);
      this.isViewAsked = false;
      this.events.begin(update.view.atMs, update.view);
      this.sample(update.view, update.view.vitals);
      return update;
    }

    const { delta } = update;
    if (this.view !== undefined && follows(this.view, delta)) {
      this.view = applyDelta(this.view, delta);
      this.sample(this.view, delta.vitals);
      return update;
    }

    // An old delta is in the view already. A newer one shows a gap, and so will all others until the view comes.
    if (!this.isViewAsked && delta.revision > (this.view?.revision ?? -Infinity)) {
      this.isViewAsked = true;
      this.askForView();
    }
    return undefined;
  }

  /** Continues from the state of another mirror. */
  resume(view: PoolView, log: EventLog, vitals: readonly VitalsSample[]): void {
    this.view = view;
    this.isViewAsked = false;
    this.events = new EventRing(log);
    this.vitals = vitals;
  }

  /** Takes over the events and vitals of an earlier reader of the same pool. */
  continueFrom({ events, vitals }: PoolMirror): void {
    this.events = events;
    this.vitals = vitals;
    this.isContinued = true;
  }

  private sample(view: PoolView, vitals: Vitals | undefined): void {
    this.vitals = addVitals(this.vitals, view.atMs, vitals, () => roundTripsIn(view));
  }
}

function roundTripsIn(view: PoolView): DatacenterRoundTrips[] {
  const { state, rttMs } = view.columns;
  const measured = idsWith(view, state, stateCode("alive")).filter((id) => Number.isFinite(rttMs[id]));

  return [...groupBy(measured, (id) => memberDatacenter(view, id))].map(([datacenter, ids]) => {
    const sorted = Float32Array.from(ids, (id) => rttMs[id] ?? NaN).sort();
    return {
      datacenter,
      medianMs: sorted[Math.floor(ids.length / 2)] ?? NaN,
      slowestMs: sorted.at(-1) ?? NaN,
    };
  });
}
