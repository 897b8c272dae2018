/**
 * The layout of a report, the same for a terminal, a pipe, an assistant and a page: the problem, its step, the rows.
 *
 *     ✖ ams has no leader, so writes there fail
 *
 *     Start the servers that are down.
 *
 *     Also: Server fra-3 is down.
 *
 *       ! Members  41 alive; fra-3 failed
 *       ✖ WAN      ams  no leader
 *                  lon  5 of 5 servers, led by lon-4
 *
 *     Not checked: whether all gossip ports are open; add `10.1.0.11:8301 --cidr 10.1.0.0/24`
 */
import {
  command,
  detail,
  marked,
  paragraph,
  section,
  title,
  unbroken,
  type Block,
  type Document,
} from "../../base/document.ts";
import { joinMessages, msg, t, textOf, type Message } from "../../base/message.ts";
import type { Survey } from "../cluster/survey.ts";
import type { Step } from "../kinds/reportParts.ts";
import { federatedLine } from "../pool/otherDatacenters.ts";
import { BACKGROUND_LINES, checkTitle, uncheckedIn, type CheckRow, type Report } from "./report.ts";

export function reportDocument(report: Report): Document {
  return [problemBlocks(report), stepBlocks(report.step), ...factParts(report)];
}

export function problemBlocks(report: Report): Block[] {
  return [marked(report.status, report.headline), detail(report.detail)];
}

export function stepBlocks(step: Step): Block[] {
  return step.flatMap(({ text, commands = [] }) => [
    paragraph(text),
    ...commands.map((line) => command(textOf(line))),
  ]);
}

/** All that follows the step. */
export function factParts(report: Report): Document {
  const { further, rows, backgroundLines, survey } = report;
  return [
    paragraph(...further),
    rows.flatMap((row) => rowBlocks(row, survey)),
    paragraph(...BACKGROUND_LINES.map((name) => backgroundLines[name])),
    paragraph(uncheckedLine(report)),
  ];
}

const LINES_MAX = 8;

function rowBlocks({ check, lines, mark }: CheckRow, survey: Survey): Block[] {
  if (lines.length === 0) return [];

  const shown = lines.slice(0, LINES_MAX);
  const width = Math.max(...shown.map(({ place = "" }) => place.length));
  const texts = shown.map(({ place, facts }) =>
    place === undefined ? facts : joinMessages([place.padEnd(width), facts], "  "),
  );
  if (lines.length > LINES_MAX) texts.push(msg`and ${lines.length - LINES_MAX} more`);

  // Scripts search the Servers row for "may fail", so it is never wrapped.
  return [marked(mark, check === "servers" ? texts.map(unbroken) : texts, checkTitle(check, survey))];
}

/** Gives only the first remedy. Once that is followed, the next check gives the next. */
function uncheckedLine(report: Report): Message {
  const all = uncheckedIn(report);
  if (all === "") return "";

  const how = report.rows.flatMap(({ omissions }) => omissions).find((each) => each.how !== undefined)?.how;
  return how === undefined ? msg`Not checked: ${all}` : msg`Not checked: ${all}; ${how}`;
}

/** What `--verbose` adds to the report, besides the findings. */
export function verboseParts(report: Report): Document {
  const { problems, notes, rows, survey } = report;
  const others = [...problems, ...notes].filter(({ finding }) => finding === undefined);
  const remedies = rows
    .flatMap(({ omissions }) => omissions)
    .flatMap(({ what, why, how = why }) => (how === undefined ? [] : msg`${what}: ${how}`));

  return [
    section(
      title(t`Other problems and notes`),
      others.map(({ sentence }) => sentence),
    ),
    explainedBlocks(report),
    section(
      title(t`Other datacenters`),
      (survey.federated?.datacenters ?? []).map((each) => federatedLine(each)),
    ),
    section(title(t`To check more`), remedies),
  ];
}

/** Each problem that another one explains, with that cause. */
export function explainedBlocks({ problems, explained }: Report): Block[] {
  const lines = [...problems, ...explained].flatMap(({ sentence, explainedBy }) =>
    explainedBy === undefined ? [] : msg`${sentence} Explained by: ${explainedBy.label}.`,
  );
  return section(title(t`Effects of other problems`), lines);
}
