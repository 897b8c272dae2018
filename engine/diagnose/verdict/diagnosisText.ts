/** Writes a diagnosis as text for a terminal or as Markdown for an editor. */
import {
  command,
  list,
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
import { PIPE, toTerminal } from "../../base/terminal.ts";
import { joinMessages, listed, msg, series, t, textOf, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { CensusView } from "../../view/census.ts";
import { isMerge, titleOf } from "../../view/findingKinds.ts";
import type { FindingRow } from "../../view/view.ts";
import { capital, CERTAINTY_TEXTS } from "../../view/formatting.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { surestMerge, type Finding } from "./finding.ts";
import { askWithLanes, ONE_POOL } from "./groupGaps.ts";
import { ASK, CHECKED_BY, checkText, isCollected } from "./checks.ts";
import { hasReason } from "../../view/verdict.ts";

export function findingTitle({
  kind,
  certainty,
  sentence,
}: Pick<FindingRow, "kind" | "certainty" | "sentence">): Message {
  return msg`${titleOf(kind === "onePool" ? "pools" : kind)} (${CERTAINTY_TEXTS[certainty]}): ${sentence}`;
}

/** `files` are the command line's arguments. With them, the next commands are ready to paste. */
export function diagnosisText(diagnosis: Diagnosis, files: readonly string[] = [], terminal = PIPE): string {
  return toTerminal(diagnosisDocument(diagnosis, files), terminal);
}

export function diagnosisMarkdown(diagnosis: Diagnosis): string {
  return toMarkdown([pageTitle(t`Diagnosis of pasted output`), ...diagnosisDocument(diagnosis, [])]);
}

/** The findings or the open question, so that `explain` begins as `diagnose` does. May be empty. */
export function firstAnswer(diagnosis: Diagnosis): Document {
  const findings = diagnosis.findings.flatMap((finding) =>
    findingBlocks({ ...finding, checks: finding.checks.filter((check) => check !== "lanes") }, []),
  );
  const question = openQuestion(diagnosis)?.question;
  const isFirst = findings.length === 0 && question !== undefined;
  return isFirst ? [title(msg`Can't tell: ${question.sentence}`)] : findings;
}

/** The answer comes first. What to type next comes last, where a terminal shows it. */
function diagnosisDocument(diagnosis: Diagnosis, files: readonly string[]): Document {
  const { verdict, findings, notes, gaps, unknowns, sides } = diagnosis;
  const questions = new Set(diagnosis.censuses.map((census) => census.question?.sentence));
  const missing = gaps.map(({ what }) => what).filter((what) => !questions.has(what));
  const asked = new Set(findings.flatMap(({ checks, step }) => [...checks, CHECKED_BY[step]]));
  const checks = unknowns
    .filter(({ check }) => !asked.has(check))
    .map(({ what, check }) => t`${what} To find out: ${checkText(check)}.`);
  const first = surestMerge(findings);
  const confirm = sides === undefined || files.length === 0 ? [] : [withLanes(sides, files)];
  const { question, pool } = openQuestion(diagnosis) ?? {};
  const caution = findings.some(({ kind }) => kind === "raft") ? "" : (question?.caution ?? "");
  // Where there is Raft, the caution is to copy its folder, which comes before the advice of any finding.
  const isCautionFirst = caution !== "" && findings.length > 0 && pool !== undefined && hasRaft(pool.product);
  return [
    ...(isCautionFirst ? [paragraph(joinMessages([question?.sentence ?? "", caution]))] : []),
    ...findings.flatMap((finding) => findingBlocks(finding, finding === first ? confirm : [])),
    title(verdict.outcome === "merged" ? "" : answerOf(diagnosis)),
    list(findings.length === 0 ? missing : []),
    list(verdict.established !== undefined && diagnosis.read.lists > 0 ? checks.slice(0, 1) : []),
    ...censusSection(diagnosis),
    ...section(title(t`In the log`), warningTexts(diagnosis)),
    ...section(
      title(t`Not a merge by itself`),
      notes.map(({ sentence, evidence }) => msg`${sentence} (${joinMessages(evidence, "; ")})`),
    ),
    ...section(title(t`Not known`), findings.length > 0 ? [...missing, ...checks] : []),
    paragraph(unbroken(readText(diagnosis))),
    list(isCautionFirst ? [] : [caution]),
    ...nextCommands(diagnosis, files),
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
  if (!hasReason(diagnosis.verdict, "merge", "gap") && diagnosis.findings.length > 0)
    return msg`No merged pools seen in this text, but the problem above does not go away by itself.`;
  return diagnosis.verdict.established ?? msg`Can't tell: this text does not show whether pools have merged.`;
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

const WARNINGS_MAX = 5;

/** What the catalog says of the log's warnings, except of the one that is the answer. */
function warningTexts({ warnings, findings }: Diagnosis): Message[] {
  const others = warnings.slice(findings.some(({ kind }) => kind === "loggedError") ? 1 : 0);
  const texts = others.slice(0, WARNINGS_MAX).map(({ first, count, means, todo }) => {
    const meaning = means === "" ? msg`Lanekeeper has no explanation for it.` : joinMessages([means, todo]);
    return msg`${first.from}, line ${first.line}, ${count}{once|# times}: ${meaning}`;
  });
  const more = others.length - texts.length;
  const rest =
    more === 0 ? [] : [msg`${more}{One more kind|# more kinds} of message: run \`lanekeeper explain FILE\`.`];
  return [...texts, ...rest];
}

/** What was read. Unread lines are only numbered, because they may hold a password. */
function readText({ read, unread, unreadCount }: Diagnosis): Message {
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
    const [a = "", b = "", ...from] = [...sides, ...(hasReadableList ? files : ["FILE"])].map(quoteIfNeeded);
    const ring = merge.step === "labelRings" ? "--ring " : "";
    const plan = `lanekeeper unmix plan ${ring}--a ${a} --b ${b} --from ${from.join(" ")} --output unmix`;
    return run(
      hasReadableList
        ? t`For the runbook that separates them, run:`
        : t`For the runbook that separates them, save a complete list of the members as FILE, and run:`,
      plan,
    );
  }
  const asks = gaps.map(({ ask }) => ask);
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
function findingBlocks(finding: Finding, confirm: readonly string[]): Block[] {
  const { certainty, evidence, checks, step } = finding;
  const open = checks.filter(
    (check) => check !== CHECKED_BY[step] && !(check === "lanes" && confirm.length > 0),
  );
  const confirmations = [
    ...(certainty === "certain" ? [] : confirm.map(unbroken)),
    ...open.map((check) => capital(t`${checkText(check)}.`).replace(/\.\.$/, ".")),
  ];
  return [
    title(findingTitle(finding)),
    rows([
      [t`Do first`, finding.firstStep],
      [t`Confirm`, ...confirmations],
      [t`Evidence`, ...evidence],
    ]),
  ];
}
