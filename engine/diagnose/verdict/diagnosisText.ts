/** Writes a diagnosis as text for a terminal or as Markdown for an editor. Only the markup differs. */
import { markdownSentence } from "../../base/markdown.ts";
import {
  joinMessages,
  listed,
  msg,
  series,
  t,
  textOf,
  type Sentence,
  type Message,
} from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { headline, PIPE, wrapped, type Terminal } from "../../base/terminal.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import type { FindingRow } from "../../view/view.ts";
import { CERTAINTY_TEXTS } from "../../view/formatting.ts";
import type { Diagnosis, Verdict } from "./diagnosis.ts";
import { isMerge, type Finding } from "./finding.ts";
import { askAll } from "./gaps.ts";
import { CHECKED_BY, checkText, FIRST, type FirstStep } from "./steps.ts";
import { capital } from "./words.ts";

/** The markup of each kind of line. */
interface Marks {
  readonly title: (text: string) => string;
  readonly item: (text: string) => string;
  /** A line with its name in front, such as `Evidence`. */
  readonly row: (name: string, text: string, isCommand: boolean, isRepeated: boolean) => string;
  readonly command: (text: string) => string;
  readonly foreign: (words: Message) => string;
}

function terminalMarks(terminal: Terminal): Marks {
  return {
    title: (text) => headline(text, terminal),
    item: (text) => wrapped("  - ", text, terminal),
    row: (name, text, isCommand, isRepeated) =>
      wrapped(`  ${(isRepeated ? "" : name).padEnd(8)}  `, text, isCommand ? PIPE : terminal),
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

/** Headline of each kind. */
const KIND_WORDS: Readonly<Record<Finding["kind"], Sentence>> = {
  pools: msg`Merged pools`,
  raft: msg`Merged pools, with Raft merged or at risk`,
  federation: msg`Federation`,
  "lan-wan": msg`LAN and WAN pools merged`,
  "one-sided": msg`One-sided merge`,
  bridge: msg`A member that doesn't belong here`,
  nameConflict: msg`One name, two agents`,
  deadNameReturns: msg`A removed name comes back`,
  splitRaft: msg`One cluster, several Raft clusters`,
  foreignJoin: msg`A refused join or connection`,
  sharedAddress: msg`An address that can't be right`,
  raftStranger: msg`A Raft peer that isn't a member`,
  strayInstance: msg`Unhealthy instances in a ring`,
};

export function findingTitle({
  kind,
  certainty,
  sentence,
}: Pick<FindingRow, "kind" | "certainty" | "sentence">): Message {
  const words: Readonly<Partial<Record<string, Message>>> = { ...KIND_WORDS, onePool: KIND_WORDS.pools };
  return msg`${words[kind] ?? kind} (${CERTAINTY_TEXTS[certainty]}): ${sentence}`;
}

const VERDICT_WORDS: Readonly<Record<Exclude<Verdict, "mix">, Sentence>> = {
  problem: msg`No merged pools seen in this text, but the problem above does not go away by itself.`,
  apart: msg`Separate, as far as this text shows: no merged pools seen.`,
  unknown: msg`Unknown: this text does not show whether pools have merged.`,
};

/** `files` are the words that gave the texts on the command line; with them, the next commands are ready to paste. */
export function diagnosisText(diagnosis: Diagnosis, files: readonly string[] = [], terminal = PIPE): string {
  return `${lines(diagnosis, terminalMarks(terminal), files).join("\n")}\n`;
}

export function diagnosisMarkdown(diagnosis: Diagnosis): string {
  return `# ${t`Diagnosis of pasted output`}\n\n${lines(diagnosis, MARKDOWN, []).join("\n")}\n`;
}

/** What the lines of a log show together, for a reader of single lines; "" if that is nothing. */
export function findingsText({ findings }: Diagnosis, terminal = PIPE): string {
  return findings
    .flatMap((finding) =>
      findingLines(
        { ...finding, checks: finding.checks.filter((check) => check !== "lanes") },
        undefined,
        terminalMarks(terminal),
      ),
    )
    .map((line) => `${line}\n`)
    .join("");
}

/** The answer comes first; what would settle an open question comes last, where a terminal shows it. */
function lines(diagnosis: Diagnosis, marks: Marks, files: readonly string[]): string[] {
  const { verdict, findings, notes, gaps, unknowns } = diagnosis;
  const missing = gaps.map(({ what }) => what);
  const asked = new Set(findings.flatMap(({ checks, step }) => [...checks, CHECKED_BY[step]]));
  const checks = unknowns
    .filter(({ check }) => !asked.has(check))
    .map(({ what, check }) => t`${what} To find out: ${checkText(check)}.`);
  const first = findings.find(isMerge);
  return [
    ...findings.flatMap((finding) =>
      findingLines(finding, finding === first ? nextCommands(finding, diagnosis, files) : undefined, marks),
    ),
    ...(verdict === "mix" ? [] : [marks.title(textOf(VERDICT_WORDS[verdict])), ""]),
    ...(verdict === "unknown" ? items(missing, marks) : []),
    ...(verdict === "apart" ? items(checks.slice(0, 1), marks) : []),
    ...section(
      t`Not a merge by itself`,
      notes.map(({ sentence, evidence }) => msg`${sentence} (${joinMessages(evidence, "; ")})`),
      marks,
    ),
    ...(verdict === "mix" || verdict === "problem"
      ? section(t`Not known`, [...missing, ...checks], marks)
      : []),
    ...readLines(diagnosis, marks),
    ...(verdict === "unknown" ? closing(diagnosis, marks) : []),
  ];
}

/** What was read, and where the rest is. Such lines aren't repeated: they may hold anything, such as a password. */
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

/** Exactly what to type. */
function closing({ gaps }: Diagnosis, marks: Marks): string[] {
  const ask = askAll(gaps);
  if (ask === undefined) return [];
  const { command, where } = ask;
  const title =
    where === "" ? t`To settle it, run:` : t`To settle it, run this ${where} and diagnose its output too:`;
  return [marks.title(title), "", marks.command(command)];
}

type Row = readonly [name: string, text: Message, isCommand?: boolean];

/** First steps that a runbook with two sides begins with too. */
const BEFORE_A_RUNBOOK: ReadonlySet<FirstStep> = new Set([
  "cut",
  "confirm",
  "readRaft",
  "saveRaft",
  "saveNomadRaft",
  "labelRings",
  "labelAlertmanagers",
]);

/** Commands that go on from here, with the names and files of this case. */
function nextCommands(
  { step }: Finding,
  { sides, gaps }: Diagnosis,
  files: readonly string[],
): Readonly<Record<"confirm" | "plan", string>> | undefined {
  if (sides === undefined || gaps.length > 0 || files.length === 0 || !BEFORE_A_RUNBOOK.has(step))
    return undefined;
  const [a, b] = sides.map(quoteIfNeeded);
  const from = files.map(quoteIfNeeded).join(" ");
  return {
    confirm: `lanekeeper diagnose --lane ${a ?? ""} --lane ${b ?? ""} ${from}`,
    plan: `lanekeeper unmix plan ${step === "labelRings" ? "--ring " : ""}--a ${a ?? ""} --b ${b ?? ""} --from ${from} --output unmix`,
  };
}

function findingLines(
  { kind, certainty, sentence, evidence, checks, step }: Finding,
  next: ReturnType<typeof nextCommands>,
  marks: Marks,
): string[] {
  const open = checks.filter(
    (check) => check !== CHECKED_BY[step] && !(check === "lanes" && next !== undefined),
  );
  const rows: readonly Row[] = [
    [t`Do first`, FIRST[step]],
    ...(next === undefined || certainty === "certain" ? [] : [[t`Confirm`, next.confirm, true] as const]),
    ...open.map((check) => [t`Confirm`, capital(t`${checkText(check)}.`)] as const),
    ...(next === undefined ? [] : [[t`Then`, next.plan, true] as const]),
    ...evidence.map((text) => [t`Evidence`, text] as const),
  ];
  return [
    marks.title(marks.foreign(findingTitle({ kind, certainty, sentence }))),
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
