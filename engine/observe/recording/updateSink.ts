/**
 * The updates of an observed pool (a view, then deltas and events), and how they reach a history or a
 * recording.
 */
import type { Message } from "../../base/message.ts";
import type { LogNews } from "../../incidents/past/logNews.ts";
import type { PoolSource } from "../client/poolSource.ts";
import type { CensusQuestion, CensusView } from "../../view/pool/census.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { FindingRow, PoolProblem, PoolView, Reporter } from "../../view/pool/poolView.ts";
import type { RecordedFacts } from "../../view/requests/playback.ts";

export type RecordedUpdate =
  | { readonly kind: "view"; readonly view: PoolView }
  /** Continues the previous view or delta. After a gap, a new view follows instead. */
  | { readonly kind: "delta"; readonly delta: ViewDelta }
  | { readonly kind: "events"; readonly events: readonly PoolEvent[] };

/** The number of the pool for which a recording was started. */
export const MAIN_POOL = 0;

/** What a recording holds: the updates of each pool of a cluster, by default of the main one, facts about all, and their journal. */
export type RecordingEntry =
  | (RecordedUpdate & { readonly pool?: number })
  | { readonly kind: "cluster"; readonly atMs: number; readonly facts: RecordedFacts }
  | { readonly kind: "journal"; readonly atMs: number; readonly news: LogNews };

/** A recording opens with the main pool's view, those of the other pools, and the first facts. They are one moment. */
export function isOpening(entry: RecordingEntry): boolean {
  return entry.kind === "cluster" || (entry.kind === "view" && (entry.pool ?? MAIN_POOL) !== MAIN_POOL);
}

/** Anything that keeps updates: the history, or a recording. */
export interface UpdateSink {
  handle(entry: RecordedUpdate): void;
}

/**
 * The time of an update, ms since 1970. For events it is that of the first, and undefined if there is none.
 */
export function timeOf(entry: RecordingEntry): number | undefined {
  if (entry.kind === "cluster" || entry.kind === "journal") return entry.atMs;
  if (entry.kind === "view") return entry.view.atMs;
  return entry.kind === "delta" ? entry.delta.atMs : entry.events[0]?.atMs;
}

/** A source that also passes every snapshot, delta and event to its sinks. */
export class WatchedSource implements PoolSource {
  private readonly sinks = new Set<UpdateSink>();
  private readonly queue: RecordedUpdate[] = [];

  /** After `source` is replaced, the sinks need a new snapshot. */
  constructor(public source: PoolSource) {}

  /** Passes all further updates to `sink`; the returned function stops that. */
  add(sink: UpdateSink): () => void {
    this.sinks.add(sink);
    return () => this.sinks.delete(sink);
  }

  snapshot(): PoolView {
    const view = this.source.snapshot();
    this.publish({ kind: "view", view });
    return view;
  }

  takeDelta(): ViewDelta | undefined {
    const delta = this.source.takeDelta();
    if (delta !== undefined) this.publish({ kind: "delta", delta });
    return delta;
  }

  takeEvents(): readonly PoolEvent[] {
    const events = this.source.takeEvents();
    if (events.length > 0) this.publish({ kind: "events", events });
    return events;
  }

  onChange(listener: () => void): void {
    this.source.onChange(listener);
  }

  detach(): Promise<void> {
    return this.source.detach();
  }

  /** A sink may answer a delta by asking for a snapshot. The other sinks must still get the delta first. */
  private publish(entry: RecordedUpdate): void {
    this.queue.push(entry);
    if (this.queue.length > 1) return;

    try {
      for (const next of this.queue) for (const sink of this.sinks) sink.handle(next);
    } finally {
      this.queue.length = 0;
    }
  }
}

/** A copy of the update with `change` applied to the messages of its findings, census, problems and events. */
export function mapMessages(entry: RecordedUpdate, change: (message: Message) => Message): RecordedUpdate {
  const problemOf = ({ unprovedApi: _url, verifiedNames: _names, ...problem }: PoolProblem): PoolProblem => ({
    ...problem,
    message: change(problem.message),
    advice: change(problem.advice),
  });
  const reporterOf = (reporter: Reporter): Reporter => ({
    ...reporter,
    problem: reporter.problem && problemOf(reporter.problem),
    ...(reporter.partial === undefined ? {} : { partial: change(reporter.partial) }),
  });
  const findingOf = ({ brief: _brief, change: _change, ...finding }: FindingRow): FindingRow => ({
    ...finding,
    sentence: change(finding.sentence),
    evidence: finding.evidence.map((each) => change(each)),
    toBeCertain: change(finding.toBeCertain),
    firstStep: change(finding.firstStep),
  });
  // Of a census, a recording keeps only what leaves a doubt.
  const censusOf = ({ question, leftOfTwoSets, mayBeTwoSets }: CensusView): CensusView => ({
    by: [],
    groups: [],
    ...(question && { question: questionOf(question) }),
    ...(leftOfTwoSets && { leftOfTwoSets }),
    ...(mayBeTwoSets && { mayBeTwoSets }),
  });
  const questionOf = ({ step: _step, ...question }: CensusQuestion): CensusQuestion => ({
    ...question,
    sentence: change(question.sentence),
    caution: change(question.caution),
  });
  const listsOf = ({ reporters, findings, census, problems }: PoolView | ViewDelta) => ({
    ...(census && { census: censusOf(census) }),
    ...(reporters && { reporters: reporters.map(reporterOf) }),
    ...(findings && { findings: findings.map(findingOf) }),
    ...(problems && { problems: problems.map(problemOf) }),
  });

  if (entry.kind === "view") return { ...entry, view: { ...entry.view, ...listsOf(entry.view) } };
  if (entry.kind === "delta") return { ...entry, delta: { ...entry.delta, ...listsOf(entry.delta) } };
  return { ...entry, events: entry.events.map((event) => ({ ...event, detail: change(event.detail) })) };
}
