/** The pages that are open in browsers. Each asks for its updates once a second. Nothing is made for a page that doesn't. */
import { t, textOf } from "../../base/message.ts";
import { unreadRow, worstFirst } from "../../incidents/clusterRows.ts";
import { wallMs } from "../../io/clock.ts";
import type { PageName } from "../../../webview/browser/contract.ts";
import { answerRequest, encodePush } from "../../../webview/channel.ts";
import type { ClusterCard, ShownRow } from "../../../webview/feeds/shownRow.ts";
import { byState } from "../../../webview/feeds/states.ts";
import type { AlertStatus, FromExtension, PostedPush, Push } from "../../../webview/protocol.ts";
import { shortNames, whereAlertsGo } from "../alerts/receivers.ts";
import type { Watchdog } from "../alerts/watchdog.ts";
import { ClusterFeed } from "./clusterFeed.ts";
import { HealthChecks } from "./healthChecks.ts";
import { pageHandlers } from "./pageHandlers.ts";
import type { Pages } from "./pageServer.ts";
import type { ServedCluster } from "../servedCluster.ts";
import { ClusterOnPage } from "./clusterOnPage.ts";
import type { Visitor } from "./visitor.ts";

/** Within this time, all pages share what is made of a cluster. */
const SHARED_MS = 900;
/** A page that is forgotten loses nothing: it gets everything from the start. A hidden one asks once a minute. */
const FORGOTTEN_MS = 150_000;
const PAGES_MAX = 200;
/** A card takes a look at every member and at the stored past, so it is kept this long while its headline stays. */
const CARD_MS = 10_000;

export class OpenPages implements Pages {
  /** The one that has asked last is last. */
  private readonly feeds = new Map<string, { readonly feed: ClusterFeed; readonly askedAtMs: number }>();
  private readonly shown = new WeakMap<ServedCluster, ClusterOnPage>();
  private readonly cards = new WeakMap<ServedCluster, { atMs: number; of: string; card: ClusterCard }>();
  private readonly checks: HealthChecks;
  private rows = { atMs: -Infinity, all: [] as ShownRow[] };

  constructor(
    private readonly served: readonly ServedCluster[],
    private readonly watchdog: Watchdog,
    stopped: Promise<void>,
  ) {
    this.checks = new HealthChecks(stopped);
  }

  get clusters(): string[] {
    return this.served.map(({ name }) => name);
  }

  get isStalled(): boolean {
    return this.watchdog.isStalled;
  }

  updates(name: PageName): PostedPush[] {
    const isFirstPage = name.cluster === undefined;
    const all = this.currentRows().map((row) =>
      isFirstPage || row.name === name.cluster ? { ...row, card: this.cardOf(row) } : row,
    );
    const rows: Push = { kind: "clusters", rows: all, alerts: this.alertStatus(), atMs: wallMs() };
    if (isFirstPage) return [rows];

    const shown = this.shownOf(name);
    if (shown === undefined) return [rows, { kind: "waiting", waitsFor: t`an answer of ${name.cluster}` }];
    return [rows, ...this.feedOf(name).next(shown)].map(encodePush);
  }

  answer(name: PageName, message: unknown, visitor: Visitor): Promise<FromExtension> {
    const shown = this.shownOf(name);
    return answerRequest(shown ? pageHandlers(shown, this.feedOf(name), this.checks, visitor) : {}, message);
  }

  private alertStatus(): AlertStatus {
    const { receivers, troubles, undelivered, deliveredAtMs } = this.watchdog;
    return {
      route: whereAlertsGo(receivers),
      receivers: shortNames(receivers),
      isFailing: undelivered.length > 0,
      deliveredAtMs,
      troubles: troubles.map((each) => textOf(each)),
    };
  }

  private currentRows(): ShownRow[] {
    if (!isFresh(this.rows)) {
      const rows = this.served.map(
        ({ name, fault }): ShownRow =>
          this.shownOf({ cluster: name })?.row(name) ?? {
            ...unreadRow(name, fault ?? t`no answer yet`),
            state: "unknown",
          },
      );
      this.rows = { atMs: Date.now(), all: worstFirst(rows).sort(byState) };
    }
    return this.rows.all;
  }

  private cardOf({ name, state, headline }: ShownRow): ClusterCard | undefined {
    const served = this.served.find((each) => each.name === name);
    const shown = this.shownOf({ cluster: name });
    if (served === undefined || shown === undefined) return undefined;

    const known = this.cards.get(served);
    const of = `${state} ${headline}`;
    if (known?.of === of && isFresh(known, CARD_MS)) return known.card;
    const card = shown.card(state);
    this.cards.set(served, { atMs: Date.now(), of, card });
    return card;
  }

  private shownOf({ cluster }: Pick<PageName, "cluster">): ClusterOnPage | undefined {
    const served = this.served.find(({ name }) => name === cluster);
    if (served?.run === undefined) return undefined;

    const known = this.shown.get(served);
    const shown =
      known?.run === served.run && isFresh(known) ? known : new ClusterOnPage(served.run, known?.steady);
    this.shown.set(served, shown);
    return shown;
  }

  private feedOf({ page, cluster }: PageName): ClusterFeed {
    const { feeds } = this;
    const key = `${page} ${cluster}`;
    const feed = feeds.get(key)?.feed ?? new ClusterFeed();
    feeds.delete(key);
    feeds.set(key, { feed, askedAtMs: Date.now() });

    for (const [oldest, { askedAtMs }] of feeds) {
      if (feeds.size <= PAGES_MAX && Date.now() - askedAtMs < FORGOTTEN_MS) break;
      feeds.delete(oldest);
    }
    return feed;
  }
}

/** The clock may have been set back. */
function isFresh({ atMs }: { readonly atMs: number }, forMs = SHARED_MS): boolean {
  return Math.abs(Date.now() - atMs) < forMs;
}
