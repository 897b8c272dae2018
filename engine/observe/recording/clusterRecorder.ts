/** Turns a live cluster into the entries of one recording: the updates of each pool, the facts when they change, and its journal. */
import type { JournalEntry } from "../../incidents/journal.ts";
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import { newsSince, type LogNews } from "../../incidents/past/logNews.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { NO_BACKGROUND } from "../../view/report/background.ts";
import type { LiveReadings } from "../../view/report/inputs.ts";
import type { Report } from "../../view/report/report.ts";
import type { RecordedFacts } from "../../view/requests/playback.ts";
import { MAIN_POOL, timeOf, type RecordedUpdate, type RecordingEntry } from "./updateSink.ts";

interface Source {
  readonly view: PoolView | undefined;
}

/** A cluster as its host has just judged it. */
export interface JudgedSources<Own extends Source> {
  readonly sessions: readonly Own[];
  readonly readings: LiveReadings;
  readonly report: Report;
  readonly log: JournalLog;
}

/** Passes a session's present view to `handle`, and then every update, until the returned function is called. */
export type Follow<Own> = (session: Own, handle: (update: RecordedUpdate) => void) => () => void;

export class ClusterRecorder<Own extends Source> {
  private readonly followed = new Map<Own, () => void>();
  /** By the pool's id, so that a pool keeps its number in its next session. */
  private readonly numbers = new Map<string, number>();
  private lastFacts = "";
  private writtenLog: JournalLog | undefined;

  /** `main` must have a view. Call `renew` at once. */
  constructor(
    private readonly main: Own,
    private readonly follow: Follow<Own>,
    private readonly write: (entry: RecordingEntry) => void,
  ) {
    this.add(main);
  }

  renew({ sessions, readings, report, log }: JudgedSources<Own>): void {
    for (const session of sessions) this.add(session);
    for (const [session, forget] of this.followed) {
      if (session === this.main || sessions.includes(session)) continue;
      forget();
      this.followed.delete(session);
    }

    const facts = factsOf(readings, report);
    const text = JSON.stringify(facts);
    const atMs = readings.cluster?.pools[0]?.nowMs;
    if (atMs === undefined) return;
    if (text !== this.lastFacts) this.write({ kind: "cluster", atMs, facts });
    this.lastFacts = text;

    const news = this.writtenLog === undefined ? logSince(log, atMs) : newsSince(this.writtenLog, log);
    if (news === undefined) return;
    this.writtenLog = log;
    this.write({ kind: "journal", atMs, news });
  }

  /** Writes the last moment, since a report also changes while nothing is read. */
  end(last?: JudgedSources<Own>): void {
    this.lastFacts = "";
    if (last !== undefined) this.renew(last);
    for (const forget of this.followed.values()) forget();
    this.followed.clear();
  }

  private add(session: Own): void {
    if (session.view === undefined || this.followed.has(session)) return;
    const { id } = session.view.info;
    const pool = this.numbers.get(id) ?? MAIN_POOL + this.numbers.size;
    this.numbers.set(id, pool);
    this.followed.set(
      session,
      this.follow(session, (update) => this.write({ ...update, pool })),
    );
  }
}

/**
 * The entries of a recording that is made afterwards, from the history of each pool. The first is the main pool's, and
 * its entries get no number.
 */
export function joinHistories(
  histories: readonly (readonly RecordedUpdate[])[],
  { readings, report, log }: Omit<JudgedSources<Source>, "sessions">,
): RecordingEntry[] {
  const timed = histories.flatMap((updates, pool) => {
    let atMs = timeOf(histories[0]?.[0] ?? NO_EVENTS) ?? 0;
    return updates.map((update) => {
      atMs = Math.max(atMs, timeOf(update) ?? 0);
      return { atMs, entry: pool === MAIN_POOL ? update : { ...update, pool } };
    });
  });
  const [first, ...rest] = timed.sort((one, other) => one.atMs - other.atMs);
  if (first === undefined) return [];

  const facts = factsOf(readings, report);
  // Of the facts, only the user's answers also held earlier.
  const earlier = {
    pools: facts.pools.map((pool) => ({ ...pool, isFailing: false, compared: [] })),
    gaps: [],
    background: { ...NO_BACKGROUND, accepted: facts.background?.accepted ?? [] },
  };
  const lastMs = readings.cluster?.pools[0]?.nowMs ?? first.atMs;
  return [
    first.entry,
    { kind: "cluster", atMs: first.atMs, facts: earlier },
    ...rest.map(({ entry }) => entry),
    { kind: "cluster", atMs: lastMs, facts },
    { kind: "journal", atMs: lastMs, news: logSince(log, first.atMs) },
  ];
}

/** A recording holds nothing that was over before it began. */
function logSince({ entries, events, open, readAtMs, datacenters }: JournalLog, fromMs: number): LogNews {
  const isLater = (entry: JournalEntry): boolean =>
    ("toMs" in entry ? (entry.toMs ?? 0) : entry.fromMs) >= fromMs;
  return {
    entries: entries.filter(isLater),
    events: events.filter(({ atMs }) => atMs >= fromMs),
    open,
    readAtMs,
    datacenters,
  };
}

const NO_EVENTS: RecordedUpdate = { kind: "events", events: [] };

function factsOf({ cluster, gaps = [], background }: LiveReadings, report: Report): RecordedFacts {
  // Of a health check, only the problems that it has added are kept.
  const checked = report.problems
    .filter(({ kind }) => kind === "earlierCheck")
    .map(({ kind, tone, subject, label, sentence, check, status, step }) => ({
      ...{ kind, tone, subject, label, sentence, step },
      effect: { check, status },
    }));
  const pools = (cluster?.pools ?? []).map(({ view, isFailing, meant, compared }) => ({
    id: view.info.id,
    isFailing,
    meant,
    compared,
  }));
  return { pools, gaps: [...gaps, ...checked], background };
}
