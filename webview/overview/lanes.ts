/**
 * Computes the small timeline that `LastMinutes.svelte` draws. A lane is one row of it, with a bar for each period of
 * trouble. There is a lane for each incident of the cluster's story (its history of incidents, such as "Quorum lost
 * in ams (ongoing)"), for each period in which the cluster wasn't watched, and for each member that was suspected,
 * failed or left according to the event log. Pure.
 */
import type { EventLog } from "../../engine/view/pool/event.ts";
import { escapeControlChars } from "../../engine/view/text/formatting.ts";
import type { Lead } from "../../engine/incidents/lead.ts";
import { entryText, type StoryEntry } from "../../engine/incidents/story.ts";
import { isDown } from "../../engine/view/members/memberStates.ts";
import type { MemberState } from "../../engine/view/pool/poolView.ts";
import { t, textOf } from "../l10n.ts";
import { endOf, swimlanesOf, type Swimlane, type TimeWindow } from "../timeline/swimlanes.ts";
import { STATE_WORDS } from "../words.ts";
import type { SignKind } from "./signs.ts";

interface Bar extends TimeWindow {
  readonly kind: SignKind;
  /** What the bar stands for, such as "failed". It begins the bar's tooltip. */
  readonly word: string;
}

interface Lane {
  readonly title: string;
  readonly isMember: boolean;
  /** The lane's trouble is over, so the lane is drawn pale. */
  readonly isPast: boolean;
  readonly bars: readonly Bar[];
}

const STATE_KINDS: Partial<Record<MemberState, SignKind>> = {
  suspect: "degraded",
  failed: "broken",
  leaving: "known",
  left: "known",
};

/**
 * The lanes that have a bar within the time window: ongoing trouble first, then the most recently ended. `warnings`
 * has the report's warnings about running members, by member name: "web-7" → "cut off".
 */
export function lanesWithin(
  { fromMs, toMs }: TimeWindow,
  story: readonly StoryEntry[],
  log: EventLog,
  warnings: ReadonlyMap<string, string> = new Map(),
): Lane[] {
  const changed = swimlanesOf(log, toMs).filter(({ events }) => events.some(({ atMs }) => atMs >= fromMs));
  const members = changed.map((lane) => withWarning(ofMember(lane), warnings.get(lane.member), toMs));
  const lanes = [...story.flatMap((entry) => ofEntry(entry, toMs)), ...members];
  const lastMs = ({ bars }: Lane): number => bars.at(-1)?.toMs ?? 0;

  return lanes
    .map((lane) => ({ ...lane, bars: lane.bars.filter((bar) => bar.toMs >= fromMs && bar.fromMs <= toMs) }))
    .filter(({ bars }) => bars.length > 0)
    .sort((a, b) => Number(a.isPast) - Number(b.isPast) || lastMs(b) - lastMs(a));
}

/**
 * Changes an ended incident back to "recovering" while the headline still calls it that, so that the two agree. The
 * headline does so until the member lists have caught up with the repair. `lead` is the trouble that the headline is
 * about.
 */
export function asInHeadline(entry: StoryEntry, lead: Lead | undefined): StoryEntry {
  const isOwn = entry.kind === "incident" && entry.state === "over" && entry.incident === lead?.incident?.id;
  return isOwn && lead.state === "recovering" ? { ...entry, state: "recovering" } : entry;
}

function ofEntry(entry: StoryEntry, nowMs: number): Lane[] {
  if (entry.kind === "leader") return [];

  const title = escapeControlChars(textOf(entryText(entry)));
  const bar = { fromMs: entry.fromMs, toMs: endOf(entry) ?? nowMs, word: title };
  if (entry.kind === "unwatched")
    return [{ title, isMember: false, isPast: true, bars: [{ ...bar, kind: "question" }] }];

  const bars: Bar[] = [{ ...bar, kind: entry.isOutage ? "broken" : "degraded" }];
  if (entry.state === "recovering" && entry.isAccepted !== true)
    bars.push({ ...bar, fromMs: bar.toMs, toMs: nowMs, kind: "recovering" });
  return [{ title, isMember: false, isPast: entry.state === "over", bars }];
}

/**
 * Extends a member's lane up to now with a bar for the report's warning `word`, such as "cut off". The member's
 * trouble isn't over while the report warns of it, even if the member lists have it as alive again.
 */
function withWarning(lane: Lane, word: string | undefined, nowMs: number): Lane {
  const last = lane.bars.at(-1);
  if (word === undefined || last === undefined || !lane.isPast) return lane;

  const bar: Bar = { kind: "degraded", word, fromMs: last.toMs, toMs: nowMs };
  return { ...lane, isPast: false, bars: [...lane.bars, bar] };
}

function ofMember({ member, spans }: Swimlane): Lane {
  const bars = spans.flatMap(({ state, fromMs, toMs }, at): Bar[] => {
    // Alertmanager drops a peer without ever listing it as failed.
    if (state === "reaped" && spans[at - 1]?.state === "alive")
      return [{ kind: "question", word: t`dropped from the list`, fromMs, toMs: fromMs }];

    // Draw no bar for a member that had already failed or left when it was first listed: no change was observed.
    const isFirstListing = state !== "suspect" && spans[at - 1]?.state === "unknown";
    const kind = isFirstListing ? undefined : STATE_KINDS[state];
    return kind === undefined ? [] : [{ kind, word: STATE_WORDS[state], fromMs, toMs }];
  });
  return { title: member, isMember: true, isPast: !isDown(spans.at(-1)?.state), bars };
}
