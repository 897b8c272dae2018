/**
 * A local copy of a pool's view (its member table and state), events and round-trip times, kept current by updates from
 * the code that observes the pool. The extension, the dashboard, the dashboard's server and the metrics exporter each
 * have one.
 *
 * A whole view comes first, and then numbered deltas, each with the changes since the one before. If the mirror is at
 * revision 7 and gets delta 9, it drops the delta and asks for a whole view again. Mirrors can be chained: `handle`
 * returns the update to pass on to the next one.
 */
import { applyDelta, follows, type ViewDelta } from "./delta.ts";
import { EventRing, type EventLog, type PoolEvent, type StateBefore } from "./event.ts";
import type { PoolView } from "./poolView.ts";
import { addSample, type RoundTripSample } from "./roundTrips.ts";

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
  /** The most recent samples, one every few seconds. */
  roundTrips: readonly RoundTripSample[] = [];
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
      this.roundTrips = addSample(this.roundTrips, update.view);
      return update;
    }

    const { delta } = update;
    if (this.view !== undefined && follows(this.view, delta)) {
      this.view = applyDelta(this.view, delta);
      this.roundTrips = addSample(this.roundTrips, this.view);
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
  resume(view: PoolView, log: EventLog, roundTrips: readonly RoundTripSample[]): void {
    this.view = view;
    this.isViewAsked = false;
    this.events = new EventRing(log);
    this.roundTrips = roundTrips;
  }

  /** Takes over the events and samples of an earlier mirror of the same pool, so that the history survives a reconnect. */
  continueFrom({ events, roundTrips }: PoolMirror): void {
    this.events = events;
    this.roundTrips = roundTrips;
    this.isContinued = true;
  }
}
