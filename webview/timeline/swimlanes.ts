/**
 * Turns events into swimlanes: one row per changed member, with its states as spans; and into marks above them. If a
 * member's state before its first event is not known, it is drawn as unknown, not as alive.
 */
import { stateAfter, type EventLog, type PoolEvent } from "../../engine/view/pool/event.ts";
import type { MemberState } from "../../engine/view/pool/poolView.ts";
import { clockText, durationText } from "../../engine/view/text/formatting.ts";
import { entryText, type JournalEntry } from "../../engine/incidents/journal.ts";
import { t, textOf } from "../l10n.ts";
import { cellOfSheet } from "../members/copies.ts";
import { STATE_WORDS } from "../words.ts";
import { eventWords } from "../../engine/view/text/eventWords.ts";

/** A failure that ends sooner than this is a flap, ms. Source: serf config.go, FlapTimeout; serf.go, handleNodeJoin. */
const FLAP_MS = 60_000;

/** A time span in one state; `unknown` until there is any news of the member. */
export interface StateSpan {
  readonly state: MemberState;
  readonly fromMs: number;
  readonly toMs: number;
  /** Who reported the state; "" for the one before the first event. */
  readonly by: string;
}

export interface Swimlane {
  readonly member: string;
  /** What people call the member. A restarted Alertmanager has two lanes with the same title. */
  readonly title: string;
  /** From the log's first moment until now, without gaps. */
  readonly spans: readonly StateSpan[];
  /** All events about the member, oldest first. */
  readonly events: readonly PoolEvent[];
  /** The events with which it came back within a minute after it had failed. */
  readonly flaps: readonly PoolEvent[];
  readonly refutes: number;
}

/** An event of the whole pool, such as a fault: lasts for a while, or only for a moment. */
export interface TimelineMark {
  readonly kind: "fault" | "mix" | "note" | "unwatched";
  readonly text: string;
  readonly fromMs: number;
  /** Undefined while it lasts; the same as `fromMs` for a moment. */
  readonly toMs: number | undefined;
}

/** Swimlanes in the order in which their members changed first. */
export function swimlanesOf(log: EventLog, nowMs: number, titleOf = (member: string) => member): Swimlane[] {
  const before = new Map(log.before);
  const byMember = new Map<string, PoolEvent[]>();
  for (const event of log.events) {
    if (event.member === "" || event.kind === "mixFound") continue;
    const events = byMember.get(event.member);
    if (events === undefined) byMember.set(event.member, [event]);
    else events.push(event);
  }
  return [...byMember].map(([member, events]) => ({
    member,
    title: titleOf(member),
    events,
    spans: spansOf(before.get(member) ?? "unknown", log.fromMs, events, nowMs),
    flaps: flapsOf(events),
    refutes: events.filter(({ kind }) => kind === "memberRefuted").length,
  }));
}

/** Nothing is known of the times in which nobody watched, whatever the events before and after them say. */
export function withUnwatched(lane: Swimlane, story: readonly JournalEntry[]): Swimlane {
  const gaps = story.filter((entry) => entry.kind === "unwatched");
  return {
    ...lane,
    spans: gaps.reduce((spans, gap) => spans.flatMap((span) => cutBy(gap, span)), lane.spans),
  };
}

function cutBy(gap: TimeWindow, span: StateSpan): StateSpan[] {
  const fromMs = Math.max(span.fromMs, gap.fromMs);
  const toMs = Math.min(span.toMs, gap.toMs);
  if (fromMs >= toMs) return [span];

  const unknown = { state: "unknown", fromMs, toMs, by: "" } as const;
  return [{ ...span, toMs: fromMs }, unknown, { ...span, fromMs: toMs }].filter(
    (each) => each.fromMs < each.toMs,
  );
}

/** A finding may name an address that no list has. Its lane would be empty. */
export function hasKnownState({ spans }: Swimlane): boolean {
  return spans.some(({ state }) => state !== "unknown");
}

function spansOf(
  first: MemberState,
  fromMs: number,
  events: readonly PoolEvent[],
  nowMs: number,
): StateSpan[] {
  const spans: StateSpan[] = [];
  let open = { state: first, fromMs, by: "" };
  for (const event of events) {
    const state = stateAfter(event);
    if (state === undefined || state === open.state) continue;
    spans.push({ ...open, toMs: event.atMs });
    open = { state, fromMs: event.atMs, by: event.by };
  }
  spans.push({ ...open, toMs: Math.max(open.fromMs, nowMs) });
  return spans;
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
  for (const { kind, detail, member, atMs, fault, sequel } of events) {
    const moment = { text: textOf(detail), fromMs: atMs, toMs: atMs };
    const at = sequel === "undone" ? (active.get(fault) ?? -1) : -1;
    const ended = marks[at];
    if (kind === "mixFound") marks.push({ kind: "mix", ...moment });
    else if (kind === "fault" && sequel === undefined) {
      active.set(fault, marks.length);
      marks.push({ kind: "fault", ...moment, toMs: undefined });
    } else if (ended !== undefined && ended.toMs === undefined) marks[at] = { ...ended, toMs: atMs };
    else if (member === "") marks.push({ kind: "note", ...moment });
  }
  return marks;
}

/** The story has a few words where the events of a finding have whole sentences. Those stay in the table. */
export function marksWithJournal(
  events: readonly PoolEvent[],
  story: readonly JournalEntry[],
): TimelineMark[] {
  const others = events.filter(({ kind }) => kind !== "healthFound" && kind !== "healthEnded");
  const told = story.map((entry): TimelineMark => ({
    kind: entry.kind === "unwatched" ? "unwatched" : "note",
    text: textOf(entryText(entry)),
    fromMs: entry.fromMs,
    toMs: endOf(entry),
  }));
  return [...marksOf(others), ...told].sort((a, b) => a.fromMs - b.fromMs);
}

/** Undefined while it lasts. */
export function endOf(entry: JournalEntry): number | undefined {
  if (entry.kind === "leader" || entry.kind === "undelivered") return entry.fromMs;
  return entry.kind === "incident" && ["lasting", "unread"].includes(entry.state) ? undefined : entry.toMs;
}

/** The span at a moment; undefined outside of the lane's time. */
export function spanAt(lane: Swimlane, atMs: number): StateSpan | undefined {
  return lane.spans.findLast(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
}

/** Time of the next event of a lane after a moment (1), or of the one before it (-1). */
export function neighbourMs(lane: Swimlane, atMs: number, by: 1 | -1): number | undefined {
  return by === 1
    ? lane.events.find((event) => event.atMs > atMs)?.atMs
    : lane.events.findLast((event) => event.atMs < atMs)?.atMs;
}

/** The time span that is shown. */
export interface TimeWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The `most` swimlanes with the most events in the window, in the order of their first event there. */
export function swimlanesWithin(
  lanes: readonly Swimlane[],
  window: TimeWindow,
  most: number,
): { readonly shown: readonly Swimlane[]; readonly left: number } {
  const counted = lanes.flatMap((lane) => {
    const inside = lane.events.filter(({ atMs }) => isWithin(atMs, window));
    const [first] = inside;
    return first === undefined ? [] : [{ lane, changes: inside.length, firstMs: first.atMs }];
  });
  const busiest = counted.toSorted((a, b) => b.changes - a.changes).slice(0, most);
  const shown = busiest.sort((a, b) => a.firstMs - b.firstMs).map(({ lane }) => lane);
  return { shown, left: counted.length - shown.length };
}

export function isWithin(atMs: number, { fromMs, toMs }: TimeWindow): boolean {
  return fromMs <= atMs && atMs <= toMs;
}

/** `web-17 at 14:02:11: suspect since 14:02:09, as srv-1 says. 3 flaps, refuted 2×.` */
export function swimlaneSentence(lane: Swimlane, atMs: number): string {
  const { title, refutes } = lane;
  const flaps = lane.flaps.length;
  const events = lane.events.filter((event) => event.atMs === atMs).map(eventWords);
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

/** Tab-separated, for a spreadsheet or a ticket; times in UTC. */
export function eventsText(events: readonly PoolEvent[]): string {
  const rows = events.map((event) =>
    [new Date(event.atMs).toISOString(), event.member, eventWords(event), event.by, String(event.incarnation)]
      .map(cellOfSheet)
      .join("\t"),
  );
  return ["time\tmember\twhat\tby\tincarnation", ...rows].join("\n");
}
