/** Short ways to write events and logs in tests. */
import type { EventLog, PoolEvent, StateBefore } from "../../../engine/view/pool/event.ts";

export function happened(atMs: number, kind: PoolEvent["kind"], member = "web-1", detail = ""): PoolEvent {
  return { atMs, kind, member, by: "srv-1", incarnation: 1, detail };
}

/** The beginning of a test cluster's fault, or its end. */
export function faulted(atMs: number, fault: number, detail: string, sequel?: "undone"): PoolEvent {
  return { ...happened(atMs, "fault", "", detail), fault, ...(sequel === undefined ? {} : { sequel }) };
}

export function confirmed(atMs: number): PoolEvent {
  return { ...happened(atMs, "memberSuspected"), sequel: "confirms" };
}

export function logOf(
  events: readonly PoolEvent[],
  before: readonly StateBefore[] = [],
  fromMs = 0,
): EventLog {
  return { fromMs, dropped: 0, events, before };
}
