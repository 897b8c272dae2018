/**
 * `lanekeeper lint`: reads config files and prints findings. Data goes to stdout, messages for people to stderr. Exit
 * codes: 0 nothing at or above `--fail-on`, 1 findings, 2 wrong use or something that could not be read.
 */
import { reasonOf } from "../../../io/files/fileReason.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import type { Readable, Writable } from "node:stream";
import path from "node:path";
import { BaseCommit } from "../../../io/files/baseCommit.ts";
import { CopiedValues } from "../../../lint/changes/copiedValues.ts";
import { hideSecrets, hideSecretsOf } from "../../../base/hideSecrets.ts";
import { ok, type Result } from "../../../base/result.ts";
import { t } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { whyKeepBaseline, writeBaseline, type BaselineEntry } from "../../../lint/config/baseline.ts";
import {
  filterFindings,
  mergeDuplicates,
  type FilteredFindings,
} from "../../../lint/config/filterFindings.ts";
import type { LintFinding, Severity } from "../../../lint/finding.ts";
import { renderAdvice } from "../../../lint/report/renderAdvice.ts";
import type { Location } from "../../../lint/model/source.ts";
import type { LintReport } from "../../../lint/report/report.ts";
import { unifiedDiff } from "../../../lint/report/unifiedDiff.ts";
import { createSession, type FleetSession } from "../../../lint/session.ts";
import { prepareRun, unreadPathsText, type LintArguments, type LintRun } from "./prepareRun.ts";
import type { Workspace } from "../../../io/files/workspaceFiles.ts";
import type { FixedWorkspace } from "./fixes.ts";
import { render, pathFormatter } from "./render.ts";
import { writeFixes } from "./writeFixes.ts";
import { ALL_RULES } from "../../../io/files/rulePages.ts";
import { verbatim } from "../../secretGuard.ts";

export interface LintStreams {
  readonly stdin: Readable;
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable;
}

const SEVERITY_RANK: Readonly<Record<Severity, number>> = { error: 3, warning: 2, information: 1, hint: 0 };

/** Runs the command and returns its exit code; never throws because of what a file holds. */
export async function runLint(args: LintArguments, streams: LintStreams = process): Promise<number> {
  const prepared = await prepareRun(args, streams);
  if (!prepared.ok) return reportMisuse(streams, prepared.error);
  const shownPath = pathFormatter(prepared.value.workspace.root, args.format);
  const whole = { ...prepared.value, options: { ...prepared.value.options, shownPath } };
  try {
    const { run, hasFailed } = args.fix
      ? await applyFixes(whole, args, streams)
      : { run: whole, hasFailed: false };
    const live = await compareWithLivePool(run, args);
    if (!live.ok) return reportMisuse(streams, `--against: ${live.error}`);
    const session = createSession(run.workspace.texts, run.options);
    const copied = await compareWithBase(run.workspace, session, args.since, streams.stderr);
    const judged = filterFindings(session, [...copied, ...live.value], run);
    const code = await report(judged, session, run, args, streams);
    return hasFailed ? 2 : code;
  } catch (cause) {
    if ((cause as { syscall?: unknown }).syscall === undefined) throw cause;
    return reportMisuse(streams, reasonOf(cause));
  }
}

/** A missing base is said only if one was asked for: a folder need not be in Git. */
async function compareWithBase(
  { root, texts }: Workspace,
  session: FleetSession,
  since: string | undefined,
  stderr: Writable,
): Promise<readonly LintFinding[]> {
  const base = await new BaseCommit(since ?? "HEAD").read(texts, (name) => path.resolve(root, name));
  const ref = escapeControlChars(hideSecrets(since ?? "HEAD"));
  if (base.isPartial || (!base.isFound && since !== undefined))
    stderr.write(
      t`Changes since ${ref} weren't checked: Git can't read that commit here. If this checkout is shallow or partial, fetch it first.` +
        "\n",
    );
  return new CopiedValues(base.texts, (name) => session.fleet.shownPath(name)).find(
    session.files().map(({ source }) => source),
  );
}

async function compareWithLivePool(
  { workspace, options }: LintRun,
  { against, poolType = "lan", keyFile, label, via }: LintArguments,
): Promise<Result<readonly LintFinding[], string>> {
  if (against === undefined) return ok([]);
  const { findAgainst } = await import("./against.ts");
  return findAgainst({ addresses: against, poolType, keyFile, label, via }, workspace.texts, options);
}

function reportMisuse({ stderr }: Pick<LintStreams, "stderr">, message: string): 2 {
  stderr.write(`${message}\n`);
  return 2;
}

/** Applies all fixes that need no choice, writes them to disk, and returns the run with the new texts. */
async function applyFixes(
  run: LintRun,
  { dryRun, format }: LintArguments,
  { stdout, stderr }: LintStreams,
): Promise<{ readonly run: LintRun; readonly hasFailed: boolean }> {
  const { workspace } = run;
  const { fixAll } = await import("./fixes.ts");
  const fixes = fixAll(run);
  if (dryRun === true) {
    // A machine-readable report must be alone on standard output.
    (format === "stylish" ? stdout : stderr).write(verbatim(fixDiff(fixes, workspace.texts)));
    return { run, hasFailed: false };
  }
  const { texts, lines, hasFailed } = await writeFixes(fixes, workspace.root, workspace.texts);
  stderr.write(`${lines.map(escapeControlChars).join("\n")}\n`);
  return {
    run: { ...run, workspace: { ...workspace, texts: new Map([...workspace.texts, ...texts]) } },
    hasFailed,
  };
}

function fixDiff({ texts }: FixedWorkspace, before: ReadonlyMap<string, string>): string {
  return [...texts]
    .map(([name, text]) => {
      const old = before.get(name) ?? "";
      const hide = hideSecretsOf([old, text]);
      const show = (line: string): string => hide(line).replace(/[^\t\r\n]+/g, escapeControlChars);
      return unifiedDiff(escapeControlChars(name), old, text, show);
    })
    .join("");
}

async function report(
  { all, fresh, stale, fingerprints: prints, suppressed }: FilteredFindings,
  session: FleetSession,
  run: LintRun,
  args: LintArguments,
  { stdout, stderr }: LintStreams,
): Promise<number> {
  const { workspace } = run;
  const causes = mergeDuplicates(
    fresh.filter(({ severity }) => SEVERITY_RANK[severity] >= SEVERITY_RANK[args.show]),
    session.fleet,
  );
  const shown = [...causes.keys()];
  const fingerprints = new Map([...causes].map(([shown, made]) => [shown, prints.get(made) ?? ""]));
  if (stale.length > 0) stderr.write(staleText(stale, args.baseline ?? ""));
  stderr.write(unreadPathsText(workspace));
  if (args.writeBaseline !== undefined) {
    const kept = all.filter(({ severity }) => SEVERITY_RANK[severity] >= SEVERITY_RANK[args.show]);
    const written = writeFiles([
      {
        path: args.writeBaseline,
        content: writeBaseline(kept, prints),
        whyKeep: (existing) => whyKeepBaseline(existing.toString()),
      },
    ]);
    if (!written.ok) return reportMisuse({ stderr }, `lanekeeper lint: ${written.error.message}`);
    stderr.write(t`${kept.length}{1 finding|# findings} written to ${args.writeBaseline}` + "\n");
    return workspace.unreadable.length > 0 ? 2 : 0;
  }
  const { shownPath = (name: string) => name } = run.options;
  const counts = {
    files: workspace.texts.size,
    agents: session.fleet.agents.length,
    known: all.length - fresh.length,
    minor: fresh.filter(
      ({ severity }) => severity !== "hint" && SEVERITY_RANK[severity] < SEVERITY_RANK[args.show],
    ).length,
    suppressed,
    ...reportCoverage(session, workspace, args, stderr),
  };
  // A proof reads the whole repository, so only the fixes that this format mentions are proven.
  const offered = shown.filter(({ fix }) =>
    args.format === "sarif" ? fix !== undefined : args.format === "stylish" && fix?.isSafe === true,
  );
  const fixes =
    offered.length > 0 ? (await import("./fixes.ts")).provenFixes(run, session, offered) : new Set<never>();
  const found = { findings: shown, fixes, fingerprints, rules: ALL_RULES, shownPath, ...counts };
  const text = render(found, args.format, stdout);
  stdout.write(found.fixes.size > 0 && ["json", "sarif"].includes(args.format) ? verbatim(text) : text);
  return exitCode(shown, workspace, args);
}

/** What the summary says about the places that weren't checked. Formats without one name them on stderr. */
function reportCoverage(
  session: FleetSession,
  { unreadable }: Workspace,
  { format, show }: LintArguments,
  stderr: Writable,
): Pick<LintReport, "unread" | "joins" | "computed" | "incomplete" | "reasons" | "advice"> {
  const { fleet } = session;
  const coverage = session.coverage();
  const { unread } = coverage;
  const describe = (at: Location): string => escapeControlChars(fleet.describe(at));
  const reasons = [
    ...unread.map(({ at, what }) => t`not read ${describe(at)}: ${escapeControlChars(what)}`),
    ...coverage.computed.map((at) => t`not checked ${describe(at)}: this join address is computed`),
    ...coverage.incomplete.map((at) => t`not checked ${describe(at)}: this agent may have joins elsewhere`),
  ];
  if (format !== "stylish")
    stderr.write(
      reasons
        .slice(0, unread.length)
        .map((line) => `${line}\n`)
        .join(""),
    );
  return {
    unread: [
      ...unreadable.map(({ path }) => escapeControlChars(fleet.shownPath(path))),
      ...unread.map(({ at }) => describe(at)),
    ],
    reasons: SEVERITY_RANK[show] <= SEVERITY_RANK.information ? reasons : [],
    joins: coverage.joinCount,
    computed: coverage.computed.map(describe),
    incomplete: coverage.incomplete.map(describe),
    advice: renderAdvice(coverage, fleet, "lint").map(escapeControlChars),
  };
}

function staleText(stale: readonly BaselineEntry[], file: string): string {
  const places = stale.map(({ path, rule }) => `  ${path}  ${rule}`).join("\n");
  const what = stale.length === 1 ? "1 entry is" : `${stale.length} entries are`;
  return `${what} no longer found; renew ${file} with --write-baseline:\n${places}\n`;
}

function exitCode(
  shown: readonly LintFinding[],
  { unreadable }: Workspace,
  { failOn }: LintArguments,
): number {
  if (unreadable.length > 0) return 2;
  return shown.some(({ severity }) => SEVERITY_RANK[severity] >= SEVERITY_RANK[failOn]) ? 1 : 0;
}
