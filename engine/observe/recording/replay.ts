/** Reads a recording from its start, as fast as the caller advances it. */
import type { PoolEvent } from "../../view/pool/event.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { findMember, memberName, type PoolView } from "../../view/pool/poolView.ts";
import type { LiveReadings } from "../../view/report/inputs.ts";
import { ClusterFold, readingsAt } from "./clusterFold.ts";
import { isOpening, MAIN_POOL, timeOf, type RecordingEntry } from "./updateSink.ts";

export class Replay {
  private readonly rest: Iterator<RecordingEntry>;
  private next: RecordingEntry | undefined;
  private readonly fold: ClusterFold;
  /** The time of the last entry that was read, ms since 1970. */
  atMs: number;

  /**
   * `rest` follows the first view and is read only as it is needed: a recording may be larger than memory.
   */
  constructor(first: PoolView, rest: Iterable<RecordingEntry>) {
    this.fold = new ClusterFold({ own: first, others: new Map() });
    this.atMs = first.atMs;
    this.rest = rest[Symbol.iterator]();
    this.next = this.following();
    while (this.next !== undefined && isOpening(this.next) && this.fold.facts === undefined)
      this.take(this.next);
  }

  /** Time of the next entry, ms since 1970; undefined at the end. */
  get nextMs(): number | undefined {
    return this.next === undefined ? undefined : timeOf(this.next);
  }

  /** Moves on to `atMs`, and returns the events on the way. */
  moveTo(atMs: number): PoolEvent[] {
    const events: PoolEvent[] = [];
    while (this.next !== undefined && (timeOf(this.next) ?? 0) <= atMs) events.push(...this.take(this.next));
    return events;
  }

  readings(nowMs = this.atMs): LiveReadings & { readonly cluster: WholeCluster } {
    return readingsAt(this.fold.moment(), nowMs);
  }

  /** The members of the whole cluster. */
  snapshot(): PoolView {
    return this.readings().cluster.view;
  }

  private take(entry: RecordingEntry): readonly PoolEvent[] {
    this.atMs = Math.max(this.atMs, timeOf(entry) ?? 0);
    this.fold.apply(entry);
    this.next = this.following();
    if (entry.kind !== "events") return [];
    const { pool = MAIN_POOL, events } = entry;
    return pool === MAIN_POOL ? events : this.newsIn(pool, events);
  }

  /** Of another pool's events, those about members that the main pool doesn't have. */
  private newsIn(pool: number, events: readonly PoolEvent[]): PoolEvent[] {
    const view = this.fold.moment().others.get(pool);
    if (view === undefined) return [];
    const { cluster } = this.readings();

    return events.flatMap((event) => {
      if (event.member === "") return event;
      const row = cluster.rowOf({ view, id: findMember(view, event.member) ?? -1 });
      if (row === undefined || row < cluster.own.count) return [];
      // A server's name in the WAN pool tells that pool's events from those of its LAN pool.
      return view.info.plane === "wan" ? event : { ...event, member: memberName(cluster.view, row) };
    });
  }

  /** The next entry that has a time; an empty list of events has none. */
  private following(): RecordingEntry | undefined {
    for (let step = this.rest.next(); step.done !== true; step = this.rest.next())
      if (timeOf(step.value) !== undefined) return step.value;
    return undefined;
  }
}
