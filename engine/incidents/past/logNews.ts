/** Keeps a copy of a journal current, such as a page's or a recording's, by sending only what is new. */
import type { JournalLog, LoggedItems } from "./journalLog.ts";

/** The items to append, and the other fields that have changed. */
export type LogNews = LoggedItems & Partial<JournalLog>;

/** Without other news, the time of the last reading is sent this often. */
const READING_MS = 5_000;

/** Undefined if there is none. Items that `log` has dropped before they were sent are missing. */
export function newsSince(sent: JournalLog, log: JournalLog): LogNews | undefined {
  const isChanged = (field: "open" | "datacenters"): boolean =>
    JSON.stringify(sent[field]) !== JSON.stringify(log[field]);
  const entries = itemsAfter(sent.entries, log.entries);
  const events = itemsAfter(sent.events, log.events);
  const changed = {
    ...(isChanged("open") && { open: log.open }),
    ...(isChanged("datacenters") && { datacenters: log.datacenters }),
  };
  const isDue = Math.abs((log.readAtMs ?? 0) - (sent.readAtMs ?? 0)) >= READING_MS;
  return isDue || entries.length + events.length + Object.keys(changed).length > 0
    ? { entries, events, ...changed, readAtMs: log.readAtMs }
    : undefined;
}

/** Whether `log` is `sent` with news at its end. It isn't once its beginning was dropped. */
export function continues(sent: JournalLog, log: JournalLog): boolean {
  const keepsFirst = (field: keyof LoggedItems): boolean =>
    sent[field].length === 0 || sent[field][0] === log[field][0];
  return sent.fromMs === log.fromMs && keepsFirst("entries") && keepsFirst("events");
}

export function withNews(log: JournalLog, news: LogNews): JournalLog {
  return { ...log, ...news, ...joinedItems(log, news) };
}

/** A list without news stays the same object. */
export function joinedItems(earlier: LoggedItems, later: LoggedItems): LoggedItems {
  const both = <Item>(a: readonly Item[], b: readonly Item[]) => (b.length === 0 ? a : [...a, ...b]);
  return { entries: both(earlier.entries, later.entries), events: both(earlier.events, later.events) };
}

function itemsAfter<Item>(sent: readonly Item[], all: readonly Item[]): readonly Item[] {
  const last = sent.at(-1);
  return last === undefined ? all : all.slice(all.lastIndexOf(last) + 1);
}
