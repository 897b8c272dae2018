/**
 * A cluster's history: its last seven days, as `lanekeeper history` and the Timeline show them. A journal (`journal.ts`) has only
 * the latest entries, so a watcher also logs each one that is over. Whatever time they don't account for wasn't watched.
 */
import { msg, type Message } from "../base/message.ts";
import type { PoolEvent } from "../view/pool/event.ts";
import { conditionText } from "../view/report/background.ts";
import { durationText } from "../view/text/formatting.ts";
import {
  entryText,
  hasEndedByAcceptance,
  isOpen,
  type ClusterJournal,
  type JournalEntry,
} from "./journal.ts";

export const HISTORY_MS = 7 * 86_400_000;

/** A running watcher stores the time of its last reading every 15 s. */
const STOPPED_MS = 30_000;

export interface ClusterHistory {
  readonly fromMs: number;
  readonly toMs: number;
  /** Those that reach into this time, oldest first. */
  readonly entries: readonly JournalEntry[];
  readonly events: readonly PoolEvent[];
  /** Set if there may have been events before this time that aren't among them. */
  readonly eventsFromMs?: number | undefined;
}

export interface LoggedEntries {
  readonly values: readonly JournalEntry[];
  /** When the log begins; undefined if it hasn't. */
  readonly fromMs: number | undefined;
}

/** The same for an entry while it lasts and when it is over. */
export function entryKey(entry: JournalEntry): string {
  return JSON.stringify([entry.kind, entry.fromMs, "incident" in entry ? entry.incident : entryText(entry)]);
}

/** Of several versions of an entry, the last one counts. Oldest first. */
export function distinctEntries(entries: readonly JournalEntry[]): JournalEntry[] {
  const byKey = new Map(entries.map((entry) => [entryKey(entry), entry]));
  return [...byKey.values()].sort((a, b) => a.fromMs - b.fromMs);
}

/** The entries from `fromMs` until now. */
export function entriesSince(
  fromMs: number,
  nowMs: number,
  logged: LoggedEntries,
  journals: readonly ClusterJournal[],
): JournalEntry[] {
  const stopped = journals.filter(({ readAtMs = nowMs }) => nowMs - readAtMs > STOPPED_MS);
  const told = journals.flatMap((journal) =>
    stopped.includes(journal) ? journal.entries.map(unread) : journal.entries,
  );
  const all = distinctEntries([...logged.values, ...told]);

  const gaps = [
    { fromMs, toMs: logged.fromMs ?? nowMs },
    ...all.filter((entry) => entry.kind === "unwatched"),
    // Without a journal, nothing tells until when the log was written.
    ...(journals.length === 0 ? [{ fromMs, toMs: nowMs }] : []),
    ...stopped.map(({ readAtMs = fromMs }) => ({ fromMs: readAtMs, toMs: nowMs })),
  ];
  const others = all.filter(
    (entry) =>
      entry.kind !== "unwatched" &&
      (isOpen(entry) || (entry.kind === "incident" ? (entry.toMs ?? nowMs) : entry.fromMs) >= fromMs),
  );
  return [...unwatched(gaps, fromMs), ...others].sort((a, b) => a.fromMs - b.fromMs);
}

function unread(entry: JournalEntry): JournalEntry {
  return entry.kind === "incident" && isOpen(entry) ? { ...entry, state: "unread" } : entry;
}

/** Joins the gaps that overlap, and cuts off what lies before `sinceMs`. */
function unwatched(gaps: readonly { fromMs: number; toMs: number }[], sinceMs: number): JournalEntry[] {
  const joined: { kind: "unwatched"; fromMs: number; toMs: number }[] = [];
  for (const { fromMs, toMs } of gaps.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else if (toMs > sinceMs) joined.push({ kind: "unwatched", fromMs: Math.max(fromMs, sinceMs), toMs });
  }
  return joined;
}

/** The entry's line, and what only the history has room for: who has accepted it, or why nothing was read. */
export function historyText(entry: JournalEntry): Message {
  if (entry.kind !== "incident") return entryText(entry);

  const { label, cause, acceptance } = entry;
  if (cause !== undefined) return msg`${entryText(entry)}: ${cause}`;
  if (acceptance?.by === undefined || !hasEndedByAcceptance(entry)) return entryText(entry);

  const { by, condition, why } = acceptance;
  const deed = msg`${by} accepted ${conditionText(condition)}`;
  return why === undefined ? msg`${label} (${deed})` : msg`${label} (${deed}: ${why})`;
}

/** Such as "2 incidents in the last 12 h. Nobody watched for 20 min of that time." */
export function historySentence({ fromMs, toMs, entries }: ClusterHistory): Message {
  const span = durationText(toMs - fromMs);
  const gapMs = entries.reduce(
    (sum, each) => sum + (each.kind === "unwatched" ? each.toMs - each.fromMs : 0),
    0,
  );
  const { size } = new Set(entries.flatMap((each) => (each.kind === "incident" ? each.incident : [])));

  if (gapMs >= toMs - fromMs) return msg`Nobody watched in the last ${span}.`;
  if (size === 0)
    return gapMs === 0
      ? msg`No incident in the last ${span}.`
      : msg`Nobody watched for ${durationText(gapMs)} of the last ${span}. The other ${durationText(toMs - fromMs - gapMs)} had no incident.`;

  const count = msg`${size} ${size}{incident|incidents} in the last ${span}.`;
  if (gapMs === 0) return count;
  // Rounded, the gap would be all of the time.
  return durationText(gapMs) === span
    ? msg`${count} Only ${durationText(toMs - fromMs - gapMs)} of that time were watched.`
    : msg`${count} Nobody watched for ${durationText(gapMs)} of that time.`;
}
