/**
 * Verifies each quick fix in memory before it is offered or applied. A fix passes if the edited files still
 * parse and change only as declared (`checkEdits.ts`), no setting is duplicated, its finding is gone, and no
 * new finding appears. A fix may reveal warnings that the mistake had masked, but never an error, or
 * anything else that may stop the agent.
 */
import { applyEdits, applyFixes } from "./edits.ts";
import { refineAll, type Refine } from "../config/filterFindings.ts";
import { UNUSED_SUPPRESSION } from "../config/ruleNames.ts";
import { changesAsDeclared, isSettingTaken, readForEdits, type ParsedFile } from "./checkEdits.ts";
import { folderOf } from "../fileNames.ts";
import type { LintFinding, ResolvedEdit, ResolvedFix } from "../finding.ts";
import { addTo } from "../../base/collections.ts";
import type { SourceText } from "../model/source.ts";
import { settingInvalid } from "../rules/setting-invalid.ts";
import { settingMisspelt } from "../rules/setting-misspelt.ts";
import { settingsConflict } from "../rules/settings-conflict.ts";
import type { FleetSession } from "../session.ts";

export interface Fixable extends LintFinding {
  readonly fix: ResolvedFix;
}

type Edits = ReadonlyMap<string, readonly ResolvedEdit[]>;

/** Below an error, their findings mean that some versions of the agent won't start. */
const ABOUT_START = new Set([settingMisspelt.id, settingInvalid.id, settingsConflict.id]);

/** How many findings there are of each rule at each location. */
interface Tally {
  readonly all: ReadonlyMap<string, number>;
  readonly errors: ReadonlyMap<string, number>;
}

/** The finding once with its fix, and once with each of its choices. */
export function alternativesOf(finding: LintFinding): readonly LintFinding[] {
  return [finding, ...(finding.choices ?? []).map((fix) => ({ ...finding, fix }))];
}

export class FixVerifier {
  private readonly sources: ReadonlyMap<string, SourceText>;
  private readonly parsedFiles = new Map<string, ParsedFile>();
  private readonly before: Tally;

  /** The session must be up to date, and must not change while this verifier is in use. */
  constructor(
    private readonly session: FleetSession,
    private readonly refine: Refine,
    /** The user picks each fix in a file that is being typed, and may lack a closing brace. */
    private readonly isTyping = false,
  ) {
    this.sources = new Map(session.files().map(({ path, source }) => [path, source]));
    this.before = tallyOf(refineAll(session, [], refine), new Map());
  }

  /** The findings whose fix passes when it is applied alone. */
  each(findings: readonly LintFinding[]): ReadonlySet<Fixable> {
    return new Set(byReveals(this.candidates(findings)).flatMap((batch) => this.passingAlone(batch)));
  }

  /** Findings whose fixes pass when they are applied together. Others may pass in a later round. */
  together(findings: readonly LintFinding[]): readonly Fixable[] {
    const candidates = this.candidates(findings);
    const batches = byReveals(candidates).map((batch) => this.added([], batch));
    if (batches.length <= 1) return batches.flat();
    const passed = new Set(batches.flat());
    return this.added(
      [],
      candidates.filter((finding) => passed.has(finding)),
    );
  }

  /** The lesser check for a fix that no rule made, and that declares no changes, such as an undo. */
  bringsNoError(finding: Fixable): boolean {
    return !this.hasNewError(this.tallyAfter(editsOf([finding])));
  }

  private candidates(findings: readonly LintFinding[]): Fixable[] {
    return findings.filter(isFixable).filter((finding) => this.areAsDeclared(editsOf([finding])));
  }

  /** Most fixes pass, so they are tried in one batch. A batch that fails is bisected. */
  private passingAlone(batch: readonly Fixable[]): readonly Fixable[] {
    const fitting = this.fitting(batch);
    const others = batch.filter((finding) => !fitting.includes(finding));
    return [...this.bisect(fitting), ...(others.length === 0 ? [] : this.passingAlone(others))];
  }

  private bisect(batch: readonly Fixable[]): readonly Fixable[] {
    if (batch.length === 0 || this.passes(batch)) return batch;
    if (batch.length === 1) return [];
    const middle = batch.length >> 1;
    return [...this.bisect(batch.slice(0, middle)), ...this.bisect(batch.slice(middle))];
  }

  /** `accepted`, extended by those fixes of the batch that pass together with it. */
  private added(accepted: readonly Fixable[], batch: readonly Fixable[]): readonly Fixable[] {
    const all = this.fitting([...accepted, ...batch]);
    if (all.length <= accepted.length) return accepted;
    if (this.passes(all)) return all;
    if (batch.length === 1) return accepted;
    const middle = batch.length >> 1;
    return this.added(this.added(accepted, batch.slice(0, middle)), batch.slice(middle));
  }

  /** The findings whose fixes don't overlap an earlier one. */
  private fitting(batch: readonly Fixable[]): Fixable[] {
    const { applied } = applyFixes(
      batch.map(({ fix }) => fix),
      (path) => this.sources.get(path)?.saved,
    );
    const set = new Set(applied);
    return batch.filter(({ fix }) => set.has(fix));
  }

  private passes(batch: readonly Fixable[]): boolean {
    const edits = editsOf(batch);
    if (batch.length > 1 && !this.areAsDeclared(edits)) return false;

    const tally = this.tallyAfter(edits);
    if (this.hasNewError(tally)) return false;

    const after = tally.all;
    const allowed = new Map(this.before.all);
    for (const finding of batch) {
      const key = keyOf(finding, finding.span.start);
      allowed.set(key, (allowed.get(key) ?? 0) - 1);
      const isStep = finding.fix.reveals?.includes(finding.rule) === true;
      if (!isStep && (after.get(key) ?? 0) > (allowed.get(key) ?? 0)) return false;
    }

    const reveals = batch.map(({ fix }) => fix.reveals ?? []);
    return [...after].every(([key, count]) => {
      const rule = key.slice(0, key.indexOf("\n"));
      const isExpected = reveals.some((rules) =>
        rules === "any" ? !ABOUT_START.has(rule) : rules.includes(rule),
      );
      return count <= (allowed.get(key) ?? 0) || isExpected || rule === UNUSED_SUPPRESSION.id;
    });
  }

  private tallyAfter(edits: Edits): Tally {
    const texts = new Map(
      [...edits].map(([path, own]) => [path, applyEdits(this.sources.get(path)?.saved ?? "", own)]),
    );
    return this.session.tryOut(texts, () => tallyOf(refineAll(this.session, [], this.refine), edits));
  }

  private hasNewError({ errors }: Tally): boolean {
    return [...errors].some(([key, count]) => count > (this.before.errors.get(key) ?? 0));
  }

  private areAsDeclared(edits: Edits): boolean {
    return [...edits].every(([path, own]) => {
      const source = this.sources.get(path);
      if (source === undefined) return false;
      const textEdits = own.map((edit) => source.toTextEdit(edit));
      return (
        changesAsDeclared(this.parsedFile(source), textEdits, this.isTyping) &&
        !textEdits.some((edit) =>
          isSettingTaken(edit, this.session.fleet, (folder) => this.parsedFilesIn(folder)),
        )
      );
    });
  }

  private parsedFile(source: SourceText): ParsedFile {
    const file = this.parsedFiles.get(source.path) ?? readForEdits(source);
    this.parsedFiles.set(source.path, file);
    return file;
  }

  private parsedFilesIn(folder: string): readonly ParsedFile[] {
    const sources = [...this.sources.values()].filter(({ path }) => folderOf(path) === folder);
    return sources.map((source) => this.parsedFile(source));
  }
}

export function isFixable(finding: LintFinding): finding is Fixable {
  return finding.fix !== undefined;
}

/** Batches of fixes that may reveal the same rules. In a mixed batch, one fix would excuse another's new findings. */
function byReveals(findings: readonly Fixable[]): Fixable[][] {
  return [...Map.groupBy(findings, ({ fix }) => String(fix.reveals)).values()];
}

/** By path, in the order of the text. Two findings may ask for the very same edit. */
function editsOf(batch: readonly Fixable[]): Edits {
  const found = new Map<string, ResolvedEdit[]>();
  const seen = new Set<string>();
  for (const edit of batch.flatMap(({ fix }) => fix.edits)) {
    const { path, span, text } = edit;
    const key = JSON.stringify([path, span.start, span.end, text]);
    if (!seen.has(key)) addTo(found, path, edit);
    seen.add(key);
  }
  for (const edits of found.values())
    edits.sort((a, b) => a.span.start - b.span.start || a.span.end - b.span.end);
  return found;
}

function tallyOf(findings: readonly LintFinding[], edits: Edits): Tally {
  const errors = findings.filter(({ severity }) => severity === "error");
  return { all: countsOf(findings, edits), errors: countsOf(errors, edits) };
}

/** Counts findings by rule and location. Offsets in edited files are mapped back to before the edits. */
function countsOf(findings: readonly LintFinding[], edits: Edits): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const finding of findings) {
    const key = keyOf(finding, offsetBefore(finding.span.start, edits.get(finding.path) ?? []));
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

function keyOf({ rule, path }: LintFinding, start: number): string {
  return `${rule}\n${path}\n${start}`;
}

/** Maps an offset back to before the edits. Inserted text maps to the start of its edit. */
function offsetBefore(offset: number, edits: readonly ResolvedEdit[]): number {
  let shift = 0;
  for (const { span, text } of edits) {
    const start = span.start + shift;
    if (offset < start) break;
    if (offset < start + text.length) return span.start;
    shift += text.length - (span.end - span.start);
  }
  return offset - shift;
}
