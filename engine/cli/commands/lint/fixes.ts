/** Chooses the lint fixes that can be proven, and applies them in memory for `lint --fix`. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { reasonOf } from "../../../io/files/fileReason.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import { applyFixes } from "../../../lint/edits.ts";
import { judge, refined } from "../../../lint/config/judge.ts";
import type { LintFinding, PlacedFix } from "../../../lint/finding.ts";
import { FixProof } from "../../../lint/proof.ts";
import { sessionOf, type FleetSession } from "../../../lint/session.ts";
import { bytesOf, discover, decodedText, repositoryOf } from "../../../io/files/workspaceFiles.ts";
import type { LintRun } from "./prepareRun.ts";

/** If files were named one by one, adds the rest of their repository, or else of their folder. */
function surrounded(run: LintRun): LintRun {
  const { workspace, isIgnored } = run;
  const { root, texts, named } = workspace;
  const folders = new Set([...named].map((name) => path.dirname(path.join(root, name))));
  if (folders.size === 0) return run;
  const around = new Map<string, string>();
  const repositories = new Set<string>();
  for (const folder of folders) {
    const repository = repositoryOf(folder);
    if (repository !== undefined) repositories.add(repository);
    const beside = discover([folder], isIgnored, { root, depthMax: 0 });
    for (const [name, text] of beside.texts) around.set(name, text);
  }
  const whole = discover([...repositories], isIgnored, { root });
  return { ...run, workspace: { ...workspace, texts: new Map([...around, ...whole.texts, ...texts]) } };
}

export function provenFixes(
  run: LintRun,
  session: FleetSession,
  findings: readonly LintFinding[],
): ReadonlySet<PlacedFix> {
  const whole = surrounded(run);
  const judging = whole === run ? session : sessionOf(whole.workspace.texts, whole.options);
  const there = new Set(refined(judging, [], run.refine).map(identityOf));
  const proven = new FixProof(judging, run.refine).each(
    findings.filter((each) => there.has(identityOf(each))),
  );
  return new Set([...proven].map(({ fix }) => fix));
}

function identityOf({ rule, path, span, fix }: LintFinding): string {
  return JSON.stringify([rule, path, span, fix?.edits]);
}

/** Fixes that undo each other must not go on for ever. */
const ROUNDS_MAX = 10;

export interface FixedWorkspace {
  /** The new texts of the files that change. */
  readonly texts: ReadonlyMap<string, string>;
  readonly applied: readonly AppliedFix[];
}

export interface AppliedFix {
  readonly path: string;
  readonly line: number;
  readonly title: string;
}

/** Changes only the files of the run, although fixes are proven against the surrounding files too. */
export function fixAll(run: LintRun): FixedWorkspace {
  const { texts } = run.workspace;
  const alone = fixedAmong(run, texts);
  return alone.texts.size === 0 || run.workspace.named.size === 0
    ? alone
    : fixedAmong(surrounded(run), texts);
}

function fixedAmong(
  { workspace, options, refine, baseline }: LintRun,
  own: ReadonlyMap<string, string>,
): FixedWorkspace {
  const session = sessionOf(workspace.texts, options);
  const texts = new Map<string, string>();
  const applied: AppliedFix[] = [];
  let accepted: ReadonlySet<string> | undefined;
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    session.update();
    const { all, fresh } = judge(session, [], { refine, baseline });
    // A fix changes its line's fingerprint, so later rounds match baseline findings by their message.
    accepted ??= new Set(all.filter((finding) => !fresh.includes(finding)).map(sentenceOf));
    const known = accepted;
    const safe = fresh.filter(
      (finding) =>
        finding.fix?.isSafe === true &&
        finding.fix.edits.every((edit) => own.has(edit.path)) &&
        !known.has(sentenceOf(finding)),
    );
    const proven = new FixProof(session, refine).together(safe);
    if (proven.length === 0) break;
    for (const { path, line, fix } of proven) applied.push({ path, line, title: fix?.title ?? "" });
    const fixed = applyFixes(
      proven.flatMap(({ fix }) => fix ?? []),
      (path) => texts.get(path) ?? workspace.texts.get(path),
    );
    for (const [path, text] of fixed.texts) {
      texts.set(path, text);
      session.open(path, text);
    }
  }
  return { texts, applied };
}

function sentenceOf({ path, rule, message }: LintFinding): string {
  return [path, rule, message].join("\n");
}

export interface WrittenFixes {
  /** The new texts of the files that were written. */
  readonly texts: ReadonlyMap<string, string>;
  /** The report for the user. */
  readonly lines: readonly string[];
  /** Whether a file that should have been written could not be. */
  readonly hasFailed: boolean;
}

/** Writes each file separately, so that a read-only file doesn't stop the others from being fixed. */
export async function writeFixes(
  { texts, applied }: FixedWorkspace,
  root: string,
  read: ReadonlyMap<string, string>,
): Promise<WrittenFixes> {
  const written = new Map<string, string>();
  const lines: string[] = [];
  let hasFailed = false;
  for (const [name, text] of texts) {
    const file = path.join(root, name);
    try {
      const was = await readFile(file);
      const problem = writeFixedText(file, was, text, read.get(name));
      if (problem === undefined) written.set(name, text);
      else lines.push(`not fixed ${name}: ${problem}`);
    } catch (cause) {
      hasFailed = true;
      lines.push(`not fixed ${name}: ${reasonOf(cause)}`);
    }
  }
  const done = applied.filter((fix) => written.has(fix.path));
  const count = `${done.length} fixed in ${written.size} ${written.size === 1 ? "file" : "files"}`;
  const titles = done.map((fix) => `fixed ${fix.path}:${fix.line}: ${fix.title}`);
  return { texts: written, lines: [...titles, ...lines, count], hasFailed };
}

/** Returns why the file was left as it is, or undefined. Throws if it can't be written. */
function writeFixedText(
  file: string,
  was: Buffer,
  text: string,
  read: string | undefined,
): string | undefined {
  const content = bytesOf(text, was);
  if (content === undefined) return "it is neither UTF-8 nor UTF-16";
  // The same file was already fixed under another name, through a link.
  if (content.equals(was)) return undefined;
  const changed = "another program changed it at the same time";
  if (decodedText(was) !== read) return changed;
  const whyKeep = (existing: Buffer): string | undefined => (existing.equals(was) ? undefined : changed);
  const written = writeFiles([{ path: file, content, whyKeep, inPlace: true }]);
  if (!written.ok) throw new Error(written.error.reason);
  return undefined;
}
