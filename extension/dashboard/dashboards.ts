/**
 * All dashboards of this window: opens them, restores them after a reload, and passes them their pool's
 * updates.
 */
import * as vscode from "vscode";
import { givenId } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { ALL_POOLS, pageOf } from "../../webview/protocol.ts";
import { PANEL_TYPE } from "../contributions.ts";
import type { Services } from "../services.ts";
import type { DashboardPanel, DashboardTarget } from "./dashboardPanel.ts";

export class Dashboards implements vscode.Disposable {
  /** A pool may have two panels: VS Code restores an old tab only when it is shown, and by then another may be open. */
  private readonly panels = new Set<DashboardPanel>();
  private readonly listening: vscode.Disposable;

  /** `load` imports the panel's code, which activation doesn't need. */
  constructor(
    private readonly services: Services,
    private readonly load: () => Promise<{ readonly DashboardPanel: typeof DashboardPanel }>,
  ) {
    const { sessions, statuses, clusters, histories, recordings, remediations } = services;
    const { panels } = this;
    this.listening = vscode.Disposable.from(
      // After a reload of the window.
      vscode.window.registerWebviewPanelSerializer(PANEL_TYPE, {
        deserializeWebviewPanel: (panel, state: unknown) => this.fill(poolIdOf(state), panel),
      }),
      sessions.onUpdate(({ session, update }) => {
        histories.handle(session, update);
        this.of(session.pool.id).forEach((panel) => panel.handle(update));
      }),
      recordings.open.onUpdate(({ recording, update }) =>
        this.of(recording.id).forEach((panel) => panel.handle(update)),
      ),
      sessions.onListChange(() => panels.forEach((panel) => panel.sendSnapshot())),
      statuses.onChange(() => panels.forEach((panel) => panel.sendPools())),
      statuses.onChange(() => this.leaveUnansweredPool()),
      remediations.onChange(() => panels.forEach((panel) => panel.sendRemediation())),
      clusters.onChange(() => panels.forEach((panel) => panel.sendCluster())),
    );
  }

  /**
   * Shows the one panel of this pool's cluster; `ALL_POOLS` stands for the page of all pools. Rules and runbooks act
   * on one pool, so for them a panel of that pool takes its place.
   */
  async open(asked: string, target: DashboardTarget = {}): Promise<void> {
    const { DashboardPanel } = await this.load();
    const mainOf = (id: string): string => this.services.statuses.get(id)?.partOf ?? id;
    const poolId = pageOf(target.page) === "separate" ? asked : mainOf(asked);
    const replaced = [...this.panels].filter(
      (panel) => panel.poolId !== poolId && mainOf(panel.poolId) === mainOf(poolId),
    );

    const create = (): vscode.WebviewPanel => {
      const name = poolId === ALL_POOLS ? t`All Pools` : (this.services.statuses.get(poolId)?.name ?? poolId);
      const column = { viewColumn: vscode.ViewColumn.Active, preserveFocus: target.keepsFocus === true };
      return vscode.window.createWebviewPanel(
        PANEL_TYPE,
        `${name} — Lanekeeper`,
        column,
        webviewOptions(this.services),
      );
    };
    (this.of(poolId)[0] ?? this.add(DashboardPanel, poolId, create())).reveal({ of: asked, ...target });
    for (const panel of replaced) panel.close();
  }

  /** Returns whether the pool had a panel. */
  close(poolId: string): boolean {
    const panels = this.of(poolId);
    for (const panel of panels) panel.close();
    return panels.length > 0;
  }

  /** Shows a pool or a recording in a panel that VS Code made. */
  async fill(id: string, panel: vscode.WebviewPanel): Promise<void> {
    panel.webview.options = webviewOptions(this.services);
    this.add((await this.load()).DashboardPanel, id, panel);
  }

  /** The panel that has the focus. */
  get inFront(): DashboardPanel | undefined {
    return [...this.panels].find((panel) => panel.isActive);
  }

  dispose(): void {
    this.listening.dispose();
  }

  /** The datacenter that the user named is down after a reload. The others show that better than its error does. */
  private leaveUnansweredPool(): void {
    const { poolId = "" } = this.inFront ?? {};
    const mainId = this.services.statuses.get(poolId)?.partOf;
    if (mainId !== undefined && givenId(mainId) === poolId) void this.open(poolId, { keepsFocus: true });
  }

  private of(poolId: string): DashboardPanel[] {
    return [...this.panels].filter((panel) => panel.poolId === poolId);
  }

  private add(
    Panel: typeof DashboardPanel,
    poolId: string,
    webviewPanel: vscode.WebviewPanel,
  ): DashboardPanel {
    const panel = new Panel(this.services, poolId, webviewPanel);
    this.panels.add(panel);
    webviewPanel.onDidDispose(() => this.panels.delete(panel));
    return panel;
  }
}

function webviewOptions({ extension: { extensionUri } }: Services): vscode.WebviewOptions {
  return { enableScripts: true, localResourceRoots: [vscode.Uri.joinPath(extensionUri, "dist", "webview")] };
}

/** The page keeps its pool's id in its state; anything else counts as no pool. */
function poolIdOf(state: unknown): string {
  if (typeof state !== "object" || state === null || !("poolId" in state)) return "";
  return typeof state.poolId === "string" ? state.poolId : "";
}
