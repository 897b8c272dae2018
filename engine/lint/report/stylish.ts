/**
 * `--format stylish`, for a terminal: each file with its findings, and related locations under each finding.
 */
import { wrapped, type Terminal } from "../../base/terminal.ts";
import type { LintFinding, Severity } from "../finding.ts";
import { byPath, countOrNothing, findingCounts, type LintReport } from "./report.ts";

const COLOUR: Readonly<Record<Severity, number>> = { error: 31, warning: 33, information: 34, hint: 34 };
const UNDERLINE = 4;
const DIM = 2;

export function stylishReport(report: LintReport, terminal: Terminal): string {
  const paint: Paint = terminal.colours ? (text, code) => `\u001b[${code}m${text}\u001b[0m` : (text) => text;
  const worst = (findings: readonly LintFinding[]): number =>
    Math.min(...findings.map(({ severity }) => SEVERITIES.indexOf(severity)));
  const blocks = byPath(report.findings)
    .sort(([, a], [, b]) => worst(a) - worst(b))
    .map(([path, here]) => fileBlock(path, here, paint, terminal));
  return `${[...blocks, [...(report.reasons ?? []), summary(report), ...(report.advice ?? [])].join("\n")].join("\n\n")}\n`;
}

type Paint = (text: string, code: number) => string;

/** The file with the worst finding comes first. */
const SEVERITIES: readonly Severity[] = ["error", "warning", "information", "hint"];

function fileBlock(path: string, findings: readonly LintFinding[], paint: Paint, terminal: Terminal): string {
  const positionWidth = Math.max(...findings.map(({ line, column }) => `${line}:${column}`.length));
  const wordWidth = Math.max(...findings.map(({ severity }) => severity.length));
  const indent = " ".repeat(positionWidth + wordWidth + 6);
  const lines = findings.flatMap(({ line, column, severity, message, rule, related }) => {
    const location = `${line}:${column}`.padStart(positionWidth);
    const word = paint(severity.padEnd(wordWidth), COLOUR[severity]);
    const text = wrapped(indent, `${message}  ${rule}`, terminal).slice(indent.length, -rule.length);
    return [
      `  ${location}  ${word}  ${text}${paint(rule, DIM)}`,
      ...related
        .map((other) => ({ ...other, place: `${other.path}:${other.line}` }))
        .filter((other) => !message.includes(other.place))
        .map((other) => paint(`${indent}${other.place}  ${other.message}`, DIM)),
    ];
  });
  return [paint(path, UNDERLINE), ...lines].join("\n");
}

/** Says that nothing was found only where nothing is hidden, left out or not understood. */
function summary(report: LintReport): string {
  const {
    findings,
    files,
    agents,
    known = 0,
    minor = 0,
    suppressed = 0,
    unread = [],
    computed = [],
    incomplete = [],
    joins = 0,
  } = report;
  if (files === 0)
    return unread.length === 0 ? "No agent config was found there." : `Not read: ${locationsText(unread)}.`;
  const read = `${files} ${files === 1 ? "file" : "files"}`;
  const isPartial = unread.length + computed.length + incomplete.length > 0;
  const rest = [
    isPartial && joins > 0
      ? ` Worked out ${joins - computed.length} of ${countOrNothing(joins, "join")}${unread.length + incomplete.length > 0 ? " in what was read" : ""}.`
      : "",
    // The baseline only hides findings; they can still merge pools.
    known === 0 ? "" : ` ${known} known ${known === 1 ? "finding" : "findings"} in the baseline.`,
    suppressed === 0
      ? ""
      : ` ${countOrNothing(suppressed, "finding")} excused by comments or lanekeeper.yaml.`,
    minor === 0 ? "" : ` ${countOrNothing(minor, "finding")} less severe; --show information lists all.`,
    isPartial ? ` Not checked: ${locationsText([...unread, ...computed, ...incomplete])}.` : "",
  ].join("");
  const [worst] = SEVERITIES.flatMap((severity) => findings.filter((each) => each.severity === severity));
  if (worst !== undefined)
    return `${findingCounts(findings)} in ${read}.${fixesText(findings)}${rest} Details: lanekeeper rules ${worst.rule}`;
  // Without any agent config, "nothing found" would sound like an all-clear.
  if (agents === 0 && !isPartial) return `${read} read: no agent config among them.${rest}`;
  if (isPartial) return `${read}: can't tell whether gossip pools could merge.${rest}`;
  if (rest === "") return `${read}: nothing found that could merge gossip pools.`;
  return `${read}: ${known + suppressed > 0 ? "nothing new" : "no errors"}.${rest}`;
}

const LOCATIONS_MAX = 3;

function locationsText(all: readonly string[]): string {
  const locations = [...new Set(all)];
  const more = locations.length - LOCATIONS_MAX;
  return `${locations.slice(0, LOCATIONS_MAX).join(", ")}${more > 0 ? ` and ${more} more (--show information)` : ""}`;
}

/** The hint about `--fix`. Fixes that need a choice are offered only in the editor. */
function fixesText(findings: readonly LintFinding[]): string {
  const safe = findings.filter(({ fix }) => fix?.isSafe === true).length;
  return safe === 0 ? "" : ` To fix ${safe} of them, add --fix.`;
}
