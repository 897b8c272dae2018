/** A cluster's journal as plain data. A watcher's folder, VS Code, a page and a recording all hold it in this form. */
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { EVENTS_SHOWN_MAX } from "../../view/pool/event.ts";
import { entryText, isOpen, type JournalEntry } from "../journal.ts";

/** How long a journal is kept. */
export const JOURNAL_MS = 7 * 86_400_000;

export interface TimeWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The part that only grows. */
export interface LoggedItems {
  /** Those that no longer change. */
  readonly entries: readonly JournalEntry[];
  readonly events: readonly JournalEvent[];
}

export interface StoredLog extends LoggedItems {
  /** The entries are complete from this time on. Undefined if the cluster was never read. */
  readonly fromMs?: number | undefined;
  /** Set if events before this time were dropped. */
  readonly eventsFromMs?: number | undefined;
}

export interface JournalLog extends StoredLog {
  /** The entries that aren't logged yet, such as an incident that goes on. */
  readonly open: readonly JournalEntry[];
  /** When the cluster was last read. */
  readonly readAtMs?: number | undefined;
  readonly datacenters: readonly string[];
}

export interface LogSizes {
  readonly entries: number;
  readonly events: number;
}

/** What a page gets. Each kind has its own limit, so that a storm of events evicts no incident. */
export const SHOWN_SIZES: LogSizes = { entries: 2_000, events: EVENTS_SHOWN_MAX };

export const EMPTY_LOG: JournalLog = { entries: [], events: [], open: [], datacenters: [] };

/** A running watcher stores the time of its last reading every 15 s. */
const STOPPED_MS = 30_000;

/** The same for an entry while it is open and when it is logged. */
export function entryKey(entry: JournalEntry): string {
  const { kind, fromMs } = entry;
  if (kind === "incident") return `${kind} ${fromMs} ${entry.isOutage} ${entry.incident}`;
  return JSON.stringify([kind, fromMs, entryText(entry), "incident" in entry && entry.incident]);
}

/** Each entry once, in its last version. Oldest first. */
export function entriesIn({ entries, open }: Pick<JournalLog, "entries" | "open">): JournalEntry[] {
  const byKey = new Map([...entries, ...open].map((entry) => [entryKey(entry), entry]));
  return [...byKey.values()].sort((a, b) => a.fromMs - b.fromMs);
}

/** The end of the log. It says from when on it is complete. */
export function latestOf(log: StoredLog, sizes: LogSizes): StoredLog {
  const lastDropped = log.entries.at(-sizes.entries - 1);
  const endMs = lastDropped && (("toMs" in lastDropped && lastDropped.toMs) || lastDropped.fromMs);
  return {
    entries: log.entries.slice(-sizes.entries),
    events: log.events.slice(-sizes.events),
    fromMs: endMs === undefined ? log.fromMs : Math.max(endMs, log.fromMs ?? 0),
    eventsFromMs: log.events.at(-sizes.events - 1)?.atMs ?? log.eventsFromMs,
  };
}

/** The present on the watcher's clock, which is ahead once the system's was set back. */
export function nowIn({ readAtMs = 0 }: JournalLog, systemMs: number): number {
  return Math.max(systemMs, readAtMs);
}

export function hasStopped({ readAtMs }: JournalLog, nowMs: number): boolean {
  return readAtMs !== undefined && nowMs - readAtMs > STOPPED_MS;
}

/** Once its watcher has stopped, nothing tells whether an incident goes on. */
export function asUnread<Entry extends JournalEntry>(entry: Entry): Entry {
  return isOpen(entry) ? { ...entry, state: "unread" } : entry;
}

/** The times up to `nowMs` in which the cluster wasn't read: before the journal begins, between watchers, and since the last. */
export function gapsIn(log: JournalLog, nowMs: number): TimeWindow[] {
  const { fromMs, readAtMs } = log;
  if (fromMs === undefined || readAtMs === undefined) return [{ fromMs: 0, toMs: nowMs }];

  const gaps = [
    { fromMs: 0, toMs: fromMs },
    ...[...log.entries, ...log.open].filter((entry) => entry.kind === "unwatched"),
    ...(hasStopped(log, nowMs) ? [{ fromMs: readAtMs, toMs: nowMs }] : []),
  ];
  const joined: { fromMs: number; toMs: number }[] = [];
  for (const gap of gaps.sort((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last !== undefined && gap.fromMs <= last.toMs) last.toMs = Math.max(last.toMs, gap.toMs);
    else joined.push({ fromMs: gap.fromMs, toMs: gap.toMs });
  }
  return joined;
}

/** `own`, completed by what another watcher has seen while this one didn't watch, and by the alerts that it has sent. */
export function withOtherLog(own: JournalLog, other: JournalLog, nowMs: number): JournalLog {
  if (other.fromMs === undefined || other.readAtMs === undefined) return own;

  const gaps = gapsIn(own, nowMs);
  const isInGap = (atMs: number): boolean => gaps.some((gap) => isWithin(atMs, gap));
  // The other watcher knows how an incident ended that this one has left open.
  const isTaken = (entry: JournalEntry): boolean =>
    entry.kind === "leader" ? isInGap(entry.fromMs) : entry.kind !== "unwatched";
  const shared = gapsIn(other, nowMs).flatMap((gap) => gaps.flatMap((each) => overlapOf(gap, each) ?? []));
  const isWatched = ({ kind }: JournalEntry): boolean => kind !== "unwatched";

  return {
    fromMs: Math.min(own.fromMs ?? Infinity, other.fromMs),
    readAtMs: Math.max(own.readAtMs ?? 0, other.readAtMs),
    eventsFromMs: other.eventsFromMs ?? own.eventsFromMs,
    datacenters: [...new Set([...own.datacenters, ...other.datacenters])],
    entries: [
      ...shared.map((gap) => ({ kind: "unwatched" as const, ...gap })),
      ...other.entries.filter(isTaken),
      ...other.open.filter(isTaken).map((entry) => (hasStopped(other, nowMs) ? asUnread(entry) : entry)),
      ...own.entries.filter(isWatched),
    ],
    open: own.open.filter(isWatched),
    events: [...other.events.filter(({ atMs }) => isInGap(atMs)), ...own.events],
  };
}

export function isWithin(atMs: number, { fromMs, toMs }: TimeWindow): boolean {
  return fromMs <= atMs && atMs <= toMs;
}

/** The time that both have; undefined if there is none. */
export function overlapOf(a: TimeWindow, b: TimeWindow): TimeWindow | undefined {
  const fromMs = Math.max(a.fromMs, b.fromMs);
  const toMs = Math.min(a.toMs, b.toMs);
  return fromMs < toMs ? { fromMs, toMs } : undefined;
}

/** Whether something that lasts until `toMs`, or still does, reaches into the window. */
export function reachesInto(
  { fromMs, toMs = Infinity }: { readonly fromMs: number; readonly toMs?: number | undefined },
  window: TimeWindow,
): boolean {
  return fromMs <= window.toMs && toMs >= window.fromMs;
}
