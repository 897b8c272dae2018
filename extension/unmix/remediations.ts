/** What the dashboard's Separate page shows of one pool, and what it may ask for. */
import * as vscode from "vscode";
import { NO_REMEDIATION, type Remediation, type StoredMember } from "../../engine/index.ts";
import type { SavedBlock } from "../../engine/view/kinds/closedPath.ts";
import { t } from "../../webview/l10n.ts";
import type { PoolStatuses } from "../pools/poolStatuses.ts";
import { loadTools } from "../tools.ts";
import type { MergeCauses } from "./mergeCauses.ts";
import type { RuleSets } from "./ruleSets.ts";
import type { RunbookActions } from "./runbookActions.ts";

export class Remediations {
  constructor(
    private readonly actions: RunbookActions,
    readonly causes: MergeCauses,
    private readonly statuses: PoolStatuses,
    private readonly ruleSets: RuleSets,
  ) {}

  readonly onChange = (listener: () => void) =>
    vscode.Disposable.from(
      this.actions.runbooks.onChange(listener),
      this.causes.onChange(listener),
      this.ruleSets.onChange(listener),
    );

  async of(poolId: string): Promise<Remediation> {
    const joinLines = this.causes.of(poolId);
    const mainOf = (id: string): string => this.statuses.get(id)?.partOf ?? id;
    const inCluster = () =>
      this.actions.runbooks.list().filter((runbook) => mainOf(runbook.poolId) === mainOf(poolId));
    const blocks = this.ruleSets
      .list()
      .filter((set) => mainOf(set.poolId) === mainOf(poolId))
      .map(({ members }): SavedBlock => [members.a.map(toAddress), members.b.map(toAddress)]);
    if (inCluster().length === 0) return { ...NO_REMEDIATION, blocks, joinLines };

    const { runbookView } = await loadTools();
    const nowMs = Date.now();
    const all = inCluster().map((runbook) => ({
      isOwn: runbook.poolId === poolId,
      view: runbookView(runbook, nowMs),
    }));
    return {
      runbooks: all.filter(({ isOwn }) => isOwn).map(({ view }) => view),
      isSeparating: all.some(({ view }) => view.now !== undefined),
      blocks,
      joinLines,
    };
  }

  /** Throws if the runbook belongs to another pool, because a page may act only on its own. */
  actionsOn(poolId: string, runbook: string): RunbookActions {
    if (this.actions.runbooks.get(runbook)?.poolId !== poolId)
      throw new Error(t`This runbook belongs to another pool.`);
    return this.actions;
  }
}

/** The page needs no more of a member. */
function toAddress({ ip }: StoredMember): { readonly ip: string } {
  return { ip };
}
