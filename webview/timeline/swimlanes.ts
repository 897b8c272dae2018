/** What the Timeline's picture shows and says of the journal's swimlanes, and the marks above them. */
import { isWithin, type TimeWindow } from "../../engine/incidents/past/journalLog.ts";
import { spanAt, type StateSpan, type Swimlane } from "../../engine/incidents/past/swimlanes.ts";
import type { JournalEvent } from "../../engine/view/cluster/journalEvents.ts";
import { stateAfter, type PoolEvent } from "../../engine/view/pool/event.ts";
import { eventWords } from "../../engine/view/text/eventWords.ts";
import { clockText, durationText } from "../../engine/view/text/formatting.ts";
import { t, textOf } from "../l10n.ts";
import { cellOfSheet } from "../members/copies.ts";
import { STATE_WORDS } from "../words.ts";

/** A failure that ends sooner than this is a flap, ms. Source: serf config.go, FlapTimeout; serf.go, handleNodeJoin. */
const FLAP_MS = 60_000;

/** A test cluster's fault, or a merge. It lasts for a while, or only for a moment. */
export interface TimelineMark {
  readonly kind: "fault" | "mix" | "note";
  readonly text: string;
  readonly fromMs: number;
  /** Undefined while it lasts; the same as `fromMs` for a moment. */
  readonly toMs: number | undefined;
}

/** The events with which members came back within a minute after they had failed. */
export function flapsOf(events: readonly PoolEvent[]): PoolEvent[] {
  const failedMs = new Map<string, number>();
  const flaps: PoolEvent[] = [];
  for (const event of events) {
    const { kind, member, atMs } = event;
    if (kind === "memberJoined" && atMs - (failedMs.get(member) ?? -Infinity) < FLAP_MS) flaps.push(event);
    if (kind === "memberFailed") failedMs.set(member, atMs);
    else if (stateAfter(event) !== undefined) failedMs.delete(member);
  }
  return flaps;
}

/** Oldest first. A fault ends with the event that says it was undone. */
export function marksOf(events: readonly PoolEvent[]): TimelineMark[] {
  const marks: TimelineMark[] = [];
  /** Where each active fault is in `marks`, by its number. */
  const active = new Map<number | undefined, number>();
  for (const { kind, detail, atMs, fault, sequel } of events) {
    const moment = { text: textOf(detail), fromMs: atMs, toMs: atMs };
    const at = sequel === "undone" ? (active.get(fault) ?? -1) : -1;
    const ended = marks[at];
    if (kind === "mixFound") marks.push({ kind: "mix", ...moment });
    else if (kind === "fault" && sequel === undefined) {
      active.set(fault, marks.length);
      marks.push({ kind: "fault", ...moment, toMs: undefined });
    } else if (ended !== undefined && ended.toMs === undefined) marks[at] = { ...ended, toMs: atMs };
    else if (kind === "fault") marks.push({ kind: "note", ...moment });
  }
  return marks;
}

/** Time of the next event of a lane after a moment (1), or of the one before it (-1). */
export function neighbourMs(lane: Swimlane, atMs: number, by: 1 | -1): number | undefined {
  return by === 1
    ? lane.events.find((event) => event.atMs > atMs)?.atMs
    : lane.events.findLast((event) => event.atMs < atMs)?.atMs;
}

/** The `most` swimlanes with the most events in the window, in the order of their first event there. */
export function swimlanesWithin(
  lanes: readonly Swimlane[],
  window: TimeWindow,
  most: number,
): { readonly shown: readonly Swimlane[]; readonly left: number } {
  const counted = lanes.flatMap((lane) => {
    const inside = lane.events.filter(({ atMs }) => isWithin(atMs, window));
    const isDown = spanAt(lane, window.fromMs)?.state === "failed";
    const firstMs = inside[0]?.atMs ?? (isDown ? window.fromMs : undefined);
    return firstMs === undefined ? [] : [{ lane, changes: inside.length, firstMs }];
  });
  const busiest = counted.toSorted((a, b) => b.changes - a.changes).slice(0, most);
  const shown = busiest.sort((a, b) => a.firstMs - b.firstMs).map(({ lane }) => lane);
  return { shown, left: counted.length - shown.length };
}

/** `web-17 at 14:02:11: suspect since 14:02:09, as srv-1 says. 3 flaps, refuted 2×.` */
export function swimlaneSentence(lane: Swimlane, atMs: number): string {
  const { title } = lane;
  const refutes = lane.events.filter(({ kind }) => kind === "memberRefuted").length;
  const flaps = flapsOf(lane.events).length;
  const events = lane.events.filter((event) => event.atMs === atMs).map(placedWords);
  const happened =
    events.length === 0 ? "" : `${events.reduce((before, next) => t`${before}, then ${next}`)}; `;
  const counts = [
    ...(flaps === 0 ? [] : [flaps === 1 ? t`1 flap` : t`${flaps} flaps`]),
    ...(refutes === 0 ? [] : [t`refuted ${refutes}×`]),
  ];
  const sentence = t`${title} at ${clockText(atMs)}: ${happened + spanWords(spanAt(lane, atMs))}.`;
  return counts.length === 0 ? sentence : `${sentence} ${counts.join(", ")}.`;
}

function spanWords(span: StateSpan | undefined): string {
  if (span === undefined || span.state === "unknown") return t`its state was unknown`;
  const state = STATE_WORDS[span.state];
  const since = clockText(span.fromMs);
  return span.by === ""
    ? t`${state} since ${since} or earlier`
    : t`${state} since ${since}, reported by ${span.by}`;
}

/** `Fault: kill web-1, from 14:02:11 for 30 s.` */
export function markSentence({ kind, text, fromMs, toMs }: TimelineMark, nowMs: number): string {
  const name = kind === "fault" ? t`Fault: ${text}` : text;
  if (toMs === fromMs) return t`${name}, at ${clockText(fromMs)}.`;
  if (toMs !== undefined) return t`${name}, from ${clockText(fromMs)} for ${durationText(toMs - fromMs)}.`;
  return t`${name}, since ${clockText(fromMs)}, for ${durationText(nowMs - fromMs)} now.`;
}

/** An event in words, and whether only the WAN pool saw it. */
export function placedWords(event: JournalEvent): string {
  return event.isSecondhand === true ? t`${eventWords(event)}, in the WAN pool` : eventWords(event);
}

/** Tab-separated, for a spreadsheet or a ticket; times in UTC. */
export function eventsText(events: readonly JournalEvent[]): string {
  const rows = events.map((event) =>
    [
      new Date(event.atMs).toISOString(),
      event.title ?? event.member,
      placedWords(event),
      event.by,
      String(event.incarnation),
    ]
      .map(cellOfSheet)
      .join("\t"),
  );
  return ["time\tmember\twhat\tby\tincarnation", ...rows].join("\n");
}
