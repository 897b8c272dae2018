/** Renders a lint report in the chosen format, with paths that its reader can open. */
import type { Writable } from "node:stream";
import path from "node:path";
import { unreachable } from "../../../base/assert.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import type { LintFinding, ResolvedFix } from "../../../lint/finding.ts";
import { githubReport } from "../../../lint/report/github.ts";
import { jsonReport } from "../../../lint/report/json.ts";
import { junitReport } from "../../../lint/report/junit.ts";
import type { LintReport } from "../../../lint/report/report.ts";
import { sarifReport } from "../../../lint/report/sarif.ts";
import { stylishReport, type ExcerptOf } from "../../../lint/report/stylish.ts";
import type { LINT_FORMATS } from "../../options.ts";
import { terminalOf } from "../../terminal.ts";
import { VERSION } from "../../../base/version.ts";
import { repositoryOf } from "../../../io/files/workspaceFiles.ts";
import { withPage } from "../../../io/files/rulePages.ts";

export type Format = (typeof LINT_FORMATS)[number];

interface Found extends Omit<LintReport, "version"> {
  readonly fixes: ReadonlySet<ResolvedFix>;
  readonly excerptOf: ExcerptOf;
  readonly shownPath: (path: string) => string;
}

export function render(found: Found, format: Format, stdout: Writable): string {
  const findings = found.findings.map((finding) =>
    withShownPaths(printable(finding, found.fixes), found.shownPath),
  );
  const prints = findings.map(
    (finding, i) => [finding, found.fingerprints.get(found.findings[i] ?? finding) ?? ""] as const,
  );
  const report: LintReport = { ...found, findings, fingerprints: new Map(prints), version: VERSION };

  switch (format) {
    case "stylish":
      return stylishReport(report, terminalOf(stdout), (shown) =>
        found.excerptOf(found.findings[findings.indexOf(shown)] ?? shown),
      );
    case "json":
      return jsonReport(report);
    case "sarif":
      return sarifReport({ ...report, rules: report.rules.map(withPage) });
    case "github":
      return githubReport(report);
    case "junit":
      return junitReport(report);
    default:
      return unreachable(format);
  }
}

function withShownPaths(finding: LintFinding, shownPath: (path: string) => string): LintFinding {
  const inside = <T extends { readonly path: string }>(each: T): T => ({
    ...each,
    path: shownPath(each.path),
  });
  const inFix = (fix: ResolvedFix): ResolvedFix => ({ ...fix, edits: fix.edits.map(inside) });
  const { fix, choices, related } = finding;
  return {
    ...inside(finding),
    related: related.map(inside),
    ...(fix === undefined ? {} : { fix: inFix(fix) }),
    ...(choices === undefined ? {} : { choices: choices.map(inFix) }),
  };
}

/**
 * Makes a finding safe for build logs: escapes control characters from the files, and drops fixes that are
 * unproven or would print a key.
 */
function printable(finding: LintFinding, proven: ReadonlySet<ResolvedFix>): LintFinding {
  const { fix, choices, ...rest } = finding;
  const isShown = (each: ResolvedFix): boolean =>
    proven.has(each) && each.edits.every(({ text }) => hideSecrets(text) === text);
  const shown = choices?.filter(isShown) ?? [];
  return {
    ...rest,
    path: escapeControlChars(rest.path),
    message: escapeControlChars(rest.message),
    related: rest.related.map((place) => ({
      ...place,
      path: escapeControlChars(place.path),
      message: escapeControlChars(place.message),
    })),
    ...(fix === undefined || !isShown(fix) ? {} : { fix: { ...fix, title: escapeControlChars(fix.title) } }),
    ...(shown.length === 0 ? {} : { choices: shown }),
  };
}

/** Paths are relative to the working folder in a terminal, and to the repository for code hosts. */
export function pathFormatter(folder: string, format: Format): (name: string) => string {
  if (format === "json" || format === "junit") return (name) => name;
  const place =
    format === "stylish"
      ? path.relative(process.cwd(), folder).split(path.sep).join("/")
      : pathInRepository(folder);
  return (name) => (path.isAbsolute(name) ? name : path.posix.join(place, name));
}

/** The folder's path in its repository; outside of one, its path from the current folder if it is below that. */
function pathInRepository(folder: string): string {
  const top = repositoryOf(folder) ?? process.cwd();
  const place = path.relative(top, folder).split(path.sep).join("/");
  return place === ".." || place.startsWith("../") || path.isAbsolute(place) ? "" : place;
}
