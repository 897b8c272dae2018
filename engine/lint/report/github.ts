/**
 * `--format github`: workflow commands, which GitHub Actions turns into annotations of the pull request.
 * Source: GitHub Docs, "Workflow commands for GitHub Actions", setting an error message.
 */
import type { LintFinding, Severity } from "../finding.ts";
import type { LintReport } from "./report.ts";
import { sentencesOf, uncheckedSentences, type UncheckedLine } from "./verdict.ts";

const COMMAND: Readonly<Record<Severity, string>> = {
  error: "error",
  warning: "warning",
  information: "notice",
  hint: "notice",
};

/** GitHub shows ten notices of a step, and the verdict takes up to two of them. */
const NOTICES_MAX = 10;

export function githubReport({ findings, verdict, notChecked, unacceptedJoins = [] }: LintReport): string {
  const gaps = escapeData(sentencesOf(verdict, "gap").join("\n"));
  const notices = gaps === "" ? [] : [`::notice title=Can't tell whether gossip pools could merge::${gaps}`];
  const unchecked = escapeData(uncheckedSentences(verdict).join("\n"));
  if (unchecked !== "") notices.push(`::notice title=Not fully checked::${unchecked}`);

  const failing = new Set(unacceptedJoins.map(({ path, line }) => `${path}:${line}`));
  const others = notChecked.filter(({ path, line }) => !failing.has(`${path}:${line}`));
  const commands = [
    ...findings.map(annotation),
    ...unacceptedJoins.map((place) => notCheckedAt(place, "error")),
    ...notices,
    ...others.slice(0, NOTICES_MAX - notices.length).map((place) => notCheckedAt(place, "notice")),
  ];
  return commands.map((command) => `${command}\n`).join("");
}

function notCheckedAt({ path, line, reason }: UncheckedLine, command: string): string {
  return `::${command} file=${escapeProperty(path)},line=${line},title=Not checked::${escapeData(reason)}`;
}

function annotation(finding: LintFinding): string {
  const { path, line, column, endLine, endColumn, message, related, rule, code, severity } = finding;
  const properties = {
    file: path,
    line,
    // A runner takes columns only where the range stays in one line.
    ...(line === endLine ? { col: column, endColumn } : { endLine }),
    title: `${rule} (${code})`,
  };
  const words = Object.entries(properties).map(([name, value]) => `${name}=${escapeProperty(String(value))}`);
  const locations = related.map((location) => `${location.path}:${location.line} ${location.message}`);
  return `::${COMMAND[severity]} ${words.join(",")}::${escapeData([message, ...locations].join("\n"))}`;
}

function escapeData(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
