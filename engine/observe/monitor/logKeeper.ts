/** Keeps the latest part of one cluster's log for its pages, and passes what is new to the storage. */
import { memoizeLast } from "../../base/collections.ts";
import { datacentersOf, isFinal, type ClusterJournal, type JournalEntry } from "../../incidents/journal.ts";
import { concludedEvents } from "../../incidents/past/concludedEvents.ts";
import {
  EMPTY_LOG,
  entryKey,
  latestOf,
  SHOWN_SIZES,
  type JournalLog,
  type LoggedItems,
  type StoredLog,
} from "../../incidents/past/journalLog.ts";
import { joinedItems } from "../../incidents/past/logNews.ts";
import { changesAtHome, sidesBehindCut } from "../../incidents/past/partings.ts";
import { swimlanesOf, type Swimlane } from "../../incidents/past/swimlanes.ts";
import { withTrueTimes } from "../../incidents/past/trueTimes.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { knownMergesIn, type Report } from "../../view/report/report.ts";
import type { SideState } from "../../view/separation/knownMerge.ts";
import { EventCollector, type PoolEvents } from "./eventCollector.ts";

/** Where logs outlast their process: a watcher's folder, or the state of a workspace. */
export interface LogStorage {
  /** The latest part of a cluster's log. */
  read(mainId: string): StoredLog | undefined;
  /** `latest` ends with `news`. It is called in each round, once the cluster has been read. */
  write(mainId: string, news: LoggedItems, latest: StoredLog, nowMs: number): void;
  forget?(mainId: string): void;
}

const NO_NEWS: LoggedItems = { entries: [], events: [] };

export class LogKeeper {
  private log: StoredLog = NO_NEWS;
  private news = NO_NEWS;
  private keys = new Set<string>();
  /** Saves making the key of each entry in each round. */
  private readonly logged = new WeakSet<JournalEntry>();
  private readonly collector = new EventCollector();
  /** The other sides of a merge as they were last read, by name. */
  private readonly sides = new Map<string, SideState>();
  private readonly lanesOf = memoizeLast(
    (events: readonly JournalEvent[], partings: readonly JournalEntry[]) =>
      swimlanesOf({ fromMs: 0, events: concludedEvents({ ...EMPTY_LOG, events, open: partings }) }, 0),
  );

  constructor(stored: StoredLog = NO_NEWS) {
    this.replace(stored);
  }

  /** The latest moment at which the log shows a watcher. Undefined if it hasn't begun. */
  get lastLoggedMs(): number | undefined {
    const { fromMs, entries, events } = this.log;
    if (fromMs === undefined) return undefined;
    const ends = entries.map((entry) => ("toMs" in entry ? entry.toMs : undefined) ?? entry.fromMs);
    return Math.max(fromMs, events.at(-1)?.atMs ?? 0, ...ends);
  }

  logWith(journal: ClusterJournal): JournalLog {
    const { entries, readAtMs } = journal;
    return {
      ...this.log,
      open: entries.filter((entry) => !this.isLogged(entry)),
      readAtMs,
      datacenters: datacentersOf(journal),
    };
  }

  lanesWith({ entries }: ClusterJournal): readonly Swimlane[] {
    const partings = entries.filter(({ kind }) => kind === "parted");
    return this.lanesOf(this.log.events, partings);
  }

  collect(pools: readonly PoolEvents[], report: Report): void {
    const nowMs = report.whole?.pools[0]?.nowMs;
    const atHome = sidesBehindCut(report).flatMap((side) => {
      const before = this.sides.get(side.name) ?? side;
      this.sides.set(side.name, side);
      return nowMs === undefined ? [] : changesAtHome(before, side, nowMs);
    });
    if (knownMergesIn(report).length === 0) this.sides.clear();
    this.add({ entries: [], events: [...this.collector.collect(pools, report.whole), ...atHome] });
  }

  /** Dates the journal's incidents by the events, and logs the entries that are final. */
  follow(journal: ClusterJournal): ClusterJournal {
    if (this.log.fromMs === undefined && journal.readAtMs !== undefined)
      this.log = { ...this.log, fromMs: journal.readAtMs };

    const entries = journal.entries.map((entry) =>
      entry.kind === "incident" && entry.members?.length && !this.isLogged(entry)
        ? withTrueTimes(entry, journal.entries, this.lanesWith(journal))
        : entry,
    );
    this.add({ entries: entries.filter((entry) => isFinal(entry) && !this.isLogged(entry)), events: [] });
    return { ...journal, entries };
  }

  /** Adds the log of an address that has turned out to be of this cluster. Both may have been read from one storage. */
  takeOver({ log, news }: LogKeeper): void {
    const fromMs = Math.min(this.log.fromMs ?? Infinity, log.fromMs ?? Infinity);
    const events = log.events.filter(({ atMs }) => atMs < (this.log.events[0]?.atMs ?? Infinity));
    const entries = log.entries.filter((entry) => !this.isLogged(entry));
    this.news = joinedItems(this.news, news);
    this.replace({
      ...joinedItems({ entries, events }, this.log),
      fromMs: fromMs === Infinity ? undefined : fromMs,
      eventsFromMs: log.eventsFromMs ?? this.log.eventsFromMs,
    });
  }

  save(storage: LogStorage | undefined, mainId: string, nowMs: number): void {
    if (this.log.fromMs === undefined) return;
    storage?.write(mainId, this.news, this.log, nowMs);
    this.news = NO_NEWS;
  }

  private isLogged(entry: JournalEntry): boolean {
    if (!this.logged.has(entry) && isFinal(entry) && this.keys.has(entryKey(entry))) this.logged.add(entry);
    return this.logged.has(entry);
  }

  private add(items: LoggedItems): void {
    if (items.entries.length + items.events.length === 0) return;
    for (const entry of items.entries) this.keys.add(entryKey(entry));
    this.news = joinedItems(this.news, items);
    this.log = { ...this.log, ...joinedItems(this.log, items) };

    const { entries, events } = this.log;
    if (entries.length > 1.25 * SHOWN_SIZES.entries || events.length > 1.25 * SHOWN_SIZES.events)
      this.replace(latestOf(this.log, SHOWN_SIZES));
  }

  private replace(log: StoredLog): void {
    this.log = log;
    this.keys = new Set(log.entries.map(entryKey));
    this.collector.continueFrom(log.events, log.eventsFromMs);
  }
}
