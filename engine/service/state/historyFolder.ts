/** Keeps a cluster's journal in its folder. Events have a log of their own, so that a storm of them pushes out no incident. */
import path from "node:path";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { datacentersOf, type JournalEntry } from "../../incidents/journal.ts";
import {
  JOURNAL_MS,
  latestOf,
  type JournalLog,
  type LoggedItems,
  type LogSizes,
  type StoredLog,
} from "../../incidents/past/journalLog.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { RollingLog } from "../../io/files/rollingLog.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import type { StoredParts } from "../../observe/monitor/store.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { warnOnce } from "./folderIndex.ts";
import { EVENT_PACKING } from "./packedEvents.ts";

const MB = 1_000_000;
const WHOLE: LogSizes = { entries: Infinity, events: Infinity };

export class HistoryFolder {
  private readonly folder: string;
  private readonly entries: RollingLog<JournalEntry>;
  private readonly events: RollingLog<JournalEvent>;
  private hasBegun = false;
  private unwritten: readonly JournalEntry[] = [];
  /** Why the latest write failed. */
  failure: string | undefined;

  constructor(clusterFolder: string) {
    this.folder = path.join(clusterFolder, "history");
    this.entries = new RollingLog(this.folder, "incidents", { keptMs: JOURNAL_MS, bytesMax: 8 * MB });
    this.events = new RollingLog(
      this.folder,
      "events",
      { keptMs: JOURNAL_MS, bytesMax: 56 * MB },
      EVENT_PACKING,
    );
  }

  /** Entries that can't be written are tried again. */
  add({ entries, events }: LoggedItems, nowMs: number): void {
    this.unwritten = [...this.unwritten, ...entries];
    try {
      if (events.length > 0 || !this.hasBegun) this.events.add(events, nowMs);
      if (this.unwritten.length > 0 || !this.hasBegun) this.entries.add(this.unwritten, nowMs);
      this.unwritten = [];
      this.hasBegun = true;
      this.failure = undefined;
    } catch (error) {
      this.failure = reasonOf(error);
    }
  }

  /** The latest entries and events. */
  read(sizes = WHOLE): Result<StoredLog, string> {
    try {
      const entries = this.entries.read(sizes.entries);
      const events = this.events.read(sizes.events);
      const unreadable = entries.unreadable + events.unreadable;
      if (unreadable > 0)
        warnOnce(
          t`${unreadable} ${unreadable}{line|lines} in ${this.folder} can't be read, so the journal may have gaps. A crash or a newer Lanekeeper may be the cause.`,
        );

      const { fromMs } = entries;
      const eventsFromMs = (events.fromMs ?? 0) > (fromMs ?? Infinity) ? events.fromMs : undefined;
      const log = { entries: entries.values, events: events.values, fromMs, eventsFromMs };
      return ok(sizes === WHOLE ? log : latestOf(log, sizes));
    } catch (error) {
      return fail(t`cannot read ${this.folder}: ${reasonOf(error)}`);
    }
  }
}

/** The journal that the watchers of a cluster have written into its folder. This writes nothing there. */
export function readWatchersLog(clusterFolder: string, sizes?: LogSizes): Result<JournalLog, string> {
  // A watcher logs an entry before it stores that the entry is final, so this order misses none.
  const store = new FolderStore<StoredParts>(clusterFolder, { mayWrite: () => false, warn: warnOnce });
  const journals = Object.values(store.read("stories") ?? {});
  const stored = new HistoryFolder(clusterFolder).read(sizes);
  if (!stored.ok) return stored;

  const readAt = journals.flatMap(({ readAtMs }) => readAtMs ?? []);
  return ok({
    ...stored.value,
    open: journals.flatMap(({ entries }) => entries),
    readAtMs: readAt.length === 0 ? undefined : Math.max(...readAt),
    datacenters: journals.flatMap(datacentersOf),
  });
}
