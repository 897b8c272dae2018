/** The report of a pool's health check as a document, for the terminal and the dashboard. */
import {
  list,
  paragraph,
  rows,
  table,
  title,
  unbroken,
  type Block,
  type Document,
} from "../../base/document.ts";
import { PIPE, toTerminal, type Terminal } from "../../base/terminal.ts";
import { t, textOf } from "../../base/message.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import type { PlainFinding } from "../../diagnose/verdict/finding.ts";
import { toPage, type CheckResult } from "../../view/checkResult.ts";
import { capital } from "../../view/formatting.ts";
import type { CheckReport, PingCount } from "./report.ts";
import type { CheckedPair } from "./results.ts";
import { reportDocument, reportOf, type Hints, type Report } from "../../view/report/report.ts";

const MARKS: Readonly<Record<CheckedPair["result"], string>> = {
  reached: "+",
  notReached: "X",
  listedAsFailed: "F",
  notListed: "-",
  unknown: "?",
};

export function checkReportText(
  report: CheckReport,
  { terminal = PIPE, isVerbose = false, hints = {} }: TextOptions = {},
): string {
  return toTerminal(documentOf(report, summaryOf(report, hints), isVerbose), terminal);
}

interface TextOptions {
  readonly terminal?: Terminal;
  readonly isVerbose?: boolean;
  readonly hints?: Hints;
}

export function checkResult(report: CheckReport, atMs: number): CheckResult {
  const summary = summaryOf(report, { network: t`no member was pinged` });
  const {
    headline,
    reasons: [first],
    rows: checks,
  } = summary;
  const network = checks.find(({ check, status }) => check === "network" && status === "ok");

  // The page has the whole cluster's report, so this leaves out what the check couldn't see.
  const shown =
    first === undefined && network !== undefined
      ? { ...summary, status: network.status, headline: network.facts, rows: [] }
      : {
          ...summary,
          rows: checks.filter(({ status, reasons }) => status !== "unchecked" || reasons.length > 0),
        };
  return {
    atMs,
    health: {
      summary: hideSecrets(textOf(headline)),
      trouble: first && { check: first.check, status: first.status },
      pinged: textOf(network?.facts ?? ""),
    },
    blocks: toPage(documentOf(report, shown, true), hideSecrets),
  };
}

/** A larger matrix would push the headline off the screen. */
const MATRIX_ROWS_MAX = 5;

function summaryOf({ judged, sideNames, members }: CheckReport, hints: Hints): Report {
  const afterPings = members.length > 0 && {
    network: t`some pings were lost; check again after the step below`,
  };
  return reportOf(judged, { sides: sideNames, ...hints, ...afterPings });
}

function documentOf(report: CheckReport, shown: Report, isVerbose: boolean): Document {
  const { members, pairs } = report;
  const summary = reportDocument(shown);
  const matrix = [...memberTable(report), paragraph(...legend(report))];

  if (!isVerbose) {
    const isAlive = (name: string): boolean =>
      members.some((each) => each.name === name && each.state === "alive");
    const hasFault = pairs.some(({ to, result }) => result === "notReached" && isAlive(to));
    return hasFault && members.length <= MATRIX_ROWS_MAX ? [...summary, matrix] : summary;
  }

  const { requests, bytes, durationMs } = report.cost;
  const cost = t`Sent ${requests}{1 request|# requests} (${Math.ceil(bytes / 1_000)} kB) in
    ${Math.ceil(durationMs / 1_000)} s.`;
  return [
    ...summary,
    ...report.findings.map(findingBlocks),
    list(report.gaps),
    matrix,
    paragraph(...report.scope, cost),
  ];
}

function findingBlocks(finding: PlainFinding): Block[] {
  const certainty = { certain: t`Certain`, likely: t`Likely`, possible: t`Possible` }[finding.certainty];
  return [
    title(t`${certainty}: ${finding.sentence}`),
    rows([
      [t`Do first`, finding.firstStep],
      [t`Confirm`, capital(textOf(finding.toBeCertain))],
      [t`Evidence`, ...finding.evidence],
    ]),
  ];
}

/** One row for each member: its answers to this machine, then one column for each member that it pinged. */
function memberTable({ members, pairs }: CheckReport): Block[] {
  if (members.length === 0) return [];

  const columns = pairs.length === 0 ? [] : members;
  const markOf = (from: string, to: string): string => {
    const pair = pairs.find((each) => each.from === from && each.to === to);
    return pair === undefined ? "." : MARKS[pair.result];
  };
  const cells = (texts: readonly string[]) =>
    unbroken(texts.map((text) => text.padStart(String(members.length).length)).join(" "));
  const numbers = cells(columns.map((_, at) => `${at + 1}`));

  const body = members.map(({ name, address, state, tcp, udp, paddedUdp }, at) => [
    `${at + 1}`,
    name,
    address,
    state,
    ...[tcp, udp, paddedUdp].map(countText),
    cells(columns.map((to) => markOf(name, to.name))),
  ]);
  return [table(["", t`MEMBER`, t`ADDRESS`, t`STATE`, "TCP", "UDP", t`LARGE`, numbers], body)];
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
