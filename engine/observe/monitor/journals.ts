/** The story of each cluster: its incidents and merges, by the id of its main pool. */
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import {
  continueStory,
  incidentsIn,
  startStory,
  type Story,
  type StoryEntry,
} from "../../incidents/journal.ts";
import type { Tracking } from "../../incidents/track.ts";
import type { Report } from "../../view/report/report.ts";
import type { Store, StoredParts } from "./store.ts";

/** Without news, the time up to which a cluster was watched is stored this often. */
const STORE_MS = 15_000;

export class Stories {
  private readonly stories: Map<string, Story>;
  /** The stories that this process has continued. */
  private readonly watched = new Set<string>();
  private stored = { atMs: -Infinity, news: "" };
  private unstored: StoredParts["stories"] | undefined;

  constructor(private readonly store: Store) {
    this.stories = new Map(Object.entries(store.read("stories") ?? {}));
  }

  entriesOf(mainId: string): readonly StoryEntry[] {
    return this.stories.get(mainId)?.entries ?? [];
  }

  /** The open incidents, and those that have just ended. */
  incidentsOf(mainId: string): readonly Incident[] {
    const story = this.stories.get(mainId);
    return story === undefined ? [] : incidentsIn(story);
  }

  /** When the cluster with these ways was last read. */
  readAtMs(ways: readonly string[]): number {
    return Math.max(...ways.map((id) => this.stories.get(id)?.readAtMs ?? -Infinity));
  }

  isWatched(mainId: string): boolean {
    return this.watched.has(mainId);
  }

  /** `ways` are the ids of all ways into one cluster. Its story is with whichever was the main one last. */
  trackingOf(ways: readonly string[]): Tracking {
    const stories = [...new Set(ways)].flatMap((id) => this.stories.get(id) ?? []);
    return (stories.length === 1 && stories[0] ? stories[0] : startStory("", stories)).tracking;
  }

  /**
   * Continues a cluster's story with its new report. The stories of `partIds` become part of it, as when an API that was
   * observed first turns out to be of a guest's cluster. `prepare` adds what is known from elsewhere.
   */
  follow(
    mainId: string,
    partIds: readonly string[],
    report: Report,
    nowMs: number,
    prepare = (tracking: Tracking): Tracking => tracking,
  ): IncidentEvent[] {
    const own = this.stories.get(mainId);
    const ofParts = partIds.flatMap((id) => this.stories.get(id) ?? []);
    for (const id of partIds) this.stories.delete(id);

    const goesOn = own !== undefined && this.watched.has(mainId) && ofParts.length === 0;
    const before = goesOn ? own : startStory(mainId, [own ?? [], ofParts].flat());
    const prepared = { ...before, tracking: prepare(before.tracking) };
    const { story, events } = continueStory(prepared, report, nowMs);
    this.stories.set(mainId, story);
    this.watched.add(mainId);
    return events;
  }

  /** Stores the stories that are `isKept`, and drops those that aren't `observed` either. */
  keep(observed: readonly string[], isKept: (mainId: string) => boolean, nowMs: number): void {
    for (const id of [...this.stories.keys()].filter((each) => !observed.includes(each))) {
      this.watched.delete(id);
      if (!isKept(id)) this.stories.delete(id);
    }

    const kept = [...this.stories]
      .filter(([id]) => isKept(id))
      .map(([id, { ended: _ended, ...story }]) => [id, story] as const);
    const news = JSON.stringify(
      kept.map(([id, { entries, tracking }]) => [id, entries, tracking.open, tracking.merges]),
    );
    this.unstored = Object.fromEntries(kept);
    if (news === this.stored.news && nowMs - this.stored.atMs < STORE_MS) return;
    this.stored = { atMs: nowMs, news };
    this.flush();
  }

  /** Stores what the last `keep` has put off. The next process then knows to the second how long it has missed. */
  flush(): void {
    if (this.unstored !== undefined) this.store.write("stories", this.unstored);
    this.unstored = undefined;
  }
}
