/**
 * Navigates a recording: which moment to request, how to describe it, and the events that lie ahead. Pure.
 */
import type { EventLog, PoolEvent } from "../../engine/view/pool/event.ts";
import { clockText } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";
import { eventWords } from "../../engine/view/text/eventWords.ts";

const SECOND_MS = 1_000;

/** How far a key moves, ms; undefined for other keys. `isFar`: with Shift. */
export function keyStep(key: string, isFar: boolean): number | undefined {
  const second = (isFar ? 10 : 1) * SECOND_MS;
  const steps: Readonly<Record<string, number>> = {
    ...{ ArrowRight: second, ArrowUp: second, ArrowLeft: -second, ArrowDown: -second },
    ...{ PageUp: 30 * SECOND_MS, PageDown: -30 * SECOND_MS, Home: -Infinity, End: Infinity },
  };
  return steps[key];
}

/**
 * Requests one moment at a time, and then only the newest: a pointer moves faster than moments can be loaded.
 */
export class MomentQueue {
  private isAsked = false;
  private wanted: number | undefined;

  constructor(private readonly ask: (atMs: number) => void) {}

  /** Whether a requested moment is not shown yet. */
  get isWaiting(): boolean {
    return this.isAsked;
  }

  want(atMs: number): void {
    if (this.isAsked) this.wanted = atMs;
    else {
      this.isAsked = true;
      this.ask(atMs);
    }
  }

  /** Call when the moment is shown. */
  shown(atMs: number): void {
    const { wanted } = this;
    this.isAsked = false;
    this.wanted = undefined;
    if (wanted !== undefined && wanted !== atMs) this.want(wanted);
  }
}

/** Describes the last event of a moment, and counts the others. */
export function momentSentence(events: readonly PoolEvent[]): string {
  const last = events.at(-1);
  if (last === undefined) return t`No events yet.`;
  const others = events.length - 1;
  const sentence = eventSentence(last);
  if (others === 0) return `${sentence}.`;
  return others === 1
    ? t`${sentence}, and 1 other event at this moment.`
    : t`${sentence}, and ${others} other events at this moment.`;
}

function eventSentence(event: PoolEvent): string {
  const { atMs, member, by } = event;
  const who = member === "" ? "" : `${member} `;
  const what = `${clockText(atMs)}: ${who}${eventWords(event).replace(/\.$/, "")}`;
  return by === "" ? what : t`${what}, reported by ${by}`;
}

export interface LogAhead {
  readonly log: EventLog;
  /** All events until then are known, ms since 1970; -Infinity if no later events are known. */
  readonly untilMs: number;
}

/** Extends `log`, which ends at the shown moment, with the later events of `known`, the previously shown log. */
export function withLater(log: EventLog, known: EventLog): LogAhead {
  const lastMs = log.events.at(-1)?.atMs ?? log.fromMs;
  // If the logs begin at different times, their states before the first event do not fit together.
  const later = log.fromMs === known.fromMs ? known.events.filter(({ atMs }) => atMs > lastMs) : [];
  const untilMs = later.at(-1)?.atMs;
  if (untilMs === undefined) return { log, untilMs: -Infinity };
  const before = [...known.before, ...log.before];
  return { log: { ...log, events: [...log.events, ...later], before }, untilMs };
}

export function unknownOf(events: readonly PoolEvent[], untilMs: number): readonly PoolEvent[] {
  return events.filter(({ atMs }) => atMs > untilMs);
}
