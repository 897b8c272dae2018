/** `--format junit`: one suite for each file, one test case for each finding. Most CI servers can show it. */
import { isErrorOrWarning, type LintFinding } from "../finding.ts";
import { byPath, type LintReport } from "./report.ts";
import { sentencesOf, type UncheckedPlace } from "./verdict.ts";

export function junitReport({ findings, files, verdict, notChecked }: LintReport): string {
  const failures = findings.filter(isErrorOrWarning).length;
  const suites = byPath(findings).map(([path, here]) => suite(path, here));
  const gaps = sentencesOf(verdict, "gap").join(" ");
  if (gaps !== "") suites.push(skippedSuite(gaps, notChecked));
  const tests = Math.max(1, findings.length + Number(gaps !== ""));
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

function skippedSuite(message: string, places: readonly UncheckedPlace[]): string {
  const details = places.map(({ path, line, reason }) => `${path}:${line} ${reason}`).join("\n");
  const skipped = `<skipped message="${escapeXml(message)}">${escapeXml(details)}</skipped>`;
  return [
    '  <testsuite name="lanekeeper" tests="1" failures="0" errors="0" skipped="1">',
    `    <testcase classname="lanekeeper" name="gossip pools stay apart">${skipped}</testcase>`,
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
  return text
    .replace(/[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, "")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("\n", "&#10;");
}
