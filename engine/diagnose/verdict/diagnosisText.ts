/** Writes a diagnosis as text for a terminal or as Markdown for an editor. */
import {
  command,
  pageTitle,
  paragraph,
  rows,
  section,
  title,
  unbroken,
  type Block,
  type Document,
  type Row,
} from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { joinMessages, listed, msg, series, t, textOf, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { PIPE, toTerminal } from "../../base/terminal.ts";
import type { CensusView } from "../../view/census.ts";
import { isMerge, titleOf } from "../../view/findingKinds.ts";
import { capital, CERTAINTY_TEXTS } from "../../view/formatting.ts";
import { fromPublicKind } from "../../view/publicNames.ts";
import { reportDocument, reportOf } from "../../view/report/report.ts";
import { hasReason } from "../../view/verdict.ts";
import type { FindingRow } from "../../view/view.ts";
import { REPEATED_MIN } from "../evidence/logFact.ts";
import { ASK, CHECKED_BY, checkText, isCollected } from "./checks.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { wordsOf } from "./effects.ts";
import { quoted, QUOTES_MAX, surestMerge, type Finding } from "./finding.ts";
import type { Gap } from "./gaps.ts";
import { askWithLanes, ONE_POOL } from "./groupGaps.ts";
import { stepWithoutFinding } from "./steps.ts";

export function findingTitle({
  kind,
  certainty,
  sentence,
}: Pick<FindingRow, "kind" | "certainty" | "sentence">): Message {
  return msg`${titleOf(fromPublicKind(kind))} (${CERTAINTY_TEXTS[certainty]}): ${sentence}`;
}

/** `files` are the command line's arguments. With them, the next commands are ready to paste. */
export function diagnosisText(
  diagnosis: Diagnosis,
  files: readonly string[] = [],
  terminal = PIPE,
  isVerbose = false,
): string {
  if (!isOfLists(diagnosis)) return toTerminal(diagnosisDocument(diagnosis, files, isVerbose), terminal);

  const { verdict, sides, gaps, findings } = diagnosis;
  const census = openQuestion(diagnosis);
  const report = reportOf(verdict, {
    sides: census?.question?.sides ?? sides,
    source: files.map(quoteIfNeeded).join(" "),
    toSettle: [{ text: gaps[0]?.todo ?? "" }],
  });
  const confirm = sides === undefined || files.length === 0 ? [] : [withLanes(sides, files)];
  const evidence = findings.map((each) =>
    findingBlocks(each, each === surestMerge(findings) ? confirm : [], true),
  );
  const more = isVerbose
    ? [
        paragraph(verdict.established ?? ""),
        census ? questionBlocks(census, findings) : [],
        ...evidence,
        ...details(diagnosis),
      ]
    : [paragraph(mayBeHidden(diagnosis))];
  return toTerminal([...reportDocument(report), ...more, nextCommands(diagnosis, files)], terminal);
}

/** A log has no rows, because it doesn't show the cluster. Neither does a data folder. */
function isOfLists({ read, warnings, nextStart }: Diagnosis): boolean {
  return read.lists > 0 && read.logs + warnings.length === 0 && nextStart === undefined;
}

export function diagnosisMarkdown(diagnosis: Diagnosis): string {
  return toMarkdown([pageTitle(t`Diagnosis of pasted output`), ...diagnosisDocument(diagnosis, [], true)]);
}

/** The first finding or the open question, so that `explain` begins as `diagnose` does. May be empty. */
export function firstAnswer(diagnosis: Diagnosis): Document {
  const [first] = diagnosis.findings;
  if (first !== undefined) return [[title(findingTitle(first)), rows([[t`Do first`, first.firstStep]])]];
  const question = openQuestion(diagnosis)?.question;
  return question === undefined ? [] : [title(msg`Can't tell: ${question.sentence}`)];
}

/** What is wrong, why, and what to do. What to type next comes last, where a terminal shows it. */
function diagnosisDocument(diagnosis: Diagnosis, files: readonly string[], isVerbose: boolean): Document {
  const { findings, sides } = diagnosis;
  const census = openQuestion(diagnosis);
  const question = census === undefined ? [] : [questionBlocks(census, findings)];
  // The advice to copy Raft's folder comes before that of any finding.
  const isQuestionFirst =
    census !== undefined && hasRaft(census.pool.product) && cautionOf(census, findings) !== "";
  const hasOwnStep = (finding: Finding, at: number): boolean =>
    (isMerge(finding) || finding.kind === "splitRaft") &&
    findings.findIndex(({ step }) => step === finding.step) === at;
  const inFull = findings.filter((finding, at) => isVerbose || at === 0 || hasOwnStep(finding, at));
  const others = findings.filter((finding) => !inFull.includes(finding)).map(({ sentence }) => sentence);
  const more = others.length > OTHERS_MAX ? t`${others.length - OTHERS_MAX} more with --verbose.` : "";
  const confirm = sides === undefined || files.length === 0 ? [] : [withLanes(sides, files)];
  const answers = inFull.map((finding) => [
    ...findingBlocks(finding, finding === surestMerge(findings) ? confirm : [], isVerbose),
    rows(finding === inFull.at(-1) ? [[t`Also`, ...others.slice(0, OTHERS_MAX), more]] : []),
  ]);
  return [
    ...(isQuestionFirst ? [...question, ...answers] : [...answers, ...question]),
    ...(answers.length + question.length === 0 ? [withoutFinding(diagnosis)] : []),
    ...(isVerbose ? details(diagnosis) : []),
    ...nextCommands(diagnosis, files),
  ];
}

/** The limit of an all-clear for a list that ACLs may have filtered. */
function mayBeHidden({ verdict, unknowns }: Diagnosis): Message {
  return verdict.established === undefined
    ? ""
    : (unknowns.find(({ check }) => check === "allNames")?.what ?? "");
}

const OTHERS_MAX = 2;

function cautionOf({ question }: CensusView, findings: readonly Finding[]): Message {
  return findings.some(({ kind }) => kind === "raft") ? "" : (question?.caution ?? "");
}

function questionBlocks(census: CensusView, findings: readonly Finding[]): Block[] {
  const answer = title(msg`Can't tell: ${census.question?.sentence ?? ""}`);
  return [
    answer,
    rows([
      [t`Why`, groupsText(census)],
      [t`Do first`, cautionOf(census, findings)],
    ]),
  ];
}

function groupsText({ groups }: CensusView): Message {
  if (groups.length === 1) return groups[0]?.description ?? "";
  return series(groups.map(({ label, description }) => msg`${label} (${description})`));
}

/** An all-clear, failed members, or what rules out an all-clear. */
function withoutFinding(diagnosis: Diagnosis): Block[] {
  const { verdict, gaps, censuses, program, nextStart } = diagnosis;
  // The next start has a paragraph of its own.
  const reason = verdict.reasons.find((each) => !nextStart?.reasons.some((own) => own === each));
  const why = censuses[0] === undefined ? whatWasRead(diagnosis) : groupsText(censuses[0]);
  if (verdict.established !== undefined) {
    return [
      title(joinMessages([verdict.established, verdict.unchecked.sentence])),
      rows([
        [t`Why`, why],
        [t`Earlier`, pastTrouble(diagnosis)],
        [t`Do first`, stepWithoutFinding(verdict, program)],
        [t`Not seen`, mayBeHidden(diagnosis)],
      ]),
    ];
  }
  if (reason === undefined) return [];

  const [gap, ...others] = gapsToShow(gaps);
  const what = gap?.what ?? reason.sentence;
  const isFailed = reason.kind === "failed";
  const also = others.slice(0, OTHERS_MAX).map((other) => other.what);
  if (isFailed && gap !== undefined) also.unshift(gap.what);
  const doubt = gap?.kind === "warning" ? msg`In the log: ${what}` : msg`Can't tell: ${what}`;
  return [
    title(isFailed ? reason.sentence : doubt),
    rows([
      [t`Why`, ...(gap?.quotes ?? [whatWasRead(diagnosis)])],
      [t`Do first`, gap?.todo ?? ""],
      [t`Also`, ...also, ...others.flatMap(({ quotes = [] }) => quotes)],
      [t`Earlier`, pastTrouble(diagnosis)],
    ]),
  ];
}

/** That a log is an excerpt is worth saying only if nothing else is open. */
function gapsToShow(gaps: readonly Gap[]): readonly Gap[] {
  const major = gaps.filter(({ kind }) => kind !== "excerpt");
  return major.length > 0 ? major : gaps.slice(0, 1);
}

/** Describes the most frequent warning that has ended. Ignores rare ones, since every start logs a few. */
function pastTrouble({ warnings }: Diagnosis): Message {
  const [past] = warnings.filter(({ end }) => end !== undefined).sort((a, b) => b.count - a.count);
  if (past?.end === undefined || past.count < REPEATED_MIN) return "";
  const { from, line } = past.first;
  return msg`"${wordsOf(past)}" was logged ${past.count} times. In ${from}, it began at line ${line}, and ended when ${past.end}.`;
}

function details(diagnosis: Diagnosis): Block[] {
  const { notes, gaps, unknowns, warnings, censuses, program } = diagnosis;
  const questions = new Set(censuses.map((census) => census.question?.sentence));
  const missing = gaps.flatMap(({ kind, what }) => (questions.has(what) || kind === "warning" ? [] : [what]));
  const checks = unknowns.map(({ what, check }) => t`${what} To find out: ${checkText(check, program)}.`);
  const logged = warnings.slice(0, WARNINGS_MAX).map(({ first, count, means, end }) => {
    if (end !== undefined) return msg`${quoted({ first, count })} (ended when ${end})`;
    return quoted({ first: { ...first, text: textOf(means) || first.text }, count });
  });
  return [
    ...censusSection(diagnosis),
    ...section(title(t`In the log`), logged),
    ...section(
      title(t`Notes`),
      notes.map(({ sentence }) => sentence),
    ),
    ...section(title(t`Not known`), [...missing, ...checks]),
    paragraph(unbroken(whatWasRead(diagnosis))),
  ];
}

const WARNINGS_MAX = 10;

/** The census whose question is still open. A finding that is at least likely has answered it. */
function openQuestion({ censuses, findings }: Diagnosis): Diagnosis["censuses"][number] | undefined {
  const isAnswered = findings.some((finding) => isMerge(finding) && finding.certainty !== "possible");
  return isAnswered ? undefined : censuses.find(({ question }) => question !== undefined);
}

const CENSUSES_MAX = 4;

function censusSection({ censuses }: Diagnosis): Block[] {
  const shown = censuses
    .filter(({ groups }) => groups.length > 0)
    .sort((a, b) => Number(b.question !== undefined) - Number(a.question !== undefined));
  return shown.slice(0, CENSUSES_MAX).flatMap((census) => censusBlocks(census, census.pool.from));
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
export function censusBlocks({ by, groups }: CensusView, from: string): Block[] {
  const traits = [...new Set(by.map((trait) => TRAITS[trait] ?? TRAITS["name"] ?? ""))];
  const heading = by.length === 0 ? msg`Members of ${from}` : msg`Members of ${from}, by ${listed(traits)}`;
  const nameWidth = Math.max(...groups.map(({ label }) => textOf(label).length)) + 2;
  const all = groups.map(({ label, description }): Row => [label, unbroken(description)]);
  return [title(heading), rows(all, nameWidth)];
}

/** What was read. Unread lines are only numbered, because they may hold a password. */
function whatWasRead({ read, unread, unreadCount }: Diagnosis): Message {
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
  return joinMessages([
    found.length === 0
      ? msg`Read: ${count}{one line|# lines}.`
      : msg`Read: ${count}{one line|# lines} with ${listed(found)}.`,
    unreadCount === 0
      ? ""
      : msg`Not understood: ${unreadCount}{one line|# lines} (${joinMessages(places, "; ")}).`,
  ]);
}

const PLACES_MAX = 8;

function withLanes(lanes: readonly string[], files: readonly string[]): string {
  const texts = (files.length === 0 ? ["FILE"] : files).map((name) => ({ name }));
  return askWithLanes(lanes, texts).command;
}

/** The answers to the open question, the runbook for a merge, or what would close the gaps. */
function nextCommands(diagnosis: Diagnosis, files: readonly string[]): Block[] {
  const { verdict, findings, sides, hasReadableList, gaps } = diagnosis;
  const run = (lead: string, line: string): Block[] => [title(lead), command(line)];
  const question = openQuestion(diagnosis)?.question;
  if (question !== undefined)
    return [
      ...run(t`If they are meant to be one pool, run:`, withLanes([ONE_POOL], files)),
      ...run(t`If not, run:`, withLanes(question.sides, files)),
    ];
  const merge = surestMerge(findings);
  if (sides !== undefined && files.length > 0 && (merge?.kind === "pools" || merge?.kind === "raft")) {
    const a = quoteIfNeeded(sides[0]);
    const b = quoteIfNeeded(sides[1]);
    const from = (hasReadableList ? files : ["FILE"]).map(quoteIfNeeded);
    const ring = merge.step === "labelRings" ? "--ring " : "";
    const plan = `lanekeeper unmix plan ${ring}--a ${a} --b ${b} --from ${from.join(" ")} --output unmix`;
    return run(
      hasReadableList
        ? t`For the runbook that separates them, run:`
        : t`For the runbook that separates them, save a complete list of the members as FILE, and run:`,
      plan,
    );
  }
  const [first] = gapsToShow(gaps);
  const asks = first?.kind === "warning" ? [first.ask] : gaps.map(({ ask }) => ask);
  const isSeveral = new Set(asks.map((ask) => ask.command)).size > 1;
  const ask = isSeveral && asks.every(isCollected) ? ASK.collect : asks[0];
  if (hasReason(verdict, "merge", "problem", "doubt") || ask === undefined) return [];
  const { where } = ask;
  return run(
    where === "" ? t`To settle it, run:` : t`To settle it, run this ${where} and diagnose its output too:`,
    ask.command,
  );
}

/** `confirm` has the command with the sides of this case, which replaces the general advice to name lanes. */
function findingBlocks(finding: Finding, confirm: readonly string[], isVerbose: boolean): Block[] {
  const { certainty, evidence, checks, step, program } = finding;
  const open = checks.filter(
    (check) => check !== CHECKED_BY[step] && !(check === "lanes" && confirm.length > 0),
  );
  const shown = finding.isEffect ? QUOTES_MAX : 1;
  const confirmations = [
    ...(certainty === "certain" ? [] : confirm.map(unbroken)),
    ...open.map((check) => capital(t`${checkText(check, program)}.`).replace(/\.\.$/, ".")),
  ];
  return [
    title(findingTitle(finding)),
    rows([
      [t`Why`, ...evidence.slice(0, isVerbose ? Infinity : shown)],
      [t`Do first`, finding.firstStep],
      [t`Confirm`, ...confirmations.slice(0, isVerbose ? Infinity : 1)],
    ]),
  ];
}
