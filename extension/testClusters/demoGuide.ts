/** Watches the demo's cluster, config and runbook, shows the step that follows, and does what its button says. */
import { setTimeout as sleep } from "node:timers/promises";
import * as vscode from "vscode";
import { canPractice, rosterOfView, type Fault, type MemberState } from "../../engine/index.ts";
import { suspectingIds } from "../../engine/view/members/beliefs.ts";
import { findMember, stateOf } from "../../engine/view/pool/poolView.ts";
import { isOrWasMerge } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { CLUSTER_COMMANDS, COMMANDS, REMEDY_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { Refresh } from "../trees/tree.ts";
import { onlyMerge } from "../unmix/click.ts";
import type { OpenRunbook } from "../unmix/runbooks.ts";
import {
  currentStep,
  PAUSED,
  STOPPED,
  WRONG_ADDRESS,
  type DemoAction,
  type DemoProgress,
} from "./demoSteps.ts";
import { DEMO_NAME, type TestCluster } from "./testCluster.ts";

export const EAST = `${DEMO_NAME}/lan/east`;
const WEST = `${DEMO_NAME}/lan/west`;
/** The member whose config is shown. */
const JOINER = "cache-3";
/** A suspicion has stopped spreading after this long without progress. In slow motion, a hop takes about 1 s. */
const SPREAD_MS = 1_600;

const { executeCommand } = vscode.commands;

export class DemoGuide implements vscode.Disposable {
  private readonly subscriptions: vscode.Disposable;
  /** The ids of the faults that the buttons injected. */
  private readonly faults = new WeakMap<TestCluster, number[]>();
  /** The speed that the last step asked for. In between, the user may choose another. */
  private speed = 1;

  constructor(
    private readonly services: Services,
    private readonly dashboards: Dashboards,
    private readonly config: vscode.TextDocument,
    private readonly originalText: string,
  ) {
    const { clusters, statuses, runbooks } = services;
    const refresh = new Refresh(() => this.show());
    const { onDidChangeTextDocument, onDidSaveTextDocument } = vscode.workspace;
    const events = [
      clusters.onChange,
      statuses.onChange,
      runbooks.onChange,
      onDidChangeTextDocument,
      onDidSaveTextDocument,
    ];

    this.subscriptions = vscode.Disposable.from(
      refresh,
      ...events.map((event) => event(() => refresh.soon())),
    );
    this.show();
  }

  async restoreConfig(): Promise<void> {
    const { uri, lineCount } = this.config;
    const edit = new vscode.WorkspaceEdit();
    edit.replace(uri, new vscode.Range(0, 0, lineCount, 0), this.originalText);
    if (this.config.getText() !== this.originalText) await vscode.workspace.applyEdit(edit);
    await this.config.save();
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private show(): void {
    const cluster = this.services.clusters.get(DEMO_NAME);
    if (cluster?.isRunning !== true) return;
    const seen = this.see(cluster);
    const { action, speed, ...step } = currentStep(seen);
    if (speed !== this.speed) void cluster.send({ kind: "speed", speed });
    this.speed = speed;
    // The runbook's own checks are seconds apart, which at this speed is a minute.
    if (speed > 1 && seen.runbook !== undefined) void this.services.runbooks.check();

    cluster.setGuide(step, async () => {
      if (action !== undefined) await this.actions(cluster, seen)[action]();
      this.show();
    });
  }

  private see(cluster: TestCluster): DemoProgress {
    const { agents = [], faults = [] } = cluster.status ?? {};
    const has = (name: string, state: string) =>
      agents.some((each) => each.name === name && each.state === state);
    const east = cluster.sessionOf(EAST);
    const isOwn = (id: number) => !this.faults.get(cluster)?.includes(id) && !cluster.isRules(id);
    const { runbook } = this;
    const { problems = [] } = this.services.statuses.get(EAST) ?? {};
    const corrected = this.config.isDirty ? "unsaved" : "fixed";

    return {
      ownFault: faults.map(({ id }) => id).find(isOwn),
      isPaused: has(PAUSED, "paused"),
      suspecting: this.faults.has(cluster) ? this.suspecting : 0,
      // Not by a fault of the user's own.
      wasSuspected:
        this.faults.has(cluster) &&
        (east?.mirror.events.log().events ?? []).some(
          ({ kind, member }) => kind === "memberSuspected" && member === PAUSED,
        ),
      isSettling: problems.some(
        ({ kind, tone }) => kind === "unsteady" || kind === "returned" || tone === "recovering",
      ),
      isStopped: has(STOPPED, "killed"),
      stoppedState: this.stateIn(WEST, STOPPED),
      config: this.config.getText().includes(WRONG_ADDRESS) ? "wrong" : corrected,
      hasMerged:
        east?.view !== undefined && onlyMerge(east.view) !== undefined && problems.some(isOrWasMerge),
      runbook: runbook && {
        step: runbook.status.current?.id,
        isReady: runbook.answers.includes("done") || toApply(runbook).length > 0,
        hasAlarm: runbook.status.alarm !== "",
        isCut: runbook.journal.failedSinceMs !== undefined,
      },
    };
  }

  private get runbook(): OpenRunbook | undefined {
    const all = this.services.runbooks.list();
    return all.find(({ poolId, isAttached }) => isAttached && poolId.startsWith(`${DEMO_NAME}/`));
  }

  private get suspecting(): number {
    const view = this.services.sessions.get(EAST)?.view;
    return view === undefined ? 0 : suspectingIds(view, findMember(view, PAUSED) ?? -1).length;
  }

  private stateIn(poolId: string, name: string): MemberState {
    const view = this.services.sessions.get(poolId)?.view;
    return view === undefined ? "unknown" : stateOf(view.columns.state[findMember(view, name) ?? -1]);
  }

  private actions(cluster: TestCluster, { ownFault = 0 }: DemoProgress): Record<DemoAction, () => unknown> {
    const west = cluster.sessionOf(WEST)?.view;
    const members = [west && findMember(west, STOPPED)];
    return {
      undoFault: () => cluster.order({ kind: "undo", id: ownFault }),
      pause: () => this.pauseUntilSuspected(cluster),
      stop: () => this.inject(cluster, { kind: "kill", targets: [STOPPED] }),
      // Its notification may stay unanswered, so the button doesn't wait for it.
      forceLeave: () => void executeCommand(REMEDY_COMMANDS.generateForceLeave, { poolId: WEST, members }),
      restore: () => this.restoreConfig(),
      deploy: () => cluster.order({ kind: "join", agent: JOINER, through: "east-server-1" }),
      fix: () => this.fixConfig(),
      startRunbook: () => this.startRunbook(),
      doRunbookStep: () => this.doRunbookStep(cluster),
      startAgain: () => executeCommand(CLUSTER_COMMANDS.demo),
      observe: () => executeCommand(COMMANDS.observePool),
    };
  }

  private async inject(cluster: TestCluster, fault: Fault): Promise<number> {
    const id = await cluster.inject(fault);
    this.faults.set(cluster, [...(this.faults.get(cluster) ?? []), id]);
    return id;
  }

  private async pauseUntilSuspected(cluster: TestCluster): Promise<void> {
    await cluster.order({ kind: "slowMotion", agent: PAUSED });
    const id = await this.inject(cluster, { kind: "pause", targets: [PAUSED] });
    const isActive = () => cluster.status?.faults.some((fault) => fault.id === id) === true;
    while (isActive() && this.stateIn(EAST, PAUSED) === "alive") await sleep(100);
    let reached = 0;
    let untilMs = Date.now() + SPREAD_MS;
    while (Date.now() < untilMs) {
      if (this.suspecting > reached) untilMs = Date.now() + SPREAD_MS;
      reached = this.suspecting;
      await sleep(100);
    }
    await cluster.send({ kind: "undo", id });
  }

  /** Removes the wrong address as the finding's button does, then saves the config. */
  private async fixConfig(): Promise<void> {
    const { causes } = this.services.remediations;
    const [line] = causes.of(EAST)?.lines ?? [];
    if (this.config.getText().includes(WRONG_ADDRESS)) {
      if (line === undefined)
        throw new Error(t`The config isn't checked yet. Try again, or remove the address by hand.`);
      await causes.open(EAST, line, true);
    }
    await this.config.save();
  }

  private async startRunbook(): Promise<void> {
    const { sessions, runbooks } = this.services;
    const view = sessions.get(EAST)?.view;
    const sides = view && onlyMerge(view);
    if (view === undefined || sides === undefined) return;
    const options = { firewallFormat: "nftables", findings: view.findings, nowMs: Date.now() } as const;
    const opened = (await loadTools()).openCase(rosterOfView(view), sides, options);
    if (!opened.ok) throw new Error(opened.error);
    await runbooks.open(EAST, opened.value);
    await this.dashboards.open(EAST, { page: "separate", runbook: opened.value.id });
  }

  /** What the buttons of the runbook's page do: applies the step's commands, and confirms it. */
  private async doRunbookStep(cluster: TestCluster): Promise<void> {
    const { runbook } = this;
    const step = runbook?.status.current?.id;
    if (runbook === undefined || step === undefined) return;
    const { runbooks } = this.services;
    const { id } = runbook.journal.case;
    const actions = toApply(runbook);
    await runbooks.change(id, (driver) =>
      driver.show(({ kind }) => actions.some((each) => each.kind === kind)),
    );
    for (const action of actions) await cluster.practice(runbook.journal.case, action);
    await runbooks.change(
      id,
      (driver) => driver.state().answers.includes("done") && driver.answer(step, "done"),
    );
    if (actions.length > 0) await this.dashboards.open(runbook.poolId, { page: "overview" });
  }
}

/** The current step's actions that can be applied to the test cluster, except the optional pruning. */
function toApply({ journal, status, shown }: OpenRunbook): OpenRunbook["status"]["actions"] {
  return [...status.actions, ...shown.map(({ action }) => action)].filter(
    (action) => canPractice(journal.case, action) && !(action.kind === "forceLeave" && action.prune),
  );
}
