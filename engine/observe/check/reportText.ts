/** The report of a pool's health check as a document, for the terminal and the dashboard. */
import { paragraph, table, unbroken, type Block, type Document } from "../../base/document.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { ipOf } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { PIPE, toTerminal, type Terminal } from "../../base/terminal.ts";
import { findingParts } from "../../diagnose/steps/findingText.ts";
import { makeReport } from "../../judge/makeReport.ts";
import type { Background } from "../../view/report/background.ts";
import { toPage, type PageBlock, type PingResult } from "../../view/requests/checkResult.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { findingsIn, toneOf, type Report } from "../../view/report/report.ts";
import { reportDocument, verboseParts } from "../../view/report/reportDocument.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import { rangesToType } from "../client/connection/ranges.ts";
import type { CheckRun, PingCount, PingRun } from "./checkRun.ts";
import type { CheckedPair } from "./results.ts";

const MARKS: Readonly<Record<CheckedPair["result"], string>> = {
  reached: "+",
  notReached: "X",
  listedAsFailed: "F",
  notListed: "-",
  unknown: "?",
};

export function checkReportText(
  run: CheckRun,
  report: Report,
  { terminal = PIPE, isVerbose = false }: TextOptions = {},
): string {
  return toTerminal(documentOf(run, report, isVerbose), terminal);
}

export function checkBlocks(run: CheckRun, report: Report): PageBlock[] {
  return toPage(documentOf(run, report, true), hideSecrets);
}

interface TextOptions {
  readonly terminal?: Terminal;
  readonly isVerbose?: boolean;
}

/** `allowed` has the IP ranges of a named cluster. Typing any range makes the check slow enough to meet pauses. */
export function pingHints(
  { sideNames, members, outside = [] }: CheckRun,
  allowed: readonly string[] = [],
): Hints {
  const lost = members.length > 0 ? t`some pings were lost` : undefined;
  const network = outside.length > 0 ? withValues(CLI.addCidr, rangesToType(outside).join(",")) : lost;
  const ranges = allowed.length > 0 ? allowed : rangesToType(members.map(({ address }) => ipOf(address)));
  return { sides: sideNames, network, pauses: withValues(CLI.addCidr, ranges.join(",")) };
}

export function pingResult(run: PingRun, atMs: number, background?: Background): PingResult {
  const { examined } = run;
  const report = makeReport({ examined, background }, pingHints(run));
  const network = report.rows.find(({ check, status }) => check === "network" && status === "ok");

  // The page has the whole cluster's report, so this leaves out what the check couldn't see.
  const shown =
    report.problems.length === 0 && network !== undefined
      ? { ...report, status: network.status, headline: network.facts, rows: [] }
      : {
          ...report,
          rows: report.rows
            .filter(({ status, problems }) => status !== "unchecked" || problems.length > 0)
            .map((row) => ({ ...row, omissions: [] })),
        };
  const backgroundLines = {
    certificates: "",
    retired: "",
    federated: "",
    thisMachine: "",
    leftovers: "",
    accepted: "",
  };
  return {
    atMs,
    examined,
    tone: toneOf(report.problems),
    blocks: checkBlocks(run, { ...shown, backgroundLines }),
  };
}

/** A larger matrix would push the headline off the screen. */
const MATRIX_ROWS_MAX = 5;

function documentOf(run: CheckRun, report: Report, isVerbose: boolean): Document {
  const { members, pairs } = run;
  const summary = reportDocument(report);
  const matrix = [...memberTable(run), paragraph(...legend(run))];

  if (!isVerbose) {
    const isAlive = (name: string): boolean =>
      members.some((each) => each.name === name && each.state === "alive");
    const hasFault = pairs.some(({ to, result }) => result === "notReached" && isAlive(to));
    return hasFault && members.length <= MATRIX_ROWS_MAX ? [...summary, matrix] : summary;
  }

  const { requests, bytes, durationMs } = run.cost;
  const cost = t`Sent ${requests}{1 request|# requests} (${Math.ceil(bytes / 1_000)} kB) in
    ${Math.ceil(durationMs / 1_000)} s.`;
  return [
    ...summary,
    ...findingParts(findingsIn(report)),
    ...verboseParts(report),
    matrix,
    paragraph(...run.scope, cost),
  ];
}

/** One row for each member: its answers to this machine, then one column for each member that it pinged. */
function memberTable({ members, pairs }: CheckRun): Block[] {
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

function legend({ members, pairs }: CheckRun): string[] {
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
