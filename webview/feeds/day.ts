/** A cluster's last 24 hours on the first page: a bar of half hours, and its incidents. Pure. */
import { byState, type CardState } from "./states.ts";

export const SLOT_MS = 1_800_000;
export const SLOTS = 48;
export const DAY_MS = SLOTS * SLOT_MS;
const INCIDENTS_MAX = 20;

interface Period {
  readonly fromMs: number;
  /** Undefined while it lasts. */
  readonly toMs?: number | undefined;
}

export interface DayIncident extends Period {
  readonly id: string;
  /** At its worst. */
  readonly state: CardState;
  readonly label: string;
  readonly outcome: "ongoing" | "unread" | "recovering" | "accepted" | "over";
}

/** What is stored of the last 24 hours. */
export interface StoredDay {
  readonly incidents: readonly DayIncident[];
  /** The times in which the cluster wasn't healthy. They may overlap. */
  readonly troubles: readonly (Period & { readonly state: CardState })[];
  readonly unwatched: readonly Period[];
}

export type SlotState = CardState | "unwatched";

export interface Day {
  /** When the first slot begins. The last one has the present. */
  readonly fromMs: number;
  /** Neighbouring slots with one state. */
  readonly runs: readonly { readonly state: SlotState; readonly slots: number }[];
  /** Of many, the most urgent. */
  readonly incidents: readonly DayIncident[];
  readonly incidentCount: number;
  /** False if all of these hours lack a record, as for a test cluster. */
  readonly isStored: boolean;
  /** Set if the watch began within these hours. */
  readonly watchedFromMs: number | undefined;
  /** How long it wasn't watched after that. */
  readonly unwatchedMs: number;
}

/** Slots end at full half hours, so that the bar stands still in between. */
export function dayStart(nowMs: number): number {
  return (Math.floor(nowMs / SLOT_MS) + 1) * SLOT_MS - DAY_MS;
}

/** `state` is the present one, which the last slot shows even if it is no incident. */
export function dayOf(stored: StoredDay, state: CardState, nowMs: number): Day {
  const fromMs = dayStart(nowMs);
  const overlap = (period: Period, startMs: number, endMs: number): number =>
    Math.min(period.toMs ?? nowMs, endMs) - Math.max(period.fromMs, startMs);
  const before = stored.unwatched.find((gap) => gap.fromMs <= fromMs && (gap.toMs ?? nowMs) > fromMs);
  const watchedFromMs = before && (before.toMs ?? nowMs);
  const unwatchedIn = (startMs: number, endMs: number): number =>
    stored.unwatched.reduce((sum, gap) => sum + Math.max(0, overlap(gap, startMs, endMs)), 0);

  const stateOfSlot = (at: number): SlotState => {
    const startMs = Math.max(fromMs + at * SLOT_MS, watchedFromMs ?? 0);
    const endMs = Math.min(fromMs + (at + 1) * SLOT_MS, nowMs);
    const troubles = stored.troubles.filter((each) => overlap(each, fromMs + at * SLOT_MS, endMs) >= 0);
    const [worst] = [...troubles, ...(at === SLOTS - 1 ? [{ state }] : [])].sort(byState);
    return worst?.state ?? (2 * unwatchedIn(startMs, endMs) >= endMs - startMs ? "unwatched" : "healthy");
  };
  const runs: { state: SlotState; slots: number }[] = [];
  for (let at = 0; at < SLOTS; at += 1) {
    const last = runs.at(-1);
    const next = stateOfSlot(at);
    if (last?.state === next) last.slots += 1;
    else runs.push({ state: next, slots: 1 });
  }

  return {
    fromMs,
    runs,
    incidents: mostUrgent(stored.incidents, INCIDENTS_MAX),
    incidentCount: stored.incidents.length,
    isStored: (watchedFromMs ?? 0) < nowMs,
    watchedFromMs,
    unwatchedMs: unwatchedIn(watchedFromMs ?? fromMs, nowMs),
  };
}

export function isOpenIncident({ outcome }: DayIncident): boolean {
  return outcome === "ongoing" || outcome === "unread";
}

/** The worst of those that are over or recovering, and of equally bad ones the latest. */
export function worstPast<Each extends DayIncident>(incidents: readonly Each[]): Each | undefined {
  const past = incidents.filter(({ outcome }) => outcome === "over" || outcome === "recovering");
  return mostUrgent(past, 1)[0];
}

/** If not all fit, last night's outage counts for more than a later warning. */
export function mostUrgent<Each extends DayIncident>(incidents: readonly Each[], max: number): Each[] {
  return incidents
    .toSorted(byUrgency)
    .sort((a, b) => Number(isOpenIncident(b)) - Number(isOpenIncident(a)) || byState(a, b))
    .slice(0, max)
    .sort(byUrgency);
}

/** The open ones, the worst first, and then the others, the latest first. */
export function byUrgency(a: DayIncident, b: DayIncident): number {
  if (isOpenIncident(a) !== isOpenIncident(b)) return isOpenIncident(a) ? -1 : 1;
  return (isOpenIncident(a) ? byState(a, b) : 0) || b.fromMs - a.fromMs;
}
