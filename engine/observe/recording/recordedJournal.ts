/** The journal of a recording, for `readJournal`. */
import type { JournalEntry } from "../../incidents/journal.ts";
import { EMPTY_LOG, latestOf, type JournalLog, type LogSizes } from "../../incidents/past/journalLog.ts";
import type { LogNews } from "../../incidents/past/logNews.ts";
import { toJournalEvents, type JournalEvent } from "../../view/cluster/journalEvents.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { idsByName, stateOf, type PoolView } from "../../view/pool/poolView.ts";
import type { PoolEvent } from "../../view/pool/event.ts";

const SIZES: LogSizes = { entries: 10_000, events: 50_000 };

/** A pool of a recording that has no journal, as up to version 2. */
export interface RecordedPool {
  readonly first: PoolView;
  readonly last: PoolView;
  readonly events: readonly PoolEvent[];
}

export class RecordedJournal {
  private log: JournalLog | undefined;
  private entries: JournalEntry[] = [];
  private events: JournalEvent[] = [];

  add(news: LogNews): void {
    for (const entry of news.entries) this.entries.push(entry);
    for (const event of news.events) this.events.push(event);
    this.log = { ...(this.log ?? EMPTY_LOG), ...news, entries: this.entries, events: this.events };
    if (this.entries.length < 2 * SIZES.entries && this.events.length < 2 * SIZES.events) return;

    const latest = latestOf(this.log, SIZES);
    this.entries = [...latest.entries];
    this.events = [...latest.events];
    this.log = { ...this.log, ...latest };
  }

  /** The recording lasts from `fromMs` to `toMs`. */
  logOf(fromMs: number, toMs: number, pools: () => readonly RecordedPool[]): JournalLog {
    if (this.log !== undefined) return { ...this.log, fromMs: Math.max(fromMs, this.log.fromMs ?? 0) };

    const all = pools();
    const lans = all.flatMap(({ last }) => (last.info.plane === "lan" ? ownDatacenter(last) : []));
    const events = all.flatMap(({ first, last, events: own }) =>
      toJournalEvents(own, last, new Set(lans)).map((event) => ({
        ...event,
        was: stateOf(first.columns.state[idsByName(first).get(event.member) ?? -1]),
      })),
    );
    return { ...EMPTY_LOG, fromMs, readAtMs: toMs, events, datacenters: distinctDatacenters(lans) };
  }
}
