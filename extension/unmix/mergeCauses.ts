/**
 * Finds the lines in the workspace's configs that join the two sides of a merged pool, and opens or removes
 * them.
 */
import * as vscode from "vscode";
import {
  clusterName,
  isTest,
  type JoinLine,
  type MergedPool,
  type Remediation,
  type RunbookCase,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { toRange, uriOf, type Linting } from "../linting/linting.ts";
import type { Sessions } from "../pools/sessions.ts";
import { DEMO_NAME } from "../testClusters/testCluster.ts";
import { loadTools } from "../tools.ts";
import { Refresh } from "../trees/tree.ts";
import type { Runbooks } from "./runbooks.ts";

/** The lines found here never complete a runbook step, because a workspace doesn't show what is deployed. */
export class MergeCauses implements vscode.Disposable {
  private found = new Map<string, Remediation["joinLines"]>();
  /** Counts the updates, so that a late answer doesn't replace a newer one. */
  private round = 0;
  private readonly changes = new vscode.EventEmitter<void>();
  readonly onChange = this.changes.event;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly sessions: Sessions,
    private readonly runbooks: Runbooks,
    private readonly linting: Linting,
  ) {
    const refresh = new Refresh(() => void this.update());
    let cases = "";

    this.subscriptions = vscode.Disposable.from(
      refresh,
      this.changes,
      linting.onFleet(() => refresh.soon()),
      sessions.onListChange(() => refresh.soon()),
      sessions.onUpdate(({ update }) => {
        if (update.kind === "view" || (update.kind === "delta" && update.delta.edges !== undefined))
          refresh.soon();
      }),
      runbooks.onChange(() => {
        const before = cases;
        cases = sessions
          .list()
          .map(({ pool }) => this.caseOf(pool.id)?.id)
          .join();
        if (cases !== before) refresh.soon();
      }),
    );
  }

  of(poolId: string): Remediation["joinLines"] {
    return this.found.get(poolId);
  }

  /** Selects the address in its file, or removes it there. The user saves the file. */
  async open(poolId: string, wanted: LineLocation, removes = false): Promise<void> {
    const { document, line } = await this.find(poolId, wanted);
    const { version } = document;
    const shown = vscode.window.visibleTextEditors.find((editor) => editor.document === document);
    const editor = await vscode.window.showTextDocument(
      document,
      shown?.viewColumn ?? vscode.ViewColumn.Beside,
    );
    if (document.version !== version) throw changedError(wanted);
    const { start, end } = toRange(line);
    editor.selection = new vscode.Selection(start, end);
    editor.revealRange(editor.selection);
    const { removal } = line;
    if (!removes || removal === undefined) return;
    // Use a workspace edit: an editor refuses edits once another editor has replaced it.
    const edit = new vscode.WorkspaceEdit();
    edit.delete(document.uri, toRange(removal));
    if (!(await vscode.workspace.applyEdit(edit))) throw changedError(wanted);
  }

  async whoChanged(poolId: string, wanted: LineLocation): Promise<string> {
    const { document, line } = await this.find(poolId, wanted);
    if (!vscode.workspace.isTrusted)
      throw new Error(t`Git isn't run in Restricted Mode. Trust this workspace first.`);
    const { whoChanged } = await loadTools();
    return whoChanged(document.uri.fsPath, line.line, document.getText());
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  /** Finds the line in the current text of its file. Throws if it is no longer there. */
  private async find(poolId: string, wanted: LineLocation) {
    const isWanted = ({ path, line, address }: JoinLine): boolean =>
      path === wanted.path && line === wanted.line && address === wanted.address;
    const uri = this.of(poolId)?.lines.some(isWanted) === true ? uriOf(wanted.path) : undefined;
    const pool = await this.mergedPool(poolId);
    if (uri === undefined || pool === undefined) throw changedError(wanted);
    const document = await vscode.workspace.openTextDocument(uri);
    const { version } = document;
    const line = (await this.linting.joinLines(pool, document))?.lines.find(isWanted);
    if (line === undefined || document.version !== version) throw changedError(wanted);
    return { document, line };
  }

  private async update(): Promise<void> {
    const round = ++this.round;
    const found: typeof this.found = new Map();
    for (const { pool } of this.sessions.list()) {
      const runbook = this.caseOf(pool.id)?.id ?? "";
      const merged = await this.mergedPool(pool.id);
      const lines = merged && (await this.linting.joinLines(merged));
      if (lines !== undefined) found.set(pool.id, { ...lines, runbook });
    }
    if (round !== this.round || found.size + this.found.size === 0) return;
    this.found = found;
    this.changes.fire();
  }

  /** Prefers the sides of the open runbook, because an isolated pool soon forgets the other side. */
  private async mergedPool(poolId: string): Promise<MergedPool | undefined> {
    const view = this.sessions.get(poolId)?.view;
    // Of test clusters, only the demo has configs.
    if (view === undefined || (isTest(view) && !poolId.startsWith(`${DEMO_NAME}/`))) return undefined;
    const open = this.caseOf(poolId);
    if (open === undefined)
      return view.edges.every(({ expected }) => expected) ? undefined : (await loadTools()).mergedPool(view);
    const sides = (["a", "b"] as const).map((key) => ({
      name: open.names[key],
      members: open.members
        .filter(({ side }) => side === key)
        .map((member) => ({ ...member, datacenter: clusterName(member) })),
    }));
    return sides.some(({ members }) => members.length === 0) ? undefined : { kind: open.poolKind, sides };
  }

  private caseOf(poolId: string): RunbookCase | undefined {
    return this.runbooks.list().find((each) => each.poolId === poolId && each.status.current !== undefined)
      ?.journal.case;
  }
}

type LineLocation = Pick<JoinLine, "path" | "line" | "address">;

function changedError({ path }: LineLocation): Error {
  return new Error(t`${path} has changed. Check its join addresses again.`);
}
