/** Keeps a cluster's history in its folder. Events have a log of their own, so that a storm of them pushes out no incident. */
import path from "node:path";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { entriesSince, entryKey, HISTORY_MS, type ClusterHistory } from "../../incidents/history.ts";
import { isOpen, type JournalEntry } from "../../incidents/journal.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { RollingLog } from "../../io/files/rollingLog.ts";
import type { Store, StoredParts } from "../../observe/monitor/store.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import { warnOnce } from "./folderIndex.ts";

const MB = 1_000_000;
/** More than a journal has. */
const LAST_ENTRIES = 1_000;

export class HistoryFolder {
  private readonly folder: string;
  private readonly entries: RollingLog<JournalEntry>;
  private readonly events: RollingLog<PoolEvent>;
  /** The journals whose ended entries are in the log, and the keys of those entries. */
  private logged:
    | { readonly journals: StoredParts["stories"]; readonly keys: ReadonlySet<string> }
    | undefined;
  /** Why the latest write failed. */
  failure: string | undefined;

  constructor(
    clusterFolder: string,
    private readonly store: Pick<Store, "read">,
  ) {
    this.folder = path.join(clusterFolder, "history");
    this.entries = new RollingLog(this.folder, "incidents", { keptMs: HISTORY_MS, bytesMax: 8 * MB });
    this.events = new RollingLog(this.folder, "events", { keptMs: HISTORY_MS, bytesMax: 56 * MB });
  }

  /** Logs these events, and the entries of the stored journals that have ended. Entries that fail are tried again. */
  add(events: readonly PoolEvent[], nowMs: number): void {
    const journals = this.store.read("stories") ?? {};
    if (Object.values(journals).every(({ readAtMs }) => readAtMs === undefined)) return;
    try {
      if (events.length > 0 || this.logged === undefined) this.events.add(events, nowMs);
      if (journals !== this.logged?.journals) this.addEnded(journals, nowMs);
      this.failure = undefined;
    } catch (error) {
      this.failure = reasonOf(error);
    }
  }

  /** The last `spanMs`, with at most `eventsMax` events, the latest. */
  read(spanMs: number, clockMs: number, eventsMax: number): Result<ClusterHistory, string> {
    // A watcher's dates never go back, even if the system's time does.
    const readAt = Object.values(this.store.read("stories") ?? {}).map(({ readAtMs = 0 }) => readAtMs);
    const nowMs = Math.max(clockMs, ...readAt);
    const fromMs = nowMs - spanMs;
    try {
      const logged = this.entries.read(fromMs);
      const ofEvents = eventsMax > 0 ? this.events.read(fromMs, eventsMax) : undefined;
      const unreadable = logged.unreadable + (ofEvents?.unreadable ?? 0);
      if (unreadable > 0)
        warnOnce(
          t`${unreadable} ${unreadable}{line|lines} in ${this.folder} can't be read, so the history may have gaps. A crash or a newer Lanekeeper may be the cause.`,
        );

      const all = (ofEvents?.values ?? [])
        .filter(({ atMs }) => atMs >= fromMs)
        .sort((a, b) => a.atMs - b.atMs);
      const events = all.slice(-eventsMax);
      const keptFromMs = (events.length < all.length ? events[0]?.atMs : ofEvents?.fromMs) ?? fromMs;
      const isCut = keptFromMs > Math.max(fromMs, logged.fromMs ?? nowMs);
      const entries = entriesSince(fromMs, nowMs, logged, Object.values(this.store.read("stories") ?? {}));
      return ok({ fromMs, toMs: nowMs, entries, events, eventsFromMs: isCut ? keptFromMs : undefined });
    } catch (error) {
      return fail(t`cannot read ${this.folder}: ${reasonOf(error)}`);
    }
  }

  private addEnded(journals: StoredParts["stories"], nowMs: number): void {
    const known = this.logged?.keys ?? new Set(this.entries.read(0, LAST_ENTRIES).values.map(entryKey));
    const ended = Object.values(journals).flatMap(({ entries }) => entries.filter((each) => !isOpen(each)));
    const fresh = ended.filter((entry) => !known.has(entryKey(entry)));
    if (fresh.length > 0 || this.logged === undefined) this.entries.add(fresh, nowMs);
    this.logged = { journals, keys: new Set(ended.map(entryKey)) };
  }
}
