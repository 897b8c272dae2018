/**
 * `--format stylish`, for a terminal: each file with its findings, and related locations under each finding.
 */
import { t } from "../../base/message.ts";
import { wrapped, type Terminal } from "../../base/terminal.ts";
import type { LintFinding, Severity } from "../finding.ts";
import { excerptRows, type Excerpt } from "./excerpt.ts";
import { byPath, countOrNothing, findingCounts, type LintReport } from "./report.ts";
import { placesText, sentencesOf, type Question } from "./verdict.ts";

const COLOUR: Readonly<Record<Severity, number>> = { error: 31, warning: 33, information: 34, hint: 34 };
const UNDERLINE = 4;
const DIM = 2;
const RELATED_MAX = 6;
const EXCERPT_WIDTH_MIN = 40;

export function stylishReport(report: LintReport, terminal: Terminal, excerptOf?: ExcerptOf): string {
  const paint: Paint = terminal.colours ? (text, code) => `\u001b[${code}m${text}\u001b[0m` : (text) => text;
  const worst = (findings: readonly LintFinding[]): number =>
    Math.min(...findings.map(({ severity }) => SEVERITIES.indexOf(severity)));
  const blocks = byPath(report.findings)
    .sort(([, a], [, b]) => worst(a) - worst(b))
    .map(([path, here]) => fileBlock(path, here, paint, terminal, excerptOf));
  const places = report.listsPlaces === true ? uncheckedLines(report).join("\n") : "";
  return `${[...blocks, places, summary(report).join("\n")].filter((block) => block !== "").join("\n\n")}\n`;
}

export type ExcerptOf = (finding: LintFinding) => Excerpt | undefined;
type Paint = (text: string, code: number) => string;

/** The file with the worst finding comes first. */
const SEVERITIES: readonly Severity[] = ["error", "warning", "information", "hint"];

function fileBlock(
  path: string,
  findings: readonly LintFinding[],
  paint: Paint,
  terminal: Terminal,
  excerptOf: ExcerptOf | undefined,
): string {
  const positionWidth = Math.max(...findings.map(({ line, column }) => `${line}:${column}`.length));
  const wordWidth = Math.max(...findings.map(({ severity }) => severity.length));
  const indent = " ".repeat(positionWidth + wordWidth + 6);

  const lines = findings.flatMap((finding) => {
    const { line, column, severity, message, rule, related } = finding;
    const location = `${line}:${column}`.padStart(positionWidth);
    const word = paint(severity.padEnd(wordWidth), COLOUR[severity]);
    const text = wrapped(indent, `${message}  ${rule}`, terminal).slice(indent.length, -rule.length);

    const others = related
      .filter((other) => !message.includes(`${other.path}:${other.line}`))
      .map((other) => `${other.path}:${other.line}  ${other.message}`);
    const rest = others.splice(RELATED_MAX);
    if (rest.length > 0) others.push(`and ${rest.length} more; --format json lists all`);

    // In a pipe, each finding stays one line, and no line of a config gets into a build log.
    const excerpt = terminal.width === undefined ? undefined : excerptOf?.(finding);
    const rows =
      excerpt && excerptRows(excerpt, Math.max(EXCERPT_WIDTH_MIN, (terminal.width ?? 0) - indent.length - 2));
    const source = rows === undefined ? [] : [rows[0], paint(rows[1], COLOUR[severity])];
    return [
      `  ${location}  ${word}  ${text}${paint(rule, DIM)}`,
      ...source.map((row) => `${indent}${paint("|", DIM)} ${row}`),
      ...others.map((other) => paint(indent + other, DIM)),
    ];
  });

  return [paint(path, UNDERLINE), ...lines].join("\n");
}

/** At most three lines: the verdict, what wasn't checked, and the command that would check it. */
function summary(report: LintReport): string[] {
  const { findings, files, agents, verdict, notChecked, listsPlaces, minor = 0, advice = [] } = report;
  const read = `${files} ${files === 1 ? "file" : "files"}`;
  if (files === 0)
    return [notChecked.length === 0 ? "No agent config was found there." : "Nothing could be read."];
  const isEmpty = agents + notChecked.length + minor + findings.length === 0 && verdict.reasons.length === 1;
  if (isEmpty) return [`${read} read: no agent config among them.`];

  const [worst] = SEVERITIES.flatMap((severity) => findings.filter((each) => each.severity === severity));
  const headline = [
    worst === undefined
      ? `${read}: ${answerOf(report)}`
      : `${findingCounts(findings)} in ${read}.${fixesText(findings)}`,
    ...sentencesOf(verdict, "doubt"),
    ...(worst === undefined ? [] : [`Details: lanekeeper rules ${worst.rule}`]),
  ];

  const unchecked = uncheckedCount(report);
  const hidden = [
    ...(unchecked.length === 0 || listsPlaces === true ? [] : ["what wasn't checked"]),
    ...(minor === 0 ? [] : [countOrNothing(minor, "minor finding")]),
  ];
  const rest = [
    ...unchecked,
    ...(report.baseProblem === undefined ? [] : [report.baseProblem]),
    ...(hidden.length === 0 ? [] : [`--show information lists ${hidden.join(", and ")}.`]),
  ];

  return [headline.join(" "), rest.join(" "), ...advice].filter((line) => line !== "");
}

/** Counts the files for all three questions. It names what was skipped whole, or else the first gap. */
function uncheckedCount({ notChecked, verdict: { unchecked } }: LintReport): string[] {
  const { size } = new Set([...notChecked, ...unchecked.start, ...unchecked.join].map(({ path }) => path));
  if (size === 0) return [];

  const count = t`${size}{1 file wasn't|# files weren't} fully checked`;
  const skipped = notChecked.filter(({ isSkipped }) => isSkipped);
  const named = skipped.length > 0 ? skipped : notChecked.slice(0, 1);
  if (named.length === 0) return [`${count}.`];
  const areAll = new Set(named.map(({ path }) => path)).size === size;
  return [`${count}${areAll ? ":" : ", such as"} ${placesText(named)}.`];
}

/** A file that is listed with a line isn't repeated for the same reason. */
function uncheckedLines({ notChecked, verdict: { unchecked } }: LintReport): string[] {
  const listed = new Set(notChecked.map(({ path, reason }) => `${path}: ${reason}`));
  const linesOf = (question: Question): string[] =>
    unchecked[question]
      .map(({ path, reason }) => `${path}: ${reason}`)
      .filter((line) => !listed.has(line))
      .map((line) => `not checked for ${question} ${line}`);

  return [
    ...notChecked.map(({ path, line, reason }) => `not checked ${path}:${line}: ${reason}`),
    ...linesOf("start"),
    ...linesOf("join"),
  ];
}

/** The verdict of a run that shows no finding. It clears only the questions for which all files were checked. */
function answerOf({ verdict, agents, minor = 0 }: LintReport): string {
  const isClear = (question: Question): boolean => agents > 0 && verdict.unchecked[question].length === 0;
  const clear = [...(isClear("start") ? ["starting"] : []), ...(isClear("join") ? ["joining"] : [])];
  const hinder = `keep an agent from ${clear.join(" or ")}`;

  const isDoubtful = sentencesOf(verdict, "doubt").length > 0;
  const could = minor > 0 && !isDoubtful ? "is likely to" : "could";
  if (sentencesOf(verdict, "gap").length > 0) {
    const rest =
      clear.length === 0 ? "" : ` No ${isDoubtful ? "new " : ""}setting was found that ${could} ${hinder}.`;
    return `can't tell whether gossip pools could merge.${rest}`;
  }
  return `nothing ${isDoubtful ? "new" : "found"} that ${could} merge gossip pools${clear.length === 0 ? "" : `, or ${hinder}`}.`;
}

/** The hint about `--fix`. Fixes that need a choice are offered only in the editor. */
function fixesText(findings: readonly LintFinding[]): string {
  const safe = findings.filter(({ fix }) => fix?.isSafe === true).length;
  return safe === 0 ? "" : ` To fix ${safe} of them, add --fix.`;
}
