/**
 * The dashboard of one pool or recording, or the page of all pools: sends data to its page and answers its
 * requests.
 */
import * as vscode from "vscode";
import type {
  AgentMetricsAnswer,
  PoolProblem,
  PoolStatus,
  PoolView,
  RecordingCommand,
} from "../../engine/index.ts";
import { tabTitle } from "../../engine/view/poolStatus.ts";
import { answerRequest, checksumOf, encodePush } from "../../webview/channel.ts";
import { FederationFeed } from "../../webview/federationFeed.ts";
import { getBundle, t } from "../../webview/l10n.ts";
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
import { NOT_OBSERVED, type PoolSession } from "../pools/poolSession.ts";
import type { RecordingInEditor, RecordingUpdate } from "../recording/recording.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../settings.ts";
import { dashboardHandlers, readOnlyHandlers } from "./handlers.ts";
import { pageHtml } from "./html.ts";
import { inOneBuffer } from "./oneBuffer.ts";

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
  private sentRemediation = "";
  private sentPools = "";
  private sentSession: PoolSession | undefined;
  private federation = new FederationFeed();
  /** A live pool's deltas wait for its next status, so that the page changes together with the side bar and the status bar. */
  private heldDeltas: Push[] = [];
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
      const reply = await answerRequest(handlers, message);
      if (reply.kind === "error") log.warn(`dashboard: ${reply.message}`);
      await this.post(reply);
    });

    this.noteFocus();
    panel.onDidDispose(() => {
      this.state = "closed";
      this.noteFocus(false);
      // Later, because VS Code throws if an update reaches a panel that it has disposed of.
      queueMicrotask(() => this.closeResult());
    });
    panel.onDidChangeViewState(() => {
      this.noteFocus();
      // VS Code discards a hidden page. When it is shown again, it loads again and asks for its snapshot.
      if (!panel.visible) this.state = "loading";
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
    this.heldDeltas = [];

    // The rest of the cluster comes first, or the page would judge this pool alone for a moment.
    this.sentPools = "";
    this.sendRelated(new FederationFeed());
    this.sendPools();

    const playback = this.recording?.playback;
    if (playback !== undefined) this.push({ kind: "playback", playback });
    this.sendSnapshot();
    this.push({ kind: "selection", members: this.session?.selection ?? [] });

    this.sentRemediation = "";
    this.sendRemediation();
    this.sendCluster();
    this.aim();
  }

  private aim(): void {
    const { member, of = this.poolId, runbook, rules, sheet } = this.target;
    const page = pageOf(this.target.page);
    this.target = {};
    if (this.result !== undefined) this.push({ kind: "result", result: this.result });
    if (page !== undefined)
      this.push({
        kind: "page",
        page,
        ...(runbook === undefined ? {} : { runbook }),
        ...(rules && { rules }),
      });
    else if (member !== undefined) this.push({ kind: "select", pool: of, members: [member] });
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
    this.sendRelated(new FederationFeed());
  }

  goLive(): void {
    this.pastMs = undefined;
    this.sendSnapshot();
    this.sendRelated(new FederationFeed());
  }

  handle(update: RecordingUpdate): void {
    const isPast = this.pastMs !== undefined;
    if (isPast && (update.kind === "delta" || update.kind === "view")) return;

    if (update.kind === "problem" || update.kind === "ended") this.sendHeldDeltas();

    if (update.kind === "delta" && this.recording === undefined) this.heldDeltas.push(update);
    else if (update.kind === "view") this.sendSnapshot();
    else if (update.kind === "problem") this.pushProblem(update.problem);
    else if (update.kind === "ended")
      this.push({ kind: "detached", reason: update.reason ?? t`You detached from this pool.` });
    else this.push(update);
  }

  private sendHeldDeltas(): void {
    for (const delta of this.heldDeltas.splice(0)) this.push(delta);
  }

  /** Sends the status of all pools and the views of related ones to the page, and updates the tab's title. */
  sendPools(): void {
    // A recording's tab keeps its file name, and shows no other pools.
    if (this.recording !== undefined) return;
    this.sendHeldDeltas();

    const pools = this.services.statuses.list();
    this.showTitle(pools.find(({ id }) => id === this.poolId));
    if (this.state !== "ready") return;
    if (this.pastMs === undefined) this.sendRelated(this.federation);
    const text = JSON.stringify(pools);
    if (text === this.sentPools) return;
    this.sentPools = text;
    this.push({ kind: "pools", pools });
  }

  /** Sends the changed views of the cluster's other pools. Pass a new feed to resend all of them. */
  private sendRelated(feed: FederationFeed): void {
    this.federation = feed;
    const cluster = this.services.statuses.clusterOf(this.poolId);
    const pools = cluster === undefined ? [] : [cluster.main, ...cluster.parts];
    const related = pools.filter(({ pool }) => pool.id !== this.poolId);
    const push = feed.next(
      related.flatMap((session) => this.viewOf(session) ?? []),
      Date.now(),
      (id) => this.services.sessions.get(id)?.mirror,
    );
    if (push !== undefined) this.push(push);
  }

  private showTitle(status: PoolStatus | undefined): void {
    if (status === undefined) return;
    const title = tabTitle(status);
    // Setting the title redraws the tab, even if it is unchanged.
    if (this.panel.title !== title) this.panel.title = title;
  }

  /** Sends the whole view, or why there is none. */
  sendSnapshot(): void {
    if (this.poolId === ALL_POOLS) return;
    this.heldDeltas = [];

    const { session } = this;
    const view = this.viewOf(session);
    if (session !== undefined && view !== undefined) {
      const { events, vitals } = session.mirror;
      const { dashboard: settings } = readSettings();
      const past = this.pastMs === undefined ? {} : { pastMs: Math.max(view.atMs, this.pastMs) };
      const hasNewIds = session !== (this.sentSession ?? session);
      this.sentSession = session;
      this.push({ kind: "snapshot", view, log: events.log(), vitals, settings, hasNewIds, ...past });
    } else if (session === undefined) {
      const reason = t`This pool isn't being observed. Observe it again from the Pools view.`;
      this.push({ kind: "detached", reason });
    } else if (session.problem !== undefined) {
      this.pushProblem(session.problem);
    } else {
      this.push({ kind: "waiting", waitsFor: t`an answer from ${seedText(session.pool)}` });
    }
  }

  /** The latest view, or the one at the past moment that the page shows. */
  private viewOf(session: PoolSession | undefined): PoolView | undefined {
    if (session === undefined || this.pastMs === undefined) return session?.view;
    return this.services.histories.viewAt(session, this.pastMs) ?? session.view;
  }

  async agentMetrics(): Promise<AgentMetricsAnswer> {
    if (this.recording !== undefined)
      return { kind: "unknown", reason: t`Not available in a recording, because no agent is asked.` };
    return this.apiSession?.agentMetrics() ?? NOT_OBSERVED;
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
    const cluster = this.services.clusters.ofPool(this.poolId)?.shown;
    if (this.state === "ready") this.push({ kind: "cluster", cluster });
  }

  sendSettings(): void {
    this.push({ kind: "settings", settings: readSettings().dashboard });
  }

  /** Sends the remediation only if it changed: runbooks are checked every few seconds. */
  sendRemediation(): void {
    if (this.state === "ready" && this.recording === undefined) void this.sendNewRemediation();
  }

  private async sendNewRemediation(): Promise<void> {
    const remediation = await this.services.remediations.of(this.poolId);
    const text = JSON.stringify(remediation);
    if (text === this.sentRemediation) return;
    this.sentRemediation = text;
    this.push({ kind: "remediation", remediation });
  }

  private pushProblem({ kind, message, advice, mayNeedVia }: PoolProblem): void {
    const isKeyWanted = kind === "wrongKey" || kind === "keyNeeded";
    this.push({
      kind: "detached",
      reason: t`${message} ${advice}`,
      isKeyWanted,
      mayNeedVia: mayNeedVia === true,
    });
  }

  private push(push: Push): void {
    if (this.state === "closed" || !this.panel.visible) return;
    const posted = encodePush(push);
    void this.post({ kind: "push", push: posted, checksum: checksumOf(posted) });
  }

  private async post(message: FromExtension): Promise<void> {
    if (this.state !== "closed") await this.panel.webview.postMessage(inOneBuffer(message));
  }
}
