/**
 * A local copy of a pool's view (its member table and state), events and traffic counters, kept current by updates from
 * the code that observes the pool. The extension, the dashboard, the dashboard's server and the metrics exporter each
 * have one.
 *
 * A whole view comes first, and then numbered deltas, each with the changes since the one before. If the mirror is at
 * revision 7 and gets delta 9, it drops the delta and asks for a whole view again. Mirrors can be chained: `handle`
 * returns the update to pass on to the next one.
 */
import { groupBy } from "../../base/collections.ts";
import { applyDelta, follows, type ViewDelta } from "./delta.ts";
import { EventRing, type EventLog, type PoolEvent, type StateBefore } from "./event.ts";
import { idsWith, memberDatacenter, stateCode, type PoolView } from "./poolView.ts";
import { addVitals, type DatacenterRoundTrips, type Vitals, type VitalsSample } from "./vitals.ts";

export type PoolUpdate =
  | { readonly kind: "view"; readonly view: PoolView }
  | { readonly kind: "delta"; readonly delta: ViewDelta }
  /**
   * `before` has the members' earlier states, as in `EventUpdate`. A mirror fills it in for the next mirror in the
   * chain.
   */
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
  /** The most recent samples of the traffic counters, one every few seconds. */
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
      // After `continueFrom`, the new observer reports every member of its first list as joined. Drop those events.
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

    // The delta doesn't fit. An old one is already in the view. A newer one means that we missed one, so ask for a
    // whole view, but only once: every further delta will miss too, until that view arrives.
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

  /** Takes over the events and counters of an earlier mirror of the same pool, so that the history survives a reconnect. */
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
