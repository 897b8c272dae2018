/**
 * Records when each thing last happened in each "run", which is one agent's log from one start to the next.
 * `messageGroups.ts` notes every kind of message, every failure, and every "turn" (an event that may end a problem,
 * such as an election). `../../answer/history.ts` then compares their times: if a run's last `No cluster leader` comes
 * before its last election, that problem is over.
 */
import { copyText } from "../../../base/collections.ts";
import { timeAsWritten, timeIn } from "./logLine.ts";
import type { Start } from "./starts.ts";

/** A place in a log: the line number, and the time in ms since 1970 if the line has one. */
export interface Moment {
  readonly line: number;
  readonly atMs: number | undefined;
}

/** The latest occurrence of something in a run. */
export interface Latest extends Moment {
  /** The time from the first occurrence to this one; 0 if the lines have no times. */
  readonly lastedMs: number;
  readonly count: number;
  /** The time as the log has it, for display. */
  readonly time: string | undefined;
  /** It was logged during a failed start, and the agent has started again since. */
  readonly isOfReplacedStart: boolean;
}

/** What was recorded for one run. `number` is the `run` of the matching `AgentLog`. */
export interface Run {
  readonly number: number;
  /**
   * Keyed first by what happened: the key of a message group or a failure, or the kind of a turn. Keyed second by the
   * other agent that it was about, or "" for none.
   */
  readonly latest: ReadonlyMap<string, ReadonlyMap<string, Latest>>;
}

/** Where and when a message was logged. */
export interface MessagePosition {
  readonly run: number;
  readonly line: number;
  readonly time: string;
  /** For a timeout, how long before the message the call began, in ms; else 0. The message is dated back by this much. */
  readonly waitedMs: number;
  /** The start of the agent that the message belongs to; undefined for a sentence that a person wrote. */
  readonly start: Start | undefined;
}

/** Compares by time, or by line number if the times are equal or one is missing. */
export function isAfter(one: Moment, other: Moment): boolean {
  if (one.atMs === undefined || other.atMs === undefined || one.atMs === other.atMs)
    return one.line > other.line;
  return one.atMs > other.atMs;
}

/**
 * The first and the last occurrence in the text. Either may be the latest, since viewers may show the newest line
 * first.
 */
interface Ends {
  readonly first: MessagePosition;
  last: MessagePosition;
  count: number;
}

/** The maximum number of distinct things to track. Beyond it no runs are returned, so no problem counts as over. */
const NOTES_MAX = 100_000;

export class RunRecorder {
  private readonly runs = new Map<number, Map<string, Map<string, Ends>>>();
  private size = 0;

  /** Records one occurrence. `subject` and `peer` are the two keys of `Run.latest`. */
  note(subject: string, peer: string, place: MessagePosition): void {
    const known = this.runs.get(place.run)?.get(subject)?.get(peer);
    if (known !== undefined) {
      if (known.last !== place) known.count += 1;
      known.last = place;
    } else {
      this.size += 1;
      if (this.size > NOTES_MAX) return;
      const subjects = this.runs.get(place.run) ?? new Map<string, Map<string, Ends>>();
      const peers = subjects.get(subject) ?? new Map<string, Ends>();
      peers.set(copyText(peer), { first: place, last: place, count: 1 });
      subjects.set(subject, peers);
      this.runs.set(place.run, subjects);
    }
  }

  end(): Run[] {
    if (this.size > NOTES_MAX) return [];
    return [...this.runs].map(([number, subjects]) => ({
      number,
      latest: mapValues(subjects, (peers) => mapValues(peers, latestOf)),
    }));
  }
}

function latestOf(ends: Ends): Latest {
  const first = momentOf(ends.first);
  const last = momentOf(ends.last);
  const isReversed = isAfter(first, last);
  const { time, start } = isReversed ? ends.first : ends.last;
  return {
    ...(isReversed ? first : last),
    count: ends.count,
    time: timeAsWritten(time),
    isOfReplacedStart: start?.isReplaced === true,
    lastedMs: Math.abs((last.atMs ?? 0) - (first.atMs ?? 0)),
  };
}

function momentOf({ line, time, waitedMs }: MessagePosition): Moment {
  const writtenMs = timeIn(time);
  return { line, atMs: writtenMs === undefined ? undefined : writtenMs - waitedMs };
}

function mapValues<From, To>(map: ReadonlyMap<string, From>, convert: (value: From) => To): Map<string, To> {
  return new Map([...map].map(([key, value]) => [key, convert(value)]));
}
