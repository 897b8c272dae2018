/** Records the last occurrence of each kind of message, failure and turn in each run of an agent. */
import { copyText } from "../../../base/collections.ts";
import { timeAsWritten, timeIn } from "./logLine.ts";
import type { Start } from "./starts.ts";

export interface Moment {
  readonly line: number;
  readonly atMs: number | undefined;
}

export interface Latest extends Moment {
  /** The time since the first of its kind; 0 without times. */
  readonly lastedMs: number;
  readonly count: number;
  readonly time: string | undefined;
  /** It was logged in a start that failed, and that wasn't the agent's last. */
  readonly isOfReplacedStart: boolean;
}

/** The lines of one `AgentLog`, which has the same number. */
export interface Run {
  readonly number: number;
  /** By the key of a group or a failure, or the kind of a turn; then by the peer. */
  readonly latest: ReadonlyMap<string, ReadonlyMap<string, Latest>>;
}

/** Where a message stands. */
export interface MessagePosition {
  readonly run: number;
  readonly line: number;
  readonly time: string;
  /** How long before its line a call that timed out began, ms. */
  readonly waitedMs: number;
  readonly start: Start | undefined;
}

export function isAfter(one: Moment, other: Moment): boolean {
  if (one.atMs === undefined || other.atMs === undefined || one.atMs === other.atMs)
    return one.line > other.line;
  return one.atMs > other.atMs;
}

/** Viewers may show the newest line first, so either end may be the latest. */
interface Ends {
  readonly first: MessagePosition;
  last: MessagePosition;
  count: number;
}

/** Beyond this many notes, no runs are returned, so no trouble in the text counts as over. */
const NOTES_MAX = 100_000;

export class RunRecorder {
  private readonly runs = new Map<number, Map<string, Map<string, Ends>>>();
  private size = 0;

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
