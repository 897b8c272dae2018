/** `--format junit`: one suite for each file, one test case for each finding. Most CI servers can show it. */
import { isErrorOrWarning, type LintFinding } from "../finding.ts";
import { escapeHtml } from "../../base/escape.ts";
import { byPath, type LintReport } from "./report.ts";
import { sentencesOf, uncheckedSentences } from "./verdict.ts";

export function junitReport({ findings, files, verdict, notChecked }: LintReport): string {
  const failures = findings.filter(isErrorOrWarning).length;
  const suites = byPath(findings).map(([path, here]) => suite(path, here));
  const gaps = sentencesOf(verdict, "gap").join(" ");
  const unchecked = uncheckedSentences(verdict).join(" ");
  const places = notChecked.map(({ path, line, reason }) => `${path}:${line} ${reason}`);
  const reasons = Object.values(verdict.unchecked)
    .flat()
    .map(({ path, reason }) => `${path} ${reason}`);
  const skipped = [
    ...(gaps === "" ? [] : [skippedSuite("gossip pools stay apart", gaps, places)]),
    ...(unchecked === "" ? [] : [skippedSuite("agents start and join", unchecked, [...new Set(reasons)])]),
  ];
  suites.push(...skipped);

  const tests = Math.max(1, findings.length + skipped.length);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="lanekeeper" tests="${tests}" failures="${failures}" errors="0">`,
    ...(suites.length === 0 ? [`  ${cleanSuite(files)}`] : suites),
    "</testsuites>",
    "",
  ].join("\n");
}

/** A suite with one passing test, because CI servers treat a report without test cases as a broken run. */
function cleanSuite(files: number): string {
  const opening = '<testsuite name="lanekeeper" tests="1" failures="0" errors="0">';
  return `${opening}<testcase classname="lanekeeper" name="${files} ${files === 1 ? "file" : "files"}, no findings"/></testsuite>`;
}

function skippedSuite(name: string, message: string, details: readonly string[]): string {
  const skipped = `<skipped message="${escapeXml(message)}">${escapeXml(details.join("\n"))}</skipped>`;
  return [
    '  <testsuite name="lanekeeper" tests="1" failures="0" errors="0" skipped="1">',
    `    <testcase classname="lanekeeper" name="${name}">${skipped}</testcase>`,
    "  </testsuite>",
  ].join("\n");
}

function suite(path: string, findings: readonly LintFinding[]): string {
  const failures = findings.filter(isErrorOrWarning).length;
  const counts = `tests="${findings.length}" failures="${failures}" errors="0"`;
  return [
    `  <testsuite name="${escapeXml(path)}" ${counts}>`,
    ...findings.map((finding) => testCase(finding)),
    "  </testsuite>",
  ].join("\n");
}

function testCase(finding: LintFinding): string {
  const { path, line, column, rule, code, severity, message, related } = finding;
  const opening = `    <testcase classname="${escapeXml(path)}" name="${escapeXml(`${rule} ${line}:${column}`)}"`;
  const location = `${path}:${line}:${column}`;
  const details = [location, ...related.map((other) => `${other.path}:${other.line} ${other.message}`)].join(
    "\n",
  );
  if (!isErrorOrWarning(finding)) {
    return `${opening}><system-out>${escapeXml(`${message}\n${details}`)}</system-out></testcase>`;
  }
  const failure = `type="${severity}" message="${escapeXml(`${message} (${code})`)}"`;
  return `${opening}><failure ${failure}>${escapeXml(details)}</failure></testcase>`;
}

/** Characters that XML 1.0 has no way to write are left out. */
function escapeXml(text: string): string {
  return escapeHtml(text)
    .replace(/[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, "")
    .replaceAll("\n", "&#10;");
}
