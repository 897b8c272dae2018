/**
 * Writes a `Diagnosis` (from `diagnosis.ts`) as text for a terminal, or as Markdown for an editor. From top to bottom:
 *
 *     the headline
 *     the log lines behind the headline
 *     the first step, and the command to run next
 *     the report's rows, such as members, servers and leader    only if a member list was given
 *     all findings, groups of members, warnings and gaps        only with --verbose, and in Markdown
 *
 * A "gap" is something that the pasted text doesn't show, and that prevents an all-clear. If the members fall into
 * groups that could be two clusters (a `census`), the diagnosis has a `question`. The user answers it by naming each
 * intended pool with `--lane`.
 */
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
import { asHeading, joinMessages, listed, msg, series, t, textOf, type Message } from "../../base/message.ts";
import { poolKindOf, PRODUCTS, type ProductId } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { PIPE, toTerminal } from "../../base/terminal.ts";
import { makeReport } from "../../judge/makeReport.ts";
import type { CensusView } from "../../view/pool/census.ts";
import { findingTitle } from "../../view/text/formatting.ts";
import { hasNature } from "../../view/kinds/problemKinds.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { explainedBlocks, factParts, problemBlocks, stepBlocks } from "../../view/report/reportDocument.ts";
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

/**
 * The first finding with its step, or else the headline of an unanswered question, or else nothing.
 * `lanekeeper explain` prints this first, so that it begins as `diagnose` does.
 */
export function firstAnswer(diagnosis: Diagnosis): Document {
  const [first] = diagnosis.findings;
  const { status, headline } = diagnosis.report;
  if (first !== undefined)
    return [[marked(status, asHeading(findingTitle(first))), rows([[t`Do first`, first.firstStep]])]];
  return diagnosis.question === undefined ? [] : [marked(status, headline)];
}

function diagnosisDocument(diagnosis: Diagnosis, files: readonly string[], isVerbose: boolean): Document {
  const { examined, hints, read } = diagnosis;
  const hasList = read.lists > 0;
  const report = makeReport(
    { examined },
    { ...hints, source: hasList ? files.map(quoteIfNeeded).join(" ") : "" },
  );
  const why = hasList ? evidenceBesideLists(diagnosis) : evidenceInLogs(diagnosis);

  const mistakes = diagnosis.gaps.filter(isMistake).map(({ what }) => what);
  const inReport = [report.headline, ...(hasList ? [report.detail, ...report.further] : [])];
  const isInReport = (what: Message): boolean => inReport.some((line) => textOf(line).includes(textOf(what)));

  return [
    hasList ? problemBlocks(report) : marked(report.status, report.headline),
    detail(...why, pastTrouble(diagnosis)),
    detail(...mistakes.filter((what) => !isInReport(what))),
    stepBlocks(withExplanation(report, diagnosis).step),
    nextCommands(diagnosis, files),
    lintCommand(diagnosis),
    paragraph(isVerbose ? "" : mayBeHidden(diagnosis)),
    ...(hasList ? factParts(report) : []),
    ...(isVerbose ? details(diagnosis, files) : []),
  ];
}

/**
 * The log lines to quote if member lists were given too: those of the first finding from a log, or else those of a gap.
 */
function evidenceBesideLists(diagnosis: Diagnosis): readonly Message[] {
  const logged = diagnosis.findings.find(({ loggedIn }) => loggedIn !== undefined);
  return logged ? mainEvidence(logged, diagnosis) : (linesQuotedByGap(diagnosis) ?? []);
}

/** Whether the gap is an error that the linter has found. Each of those is shown, whatever else is wrong. */
function isMistake({ kind }: DiagnosisGap): boolean {
  return kind === "configError";
}

const OTHERS_MAX = 2;

/**
 * What to show if no member list was given: the log lines behind the headline, and up to two more problems ("Also: …").
 * They replace the report's rows, which a log alone can't fill.
 */
function evidenceInLogs(diagnosis: Diagnosis): readonly Message[] {
  const { report, findings } = diagnosis;
  const [first, ...rest] = report.problems;
  if (first === undefined) return pastFailure(diagnosis);

  const finding = findings.find(({ id }) => id === first.finding?.id);
  const mistakes = diagnosis.gaps.filter(isMistake);
  // `withExplanation` has already put this gap's step into the report, so the gap isn't listed again.
  const isInStep = ({ sentence }: Problem): boolean =>
    first.kind === "failed" && sentence === explainedGap(diagnosis)?.what;
  // Config errors are printed in a block of their own, further down.
  const isListedBelow = ({ sentence }: Problem): boolean => mistakes.some(({ what }) => what === sentence);
  // If there is a finding, all gaps are left out here. Only `--verbose` lists them.
  const others = rest.filter((problem) =>
    findings.length > 0 ? problem.kind !== "gap" : !isInStep(problem) && !isListedBelow(problem),
  );
  const inPlaceOfQuotes = mistakes.length > 0 ? [] : [whatWasRead(diagnosis)];
  return [
    ...(finding
      ? mainEvidence(withoutQuotedError(finding), diagnosis)
      : (linesQuotedByGap(diagnosis) ?? inPlaceOfQuotes)),
    ...others.slice(0, OTHERS_MAX).map(({ sentence }) => msg`Also: ${sentence}`),
    others.length > OTHERS_MAX ? msg`${others.length - OTHERS_MAX} more with --verbose.` : "",
  ];
}

/** The headline of a failed start quotes the error, so its evidence only says where that is. */
function withoutQuotedError(finding: Finding): Finding {
  const { first } = finding.start ?? {};
  return first === undefined ? finding : { ...finding, evidence: [msg`${first.from}, line ${first.line}`] };
}

/**
 * Quotes an "EventMemberFailed" line of a log excerpt in which nothing is wrong. A member that failed and came back is
 * no problem any more, but it may be the reason why the user pasted these lines.
 */
function pastFailure({ warnings, isExcerpt }: Diagnosis): readonly Message[] {
  const failed = warnings.find(({ id, end }) => id === "member-failed" && end === undefined);
  if (failed === undefined || !isExcerpt) return [];
  return [quoted(failed), msg`Earlier: ${failed.means}`, failed.usually];
}

/**
 * The lines to quote for a finding: its first line of evidence, and from each other pasted text the worst warning that
 * hasn't ended. A finding that shows only that something failed (`isEffect`) gets up to three lines, since the clue may
 * be in any of them.
 */
function mainEvidence(finding: Finding, { warnings }: Diagnosis): readonly Message[] {
  const { evidence, isEffect, loggedIn } = finding;
  const ofOthers = loggedIn === undefined ? [] : quotesOutside(loggedIn, warnings);
  return withoutRepeats([...evidence.slice(0, isEffect ? QUOTES_MAX : 1), ...ofOthers]);
}

/**
 * A user who pastes at most this many lines has picked them by hand, and needn't be told that the trouble may be over.
 */
const PICKED_LINES_MAX = 50;

/**
 * The log lines to quote if no finding has any: warnings that didn't become a finding, because they may be old. They come
 * from the first gap that quotes lines.
 */
function linesQuotedByGap({ gaps, warnings, findings, read }: Diagnosis): readonly Message[] | undefined {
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

/** The first gap that explains a log line, and so has a step of its own. */
function explainedGap({ gaps }: Diagnosis): DiagnosisGap | undefined {
  return gaps.find(({ step }) => step !== undefined);
}

/**
 * If the report's first problem is a failed member and there is no finding, appends the step of the gap that explains a
 * log line. The report's own step can't say why the member may have failed, but the log can.
 */
function withExplanation(report: Report, diagnosis: Diagnosis): Report {
  const { step = [] } = explainedGap(diagnosis) ?? {};
  const isBehindFailure = report.problems[0]?.kind === "failed" && diagnosis.findings.length === 0;
  return isBehindFailure ? { ...report, step: [...report.step, ...step] } : report;
}

/** The caveat to print below an all-clear if ACLs may have hidden members from the list; otherwise "". */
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

/** The sections that only `--verbose` and Markdown have. */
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
  const missing = gaps.flatMap((gap) =>
    questions.has(gap.what) || gap.kind === "warning" || isMistake(gap) ? [] : [gap.what],
  );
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

/**
 * The word for the trait that a census calls `datacenter`: a datacenter in Consul, a region in Nomad, a product in a
 * ring.
 */
function clusterTrait(product: ProductId): Message {
  if (poolKindOf(product) === "ring") return msg`product`;
  return PRODUCTS[product].clusterNoun === "region" ? msg`region` : msg`datacenter`;
}

/** A census as a title, such as "Members of a.txt, by datacenter", and one line for each group. */
export function censusBlocks({ by, groups }: CensusView, from: string, product: ProductId): Block[] {
  const words: typeof TRAITS = { ...TRAITS, datacenter: clusterTrait(product) };
  const traits = [...new Set(by.map((trait) => words[trait] ?? TRAITS["name"] ?? ""))];
  const heading = by.length === 0 ? msg`Members of ${from}` : msg`Members of ${from}, by ${listed(traits)}`;
  const nameWidth = Math.max(...groups.map(({ label }) => textOf(label).length)) + 2;
  const all = groups.map(({ label, description }): Row => [label, unbroken(description)]);
  return [title(heading), rows(all, nameWidth)];
}

/**
 * For example, "Read: 80 lines with one member list." Lines that weren't understood are given by number and never
 * quoted, because they may hold a password.
 */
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

/**
 * Whether the problem is a result in itself, so that no command for more input is needed. A failed member or a gap
 * isn't.
 */
function isAnswer(problem: Problem): boolean {
  return problem.finding !== undefined || problem.kind === "joinsAtStart" || hasNature(problem, "hint");
}

/**
 * The commands that follow the step. The first of these that applies is shown:
 * - for an unanswered question, one `diagnose --lane` command for each answer;
 * - for merged pools, the `unmix plan` command that writes the runbook;
 * - for gaps, a command whose output would close them.
 */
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

  // If a gap explains a log line, its step already has a command. Only a gap about a possible merge is worth a second
  // one.
  const open = explainedGap(diagnosis) === undefined ? gaps : gaps.filter(({ check }) => check === "merges");
  const asks = open.flatMap(({ kind, ask }) => (kind === "config" ? [] : [ask]));
  const isSeveral = new Set(asks.map((ask) => ask.command)).size > 1;
  const ask = isSeveral && asks.every(isCollected) ? ASK.collect : asks[0];
  if (report.problems.some(isAnswer) || gaps.some(isMistake) || ask === undefined) return [];

  const { where } = ask;
  const lead =
    where === "" ? t`To settle it, run:` : t`To settle it, run this ${where} and diagnose its output too:`;
  const note = aboutPlaceholder(ask.command);
  return [...run(lead, ask.command), ...(note === "" ? [] : [paragraph(note)])];
}

/** If a config was pasted, suggests `lanekeeper lint`, unless the first finding's step already does. */
function lintCommand({ gaps, findings }: Diagnosis): Block[] {
  const ask = gaps.find(({ kind }) => kind === "config")?.ask;
  const isInStep = textOf(findings[0]?.firstStep ?? "").includes("lanekeeper lint");
  return ask === undefined || isInStep
    ? []
    : [title(t`To check all of its files, run:`), command(ask.command)];
}

/**
 * Prints a finding with the checks that would make it certain, except the check that its first step already is.
 * `confirm` has the `diagnose --lane` command for this merge's sides, if known. It replaces the general advice to name
 * lanes.
 */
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
