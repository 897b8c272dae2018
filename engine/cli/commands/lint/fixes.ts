/** Chooses the lint fixes that can be proven, and applies them in memory for `lint --fix`. */
import path from "node:path";
import { applyFixes } from "../../../lint/fixes/edits.ts";
import { filterFindings, refineAll } from "../../../lint/config/filterFindings.ts";
import type { LintFinding, ResolvedFix } from "../../../lint/finding.ts";
import { FixVerifier } from "../../../lint/fixes/verifyFixes.ts";
import { createSession, type FleetSession } from "../../../lint/session.ts";
import { discover, repositoryOf } from "../../../io/files/workspaceFiles.ts";
import type { LintRun } from "./prepareRun.ts";

/** If files were named one by one, adds the rest of their repository, or else of their folder. */
function withSurroundingFiles(run: LintRun): LintRun {
  const { workspace, isIgnored } = run;
  const { root, texts, named } = workspace;
  const folders = new Set([...named].map((name) => path.dirname(path.join(root, name))));
  if (folders.size === 0) return run;
  const siblings = new Map<string, string>();
  const repositories = new Set<string>();
  for (const folder of folders) {
    const repository = repositoryOf(folder);
    if (repository !== undefined) repositories.add(repository);
    const beside = discover([folder], isIgnored, { root, depthMax: 0 });
    for (const [name, text] of beside.texts) siblings.set(name, text);
  }
  const inRepositories = discover([...repositories], isIgnored, { root });
  return {
    ...run,
    workspace: { ...workspace, texts: new Map([...siblings, ...inRepositories.texts, ...texts]) },
  };
}

export function provenFixes(
  run: LintRun,
  session: FleetSession,
  findings: readonly LintFinding[],
): ReadonlySet<ResolvedFix> {
  const widerRun = withSurroundingFiles(run);
  const widerSession = widerRun === run ? session : createSession(widerRun.workspace.texts, widerRun.options);
  const stillFound = new Set(refineAll(widerSession, [], run.refine).map(findingKey));
  const proven = new FixVerifier(widerSession, run.refine).each(
    findings.filter((each) => stillFound.has(findingKey(each))),
  );
  return new Set([...proven].map(({ fix }) => fix));
}

function findingKey({ rule, path, span, fix }: LintFinding): string {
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
  const alone = fixInRounds(run, texts);
  return alone.texts.size === 0 || run.workspace.named.size === 0
    ? alone
    : fixInRounds(withSurroundingFiles(run), texts);
}

function fixInRounds(
  { workspace, options, refine, baseline }: LintRun,
  editable: ReadonlyMap<string, string>,
): FixedWorkspace {
  const session = createSession(workspace.texts, options);
  const texts = new Map<string, string>();
  const applied: AppliedFix[] = [];
  let accepted: ReadonlySet<string> | undefined;

  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    session.update();
    const { all, fresh } = filterFindings(session, [], { refine, baseline });
    // A fix changes its line's fingerprint, so later rounds match baseline findings by their message.
    accepted ??= new Set(all.filter((finding) => !fresh.includes(finding)).map(messageKey));
    const known = accepted;
    const safe = fresh.filter(
      (finding) =>
        finding.fix?.isSafe === true &&
        finding.fix.edits.every((edit) => editable.has(edit.path)) &&
        !known.has(messageKey(finding)),
    );
    const proven = new FixVerifier(session, refine).together(safe);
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

function messageKey({ path, rule, message }: LintFinding): string {
  return [path, rule, message].join("\n");
}
