/**
 * The dashboard of one pool or recording, or the page of all pools: sends data to its page and answers its
 * requests.
 */
import * as vscode from "vscode";
import type { PoolProblem, PoolStatus, PoolView, RecordingCommand } from "../../engine/index.ts";
import { tabTitle } from "../../engine/incidents/poolStatus.ts";
import type { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import { answerRequest, checksumOf, encodePush, isReceipt } from "../../webview/channel.ts";
import { FederationFeed } from "../../webview/feeds/federationFeed.ts";
import { getBundle, t } from "../../webview/l10n.ts";
import { PageFeed } from "../../webview/feeds/pageFeed.ts";
import {
  ALL_POOLS,
  type FromExtension,
  pageOf,
  type PageTarget,
  type Push,
  type SheetSubject,
  type ShownResult,
} from "../../webview/protocol.ts";
import { seedText } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { RecordingInEditor, RecordingUpdate } from "../recording/recording.ts";
import type { Services } from "../services.ts";
import { dashboardHandlers, readOnlyHandlers } from "./handlers.ts";
import { pageHtml } from "./html.ts";
import { inOneBuffer } from "./oneBuffer.ts";
import { PushQueue } from "./outbox.ts";

/** What to show when a panel is opened: a page, or a selected member. */
export interface DashboardTarget extends Omit<PageTarget, "page"> {
  readonly member?: number;
  /** The pool that the id `member` refers to, if that is another pool of the cluster. */
  readonly of?: string;
  /** A page's name, of this release or an earlier one. */
  readonly page?: string;
  readonly result?: ShownResult;
  readonly sheet?: SheetSubject;
  /** Leaves the focus where it is, such as in the tree, whose keys need it. */
  readonly keepsFocus?: boolean;
}

export class DashboardPanel {
  /** `loading` until the page has asked for its first snapshot: anything pushed earlier would be lost. */
  private state: "loading" | "ready" | "closed" = "loading";
  private target: DashboardTarget = {};
  /** The result of the last check. Kept here because the page loses its state while hidden. */
  private result: ShownResult | undefined;
  private readonly outbox = new PushQueue((number, made) => {
    const pushes = made.map(encodePush);
    void this.post({ kind: "update", number, pushes, checksum: checksumOf(pushes) });
  });
  private feed = new PageFeed();
  /** Set until the page has got its pool, or was told why there is no view. */
  private needsSnapshot = true;
  /** Why the pool's updates have stopped, until the page is told. */
  private lack: Push | undefined;
  /** How its last session has ended. */
  private stopped: "cluster" | "observing" = "observing";
  /** The past moment of a live pool that the page shows; undefined while it shows the present. */
  private pastMs: number | undefined;

  /** The recording that the panel shows. Otherwise it shows the pool, which may be attached later. */
  private readonly recording: RecordingInEditor | undefined;

  constructor(
    private readonly services: Services,
    readonly poolId: string,
    private readonly panel: vscode.WebviewPanel,
  ) {
    const {
      extension: { extensionUri },
      log,
    } = services;
    const { webview } = panel;
    this.recording = services.recordings.open.get(poolId);

    const asset = (name: string): string =>
      webview.asWebviewUri(vscode.Uri.joinPath(extensionUri, "dist", "webview", name)).toString();

    // Two icons, because VS Code does not recolour a tab's icon for the theme, as it does in the activity
    // bar.
    const icon = (name: string): vscode.Uri => vscode.Uri.joinPath(extensionUri, "extension", "media", name);
    panel.iconPath = { light: icon("panel-light.svg"), dark: icon("panel-dark.svg") };

    const all = dashboardHandlers(this, services);
    const handlers = this.recording === undefined ? all : readOnlyHandlers(all);
    webview.onDidReceiveMessage(async (message: unknown) => {
      if (isReceipt(message)) return this.outbox.confirm(message.received);

      const reply = await answerRequest(handlers, message);
      if (reply.kind === "error") log.warn(`dashboard: ${reply.message}`);
      await this.post(reply);
    });

    this.noteFocus();
    panel.onDidDispose(() => {
      this.state = "closed";
      this.outbox.clear();
      this.noteFocus(false);
      // Later, because VS Code throws if an update reaches a panel that it has disposed of.
      queueMicrotask(() => this.closeResult());
    });
    panel.onDidChangeViewState(() => {
      this.noteFocus();
      // VS Code discards a hidden page. When it is shown again, it loads again and asks for its snapshot.
      if (panel.visible) return;
      this.state = "loading";
      this.outbox.clear();
    });

    const language = vscode.l10n.bundle === undefined ? "en" : vscode.env.language;
    webview.html = pageHtml({
      cspSource: webview.cspSource,
      scriptUri: asset("dashboard.js"),
      styleUri: asset("dashboard.css"),
      nonce: crypto.randomUUID(),
      title: panel.title,
      poolId,
      translation: { language, bundle: getBundle() },
    });
  }

  get isActive(): boolean {
    return this.panel.active;
  }

  private noteFocus(isActive = this.panel.active): void {
    const { sessions } = this.services;
    if (isActive) sessions.inFront = this.poolId;
    else if (sessions.inFront === this.poolId) sessions.inFront = undefined;
  }

  noteSelected(members: readonly number[]): void {
    if (this.session !== undefined) this.session.selection = members;
  }

  reveal(target: DashboardTarget): void {
    this.target = target;
    if (target.result?.of === "isolation") this.closeResult();
    this.result = target.result ?? this.result;
    this.panel.reveal(undefined, target.keepsFocus);
    if (this.state === "ready") this.aim();
  }

  closeResult(): void {
    if (this.result?.of === "health") this.services.statuses.forgetPings(this.poolId);
    this.result = undefined;
  }

  close(): void {
    this.panel.dispose();
  }

  /** Answers the first request of a page that has loaded. */
  sendFirstSnapshot(): void {
    if (this.state === "closed") return;
    this.state = "ready";
    this.outbox.clear();
    this.feed = new PageFeed();

    // The rest of the cluster comes first, or the page would judge this pool alone for a moment.
    this.sendRelated();
    this.sendStatuses();
    this.sendJournal();

    const playback = this.recording?.playback;
    if (playback !== undefined) this.push({ kind: "playback", playback });
    this.sendSnapshot();
    this.push({ kind: "selection", members: this.session?.selection ?? [] });

    this.sendRemediation();
    this.sendCluster();
    this.aim();
  }

  private aim(): void {
    const { member, of = this.poolId, runbook, sheet } = this.target;
    const page = pageOf(this.target.page);
    this.target = {};
    if (this.result !== undefined) this.push({ kind: "result", result: this.result });
    if (page !== undefined)
      this.push({ kind: "page", page, ...(runbook === undefined ? {} : { runbook }) }, "target");
    else if (member !== undefined) this.push({ kind: "select", pool: of, members: [member] }, "target");
    if (sheet !== undefined) this.push({ kind: "sheet", sheet });
  }

  controlRecording(command: RecordingCommand): void {
    this.recording?.send(command);
  }

  /** Shows the moment `atMs`. A live pool's page stays there until `goLive`, but still gets new events. */
  moveTo(atMs: number): void {
    if (this.recording !== undefined) return this.controlRecording({ kind: "moveTo", atMs });
    this.pastMs = atMs;
    this.sendSnapshot();
    this.sendRelatedAnew();
  }

  goLive(): void {
    this.pastMs = undefined;
    this.sendSnapshot();
    this.sendRelatedAnew();
  }

  handle(update: RecordingUpdate): void {
    if (update.kind === "playback") return this.push(update);
    if (update.kind === "otherPools") return this.sendRelated();
    if (update.kind === "journal") return this.sendJournal();
    if (update.kind === "problem")
      return this.sendLack(problemPush(update.problem, this.recording !== undefined));
    if (update.kind === "ended") {
      if (update.reason !== undefined) return this.sendLack({ kind: "detached", reason: update.reason });
      this.stopped = update.hasStopped ? "cluster" : "observing";
      return this.sendLack(stoppedPush(this.stopped));
    }

    if (update.kind === "view" && this.pastMs === undefined) this.sendSnapshot();
    // A live pool's changes wait for its next status, so that the page changes together with the side bar and the status bar.
    else if (this.recording !== undefined) this.sendPool();
  }

  /** Sends what has changed in the cluster, and the status of all pools. Also updates the tab's title. */
  sendPools(): void {
    // A recording's tab keeps its file name, and shows no other pools.
    if (this.recording !== undefined) return;

    this.showTitle(this.services.statuses.get(this.poolId));
    this.sendPool();
    if (this.pastMs === undefined) this.sendRelated();
    this.sendStatuses();
    this.sendJournal();
  }

  private sendJournal(): void {
    const { recording, services, poolId } = this;
    this.send("journal", () => this.feed.journal(recording?.journal ?? services.statuses.logOf(poolId)));
  }

  private sendStatuses(): void {
    if (this.recording === undefined)
      this.send("statuses", () => this.feed.statuses(this.services.statuses.list()));
  }

  private sendRelatedAnew(): void {
    this.feed.resendRelated();
    this.sendRelated();
  }

  private sendRelated(): void {
    const { statuses } = this.services;
    this.send("related", () => {
      const recorded = this.recording?.otherPools;
      if (recorded !== undefined) return recordedPools(recorded);

      const cluster = statuses.clusterOf(this.poolId);
      const pools = cluster === undefined ? [] : [cluster.main, ...cluster.parts];
      const related = pools.filter(({ pool }) => pool.id !== this.poolId);
      return this.feed.related(
        related.map((session) => ({ view: this.viewOf(session), mirror: session.mirror })),
      );
    });
  }

  private showTitle(status: PoolStatus | undefined): void {
    if (status === undefined) return;
    const title = tabTitle(status);
    // Setting the title redraws the tab, even if it is unchanged.
    if (this.panel.title !== title) this.panel.title = title;
  }

  /** Sends the whole view, or why there is none. */
  sendSnapshot(): void {
    this.feed.resendPool();
    this.needsSnapshot = true;
    this.lack = undefined;
    this.sendPool();
  }

  private sendLack(lack: Push): void {
    this.lack = lack;
    this.sendPool();
  }

  private sendPool(): void {
    if (this.poolId === ALL_POOLS) return;
    this.send("pool", () => {
      const { lack } = this;
      this.lack = undefined;
      return [...this.nextOfPool(), ...(lack === undefined ? [] : [lack])];
    });
  }

  private nextOfPool(): Push[] {
    const { session, needsSnapshot } = this;
    this.needsSnapshot = false;
    const latest = session?.view;
    if (session === undefined || latest === undefined)
      return needsSnapshot
        ? [session ? whyNoView(session, this.recording !== undefined) : stoppedPush(this.stopped)]
        : [];
    return this.feed.pool(session, () => this.viewOf(session) ?? latest, this.pastMs);
  }

  /** The latest view, or the one at the past moment that the page shows. */
  private viewOf(session: PoolSession | undefined): PoolView | undefined {
    if (session === undefined || this.pastMs === undefined) return session?.view;
    return this.services.histories.viewAt(session, this.pastMs) ?? session.view;
  }

  get apiSession(): PoolSession | undefined {
    const { session } = this;
    const cluster = this.services.statuses.clusterOf(this.poolId);
    const own = cluster !== undefined && cluster.main === session ? [session, ...cluster.parts] : [];
    return own.find(({ pool }) => pool.api !== undefined) ?? session;
  }

  get session(): PoolSession | undefined {
    return this.recording?.session ?? this.services.sessions.get(this.poolId);
  }

  sendCluster(): void {
    this.pushIfNew({ kind: "cluster", cluster: this.services.clusters.ofPool(this.poolId)?.shown });
  }

  sendRemediation(): void {
    if (this.state === "ready" && this.recording === undefined) void this.sendNewRemediation();
  }

  private async sendNewRemediation(): Promise<void> {
    this.pushIfNew({ kind: "remediation", remediation: await this.services.remediations.of(this.poolId) });
  }

  private pushIfNew(push: Push): void {
    this.send(push.kind, () => this.feed.ifChanged(push));
  }

  private push(push: Push, topic: string = push.kind): void {
    this.send(topic, () => push);
  }

  private send(topic: string, make: () => Push | readonly Push[] | undefined): void {
    if (this.state === "ready") this.outbox.add(topic, () => [make() ?? []].flat());
  }

  private async post(message: FromExtension): Promise<void> {
    if (this.state !== "closed") await this.panel.webview.postMessage(inOneBuffer(message));
  }
}

/** A recording jumps in time, so its other pools are always sent whole. */
function recordedPools(mirrors: readonly PoolMirror[]): Push {
  const views = mirrors.flatMap(({ view }) => view ?? []);
  const pastOf = (id: string) => mirrors.find(({ view }) => view?.info.id === id);
  return new FederationFeed().next(views, 0, pastOf) ?? { kind: "federation", ids: [], changed: [] };
}

function stoppedPush(stopped: "cluster" | "observing"): Push {
  const reason = stopped === "cluster" ? t`The test cluster is stopped.` : t`This pool isn't being observed.`;
  return { kind: "detached", reason, stopped };
}

function whyNoView(session: PoolSession, isRecording: boolean): Push {
  if (session.problem !== undefined) return problemPush(session.problem, isRecording);
  return { kind: "waiting", waitsFor: t`an answer from ${seedText(session.pool)}` };
}

function problemPush({ kind, message, advice, mayNeedVia }: PoolProblem, isRecording: boolean): Push {
  const isKeyWanted = kind === "wrongKey" || kind === "keyNeeded";
  return {
    kind: "detached",
    reason: t`${message} ${advice}`,
    isKeyWanted,
    mayNeedVia: mayNeedVia === true,
    ...(isRecording && { isRecording }),
  };
}
