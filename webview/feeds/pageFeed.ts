/**
 * Keeps one page current, in VS Code or in a browser. Each method returns what the page lacks of one thing: first all of it,
 * and then what has changed. The host decides when to ask.
 */
import { EMPTY_LOG, type JournalLog } from "../../engine/incidents/past/journalLog.ts";
import { continues, newsSince } from "../../engine/incidents/past/logNews.ts";
import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
import type { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import type { Push } from "../protocol.ts";
import { FederationFeed } from "./federationFeed.ts";
import { PoolFeed } from "./poolFeed.ts";
import { StatusFeed } from "./statusFeed.ts";

/** A session, as far as a page shows it. */
interface FedPool {
  readonly mirror: PoolMirror;
  /** Differs once another agent is read, whose list has the members in other rows. */
  readonly movedTo: object | undefined;
}

export class PageFeed {
  private sent: { readonly session: FedPool; readonly movedTo: object | undefined } | undefined;
  /** Undefined while the page needs a snapshot. */
  private changes: PoolFeed | undefined;
  private federation = new FederationFeed();
  private readonly statusChanges = new StatusFeed();
  private sentLog: JournalLog | undefined;
  private readonly sentTexts = new Map<Push["kind"], string>();

  /** The page's own pool. With `pastMs`, the page shows that moment, and gets only new events. */
  pool(session: FedPool, view: () => PoolView, pastMs?: number): Push[] {
    const { events, roundTrips } = session.mirror;
    const log = events.log();
    const hasNewIds =
      this.sent !== undefined && (this.sent.session !== session || this.sent.movedTo !== session.movedTo);
    const isContinued = !hasNewIds || pastMs !== undefined;
    const changes = isContinued
      ? this.changes?.next(log, pastMs === undefined ? view() : undefined)
      : undefined;
    if (changes !== undefined) return changes;

    const whole = view();
    this.sent = { session, movedTo: session.movedTo };
    this.changes = new PoolFeed(whole, log);
    const past = pastMs === undefined ? {} : { pastMs: Math.max(whole.atMs, pastMs) };
    return [{ kind: "snapshot", view: whole, log, roundTrips, hasNewIds, ...past }];
  }

  /** The other pools of its cluster. */
  related(
    pools: readonly { readonly view: PoolView | undefined; readonly mirror: PoolMirror }[],
  ): Push | undefined {
    const views = pools.flatMap(({ view }) => view ?? []);
    return this.federation.next(
      views,
      Date.now(),
      (id) => pools.find(({ view }) => view?.info.id === id)?.mirror,
    );
  }

  statuses(all: readonly PoolStatus[]): Push | undefined {
    return this.statusChanges.next(all);
  }

  /** A page keeps the journal of a test cluster that has stopped. */
  journal(log: JournalLog): Push | undefined {
    if (log === EMPTY_LOG) return undefined;
    const { sentLog } = this;
    const news = sentLog && continues(sentLog, log) ? newsSince(sentLog, log) : "whole";
    if (news === undefined) return undefined;
    this.sentLog = log;
    return news === "whole" ? { kind: "journal", log } : { kind: "journalNews", news };
  }

  /** For what is renewed every few seconds, but seldom changes. */
  ifChanged(push: Push): Push | undefined {
    const text = JSON.stringify(push);
    if (text === this.sentTexts.get(push.kind)) return undefined;
    this.sentTexts.set(push.kind, text);
    return push;
  }

  /** The page has lost its pool, or shows another moment. */
  resendPool(): void {
    this.changes = undefined;
  }

  resendRelated(): void {
    this.federation = new FederationFeed();
  }
}
