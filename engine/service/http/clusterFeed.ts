/** Keeps one browser page of a cluster current: first with all of it, and then with what has changed. */
import type { PoolInfo } from "../../view/pool/poolView.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import type { AllowFormat } from "../../view/separation/commandSheet.ts";
import { PageFeed } from "../../../webview/feeds/pageFeed.ts";
import type { Push, ShownResult } from "../../../webview/protocol.ts";
import { shownInfo, type ClusterOnPage } from "./clusterOnPage.ts";

/** The formats of firewall rules that a page has chosen last. */
export interface LastFormats {
  allow?: AllowFormat;
  block?: string;
}

export class ClusterFeed {
  readonly lastFormats: LastFormats = {};
  private readonly feed = new PageFeed();
  /** The pool keeps the name of its first view. */
  private info: PoolInfo | undefined;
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

    return [
      this.feed.ifChanged(shown.commands),
      this.feed.related(shown.judged.parts),
      this.feed.statuses(shown.statuses.map((status) => ({ ...status, pings }))),
      this.feed.journal(shown.run.cluster.monitor.logOf(shown.judged)),
      ...this.nextOfPool(shown),
      result && ({ kind: "result", result } as const),
    ].filter((push) => push !== undefined);
  }

  private nextOfPool({ judged: { main }, failure }: ClusterOnPage): Push[] {
    const { view } = main;
    if (view === undefined) {
      this.feed.resendPool();
      return [{ kind: "detached", reason: failure }];
    }

    const info = (this.info = this.info?.id === view.info.id ? this.info : shownInfo(view));
    return this.feed.pool(main, () => ({ ...view, info }));
  }
}
