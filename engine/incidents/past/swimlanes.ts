/**
 * Turns events into swimlanes: one for each member that has any, with its states as spans. If a member's state before its
 * first event is not known, it is unknown, and not alive.
 */
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { stateAfter, type StateBefore } from "../../view/pool/event.ts";
import type { MemberState } from "../../view/pool/poolView.ts";
import { overlapOf, type TimeWindow } from "./journalLog.ts";

/** A time span in one state. */
export interface StateSpan extends TimeWindow {
  readonly state: MemberState;
  /** Who reported the state; "" for the one before the first event, and if it was only found in a list. */
  readonly by: string;
}

export interface Swimlane {
  readonly member: string;
  /** What people call the member. */
  readonly title: string;
  readonly datacenter: string;
  /** Without gaps. What only the WAN pool saw changes no state. */
  readonly spans: readonly StateSpan[];
  /** Oldest first. */
  readonly events: readonly JournalEvent[];
}

interface LaneEvents {
  readonly fromMs: number;
  readonly events: readonly JournalEvent[];
  /** For events that don't say what their member was. */
  readonly before?: readonly StateBefore[];
}

/** In the order in which their members changed first. */
export function swimlanesOf({ fromMs, events, before = [] }: LaneEvents, nowMs: number): Swimlane[] {
  const firstStates = new Map(before);
  const lanes = new Map<string, GrowingLane>();
  for (const event of events.filter(isOfLane)) {
    const lane = lanes.get(event.member) ?? { events: [], spans: [] };
    if (lane.events.push(event) === 1) lanes.set(event.member, lane);

    const state = event.isSecondhand === true ? undefined : stateAfter(event);
    if (state === undefined) continue;
    const { member, was = "unknown", atMs, by } = event;
    lane.last ??= {
      state: firstStates.get(member) ?? was,
      fromMs: Math.min(fromMs, atMs),
      toMs: nowMs,
      by: "",
    };
    if (state === lane.last.state) continue;
    lane.last.toMs = atMs;
    lane.spans.push(lane.last);
    lane.last = { state, fromMs: atMs, toMs: nowMs, by };
  }

  return [...lanes].map(([member, { events: own, spans, last }]) => {
    const runsAtHome = last === undefined && own.some(({ isSecondhand }) => isSecondhand);
    const state = firstStates.get(member) ?? (runsAtHome ? "alive" : "unknown");
    const open = last ?? { state, fromMs, by: "" };
    spans.push({ ...open, toMs: Math.max(open.fromMs, nowMs) });
    const { title = member, datacenter = "" } = own.at(-1) ?? {};
    return { member, title, datacenter, events: own, spans };
  });
}

interface GrowingLane {
  readonly events: JournalEvent[];
  readonly spans: StateSpan[];
  /** The span that no event has ended yet. */
  last?: Omit<StateSpan, "toMs"> & { toMs: number };
}

function isOfLane({ member, kind }: JournalEvent): boolean {
  return member !== "" && kind !== "mixFound";
}

/** Nothing is known of the times that weren't watched, whatever the events before and after them say. */
export function withUnwatched(lane: Swimlane, gaps: readonly TimeWindow[]): Swimlane {
  const cut = (spans: readonly StateSpan[], gap: TimeWindow) => spans.flatMap((span) => cutBy(gap, span));
  return { ...lane, spans: gaps.reduce(cut, lane.spans) };
}

function cutBy(gap: TimeWindow, span: StateSpan): StateSpan[] {
  const unseen = overlapOf(gap, span);
  if (unseen === undefined) return [span];

  const unknown = { ...unseen, state: "unknown", by: "" } as const;
  return [{ ...span, toMs: unseen.fromMs }, unknown, { ...span, fromMs: unseen.toMs }].filter(
    (each) => each.fromMs < each.toMs,
  );
}

/** The span at a moment; undefined outside of the lane's time. */
export function spanAt(lane: Swimlane, atMs: number): StateSpan | undefined {
  return lane.spans.findLast(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
}

/** A time in which a member wasn't alive: from its first suspicion, or its leave, until it was back. */
export interface MemberAbsence {
  readonly fromMs: number;
  /** Undefined if it hasn't come back. */
  readonly toMs: number | undefined;
  readonly hasFailed: boolean;
  /** No pool has reported its return, so that may have been earlier. */
  readonly isEndUnseen: boolean;
  /** When it left the list after its failure, as by a force-leave. */
  readonly unlistedAtMs: number | undefined;
}

/** Oldest first. Only a member that was seen to run can be seen to go. */
export function absencesIn({ spans }: Swimlane): MemberAbsence[] {
  const absences: MemberAbsence[] = [];
  for (let at = 1; at < spans.length; at += 1) {
    const before = spans[at - 1]?.state;
    if (before !== "alive" && !(before === "suspect" && at === 1)) continue;

    let end = at;
    while (end < spans.length && spans[end]?.state !== "alive") end += 1;
    const away = spans.slice(at, end);
    const failure = away.findLast(({ state }) => state === "failed");
    const unlistedAtMs = failure && away.find(({ fromMs }) => fromMs > failure.fromMs)?.fromMs;
    const fromMs = away[0]?.fromMs;
    if (fromMs !== undefined)
      absences.push({
        fromMs,
        toMs: spans[end]?.fromMs,
        hasFailed: failure !== undefined,
        isEndUnseen: spans[end]?.by === "",
        unlistedAtMs,
      });
  }
  return absences;
}
