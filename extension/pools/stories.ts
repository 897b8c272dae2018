/** The story of each observed cluster. Those of remembered pools are stored, so they survive a reload. No VS Code here. */
import type { Memento } from "vscode";
import type { Background, Condition } from "../../engine/view/report/background.ts";
import { withConditions } from "../../engine/incidents/acceptances.ts";
import { withMigratedKinds, type Incident, type IncidentEvent } from "../../engine/incidents/incident.ts";
import {
  continueStory,
  incidentsIn,
  startStory,
  type Story,
  type StoryEntry,
} from "../../engine/incidents/story.ts";
import { backgroundOf } from "../../engine/incidents/track.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { renameFields } from "../../engine/view/kinds/publicNames.ts";
import type { KnownMerge } from "../../engine/view/separation/knownMerge.ts";
import { endedByUser } from "../../engine/incidents/merges.ts";

const STORIES = "lanekeeper.stories";
/** Without news, the time up to which a cluster was watched is stored this often. */
const STORE_MS = 15_000;

export class Stories {
  /** By the id of the cluster's main pool. */
  private readonly stories: Map<string, Story>;
  private readonly watched = new Set<string>();
  private stored = { atMs: -Infinity, news: "" };

  constructor(private readonly memento: Pick<Memento, "get" | "update">) {
    const stored = Object.entries(memento.get<Record<string, Story>>(STORIES, {}));
    this.stories = new Map(
      stored.map(([id, story]) => [id, withMergeField(withKinds(story), "poolType", "plane")]),
    );
  }

  entriesOf(mainId: string): readonly StoryEntry[] {
    return this.stories.get(mainId)?.entries ?? [];
  }

  incidentsOf(mainId: string): readonly Incident[] {
    const story = this.stories.get(mainId);
    return story === undefined ? [] : incidentsIn(story);
  }

  /** `ways` are the ids of all ways into one cluster. Its story is with whichever was the main one last. */
  backgroundOf(ways: readonly string[]): Background {
    return backgroundOf(
      startStory(
        "",
        ways.flatMap((id) => this.stories.get(id) ?? []),
      ).tracking,
    );
  }

  accept(mainId: string, conditions: readonly Condition[], isAccepted: boolean): void {
    const story = this.stories.get(mainId) ?? startStory(mainId);
    const accepted = withConditions(story.tracking.accepted ?? [], conditions, isAccepted);
    this.stories.set(mainId, { ...story, tracking: { ...story.tracking, accepted } });
  }

  /** Ends the merge that began at this time. It stays in the report while a detector still sees it. */
  endMerge(mainId: string, sinceMs: number, isClean: boolean): void {
    const story = this.stories.get(mainId);
    const merges = endedByUser(story?.tracking.merges ?? [], sinceMs, isClean);
    if (story !== undefined) this.stories.set(mainId, { ...story, tracking: { ...story.tracking, merges } });
  }

  /** An API that was observed first hands its story to the guest of its cluster. */
  follow(mainId: string, partIds: readonly string[], report: Report, nowMs: number): IncidentEvent[] {
    const own = this.stories.get(mainId);
    const ofParts = partIds.flatMap((id) => this.stories.get(id) ?? []);
    for (const id of partIds) this.stories.delete(id);

    const goesOn = own !== undefined && this.watched.has(mainId) && ofParts.length === 0;
    const before = goesOn ? own : startStory(mainId, [own ?? [], ofParts].flat());
    const { story, events } = continueStory(before, report, nowMs);
    this.stories.set(mainId, story);
    this.watched.add(mainId);
    return events;
  }

  /** Stores the stories of the `remembered` pools, and drops those that aren't `observed` either. */
  keep(observed: readonly string[], remembered: readonly string[], nowMs: number): void {
    for (const id of [...this.stories.keys()].filter((each) => !observed.includes(each))) {
      this.watched.delete(id);
      if (!remembered.includes(id)) this.stories.delete(id);
    }

    const kept = [...this.stories]
      .filter(([id]) => remembered.includes(id))
      .map(([id, { ended: _ended, ...story }]) => [id, story] as const);
    const news = JSON.stringify(
      kept.map(([id, { entries, tracking }]) => [
        id,
        entries,
        backgroundOf(tracking).accepted,
        tracking.merges,
      ]),
    );
    if (news === this.stored.news && nowMs - this.stored.atMs < STORE_MS) return;
    this.stored = { atMs: nowMs, news };
    void this.memento.update(
      STORIES,
      Object.fromEntries(kept.map(([id, story]) => [id, withMergeField(story, "plane", "poolType")])),
    );
  }
}

function withKinds({ tracking, ...story }: Story): Story {
  return { ...story, tracking: { ...tracking, open: tracking.open.map(withMigratedKinds) } };
}

/** In the stored format, a merge's `plane` is called `poolType`. */
function withMergeField(story: Story, from: string, to: string): Story {
  const merges = story.tracking.merges?.map(
    (merge) => renameFields(merge, new Map([[from, to]])) as KnownMerge,
  );
  return merges === undefined ? story : { ...story, tracking: { ...story.tracking, merges } };
}
