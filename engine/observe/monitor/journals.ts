/** The journal of each cluster, by the id of its main pool: what follows its incidents and merges, and the log of its past. */
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import {
  continueJournal,
  incidentsIn,
  startJournal,
  type ClusterJournal,
  type JournalEntry,
} from "../../incidents/journal.ts";
import type { Lead } from "../../incidents/lead.ts";
import { withAcceptedMembers } from "../../incidents/past/acceptedMembers.ts";
import { EMPTY_LOG, type JournalLog } from "../../incidents/past/journalLog.ts";
import { withPartings } from "../../incidents/past/partings.ts";
import { startOf } from "../../incidents/past/trueTimes.ts";
import type { Tracking } from "../../incidents/track.ts";
import type { Report } from "../../view/report/report.ts";
import type { PoolEvents } from "./eventCollector.ts";
import { LogKeeper, type LogStorage } from "./logKeeper.ts";
import type { Store, StoredParts } from "./store.ts";

/** Without news, the time up to which a cluster was watched is stored this often. */
const STORE_MS = 15_000;

export class Journals {
  private readonly journals: Map<string, ClusterJournal>;
  /** The journals that this process has continued. */
  private readonly watched = new Set<string>();
  private stored = { atMs: -Infinity, news: "" };
  private unstored: StoredParts["stories"] | undefined;

  private readonly keepers = new Map<string, LogKeeper>();

  /** Without `storage`, a log ends with its process, except for its latest entries. */
  constructor(
    private readonly store: Store,
    private readonly storage?: LogStorage,
  ) {
    this.journals = new Map(Object.entries(store.read("stories") ?? {}));
  }

  /** When the trouble in the cluster's headline began, if that is known. */
  startOf(mainId: string, lead: Lead, nowMs: number): number | undefined {
    const journal = this.journals.get(mainId);
    return journal && startOf(lead, journal.entries, this.keeperOf(mainId).lanesWith(journal), nowMs);
  }

  /** The latest part of the log, as pages show it. */
  logOf(mainId: string): JournalLog {
    const journal = this.journals.get(mainId);
    return journal === undefined ? EMPTY_LOG : this.keeperOf(mainId).logWith(journal);
  }

  /** The open incidents, and those that have just ended. */
  incidentsOf(mainId: string): readonly Incident[] {
    const journal = this.journals.get(mainId);
    return journal === undefined ? [] : incidentsIn(journal);
  }

  /** When the cluster with these aliases was last read. */
  readAtMs(aliases: readonly string[]): number {
    return Math.max(...aliases.map((id) => this.journals.get(id)?.readAtMs ?? -Infinity));
  }

  isWatched(mainId: string): boolean {
    return this.watched.has(mainId);
  }

  /** `aliases` are the ids of all pools of one cluster. Its journal is with whichever was the main one last. */
  trackingOf(aliases: readonly string[]): Tracking {
    const journals = [...new Set(aliases)].flatMap((id) => this.journals.get(id) ?? []);
    return (journals.length === 1 && journals[0] ? journals[0] : startJournal("", journals)).tracking;
  }

  /**
   * Continues a cluster's journal with its new report. The journals of `partIds` become part of it, as when an API that was
   * observed first turns out to be of a guest's cluster. `prepare` adds what is known from elsewhere.
   */
  follow(
    mainId: string,
    partIds: readonly string[],
    report: Report,
    nowMs: number,
    prepare = (tracking: Tracking): Tracking => tracking,
  ): IncidentEvent[] {
    const own = this.journals.get(mainId);
    const ofParts = partIds.flatMap((id) => this.journals.get(id) ?? []);
    const keeper = this.keeperOf(mainId);
    for (const id of partIds.filter((each) => this.journals.has(each))) {
      keeper.takeOver(this.keeperOf(id));
      this.forget(id);
    }

    const goesOn = own !== undefined && this.watched.has(mainId) && ofParts.length === 0;
    const before = goesOn ? own : startJournal(mainId, [own ?? [], ofParts].flat());
    // If the time of the last reading is lost, only the log shows until when the cluster was watched.
    const readAtMs = before.readAtMs ?? keeper.lastLoggedMs;
    const prepared = { ...before, readAtMs, tracking: prepare(before.tracking) };
    const { journal, events } = continueJournal(prepared, report, nowMs);
    const { accepted = [] } = journal.tracking;
    const entries = withAcceptedMembers(
      withPartings(journal.entries, report, nowMs),
      accepted,
      report,
      nowMs,
    );
    this.journals.set(mainId, keeper.follow({ ...journal, entries }));
    this.watched.add(mainId);
    return events;
  }

  /** Takes the events that these pools have had since the last call. Call it before `follow`. */
  collect(mainId: string, pools: readonly PoolEvents[], report: Report): void {
    this.keeperOf(mainId).collect(pools, report);
  }

  /** Adds an entry that no report shows. */
  add(mainId: string, entry: JournalEntry): void {
    const journal = this.journals.get(mainId);
    if (journal !== undefined)
      this.journals.set(mainId, { ...journal, entries: [...journal.entries, entry] });
  }

  /** Stores the journals that are `isStored`, and drops those that aren't `observed` either. */
  save(observed: readonly string[], isStored: (mainId: string) => boolean, nowMs: number): void {
    for (const id of [...this.journals.keys()].filter((each) => !observed.includes(each))) {
      this.watched.delete(id);
      if (!isStored(id)) this.forget(id);
    }
    for (const [id, keeper] of this.keepers) keeper.save(isStored(id) ? this.storage : undefined, id, nowMs);

    const kept = [...this.journals]
      .filter(([id]) => isStored(id))
      .map(([id, { ended: _ended, ...journal }]) => [id, journal] as const);
    const news = JSON.stringify(
      kept.map(([id, { entries, tracking }]) => [id, entries, tracking.open, tracking.merges]),
    );
    this.unstored = Object.fromEntries(kept);
    if (news === this.stored.news && Math.abs(nowMs - this.stored.atMs) < STORE_MS) return;
    this.stored = { atMs: nowMs, news };
    this.flush();
  }

  /** Stores what the last `save` has put off. The next process then knows to the second how long it has missed. */
  flush(): void {
    if (this.unstored !== undefined) this.store.write("stories", this.unstored);
    this.unstored = undefined;
  }

  private keeperOf(mainId: string): LogKeeper {
    const keeper = this.keepers.get(mainId) ?? new LogKeeper(this.storage?.read(mainId));
    this.keepers.set(mainId, keeper);
    return keeper;
  }

  private forget(mainId: string): void {
    this.journals.delete(mainId);
    this.keepers.delete(mainId);
    this.storage?.forget?.(mainId);
  }
}
