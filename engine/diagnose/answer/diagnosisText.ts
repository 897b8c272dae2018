/** Writes a diagnosis as text for a terminal or as Markdown for an editor. */
import {
  command,
  detail,
  marked,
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
import { poolKindOf, PRODUCTS, type ProductId } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { PIPE, toTerminal } from "../../base/terminal.ts";
import { makeReport } from "../../judge/makeReport.ts";
import type { CensusView } from "../../view/pool/census.ts";
import { findingTitle } from "../../view/text/formatting.ts";
import { hasNature } from "../../view/kinds/problemKinds.ts";
import { explainedBlocks, reportDocument, type Problem, type Report } from "../../view/report/report.ts";
import { REPEATED_MIN } from "../evidence/logFact.ts";
import { ASK, CHECKED_BY, checkText, isCollected } from "../model/checks.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { quotesOutside, wordsOf } from "../steps/effects.ts";
import { quoted, QUOTES_MAX, surestMerge, type Finding } from "../model/finding.ts";
import { asSentence, findingBlocks } from "../steps/findingText.ts";
import { aboutPlaceholder } from "../steps/layerSteps.ts";
import type { DiagnosisGap } from "./gaps.ts";
import { askWithLanes, ONE_POOL } from "./groupGaps.ts";

/** `files` are the command line's arguments. With them, the next commands are ready to paste. */
export function diagnosisText(
  diagnosis: Diagnosis,
  files: readonly string[] = [],
  terminal = PIPE,
  isVerbose = false,
): string {
  return toTerminal(diagnosisDocument(diagnosis, files, isVerbose), terminal);
}

export function diagnosisMarkdown(diagnosis: Diagnosis): string {
  return toMarkdown([pageTitle(t`Diagnosis of pasted output`), ...diagnosisDocument(diagnosis, [], true)]);
}

/** The first finding or the open question, so that `explain` begins as `diagnose` does. May be empty. */
export function firstAnswer(diagnosis: Diagnosis): Document {
  const [first] = diagnosis.findings;
  const { status, headline } = diagnosis.report;
  if (first !== undefined)
    return [[marked(status, findingTitle(first)), rows([[t`Do first`, first.firstStep]])]];
  return diagnosis.question === undefined ? [] : [marked(status, headline)];
}

/** The report, with the log's words below its rows. What to type next comes last, where a terminal shows it. */
function diagnosisDocument(diagnosis: Diagnosis, files: readonly string[], isVerbose: boolean): Document {
  const { examined, hints, read } = diagnosis;
  const hasList = read.lists > 0;
  const report = makeReport(
    { examined },
    { ...hints, source: hasList ? files.map(quoteIfNeeded).join(" ") : "" },
  );
  const why = hasList ? evidenceBesideLists(diagnosis) : evidenceInLogs(diagnosis);
  const [headline = [], checks = [], ...step] = reportDocument(withExplanation(report, diagnosis));

  return [
    headline,
    hasList ? checks : [],
    detail(...why, pastTrouble(diagnosis)),
    ...step,
    ...(isVerbose ? details(diagnosis, files) : [paragraph(mayBeHidden(diagnosis))]),
    nextCommands(diagnosis, files),
    lintCommand(diagnosis),
  ];
}

/** The lines of a log that was given along with member lists. */
function evidenceBesideLists(diagnosis: Diagnosis): readonly Message[] {
  const logged = diagnosis.findings.find(({ loggedIn }) => loggedIn !== undefined);
  return logged ? mainEvidence(logged, diagnosis) : (openLines(diagnosis) ?? []);
}

const OTHERS_MAX = 2;

/** The lines behind the headline, and the next problems. They take the place of the rows, which a log can't fill. */
function evidenceInLogs(diagnosis: Diagnosis): readonly Message[] {
  const { report, findings } = diagnosis;
  const [first, ...rest] = report.problems;
  if (first === undefined) return pastFailure(diagnosis);

  const finding = findings.find(({ id }) => id === first.finding?.id);
  const isInStep = ({ sentence }: Problem): boolean =>
    first.kind === "failed" && sentence === explainedGap(diagnosis)?.what;
  // Beside a finding, only `--verbose` lists what a log leaves open.
  const others = rest.filter((problem) =>
    findings.length > 0 ? problem.kind !== "gap" : !isInStep(problem),
  );
  return [
    ...(finding ? mainEvidence(finding, diagnosis) : (openLines(diagnosis) ?? [whatWasRead(diagnosis)])),
    ...others.slice(0, OTHERS_MAX).map(({ sentence }) => msg`Also: ${sentence}`),
    others.length > OTHERS_MAX ? msg`${others.length - OTHERS_MAX} more with --verbose.` : "",
  ];
}

/** A member that failed and came back leaves no problem open, but it may be why these lines were picked. */
function pastFailure({ warnings, isExcerpt }: Diagnosis): readonly Message[] {
  const failed = warnings.find(({ id, end }) => id === "member-failed" && end === undefined);
  if (failed === undefined || !isExcerpt) return [];
  return [quoted(failed), msg`Earlier: ${failed.means}`, failed.usually];
}

function mainEvidence(finding: Finding, { warnings }: Diagnosis): readonly Message[] {
  const { evidence, isEffect, loggedIn } = finding;
  const ofOthers = loggedIn === undefined ? [] : quotesOutside(loggedIn, warnings);
  return withoutRepeats([...evidence.slice(0, isEffect ? QUOTES_MAX : 1), ...ofOthers]);
}

/** Whoever pastes this few lines has picked them, and knows whether the trouble goes on. */
const PICKED_LINES_MAX = 50;

/** The lines that make no finding, because they may be old. */
function openLines({ gaps, warnings, findings, read }: Diagnosis): readonly Message[] | undefined {
  const { quotes, loggedIn } = gaps.find((gap) => gap.quotes !== undefined) ?? {};
  if (quotes === undefined || loggedIn === undefined) return quotes;

  const isPicked = read.lists === 0 && read.lines <= PICKED_LINES_MAX;
  const remark =
    findings.length === 0 && !isPicked ? msg`The log doesn't show whether this still happens.` : "";
  return withoutRepeats([...quotes, ...quotesOutside(loggedIn, warnings), remark]);
}

function withoutRepeats(lines: readonly Message[]): Message[] {
  return [...new Map(lines.map((line) => [textOf(line), line])).values()];
}

function explainedGap({ gaps }: Diagnosis): DiagnosisGap | undefined {
  return gaps.find(({ step }) => step !== undefined);
}

/** A member that has failed comes first in a report, but only the log's lines say why it may have. */
function withExplanation(report: Report, diagnosis: Diagnosis): Report {
  const { step = [] } = explainedGap(diagnosis) ?? {};
  const isBehindFailure = report.problems[0]?.kind === "failed" && diagnosis.findings.length === 0;
  return isBehindFailure ? { ...report, step: [...report.step, ...step] } : report;
}

/** The limit of an all-clear for a list that ACLs may have filtered. */
function mayBeHidden({ allClear, unknowns }: Diagnosis): Message {
  return allClear === undefined ? "" : (unknowns.find(({ check }) => check === "allNames")?.what ?? "");
}

/** Describes the most frequent warning that has ended. Ignores rare ones, since every start logs a few. */
function pastTrouble({ warnings, findings }: Diagnosis): Message {
  const [past] = warnings.filter(({ end }) => end !== undefined).sort((a, b) => b.count - a.count);
  if (past?.end === undefined || past.count < REPEATED_MIN || findings.length > 0) return "";

  const { from, line } = past.first;
  return msg`Earlier, "${wordsOf(past)}" was logged ${past.count} times. In ${from}, it began at line ${line}, and ended when ${past.end}.`;
}

function details(diagnosis: Diagnosis, files: readonly string[]): Document {
  const {
    allClear = "",
    findings,
    sides,
    notes,
    gaps,
    unknowns,
    warnings,
    censuses,
    program,
    read,
  } = diagnosis;
  const confirm = sides === undefined || files.length === 0 ? [] : [withLanes(sides, files)];
  const question = diagnosis.question;

  const questions = new Set(censuses.map((census) => census.question?.sentence));
  const missing = gaps.flatMap(({ kind, what }) => (questions.has(what) || kind === "warning" ? [] : [what]));
  const checks = unknowns.map(({ what, check }) => t`${what} To find out: ${checkText(check, program)}.`);
  const logged = warnings.slice(0, WARNINGS_MAX).map(({ first, count, means, end }) => {
    if (end !== undefined) return msg`${quoted({ first, count })} (ended when ${end})`;
    return quoted({ first: { ...first, text: textOf(means) || first.text }, count });
  });

  return [
    paragraph(read.lists > 0 ? allClear : ""),
    paragraph(findings.some(({ kind }) => kind === "raft") ? "" : (question?.caution ?? "")),
    ...findings.map((finding) => withChecks(finding, finding === surestMerge(findings) ? confirm : [])),
    ...explainedBlocks(diagnosis.report),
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

const CENSUSES_MAX = 4;

function censusSection({ censuses }: Diagnosis): Block[] {
  const shown = censuses
    .filter(({ groups }) => groups.length > 0)
    .sort((a, b) => Number(b.question !== undefined) - Number(a.question !== undefined));
  return shown
    .slice(0, CENSUSES_MAX)
    .flatMap((census) => censusBlocks(census, census.pool.from, census.pool.program));
}

const TRAITS: Readonly<Partial<Record<string, Message>>> = {
  origin: msg`the pool that they joined first`,
  release: msg`namespace and release`,
  raft: msg`Raft configuration`,
  tag: msg`tag`,
  name: msg`name`,
  network: msg`network`,
  version: msg`version`,
};

/** A census calls all of these `datacenter`. */
function clusterTrait(product: ProductId): Message {
  if (poolKindOf(product) === "ring") return msg`product`;
  return PRODUCTS[product].clusterNoun === "region" ? msg`region` : msg`datacenter`;
}

/** A title, and one line for each group. */
export function censusBlocks({ by, groups }: CensusView, from: string, product: ProductId): Block[] {
  const words: typeof TRAITS = { ...TRAITS, datacenter: clusterTrait(product) };
  const traits = [...new Set(by.map((trait) => words[trait] ?? TRAITS["name"] ?? ""))];
  const heading = by.length === 0 ? msg`Members of ${from}` : msg`Members of ${from}, by ${listed(traits)}`;
  const nameWidth = Math.max(...groups.map(({ label }) => textOf(label).length)) + 2;
  const all = groups.map(({ label, description }): Row => [label, unbroken(description)]);
  return [title(heading), rows(all, nameWidth)];
}

/** What was read. Unread lines are only numbered, because they may hold a password. */
function whatWasRead({ read, unread, unreadCount }: Diagnosis): Message {
  const { lines: count, lists, raftConfigurations, logs } = read;
  const found = [
    lists === 0 ? "" : msg`${lists}{one member list|# member lists}`,
    raftConfigurations === 0 ? "" : msg`${raftConfigurations}{one Raft configuration|# Raft configurations}`,
    logs === 0 ? "" : msg`${logs}{one log|# logs}`,
  ].filter((part) => part !== "");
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

/** More than a member's state, or a gap. */
function isAnswer(problem: Problem): boolean {
  return problem.finding !== undefined || problem.kind === "joinsAtStart" || hasNature(problem, "hint");
}

/** The answers to the open question, the runbook for a merge, or what would close the gaps. */
function nextCommands(diagnosis: Diagnosis, files: readonly string[]): Block[] {
  const { report, findings, sides, hasReadableList, gaps } = diagnosis;
  const run = (lead: string, line: string): Block[] => [title(lead), command(line)];

  const question = diagnosis.question;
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

  // An explained line has brought its own command. Only a possible merge is worth a second one.
  const open = explainedGap(diagnosis) === undefined ? gaps : gaps.filter(({ check }) => check === "merges");
  const asks = open.flatMap(({ kind, ask }) => (kind === "config" ? [] : [ask]));
  const isSeveral = new Set(asks.map((ask) => ask.command)).size > 1;
  const ask = isSeveral && asks.every(isCollected) ? ASK.collect : asks[0];
  if (report.problems.some(isAnswer) || ask === undefined) return [];

  const { where } = ask;
  const lead =
    where === "" ? t`To settle it, run:` : t`To settle it, run this ${where} and diagnose its output too:`;
  const note = aboutPlaceholder(ask.command);
  return [...run(lead, ask.command), ...(note === "" ? [] : [paragraph(note)])];
}

/** A pasted config leads to the linter, whatever else the text shows. */
function lintCommand({ gaps, findings }: Diagnosis): Block[] {
  const ask = gaps.find(({ kind }) => kind === "config")?.ask;
  const isInStep = textOf(findings[0]?.firstStep ?? "").includes("lanekeeper lint");
  return ask === undefined || isInStep ? [] : [title(t`To check the config, run:`), command(ask.command)];
}

/** `confirm` has the command with the sides of this case, which replaces the general advice to name lanes. */
function withChecks(finding: Finding, confirm: readonly string[]): Block[] {
  const { certainty, checks, step, program } = finding;
  const open = checks.filter(
    (check) => check !== CHECKED_BY[step] && !(check === "lanes" && confirm.length > 0),
  );
  const confirmations = [
    ...(certainty === "certain" ? [] : confirm.map(unbroken)),
    ...open.map((check) => asSentence(checkText(check, program))),
  ];

  return findingBlocks(finding, confirmations);
}
