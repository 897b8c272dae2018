/** Writes a diagnosis as text for a terminal or as Markdown for an editor. Only the markup differs. */
import { markdownSentence } from "../../base/markdown.ts";
import { joinMessages, listed, msg, series, t, textOf, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { headline, PIPE, wrapped, type Terminal } from "../../base/terminal.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import type { CensusView } from "../../view/census.ts";
import { titleOf } from "../../view/findingKinds.ts";
import type { FindingRow } from "../../view/view.ts";
import { capital, CERTAINTY_TEXTS } from "../../view/formatting.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { firstStepText, isMerge, type Finding } from "./finding.ts";
import { askWithLanes, ONE_POOL } from "./groupGaps.ts";
import { ASK, CHECKED_BY, checkText, isCollected } from "./steps.ts";

/** The markup of each kind of line. */
interface Marks {
  readonly title: (text: string) => string;
  readonly item: (text: string) => string;
  /** A line with its name in front, such as `Evidence`. */
  readonly row: (
    name: string,
    text: string,
    isCommand: boolean,
    isRepeated: boolean,
    width?: number,
  ) => string;
  readonly command: (text: string) => string;
  readonly foreign: (words: Message) => string;
}

function terminalMarks(terminal: Terminal): Marks {
  return {
    title: (text) => headline(text, terminal),
    item: (text) => wrapped("  - ", text, terminal),
    row: (name, text, isCommand, isRepeated, width = 8) =>
      wrapped(`  ${(isRepeated ? "" : name).padEnd(width)}  `, text, isCommand ? PIPE : terminal),
    command: (text) => `    ${escapeControlChars(text)}`,
    foreign: (words) => escapeControlChars(textOf(words)),
  };
}

const MARKDOWN: Marks = {
  title: (text) => `## ${text}`,
  item: (text) => `- ${text}`,
  row: (name, text) => `- **${name}:** ${text}`,
  command: (text) => `    ${escapeControlChars(text)}`,
  foreign: markdownSentence,
};

export function findingTitle({
  kind,
  certainty,
  sentence,
}: Pick<FindingRow, "kind" | "certainty" | "sentence">): Message {
  return msg`${titleOf(kind === "onePool" ? "pools" : kind)} (${CERTAINTY_TEXTS[certainty]}): ${sentence}`;
}

/** `files` are the command line's arguments. With them, the next commands are ready to paste. */
export function diagnosisText(diagnosis: Diagnosis, files: readonly string[] = [], terminal = PIPE): string {
  return `${lines(diagnosis, terminalMarks(terminal), files).join("\n")}\n`;
}

export function diagnosisMarkdown(diagnosis: Diagnosis): string {
  return `# ${t`Diagnosis of pasted output`}\n\n${lines(diagnosis, MARKDOWN, []).join("\n")}\n`;
}

/** The findings or the open question, so that `explain` begins as `diagnose` does. May be "". */
export function firstAnswerText(diagnosis: Diagnosis, terminal?: Terminal): string {
  const marks = terminal === undefined ? MARKDOWN : terminalMarks(terminal);
  const findings = diagnosis.findings.flatMap((finding) =>
    findingLines({ ...finding, checks: finding.checks.filter((check) => check !== "lanes") }, [], marks),
  );
  const question = openQuestion(diagnosis)?.question;
  const isFirst = findings.length === 0 && question !== undefined;
  const answer = isFirst ? [marks.title(marks.foreign(msg`Can't tell: ${question.sentence}`)), ""] : findings;
  return answer.map((line) => `${line}\n`).join("");
}

/** The answer comes first. What to type next comes last, where a terminal shows it. */
function lines(diagnosis: Diagnosis, marks: Marks, files: readonly string[]): string[] {
  const { verdict, findings, notes, gaps, unknowns, sides } = diagnosis;
  const questions = new Set(diagnosis.censuses.map(({ question }) => question?.sentence));
  const missing = gaps.map(({ what }) => what).filter((what) => !questions.has(what));
  const asked = new Set(findings.flatMap(({ checks, step }) => [...checks, CHECKED_BY[step]]));
  const checks = unknowns
    .filter(({ check }) => !asked.has(check))
    .map(({ what, check }) => t`${what} To find out: ${checkText(check)}.`);
  const first = findings.find(isMerge);
  const confirm = sides === undefined || files.length === 0 ? [] : [withLanes(sides, files)];
  return [
    ...findings.flatMap((finding) => findingLines(finding, finding === first ? confirm : [], marks)),
    ...(verdict === "mix" ? [] : [marks.title(marks.foreign(answerOf(diagnosis))), ""]),
    ...(verdict === "unknown" ? items(missing, marks) : []),
    ...(verdict === "apart" && diagnosis.read.lists > 0 ? items(checks.slice(0, 1), marks) : []),
    ...censusSection(diagnosis, marks),
    ...warningLines(diagnosis, marks),
    ...section(
      t`Not a merge by itself`,
      notes.map(({ sentence, evidence }) => msg`${sentence} (${joinMessages(evidence, "; ")})`),
      marks,
    ),
    ...(findings.length > 0 ? section(t`Not known`, [...missing, ...checks], marks) : []),
    ...readLines(diagnosis, marks),
    ...nextCommands(diagnosis, marks, files),
  ];
}

/** The census whose question is still open. A finding that is at least likely has answered it. */
function openQuestion({ censuses, findings }: Diagnosis): Diagnosis["censuses"][number] | undefined {
  const isAnswered = findings.some((finding) => isMerge(finding) && finding.certainty !== "possible");
  return isAnswered ? undefined : censuses.find(({ question }) => question !== undefined);
}

function answerOf(diagnosis: Diagnosis): Message {
  const question = openQuestion(diagnosis)?.question;
  if (question !== undefined) return msg`Can't tell: ${question.sentence}`;
  if (diagnosis.verdict === "problem" && diagnosis.gaps.length === 0)
    return msg`No merged pools seen in this text, but the problem above does not go away by itself.`;
  return diagnosis.allClear ?? msg`Can't tell: this text does not show whether pools have merged.`;
}

const CENSUSES_MAX = 4;

function censusSection({ censuses }: Diagnosis, marks: Marks): string[] {
  const shown = censuses
    .filter(({ groups }) => groups.length > 0)
    .sort((a, b) => Number(b.question !== undefined) - Number(a.question !== undefined));
  return shown.slice(0, CENSUSES_MAX).flatMap((census) => {
    const [title = "", ...rows] = censusLines(census, census.pool.from, marks);
    return [title, "", ...rows, ""];
  });
}

const TRAITS: Readonly<Partial<Record<string, Message>>> = {
  origin: msg`the pool that they joined first`,
  datacenter: msg`datacenter`,
  release: msg`namespace and release`,
  raft: msg`Raft configuration`,
  tag: msg`tag`,
  name: msg`name`,
  network: msg`network`,
  version: msg`version`,
};

/** A title, and one line for each group. */
export function censusLines({ by, groups }: CensusView, from: string, marks = terminalMarks(PIPE)): string[] {
  const traits = [...new Set(by.map((trait) => TRAITS[trait] ?? TRAITS["name"] ?? ""))];
  const title = by.length === 0 ? msg`Members of ${from}` : msg`Members of ${from}, by ${listed(traits)}`;
  const labels = groups.map(({ label }) => marks.foreign(label));
  const width = Math.max(...labels.map(({ length }) => length));
  const rows = groups.map(({ description }, index) =>
    marks.row(labels[index] ?? "", marks.foreign(description), true, false, width),
  );
  return [marks.title(marks.foreign(title)), ...rows];
}

const WARNINGS_MAX = 5;

/** What the catalog says of the log's warnings, except of the one that is the answer. */
function warningLines({ warnings, findings }: Diagnosis, marks: Marks): string[] {
  const others = warnings.slice(findings.some(({ kind }) => kind === "loggedError") ? 1 : 0);
  const texts = others.slice(0, WARNINGS_MAX).map(({ first, count, means, todo }) => {
    const meaning = means === "" ? msg`Lanekeeper has no explanation for it.` : joinMessages([means, todo]);
    return msg`${first.from}, line ${first.line}, ${count}{once|# times}: ${meaning}`;
  });
  const more = others.length - texts.length;
  const rest =
    more === 0 ? [] : [msg`${more}{One more kind|# more kinds} of message: run \`lanekeeper explain FILE\`.`];
  return section(t`In the log`, [...texts, ...rest], marks);
}

/** What was read. Unread lines are only numbered, because they may hold a password. */
function readLines({ read, unread, unreadCount }: Diagnosis, marks: Marks): string[] {
  const { lines: count, lists, raftConfigurations, logs } = read;
  const found = [
    ...(lists === 0 ? [] : [msg`${lists}{one member list|# member lists}`]),
    ...(raftConfigurations === 0
      ? []
      : [msg`${raftConfigurations}{one Raft configuration|# Raft configurations}`]),
    ...(logs === 0 ? [] : [msg`${logs}{one log|# logs}`]),
  ];
  const places = [...new Set(unread.map(({ from }) => from))].map((name) => {
    const numbers = unread.flatMap(({ from, line }) => (from === name ? [line] : []));
    return msg`${name}, ${numbers.length}{line|lines} ${series(numbers, PLACES_MAX)}`;
  });
  const all = joinMessages([
    found.length === 0
      ? msg`Read: ${count}{one line|# lines}.`
      : msg`Read: ${count}{one line|# lines} with ${listed(found)}.`,
    unreadCount === 0
      ? ""
      : msg`Not understood: ${unreadCount}{one line|# lines} (${joinMessages(places, "; ")}).`,
  ]);
  return [marks.foreign(all), ""];
}

const PLACES_MAX = 8;

function withLanes(lanes: readonly string[], files: readonly string[]): string {
  const texts = (files.length === 0 ? ["FILE"] : files).map((name) => ({ name }));
  return askWithLanes(lanes, texts).command;
}

/** The answers to the open question, the runbook for a merge, or what would close the gaps. */
function nextCommands(diagnosis: Diagnosis, marks: Marks, files: readonly string[]): string[] {
  const { verdict, findings, sides, gaps } = diagnosis;
  const run = (title: string, command: string): string[] => [marks.title(title), "", marks.command(command)];
  const question = openQuestion(diagnosis)?.question;
  if (question !== undefined)
    return [
      ...items(
        question.caution === "" || findings.some(({ kind }) => kind === "raft") ? [] : [question.caution],
        marks,
      ),
      ...run(t`If they are meant to be one pool, run:`, withLanes([ONE_POOL], files)),
      "",
      ...run(t`If not, run:`, withLanes(question.sides, files)),
    ];
  const merge = findings.find(isMerge);
  if (sides !== undefined && files.length > 0 && (merge?.kind === "pools" || merge?.kind === "raft")) {
    const [a = "", b = "", ...from] = [...sides, ...files].map(quoteIfNeeded);
    const ring = merge.step === "labelRings" ? "--ring " : "";
    const plan = `lanekeeper unmix plan ${ring}--a ${a} --b ${b} --from ${from.join(" ")} --output unmix`;
    return run(t`For the runbook that separates them, run:`, plan);
  }
  const asks = gaps.map(({ ask }) => ask);
  const isSeveral = new Set(asks.map(({ command }) => command)).size > 1;
  const ask = isSeveral && asks.every(isCollected) ? ASK.collect : asks[0];
  if (verdict !== "unknown" || ask === undefined) return [];
  const { command, where } = ask;
  return run(
    where === "" ? t`To settle it, run:` : t`To settle it, run this ${where} and diagnose its output too:`,
    command,
  );
}

type Row = readonly [name: string, text: Message, isCommand?: boolean];

/** `confirm` has the command with the sides of this case, which replaces the general advice to name lanes. */
function findingLines(finding: Finding, confirm: readonly string[], marks: Marks): string[] {
  const { certainty, evidence, checks, step } = finding;
  const open = checks.filter(
    (check) => check !== CHECKED_BY[step] && !(check === "lanes" && confirm.length > 0),
  );
  const rows: readonly Row[] = [
    [t`Do first`, firstStepText(finding)],
    ...(certainty === "certain" ? [] : confirm.map((command) => [t`Confirm`, command, true] as const)),
    ...open.map((check) => [t`Confirm`, capital(t`${checkText(check)}.`).replace(/\.\.$/, ".")] as const),
    ...evidence.map((text) => [t`Evidence`, text] as const),
  ];
  return [
    marks.title(marks.foreign(findingTitle(finding))),
    "",
    ...rows.map(([name, text, isCommand = false], at) =>
      marks.row(name, marks.foreign(text), isCommand, name === rows[at - 1]?.[0]),
    ),
    "",
  ];
}

function section(title: string, texts: readonly Message[], marks: Marks): string[] {
  return texts.length === 0 ? [] : [marks.title(title), "", ...items(texts, marks)];
}

function items(texts: readonly Message[], marks: Marks): string[] {
  return texts.length === 0 ? [] : [...texts.map((text) => marks.item(marks.foreign(text))), ""];
}
