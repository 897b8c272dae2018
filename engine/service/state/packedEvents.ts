/**
 * The events of a full file, in a form that is read several times as fast as their lines. They repeat a few names and
 * kinds, so each of those is stored once, and an event is five numbers.
 */
import { asList, asRecord, field } from "../../base/foreignJson.ts";
import type { Packing } from "../../io/files/rollingLog.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";

/** For each event: `atMs`, `incarnation`, and where in `parts` its `member`, its `by` and the rest are. */
const CELLS = 5;

export const EVENT_PACKING: Packing<JournalEvent> = {
  pack(events) {
    const places = new Map<string, number>();
    const parts: unknown[] = [];
    const placeOf = (part: unknown): number => {
      const key = JSON.stringify(part);
      if (!places.has(key)) places.set(key, parts.push(part) - 1);
      return places.get(key) ?? 0;
    };
    const cells = events.flatMap((event) => {
      const rest = { ...event, atMs: 0, incarnation: 0, member: "", by: "" };
      return [event.atMs, event.incarnation, placeOf(event.member), placeOf(event.by), placeOf(rest)];
    });
    return { parts, cells };
  },

  unpack(packed) {
    const parts = asList(field(asRecord(packed), "parts")) ?? [];
    const cells = (asList(field(asRecord(packed), "cells")) ?? []) as readonly number[];
    const events: JournalEvent[] = [];
    for (let at = 0; at + CELLS <= cells.length; at += CELLS)
      events.push({
        ...(parts[cells[at + 4] ?? 0] as JournalEvent),
        atMs: cells[at] ?? 0,
        incarnation: cells[at + 1] ?? 0,
        member: parts[cells[at + 2] ?? 0] as string,
        by: parts[cells[at + 3] ?? 0] as string,
      });
    return events;
  },
};
