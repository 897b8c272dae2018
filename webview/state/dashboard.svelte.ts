/**
 * The state that all parts of the page share: the pool, the user's choices, and the channel to the extension.
 */
import { onMount } from "svelte";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { leadOf } from "../../engine/incidents/lead.ts";
import { shownReport } from "../../engine/incidents/shownReport.ts";
import { startOf } from "../../engine/incidents/past/trueTimes.ts";
import { concludedEvents } from "../../engine/incidents/past/concludedEvents.ts";
import { readJournal } from "../../engine/incidents/past/readJournal.ts";
import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
import { rowIn, type JournalEvent } from "../../engine/view/cluster/journalEvents.ts";
import { RECENT_MS, recentSuspicions } from "../../engine/view/cluster/recentSuspicions.ts";
import { memberMarks } from "../../engine/view/report/memberMarks.ts";
import { liveAmong } from "../../engine/view/report/places.ts";
import type { MemberId, PoolView } from "../../engine/view/pool/poolView.ts";
import { WholeCluster, type MemberRef, type ObservedPool } from "../../engine/view/cluster/wholeCluster.ts";
import { PageChannel } from "../channel.ts";
import { pageHints } from "../overview/hints.ts";
import { LinkRoundTrips } from "../overview/picture/roundTrips.ts";
import {
  pageOf,
  type Page,
  type Params,
  type PostedPush,
  type RequestName,
  type RulesSubject,
  type SheetSubject,
  type ShownCluster,
  type ShownResult,
} from "../protocol.ts";
import { IS_BROWSER, keepState, keptState, postMessage, type PageState } from "../vscodeApi.ts";
import { Announcer } from "./announcer.svelte.ts";
import { FilterState, PictureState, RemedyState, SelectionState } from "./choices.svelte.ts";
import { FederationState } from "./federation.svelte.ts";
import { JournalState } from "./journal.svelte.ts";
import { MomentState, PoolState } from "./pool.svelte.ts";
import { rowAfter } from "./rowAfter.ts";
import { service } from "./service.svelte.ts";

/** A report also changes with the age of its view. */
const JUDGED_EVERY_MS = 5_000;

/** Names that a panel's saved state may have from an earlier release. */
const FORMER_PAGES = new Map<unknown, Page>([
  ["topology", "overview"],
  ["suspicion", "timeline"],
  ["remediate", "separate"],
]);

function keptPage(): Page | undefined {
  const { page, incident } = keptState();
  // An alert's link names only its incident.
  return pageOf(page) ?? FORMER_PAGES.get(page) ?? (incident === undefined ? undefined : "timeline");
}

class Dashboard {
  private readonly channel = new PageChannel(
    postMessage,
    (push) => this.handle(push),
    () => (this.isDamaged = true),
  );
  readonly ask = this.channel.ask.bind(this.channel);
  readonly pool = new PoolState(() => this.send("snapshot", {}));
  readonly moment = new MomentState(
    this.pool,
    (atMs) =>
      this.ask("moveTo", { atMs }).catch((error: unknown) => {
        this.showError(error);
        throw error;
      }),
    () => this.send("goLive", {}),
  );
  readonly federation = new FederationState();
  private readonly journal = new JournalState();
  readonly filter = new FilterState();
  readonly picture = new PictureState();
  readonly roundTrips = new LinkRoundTrips();
  /** Uses the member ids of `whole`. */
  readonly selection = new SelectionState((ids) => {
    if (!IS_BROWSER)
      this.send("noteSelected", { members: ids.filter((id) => id < (this.pool.view?.count ?? 0)) });
  });
  readonly service = service;
  readonly remedy = new RemedyState();
  readonly announcer = new Announcer();
  /** Undefined until the user has chosen one, or the first snapshot has come. */
  page = $state(keptPage());
  /** The Timeline's range, and the incident that is shown. Set them with `goTo`. */
  place = $state.raw<Pick<PageState, "range" | "incident">>(keptState());
  /** Moves each second. */
  nowMs = $state(Date.now());
  /** The runbook of a simulated cluster keeps that cluster's time. */
  readonly runbookNowMs = $derived(
    this.pool.view?.info.attach === "simulation" ? this.pool.view.atMs : this.nowMs,
  );
  /** Why the last request failed. */
  error = $state("");
  /** A message arrived damaged, so what the page knows of the members is incomplete. */
  isDamaged = $state(false);
  /** All observed pools, this one among them. */
  pools = $state.raw<readonly PoolStatus[]>([]);
  /** The test cluster that the pool is in, if this page can steer it. */
  cluster = $state.raw<ShownCluster | undefined>();
  /** The result of the last check, until the user closes it. */
  result = $state.raw<ShownResult | undefined>();
  /** When `pools` arrived. The host has judged at that moment, so the page does too. */
  private poolsAtMs = $state(0);
  private readonly judgedAtMs = $derived(
    Math.max(this.poolsAtMs, this.nowMs - (this.nowMs % JUDGED_EVERY_MS)),
  );
  /** The members that all pages show. */
  readonly whole = $derived(
    this.pool.view &&
      new WholeCluster(
        this.observed(this.pool.view),
        this.federation.views.map((view) => this.observed(view)),
      ),
  );
  /** Made from the same inputs as the extension's report, but for the moment that is shown. */
  private readonly plainReport = $derived.by(() => {
    const { whole: cluster, pool } = this;
    const status = cluster && pool.isLive ? this.statusOf(cluster.own.info.id) : undefined;
    const { gaps, background } = status ?? pool.playback?.facts ?? {};
    return makeReport(
      { cluster, pings: status?.pings, gaps, background },
      cluster && {
        ...pageHints(cluster, pool.isLive ? this.remedy.current : undefined),
        ...this.service.hints,
      },
    );
  });
  private readonly ownStatus = $derived(this.pool.view && this.statusOf(this.pool.view.info.id));
  private readonly poolMs = $derived(this.whole?.pools[0]?.nowMs ?? 0);
  readonly incidents = $derived((this.pool.isLive ? this.ownStatus?.incidents : undefined) ?? []);
  /** The trouble that has the headline. */
  readonly lead = $derived(leadOf(this.plainReport, this.incidents, this.poolMs));
  readonly report = $derived(shownReport(this.plainReport, this.incidents, this.poolMs));
  readonly marks = $derived(this.whole && memberMarks(this.whole, this.report));
  /** The report's findings, also those that are out of date. */
  readonly findings = $derived(liveAmong([...this.report.problems, ...this.report.notes]));
  /** The members of `whole` that they name. */
  readonly named: ReadonlySet<MemberId> = $derived(
    new Set(this.findings.flatMap(({ live }) => live.shown.members)),
  );
  /** The present on the cluster's clock, or the end of the recording, whichever moment is shown. */
  readonly lastMs = $derived.by(() => {
    const { playback, view, lastMs, clockAheadMs } = this.pool;
    if (playback !== undefined) return playback.toMs;
    const { readAtMs = 0, events } = this.journal.own;
    const clockMs = view?.info.attach === "simulation" ? 0 : this.judgedAtMs - clockAheadMs;
    return Math.max(clockMs, lastMs, readAtMs, events.at(-1)?.atMs ?? 0);
  });
  readonly log = $derived(this.journal.logAt(this.lastMs));
  /** The minutes before the moment that is shown. A suspicion is shown for `RECENT_MS` after its end, so this reaches further. */
  readonly recent = $derived.by(() => {
    const toMs = this.pool.isLive ? this.lastMs : this.poolMs;
    return readJournal(this.log, { fromMs: toMs - 2 * RECENT_MS, toMs });
  });
  readonly suspicions = $derived(this.whole ? recentSuspicions(this.whole, this.recent.events) : []);
  readonly leadSinceMs = $derived(
    this.lead && startOf(this.lead, [...this.log.entries, ...this.log.open], this.recent.lanes, this.poolMs),
  );
  /** The view of the API that can be asked about this pool, if there is one. */
  readonly api = $derived(
    [
      this.pool.view,
      ...this.federation.views.filter(
        ({ info }) => this.statusOf(info.id)?.partOf === this.pool.view?.info.id,
      ),
    ].find((view) => view?.info.attach === "api"),
  );

  statusOf(poolId: string): PoolStatus | undefined {
    return this.pools.find(({ id }) => id === poolId);
  }

  /** Combines a view with the pool's status and the current time, which the view doesn't contain. */
  private observed(view: PoolView): ObservedPool {
    const { pool } = this;
    if (pool.playback !== undefined) {
      const { facts, atMs } = pool.playback;
      return {
        ...facts?.pools.find(({ id }) => id === view.info.id),
        view,
        nowMs: Math.max(view.atMs, atMs),
      };
    }

    const { meant = [], compared = [], isFailing = false } = this.statusOf(view.info.id) ?? {};
    const isDetached = this.service.isOffline || (view === pool.view && pool.lack?.kind === "detached");
    const nowMs = pool.isLive ? Math.max(view.atMs, this.judgedAtMs - pool.clockAheadMs) : view.atMs;
    return {
      view,
      meant,
      compared: pool.isLive ? compared : [],
      nowMs,
      isFailing: isDetached || ((isFailing || pool.isBehind) && pool.isLive),
    };
  }

  /** For the outermost component: listens to the extension while that is mounted. */
  connect(): void {
    onMount(() => {
      const onmessage = (event: MessageEvent): void => this.channel.receive(event, window.origin);
      window.addEventListener("message", onmessage);
      const clock = setInterval(() => {
        this.nowMs = Date.now();
        this.announcer.tick(this.nowMs);
        this.service.tick(this.nowMs);
      }, 1_000);
      this.send("snapshot", {});
      return () => {
        window.removeEventListener("message", onmessage);
        clearInterval(clock);
      };
    });
  }

  loadAgain(): void {
    this.isDamaged = false;
    this.send("snapshot", {});
  }

  /** A request whose answer only matters if it is an error. */
  send<Name extends RequestName>(request: Name, params: Params<Name>): void {
    this.ask(request, params).catch(this.showError);
  }

  readonly showError = (error: unknown): void => {
    this.error = error instanceof Error ? error.message : String(error);
  };

  copy(text: string): void {
    this.send("copy", { text });
  }

  /** In a browser, each call is one step for Back. It keeps the range, and leaves an incident. */
  goTo(page: Page, place: Dashboard["place"] = {}): void {
    // After the rules of the WAN pool, the way back leads to the cluster's own picture.
    const main = this.ownStatus?.partOf;
    if (main !== undefined && page === "overview") return this.send("openPool", { pool: main, page });

    this.page = page;
    this.place = { range: this.place.range, incident: undefined, ...place };
    keepState({ page, ...this.place });
  }

  /** After a browser's Back or Forward. */
  followAddress(): void {
    const kept = keptState();
    this.page = keptPage() ?? "overview";
    this.place = kept;
    this.filter.text = kept.filter ?? "";
    this.remedy.sheet = undefined;
  }

  /** Completes VS Code's journal of a named cluster with that of its watcher. */
  askWatcher(): void {
    if (IS_BROWSER || this.pool.playback !== undefined) return;
    this.ask("watchersJournal", {}).then((log) => (this.journal.watchers = log), this.showError);
  }

  /** The journal's events about one member. */
  eventsOf(member: MemberRef): JournalEvent[] {
    const { whole } = this;
    const row = whole?.rowOf(member);
    if (whole === undefined || row === undefined) return [];
    return concludedEvents(this.log).filter(
      (event) => event.member !== "" && rowIn(whole.view, event) === row,
    );
  }

  openMember(id: MemberId | undefined): void {
    if (id !== undefined) this.selection.choose(id);
    this.goTo("members");
  }

  showRules(sides: RulesSubject): void {
    this.showSheet({ kind: "block", ...sides });
  }

  showSheet(subject: SheetSubject): void {
    this.remedy.sheet = subject;
  }

  closeResult(): void {
    this.send("closeResult", {});
    this.result = undefined;
  }

  showMembers(filter: string): void {
    this.goTo("members");
    this.filter.set(filter);
  }

  /** Applies a push and remaps the selection, because rows shift, and a newcomer may take a forgotten member's. */
  private handle(push: PostedPush): void {
    const { whole: before, selection } = this;
    this.apply(push);
    const { whole } = this;
    const setsSelection = push.kind === "select" || push.kind === "selection";
    if (before === undefined || whole === undefined || setsSelection) return;
    if (before !== whole) selection.move((row) => rowAfter(before, whole, row));
  }

  private takePools(pools: readonly PoolStatus[]): void {
    this.pools = pools;
    this.poolsAtMs = Date.now();
  }

  private apply(push: PostedPush): void {
    const { pool, moment, remedy } = this;
    const isFirst = pool.view === undefined;
    // A request that failed while the service was away says nothing about the present.
    if (push.kind === "clusters" && this.service.isOffline) this.error = "";
    pool.handle(push);
    this.service.handle(push);
    this.journal.handle(push);

    // Members get new ids when their pool is observed again.
    if (push.kind === "detached" || push.kind === "offline" || (push.kind === "snapshot" && push.hasNewIds)) {
      this.selection.restore([]);
      remedy.sheet = undefined;
    }
    if (pool.view !== undefined && pool.isLive)
      this.announcer.handle(
        this.findings.map(({ live }) => live.shown),
        Date.now(),
        isFirst,
      );

    if (push.kind === "snapshot") {
      // For a recording, the `playback` push below carries the moment.
      if (pool.playback === undefined) moment.finishRequest();
      this.page ??= "overview";
      if (isFirst) this.askWatcher();
    } else if (push.kind === "playback" || push.kind === "detached") moment.finishRequest();
    else if (push.kind === "page") {
      if (push.runbook !== undefined) remedy.choose(push.runbook);
      remedy.sheet = undefined;
      this.goTo(push.page);
    } else if (push.kind === "pools") this.takePools(push.pools);
    else if (push.kind === "poolChanges")
      this.takePools(this.pools.map((status, at) => ({ ...status, ...push.changes[at] })));
    else if (push.kind === "federation") this.federation.handle(push);
    else if (push.kind === "cluster") this.cluster = push.cluster;
    else if (push.kind === "remediation") remedy.current = push.remediation;
    else if (push.kind === "sheet") this.showSheet(push.sheet);
    else if (push.kind === "result") this.result = push.result;
    else if (push.kind === "selection") this.selection.restore(push.members);
    else if (push.kind === "select") {
      const views = [...this.federation.views, ...(this.whole?.forwarded ?? [])];
      const view = views.find(({ info }) => info.id === push.pool) ?? pool.view;
      const [id] = push.members;
      if (view !== undefined && id !== undefined) this.openMember(this.whole?.rowOf({ view, id }));
    }
  }
}

export const dashboard = new Dashboard();
