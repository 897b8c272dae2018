/**
 * The rule sets that were written in this workspace, for the *Remediation* view. We cannot know whether somebody applied
 * or removed one, so a set is a draft, exported, or verified by asking members.
 */
import * as vscode from "vscode";
import {
  type Dialect,
  type RosterMember,
  type Policy,
  type RoundResult,
  type RuleFile,
} from "../../engine/index.ts";

const STATE_KEY = "lanekeeper.ruleSets";
const SETS_MAX = 30;
/** Larger sets are not stored and are gone when the window closes, characters of JSON. */
const KEPT_MAX = 1_000_000;

export interface RuleSetRecord {
  /** Made of pool, policy and dialect; a newer set with the same id replaces it. */
  readonly id: string;
  readonly poolId: string;
  readonly pool: string;
  readonly names: { readonly a: string; readonly b: string };
  readonly policyId: string;
  readonly revision: string;
  readonly dialect: string;
  /** True if the rules undo themselves unless somebody confirms them. */
  readonly hasTimer: boolean;
  readonly statements: number;
  readonly members: { readonly a: readonly RosterMember[]; readonly b: readonly RosterMember[] };
  readonly files: readonly RuleFile[];
  /** The folder where it was saved; "" while it is a draft. */
  readonly folder: string;
  /** ms since 1970. */
  readonly writtenAtMs: number;
  readonly isolation?: SetIsolation;
}

export interface SetIsolation {
  readonly atMs: number;
  readonly blocked: number;
  readonly open: number;
  readonly pairs: number;
  /** If false, a rollback timer may have been running, and then blocked pairs prove nothing. */
  readonly isConfirmed: boolean;
}

export class RuleSets implements vscode.Disposable {
  private sets: readonly RuleSetRecord[];
  private readonly changes = new vscode.EventEmitter<void>();
  readonly onChange = this.changes.event;

  constructor(private readonly memento: vscode.Memento) {
    this.sets = memento.get<readonly RuleSetRecord[]>(STATE_KEY, []);
  }

  /** Newest first. */
  list(): readonly RuleSetRecord[] {
    return this.sets;
  }

  get(id: string): RuleSetRecord | undefined {
    return this.sets.find((set) => set.id === id);
  }

  /** Records a set that was written, as documents or into a folder. */
  async note(
    poolId: string,
    policy: Policy,
    dialect: Dialect,
    files: readonly RuleFile[],
    folder = "",
  ): Promise<void> {
    const id = `${poolId}\n${policy.id}\n${dialect.id}`;
    const before = this.get(id);
    const isSame = before?.revision === policy.revision;
    const set: RuleSetRecord = {
      id,
      poolId,
      pool: policy.pool,
      names: { a: policy.a.name, b: policy.b.name },
      policyId: policy.id,
      revision: policy.revision,
      dialect: dialect.title,
      hasTimer: dialect.isScript && policy.confirmWithinSeconds > 0,
      statements: policy.statements.length,
      members: { a: policy.a.members, b: policy.b.members },
      files,
      folder: folder === "" && isSame ? before.folder : folder,
      writtenAtMs: Date.now(),
      // A verification counts only for the same rules.
      ...(isSame && before.isolation !== undefined ? { isolation: before.isolation } : {}),
    };
    await this.store([set, ...this.sets.filter((each) => each.id !== id)].slice(0, SETS_MAX));
  }

  async verified(id: string, results: readonly RoundResult[], isConfirmed: boolean): Promise<void> {
    const count = (kind: string): number => results.filter(({ verdict }) => verdict.kind === kind).length;
    const isolation: SetIsolation = {
      atMs: Date.now(),
      blocked: count("blocked"),
      open: count("open"),
      pairs: results.length,
      isConfirmed,
    };
    await this.store(this.sets.map((set) => (set.id === id ? { ...set, isolation } : set)));
  }

  async remove(id: string): Promise<void> {
    await this.store(this.sets.filter((set) => set.id !== id));
  }

  dispose(): void {
    this.changes.dispose();
  }

  private async store(sets: readonly RuleSetRecord[]): Promise<void> {
    this.sets = sets;
    this.changes.fire();
    await this.memento.update(
      STATE_KEY,
      sets.filter((set) => JSON.stringify(set).length <= KEPT_MAX),
    );
  }
}
