/**
 * `lanekeeper lint`: reads config files and prints findings. Data goes to stdout, messages for people to stderr. Exit
 * codes: 0 nothing at or above `--fail-on`, 1 findings, 2 a join among several clusters that can't be followed, wrong
 * use, or something that could not be read.
 */
import { reasonOf } from "../../../io/files/fileReason.ts";
import { decodeText } from "../../../io/files/decodeText.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import path from "node:path";
import { BaseCommit } from "../../../io/files/baseCommit.ts";
import { ChangedValues } from "../../../lint/changes/changedValues.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { ok, type Result } from "../../../base/result.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { t } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { whyKeepBaseline, writeBaseline, type BaselineEntry } from "../../../lint/config/baseline.ts";
import {
  filterFindings,
  mergeDuplicates,
  type FilteredFindings,
} from "../../../lint/config/filterFindings.ts";
import { isUncheckedJoin, JOIN_NOT_CHECKED } from "../../../lint/config/ruleNames.ts";
import { isErrorOrWarning, type LintFinding, type Severity } from "../../../lint/finding.ts";
import { excerptOf, type Excerpt } from "../../../lint/report/excerpt.ts";
import { renderAdvice } from "../../../lint/report/renderAdvice.ts";
import { hasFollowedJoin } from "../../../lint/changes/referenceChains.ts";
import { gapsOf, type LintCoverage } from "../../../lint/coverage.ts";
import {
  lintVerdict,
  type LintFacts,
  type UncheckedFile,
  type UncheckedLine,
  type UncheckedPlace,
} from "../../../lint/report/verdict.ts";
import { createSession, type FleetSession } from "../../../lint/session.ts";
import { uncheckedFiles } from "../../../lint/startAndJoin.ts";
import { uncheckedJoins } from "../../../lint/uncheckedJoins.ts";
import type { StandardStreams } from "../../../io/log.ts";
import { prepareRun, unreadPathsText, type LintArguments, type LintRun } from "./prepareRun.ts";
import type { Workspace } from "../../../io/files/workspaceFiles.ts";
import { render, pathFormatter } from "./render.ts";
import { ALL_RULES } from "../../../io/files/rulePages.ts";
import { verbatim } from "../../secretGuard.ts";

const SEVERITY_RANK: Readonly<Record<Severity, number>> = { error: 3, warning: 2, information: 1, hint: 0 };

/** Runs the command and returns its exit code; never throws because of what a file holds. */
export async function runLint(args: LintArguments, streams: StandardStreams = process): Promise<number> {
  const prepared = await prepareRun(args, streams);
  if (!prepared.ok) return reportMisuse(streams, prepared.error);

  const shownPath = pathFormatter(prepared.value.workspace.root, args.format);
  const unfixed = { ...prepared.value, options: { ...prepared.value.options, shownPath } };
  try {
    const { run, hasFailed } = args.fix
      ? await (await import("./applyFixes.ts")).applyFixes(unfixed, args, streams)
      : { run: unfixed, hasFailed: false };
    const live = await compareWithLivePool(run, args);
    if (!live.ok) return reportMisuse(streams, `--against: ${live.error}`);

    const session = createSession(run.workspace.texts, run.options);
    const base = await readBase(run.workspace, args.since);
    const changes = new ChangedValues(base.texts, shownPath);
    const coverage = session.coverage();
    const joins = uncheckedJoins(coverage, session.fleet, session.sourceOf);
    const filtered = filterFindings(session, [...live.value, ...joins], { ...run, changes });
    const code = await report({ ...filtered, base, coverage }, session, run, args, streams);
    return hasFailed ? 2 : code;
  } catch (cause) {
    if ((cause as { syscall?: unknown }).syscall === undefined) throw cause;
    return reportMisuse(streams, reasonOf(cause));
  }
}

interface Base extends Pick<LintFacts, "baseProblem"> {
  readonly texts: ReadonlyMap<string, string>;
}

/** A missing base is a problem only if one was asked for: a folder need not be in Git. */
async function readBase({ root, texts }: Workspace, ref: string | undefined): Promise<Base> {
  const base = await new BaseCommit(ref ?? "HEAD").read(texts, (name) => path.resolve(root, name));
  const since = escapeControlChars(hideSecrets(ref ?? "HEAD"));
  let why = base.failure;
  if (base.isPartial || (!base.isFound && ref !== undefined))
    why ??= t`Git can't read that commit here. If this checkout is shallow or partial, fetch it first.`;
  const baseProblem =
    why && t`Changes since ${since} weren't checked: ${escapeControlChars(hideSecrets(why))}`;
  return { texts: base.texts, baseProblem };
}

async function compareWithLivePool(
  { workspace, options }: LintRun,
  { against, plane = "lan", keyFile, label, via, clustersFile }: LintArguments,
): Promise<Result<readonly LintFinding[], string>> {
  if (against === undefined) return ok([]);
  const { findAgainst } = await import("./against.ts");
  return findAgainst(
    { addresses: against, plane, keyFile, label, via, clustersFile },
    workspace.texts,
    options,
  );
}

function reportMisuse({ stderr }: Pick<StandardStreams, "stderr">, message: string): 2 {
  stderr.write(`${message}\n`);
  return 2;
}

async function report(
  filtered: FilteredFindings & { readonly base: Base; readonly coverage: LintCoverage },
  session: FleetSession,
  run: LintRun,
  args: LintArguments,
  { stdout, stderr }: StandardStreams,
): Promise<number> {
  const { all, stale, fingerprints: prints, known, suppressed, base, coverage } = filtered;
  const { workspace } = run;
  const fresh = filtered.fresh.filter((finding) => !isUncheckedJoin(finding));
  const isShown = ({ severity }: LintFinding): boolean => SEVERITY_RANK[severity] >= SEVERITY_RANK[args.show];
  const causes = mergeDuplicates(fresh.filter(isShown), session.fleet);
  const shown = [...causes.keys()];
  const fingerprints = new Map([...causes].map(([merged, cause]) => [merged, prints.get(cause) ?? ""]));

  if (stale.length > 0) stderr.write(staleText(stale, args.baseline ?? ""));
  stderr.write(unreadPathsText(workspace));
  // The report says it too, but may go to a file.
  if (base.baseProblem !== undefined && stdout.isTTY !== true) stderr.write(`${base.baseProblem}\n`);

  if (args.writeBaseline !== undefined) {
    const kept = all.filter((finding) => isShown(finding) || isUncheckedJoin(finding));
    const code = saveBaseline(args.writeBaseline, kept, prints, stderr);
    return workspace.unreadable.length > 0 ? 2 : code;
  }

  const { shownPath = (name: string) => name } = run.options;
  const places = uncheckedPlaces(coverage, session, workspace, base);
  const { notChecked, unchecked } = whatIsUnchecked(places, session);
  const agents = session.fleet.agents.length;
  const problems = mergeDuplicates(fresh.filter(isErrorOrWarning), session.fleet).size;
  const counts = {
    files: workspace.texts.size,
    agents,
    verdict: lintVerdict({ ...base, agents, problems, known, suppressed, notChecked, unchecked }),
    notChecked,
    unacceptedJoins: filtered.fresh
      .filter(isUncheckedJoin)
      .map(({ path, line, message }) => shownPlace({ path, line, reason: message }, session)),
    baseProblem: base.baseProblem,
    listsPlaces: SEVERITY_RANK[args.show] <= SEVERITY_RANK.information,
    advice: renderAdvice(coverage, session.fleet, "lint").map(escapeControlChars),
    minor: fresh.filter((finding) => finding.severity !== "hint" && !isShown(finding)).length,
  };

  // A proof reads the whole repository, so only the fixes that this format mentions are proven.
  const offered = shown.filter(({ fix }) =>
    args.format === "sarif" ? fix !== undefined : args.format === "stylish" && fix?.isSafe === true,
  );
  const fixes =
    offered.length > 0 ? (await import("./fixes.ts")).provenFixes(run, session, offered) : new Set<never>();

  const found = { findings: shown, fixes, fingerprints, rules: ALL_RULES, shownPath, ...counts };
  const excerpt = (finding: LintFinding): Excerpt | undefined => {
    const source = session.sourceOf(finding.path);
    return source && excerptOf(finding, source, session.fleet.agents);
  };
  const text = render({ ...found, excerptOf: excerpt }, args.format, stdout);
  stdout.write(found.fixes.size > 0 && ["json", "sarif"].includes(args.format) ? verbatim(text) : text);
  stderr.write(unacceptedText(counts.unacceptedJoins, args));

  if (workspace.unreadable.length > 0) return 2;
  if (shown.some(({ severity }) => SEVERITY_RANK[severity] >= SEVERITY_RANK[args.failOn])) return 1;
  return counts.unacceptedJoins.length > 0 ? 2 : 0;
}

function saveBaseline(
  file: string,
  findings: readonly LintFinding[],
  fingerprints: FilteredFindings["fingerprints"],
  stderr: StandardStreams["stderr"],
): number {
  const content = writeBaseline(findings, fingerprints);
  const written = writeFiles([
    { path: file, content, whyKeep: (existing) => whyKeepBaseline(decodeText(existing)) },
  ]);
  if (!written.ok) return reportMisuse({ stderr }, `lanekeeper lint: ${written.error.message}`);

  stderr.write(t`${findings.length}{1 finding|# findings} written to ${file}` + "\n");
  return 0;
}

/** Says why the run fails, in every format. */
function unacceptedText(joins: readonly UncheckedLine[], { baseline }: LintArguments): string {
  if (joins.length === 0) return "";
  const comment = `lanekeeper-disable-next-line ${JOIN_NOT_CHECKED.id} -- REASON`;
  const file = quoteIfNeeded(baseline ?? "baseline.json");
  return [
    t`Can't tell whether ${joins.length}{1 join leads|# joins lead} into another cluster:`,
    ...joins.map(({ path, line, reason }) => `  ${path}:${line}  ${reason}`),
    t`To accept a join that you have checked, put this comment above it: ${comment}`,
    t`To accept all current findings, run once with --write-baseline ${file}, and then with --baseline ${file}`,
    "",
  ].join("\n");
}

/** The places and files for all three questions, as they are shown. */
function whatIsUnchecked(
  places: readonly UncheckedPlace[],
  session: FleetSession,
): Pick<LintFacts, "notChecked" | "unchecked"> {
  const shown = <T extends UncheckedFile>(file: T): T => shownPlace(file, session);
  const { start, join } = uncheckedFiles(session.fleet, places);
  return { notChecked: places.map(shown), unchecked: { start: start.map(shown), join: join.map(shown) } };
}

function shownPlace<T extends UncheckedFile>(file: T, { fleet }: FleetSession): T {
  return {
    ...file,
    path: escapeControlChars(fleet.shownPath(file.path)),
    reason: escapeControlChars(hideSecrets(file.reason)),
  };
}

/** Each line counts once, however many addresses it has. */
function uncheckedPlaces(
  coverage: LintCoverage,
  session: FleetSession,
  { unreadable }: Workspace,
  base: Base,
): UncheckedPlace[] {
  const places = [
    ...gapsOf(coverage).map(({ at, what, join, isSkipped = false }) => {
      const source = session.sourceOf(at.path);
      const isCompared = source !== undefined && base.texts.has(at.path) && base.baseProblem === undefined;
      return {
        path: at.path,
        line: source?.position(at.span.start).line ?? 1,
        reason: what,
        holdsJoin: join !== undefined,
        isWatched: join === "computed" && isCompared && hasFollowedJoin(source),
        isSkipped,
      };
    }),
    ...unreadable.map((file) => ({ ...file, line: 1, holdsJoin: false, isWatched: false, isSkipped: true })),
  ];

  return [...Map.groupBy(places, ({ path, line }) => `${path}:${line}`).values()].flatMap((ofLine) =>
    ofLine.slice(0, 1),
  );
}

function staleText(stale: readonly BaselineEntry[], file: string): string {
  const places = stale.map(({ path, rule }) => `  ${path}  ${rule}`).join("\n");
  const what = stale.length === 1 ? "1 entry is" : `${stale.length} entries are`;
  return `${what} no longer found; renew ${file} with --write-baseline:\n${places}\n`;
}
