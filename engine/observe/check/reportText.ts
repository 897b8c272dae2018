/** The report of a pool's health check as plain text, for the terminal and the editor. */
import { escapeControlChars } from "../../base/controlChars.ts";
import { t, textOf, type Message } from "../../base/message.ts";
import { headline, PIPE, wrapped } from "../../base/terminal.ts";
import type { HealthFinding } from "../../diagnose/health/signals.ts";
import type { CheckReport, PingCount } from "./report.ts";
import type { CheckedPair } from "./results.ts";

const MARKS: Readonly<Record<CheckedPair["result"], string>> = {
  reached: "+",
  notReached: "X",
  listedAsFailed: "F",
  notListed: "-",
  unknown: "?",
};

export function checkReportText(report: CheckReport, terminal = PIPE): string {
  const line = (label: string, message: Message): string =>
    wrapped(label, escapeControlChars(textOf(message)), terminal);
  const findingLines = (finding: HealthFinding): string[] => {
    const certainty = { certain: t`Certain`, likely: t`Likely`, possible: t`Possible` }[finding.certainty];
    const field = (name: string, message: Message): string => line(`  ${name.padEnd(8)}  `, message);
    return [
      headline(escapeControlChars(`${certainty}: ${textOf(finding.sentence)}`), terminal),
      field(t`Do first`, finding.firstStep),
      ...(finding.toBeCertain === "" ? [] : [field(t`Confirm`, finding.toBeCertain)]),
      ...finding.evidence.map((evidence, at) => field(at === 0 ? t`Evidence` : "", evidence)),
    ];
  };
  const { requests, bytes, durationMs } = report.cost;
  const cost = t`Sent ${requests}{1 request|# requests} (${Math.ceil(bytes / 1_000)} kB) in
    ${Math.ceil(durationMs / 1_000)} s.`;
  const paragraphs = [
    [headline(textOf(report.summary), terminal), ...report.gaps.map((gap) => line("  - ", gap))],
    ...report.findings.map(findingLines),
    memberTable(report),
    [...legend(report), ...report.scope, cost].map((sentence) => line("", sentence)),
  ];
  return `${paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n`;
}

/** One row for each member: its answers to this machine, then one column for each member that it pinged. */
function memberTable({ members, pairs }: CheckReport): string[] {
  if (members.length === 0) return [];
  const columns = pairs.length === 0 ? [] : members;
  const markOf = (from: string, to: string): string => {
    const pair = pairs.find((each) => each.from === from && each.to === to);
    return pair === undefined ? "." : MARKS[pair.result];
  };
  const cells = (texts: readonly string[]): string =>
    texts.map((text) => text.padStart(String(members.length).length)).join(" ");
  const rows = [
    ["", t`MEMBER`, t`ADDRESS`, t`STATE`, "TCP", "UDP", t`LARGE`, cells(columns.map((_, at) => `${at + 1}`))],
    ...members.map(({ name, address, state, tcp, udp, paddedUdp }, at) => [
      `${at + 1}`,
      escapeControlChars(name),
      address,
      state,
      ...[tcp, udp, paddedUdp].map(countText),
      cells(columns.map((to) => markOf(name, to.name))),
    ]),
  ];
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(width(column)))
      .join("  ")
      .trimEnd(),
  );
}

function countText({ sent, answered, late }: PingCount): string {
  if (sent === 0) return "-";
  return late === 0 ? `${answered}/${sent}` : t`${answered}/${sent} (${late} late)`;
}

function legend({ members, pairs }: CheckReport): string[] {
  const meanings = {
    reached: t`reaches it`,
    notReached: t`doesn't reach it`,
    listedAsFailed: t`lists it as failed`,
    notListed: t`doesn't list it`,
    unknown: t`unknown`,
  };
  const used = [...new Set(pairs.map(({ result }) => result))];
  const marks = used.map((result) => `${MARKS[result]} ${meanings[result]}`).join(", ");
  return [
    ...(members.length === 0 ? [] : [t`TCP, UDP, LARGE: answers to this machine's requests.`]),
    ...(pairs.length === 0
      ? []
      : [t`Numbered columns: whether the row's member reaches that member (${marks}).`]),
  ];
}
