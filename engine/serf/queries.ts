/**
 * Queries in both directions: those that we asked, with the members that answered, and those that wait for our answer.
 * Source: serf query.go QueryResponse; serf.go handleQuery, handleQueryResponse; event.go Query.
 */
import { NEVER, type Instant } from "../base/time.ts";
import { LamportClock, LamportRing, type LamportTime, type RingVerdict } from "./lamport.ts";
import type { Query, QueryResponse } from "./messages.ts";
import { RESPONSE_ACK } from "./messages.ts";

/** How long answers to a query are awaited by default, ms. Source: query.go, DefaultQueryTimeout. */
export function defaultQueryTimeoutMs(members: number, gossipIntervalMs: number, mult: number): number {
  return gossipIntervalMs * mult * Math.ceil(Math.log10(members + 1));
}

/** A query of ours that still takes answers. */
export interface RunningQuery {
  readonly query: Query;
  readonly endsAt: Instant;
  /** Names of the members that acknowledged, and of those that answered. */
  readonly acks: ReadonlySet<string>;
  readonly responses: ReadonlySet<string>;
}

export type ResponseVerdict = "ack" | "response" | "duplicate" | "notRunning" | "otherId";

/** The most queries that wait for our application's answer, and the most of our own that run at once. */
const OPEN_MAX = 1_024;
/** The most names that one query counts. Differs from serf, whose channel holds as many as there are members. */
const ANSWERS_MAX = 65_536;

export class Queries {
  readonly clock = new LamportClock();
  private readonly ring = new LamportRing<number>((a, b) => a === b);
  private readonly running = new Map<
    LamportTime,
    { query: Query; endsAt: Instant; acks: Set<string>; responses: Set<string> }
  >();
  private readonly open = new Map<string, { readonly query: Query; readonly endsAt: Instant }>();

  set minimumTime(time: LamportTime) {
    this.ring.minimumTime = time;
  }

  get minimumTime(): LamportTime {
    return this.ring.minimumTime;
  }

  get deadline(): Instant {
    if (this.running.size === 0) return NEVER;
    let earliest = NEVER;
    for (const { endsAt } of this.running.values()) earliest = Math.min(earliest, endsAt);
    return earliest;
  }

  /** Records a query that arrived; tells whether it is new. */
  heard(query: Query): RingVerdict {
    this.clock.witness(query.time);
    return this.ring.accept(this.clock.time, query.time, query.id);
  }

  /** Keeps a query of ours open for answers. */
  ask(now: Instant, query: Query): void {
    const endsAt = now + query.timeoutMs;
    this.running.set(query.time, { query, endsAt, acks: new Set(), responses: new Set() });
  }

  get canAsk(): boolean {
    return this.running.size < OPEN_MAX;
  }

  /** The query that an answer belongs to. */
  find(time: LamportTime): RunningQuery | undefined {
    return this.running.get(time);
  }

  /** Records an answer that arrived. */
  heardResponse(now: Instant, { time, id, from, flags }: QueryResponse): ResponseVerdict {
    const running = this.running.get(time);
    if (running === undefined || now > running.endsAt) return "notRunning";
    if (running.query.id !== id) return "otherId";
    const isAck = (flags & RESPONSE_ACK) !== 0;
    const names = isAck ? running.acks : running.responses;
    if (names.has(from) || names.size >= ANSWERS_MAX) return "duplicate";
    names.add(from);
    return isAck ? "ack" : "response";
  }

  /** Ends the queries whose time is over. */
  finished(now: Instant): RunningQuery[] {
    const over = [...this.running.values()].filter(({ endsAt }) => endsAt <= now);
    for (const { query } of over) this.running.delete(query.time);
    return over;
  }

  /** Ends a query of ours early. */
  stop(time: LamportTime): void {
    this.running.delete(time);
  }

  /** Keeps another member's query until our application answers it. */
  keepOpen(now: Instant, query: Query): void {
    for (const [key, { endsAt }] of this.open) if (endsAt < now) this.open.delete(key);
    if (this.open.size < OPEN_MAX) this.open.set(keyOf(query), { query, endsAt: now + query.timeoutMs });
  }

  /** Takes out a query to answer it, which works once; returns the reason if it can't be answered any more. */
  takeOpen(now: Instant, time: LamportTime, id: number): Query | string {
    const key = keyOf({ time, id });
    const open = this.open.get(key);
    if (open === undefined) return "response already sent";
    this.open.delete(key);
    return now > open.endsAt ? "response is past the deadline" : open.query;
  }
}

function keyOf({ time, id }: { readonly time: LamportTime; readonly id: number }): string {
  return `${time}/${id}`;
}
