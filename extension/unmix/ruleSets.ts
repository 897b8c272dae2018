/**
 * The rule sets that were written in this workspace, for the *Remediation* view. Lanekeeper can't see whether
 * a set was applied or removed. It only knows whether the set was saved, and the result of its last
 * verification.
 */
import * as vscode from "vscode";
import {
  toStoredMember,
  type FirewallFormat,
  type Policy,
  type RoundResult,
  type RuleFile,
  type StoredMember,
} from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS } from "../contributions.ts";
import { REPORT_SCHEME } from "../workbench/documents.ts";
import {
  fromPublicFields,
  toPublicFields,
  type WithPublicFields,
} from "../../engine/view/kinds/publicNames.ts";

const STATE_KEY = "lanekeeper.ruleSets";
const SETS_MAX = 30;
/** A set whose JSON is longer isn't stored, and is gone when the window closes. */
const STORED_LENGTH_MAX = 1_000_000;

export interface RuleSetRecord {
  /** Made of pool, policy and format; a newer set with the same id replaces it. */
  readonly id: string;
  readonly poolId: string;
  readonly pool: string;
  readonly names: { readonly a: string; readonly b: string };
  readonly policyId: string;
  readonly revision: string;
  readonly firewallFormat: string;
  /** True if the rules undo themselves unless they are confirmed. */
  readonly hasTimer: boolean;
  readonly statements: number;
  readonly members: { readonly a: readonly StoredMember[]; readonly b: readonly StoredMember[] };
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
    this.sets = memento.get<readonly WithPublicFields<RuleSetRecord>[]>(STATE_KEY, []).map(fromPublicFields);
  }

  /** Newest first. */
  list(): readonly RuleSetRecord[] {
    return this.sets;
  }

  get(id: string): RuleSetRecord | undefined {
    return this.sets.find((set) => set.id === id);
  }

  /** Records a set that was written, as documents or into a folder. */
  async add(
    poolId: string,
    policy: Policy,
    firewallFormat: FirewallFormat,
    files: readonly RuleFile[],
    folder = "",
  ): Promise<void> {
    const id = `${poolId}\n${policy.id}\n${firewallFormat.id}`;
    const before = this.get(id);
    const isSame = before?.revision === policy.revision;
    const set: RuleSetRecord = {
      id,
      poolId,
      pool: policy.pool,
      names: { a: policy.a.name, b: policy.b.name },
      policyId: policy.id,
      revision: policy.revision,
      firewallFormat: textOf(firewallFormat.title),
      hasTimer: firewallFormat.isScript && policy.confirmWithinSeconds > 0,
      statements: policy.statements.length,
      members: { a: policy.a.members.map(toStoredMember), b: policy.b.members.map(toStoredMember) },
      files,
      folder: folder === "" && isSame ? before.folder : folder,
      writtenAtMs: Date.now(),
      // A verification counts only for the same rules.
      ...(isSame && before.isolation !== undefined ? { isolation: before.isolation } : {}),
    };

    await this.store([set, ...this.sets.filter((each) => each.id !== id)].slice(0, SETS_MAX));
  }

  async recordVerification(id: string, results: readonly RoundResult[], isConfirmed: boolean): Promise<void> {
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
      sets.map(toPublicFields).filter((set) => JSON.stringify(set).length <= STORED_LENGTH_MAX),
    );
  }
}

/** A document's title is within this many lines of its start. */
const HEADER_LINES = 5;

/** Code lenses with the next actions for a generated rule document. Its header identifies the rule set. */
export function registerRuleLenses(ruleSets: RuleSets): vscode.Disposable {
  const provider: vscode.CodeLensProvider = {
    onDidChangeCodeLenses: ruleSets.onChange,
    provideCodeLenses(document) {
      for (let line = 0; line < Math.min(HEADER_LINES, document.lineCount); line += 1) {
        const { text, range } = document.lineAt(line);
        const set = ruleSets.list().find((each) => isTitleOf(each, text));
        if (set !== undefined) return lensesOf(set, range);
      }
      return [];
    },
  };
  const selector = ["untitled", "file", REPORT_SCHEME].map((scheme) => ({ scheme }));
  return vscode.languages.registerCodeLensProvider(selector, provider);
}

/** Whether the line is the header line with the revision in one of the set's files. */
function isTitleOf({ revision, files }: RuleSetRecord, line: string): boolean {
  return line.includes(revision) && files.some(({ text }) => text.split("\n", HEADER_LINES).includes(line));
}

function lensesOf({ id: ruleSetId, files }: RuleSetRecord, range: vscode.Range): vscode.CodeLens[] {
  const lens = (title: string, command: string, file?: string): vscode.CodeLens =>
    new vscode.CodeLens(range, { title, command, arguments: [{ ruleSetId, file }] });
  const hasUndo = files.some(({ name }) => name === "undo.sh");
  return [
    lens(t`Verify Isolation…`, REMEDY_COMMANDS.verifyIsolation),
    ...(hasUndo
      ? [
          lens(t`Open Undo`, REMEDY_COMMANDS.openSetFile, "undo.sh"),
          lens(t`Copy Undo`, REMEDY_COMMANDS.copyUndo),
        ]
      : []),
  ];
}
