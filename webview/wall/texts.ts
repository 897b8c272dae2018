/** The sentences of the first page. Pure. */
import { clockText, dateText, durationText } from "../../engine/view/text/formatting.ts";
import type { ShownRow } from "../feeds/shownRow.ts";
import { DAY_MS, type Day, type DayIncident } from "../feeds/day.ts";
import { CLUSTER_STATES, type CardState } from "../feeds/states.ts";
import { listed, t } from "../l10n.ts";
import { STATE_LOOKS } from "./looks.ts";

/** The parts of the heading, the worst first: `1 outage`, `3 healthy`. It is an all-clear only if every cluster is. */
export function headingParts(rows: readonly ShownRow[]): { state: CardState; text: string }[] {
  if (rows.length > 1 && rows.every(({ state }) => state === "healthy"))
    return [{ state: "healthy", text: t`All ${rows.length} clusters are healthy` }];

  const byState = Map.groupBy(rows, ({ state }) => state);
  return CLUSTER_STATES.flatMap((state) => {
    const count = byState.get(state)?.length;
    return count === undefined ? [] : { state, text: STATE_LOOKS[state].count(count) };
  });
}

/** `Outage: prod and edge`. `rows` have the worst first. */
export function wallTitle(rows: readonly ShownRow[]): string {
  const state = rows[0]?.state ?? "unknown";
  const names = rows.filter((row) => row.state === state).map(({ name }) => name);
  const { word } = STATE_LOOKS[state];
  return state === "healthy" || names.length === 0 ? word : t`${word}: ${listed(names, 2)}`;
}

/** `14:02` today, `Fri 14:02` within six days, and else with the date. */
export function shortTime(ms: number, nowMs: number): string {
  const time = clockText(ms).slice(0, 5);
  if (dateText(ms) === dateText(nowMs)) return time;
  return `${Math.abs(ms - nowMs) < 6 * DAY_MS ? weekday(ms) : dateText(ms)} ${time}`;
}

export function weekday(ms: number): string {
  return new Date(ms).toDateString().slice(0, 3);
}

/** `2 incidents · not watched for 52 min`. "No incident" is never said of time that wasn't watched. */
export function dayText({ incidentCount, isStored, watchedFromMs, unwatchedMs }: Day, nowMs: number): string {
  const count = incidentCount === 0 ? t`No incident` : t`${incidentCount}{1 incident|# incidents}`;
  if (!isStored) return incidentCount === 0 ? t`No past is stored` : count;

  const span =
    watchedFromMs === undefined ? t`${count} in 24 h` : t`${count} since ${shortTime(watchedFromMs, nowMs)}`;
  return unwatchedMs === 0 ? span : t`${span} · not watched for ${durationText(unwatchedMs)}`;
}

export function outcomeText({ outcome, fromMs, toMs }: DayIncident, nowMs: number): string {
  const duration = durationText((toMs ?? nowMs) - fromMs);
  return {
    ongoing: t`ongoing for ${duration}`,
    unread: t`can't tell if it's over`,
    recovering: t`recovering after ${duration}`,
    accepted: t`accepted after ${duration}`,
    over: t`over after ${duration}`,
  }[outcome];
}
