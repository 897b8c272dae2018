/** Keeps one browser page of a cluster current: first with all of it, and then with what has changed. */
import type { PoolInfo } from "../../view/pool/poolView.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import type { AllowFormat } from "../../view/separation/commandSheet.ts";
import { FederationFeed } from "../../../webview/feeds/federationFeed.ts";
import { PoolFeed } from "../../../webview/feeds/poolFeed.ts";
import { StatusFeed } from "../../../webview/feeds/statusFeed.ts";
import type { Push, ShownResult } from "../../../webview/protocol.ts";
import type { LocalSession } from "../watch/localSession.ts";
import { shownInfo, type ClusterOnPage } from "./clusterOnPage.ts";

/** The formats of firewall rules that a page has chosen last. */
export interface LastFormats {
  allow?: AllowFormat;
  block?: string;
}

export class ClusterFeed {
  readonly lastFormats: LastFormats = {};
  private pool:
    | { readonly reader: LocalSession["reader"]; readonly info: PoolInfo; readonly feed: PoolFeed }
    | undefined;
  private readonly federation = new FederationFeed();
  private readonly statuses = new StatusFeed();
  private sentCommands = "";
  private unsentResult: ShownResult | undefined;
  /** Those of this page's health check count in its report, until it closes the result. */
  private pings: EarlierPings | undefined;

  showResult(result: ShownResult, pings?: EarlierPings): void {
    this.unsentResult = result;
    this.pings = pings;
  }

  closeResult(): void {
    this.pings = undefined;
  }

  /** The rest of the cluster comes first, or the page would judge its main pool alone for a moment. */
  next(shown: ClusterOnPage): Push[] {
    const { pings, unsentResult: result } = this;
    this.unsentResult = undefined;

    const { parts } = shown.judged;
    const views = parts.flatMap(({ view }) => view ?? []);
    const pastOf = (id: string) => parts.find(({ view }) => view?.info.id === id)?.mirror;
    return [
      this.nextCommands(shown),
      this.federation.next(views, Date.now(), pastOf),
      this.statuses.next(shown.statuses.map((status) => ({ ...status, pings }))),
      ...this.nextOfPool(shown),
      result && ({ kind: "result", result } as const),
    ].filter((push) => push !== undefined);
  }

  private nextCommands({ commands }: ClusterOnPage): Push | undefined {
    const text = JSON.stringify(commands);
    if (text === this.sentCommands) return undefined;
    this.sentCommands = text;
    return commands;
  }

  private nextOfPool({ judged: { main: session }, failure }: ClusterOnPage): Push[] {
    const { pool } = this;
    if (session.view === undefined) {
      this.pool = undefined;
      return [{ kind: "detached", reason: failure }];
    }

    const { events, roundTrips } = session.mirror;
    const log = events.log();
    const isSameReader = pool !== undefined && pool.reader === session.reader;
    const info = isSameReader ? pool.info : shownInfo(session.view);
    const view = { ...session.view, info };
    const changes = isSameReader ? pool.feed.next(log, view) : undefined;
    if (changes !== undefined) return changes;

    this.pool = { reader: session.reader, info, feed: new PoolFeed(view, log) };
    return [{ kind: "snapshot", view, log, roundTrips, hasNewIds: pool !== undefined && !isSameReader }];
  }
}
