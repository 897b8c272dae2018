/**
 * `lanekeeper diagnose FILE…`: reads pasted output, and prints what is wrong and what to do first. Sends
 * nothing. Exit codes: 0 a proved all-clear, 1 a merge or another problem, 2 can't tell, or wrong use.
 */
import { escapeControlChars } from "../../base/controlChars.ts";
import { jsonText } from "../../base/json.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { parseLane, type Lane } from "../../diagnose/census/sides.ts";
import { checksText, checkText, inWords } from "../../diagnose/model/checks.ts";
import { diagnoseRead, type Diagnosis, type ReadText } from "../../diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../diagnose/answer/diagnosisText.ts";
import type { NextStart } from "../../diagnose/answer/nextStart.ts";
import { toPublicStep } from "../../diagnose/steps/steps.ts";
import { readDebugFolders } from "../../io/files/debugArchive.ts";
import { readStartFiles } from "../../io/files/startFiles.ts";
import type { StartFile } from "../../protocol/products/dataFolder.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import { censusJson } from "../../view/pool/census.ts";
import { DIAGNOSE_CODES, toAssessment, toDiagnoseVerdict } from "../../view/report/verdicts.ts";
import { expandLogFolders, readTexts } from "../input/textArguments.ts";
import { formatOption } from "../options.ts";
import type { StandardStreams } from "../../io/log.ts";
import { terminalOf } from "../terminal.ts";
import type { Command } from "commander";

export interface DiagnoseOptions {
  /** What should be one pool, such as `10.1.0.0/16` or `dc1`; may be given several times. */
  readonly lane: readonly string[];
  readonly format: "json" | "text";
  readonly verbose?: boolean;
}

export function addCommand(program: Command): void {
  program
    .command("diagnose")
    .argument(
      "<file...>",
      "output of `members` or `raft list-peers`, logs, or what `consul debug` or `nomad operator debug` wrote, up to 8 GB each; - for standard input; an agent's data folder shows which members it rejoins when it starts",
    )
    .description("find out from pasted output what is wrong, and what to do first")
    .option(
      "--lane <what>",
      "IP ranges, datacenters or names that should form one pool, such as 10.1.0.0/16, dc1 or 'dev-*'; repeat it for each pool, or give '*' if all members are one pool",
      (lane: string, lanes: readonly string[]) => [...lanes, lane],
      [],
    )
    .option(
      "--verbose",
      "also print all findings and evidence, the groups of members, and what isn't known",
      false,
    )
    .addOption(formatOption())
    .action(async (files: string[], options: DiagnoseOptions) => {
      process.exitCode = await runDiagnose(files, options);
    });
}

/** Runs the command and returns its exit code; `-` reads standard input. */
export async function runDiagnose(
  files: readonly string[],
  { lane, format, verbose = false }: DiagnoseOptions,
  streams: StandardStreams = process,
): Promise<number> {
  const lanes = lanesOf(lane);
  if (!lanes.ok) return refuse(lanes.error, streams);
  const input = await readInput(files, streams);
  if (!input.ok) return refuse(input.error, streams);

  const { texts, textFiles, startFiles } = input.value;
  // Loading the linter takes longer than most diagnoses do.
  const linter = texts.some(({ config }) => config) ? await import("../../lint/pasted.ts") : undefined;
  const diagnosis = diagnoseRead(texts, lanes.value, startFiles, linter?.lintPasted);

  const { stdout } = streams;
  if (format === "json") stdout.write(`${jsonText(diagnosisJson(diagnosis, startFiles))}\n`);
  else {
    const isOnlyStart = texts.length === 0 && startFiles.length > 0;
    const text = isOnlyStart ? "" : diagnosisText(diagnosis, textFiles, terminalOf(stdout), verbose);
    stdout.write(inOrder(text, diagnosis.nextStart));
  }
  return DIAGNOSE_CODES[toDiagnoseVerdict(diagnosis.report)];
}

function refuse(problem: string, { stderr }: StandardStreams): number {
  stderr.write(`lanekeeper diagnose: ${escapeControlChars(problem)}\n`);
  return 2;
}

interface Input {
  readonly texts: readonly ReadText[];
  readonly textFiles: readonly string[];
  readonly startFiles: readonly StartFile[];
}

async function readInput(files: readonly string[], streams: StandardStreams): Promise<Result<Input, string>> {
  const folders = await readDebugFolders(files);
  const others = files.filter((file) => !folders.some(({ name }) => name === file));
  const starts = readStartFiles(expandLogFolders(others));
  if (!starts.ok) return starts;
  const { files: startFiles, others: textFiles } = starts.value;
  const texts = await readTexts(textFiles, streams);
  return texts.ok ? ok({ texts: [...folders, ...texts.value], textFiles, startFiles }) : texts;
}

/** Joins the diagnosis and the report on the agent's next start. The latter comes first if it shows a problem. */
function inOrder(diagnosis: string, start: NextStart | undefined): string {
  if (start === undefined) return diagnosis;
  const text = start.lines.map((line) => `${escapeControlChars(line)}\n`).join("");
  const parts = start.verdict === "problem" ? [text, diagnosis] : [diagnosis, text];
  return parts.filter((part) => part.trim() !== "").join("\n");
}

function lanesOf(texts: readonly string[]): Result<Lane[], string> {
  const lanes: Lane[] = [];
  for (const text of texts) {
    const lane = parseLane(text);
    if (!lane.ok) return fail(`--lane: ${lane.error}`);
    lanes.push(lane.value);
  }
  return ok(lanes);
}

/** The published shape; `version` grows when it changes. */
function diagnosisJson(diagnosis: Diagnosis, files: readonly StartFile[]): object {
  const { report, allClear, findings, notes, gaps, unknowns, read, unread, unreadCount, cutOff } = diagnosis;
  return {
    version: 1,
    verdict: toDiagnoseVerdict(report),
    assessment: toAssessment(report),
    allClear: allClear ?? null,
    findings: findings.map(({ members, sinceMs, checks, program, ...finding }) => ({
      id: finding.id,
      kind: toPublicKind(finding.kind),
      certainty: finding.certainty,
      sentence: finding.sentence,
      evidence: finding.evidence,
      step: toPublicStep(finding.step),
      firstStep: finding.firstStep,
      toBeCertain: checksText(checks, program),
      members: members.map(({ name, ip, port, state, agent }) => ({
        name,
        ip,
        port,
        state,
        datacenter: agent.datacenter,
      })),
      // Lines without a year count from 1970.
      since: sinceMs === undefined || sinceMs < Date.UTC(1971) ? null : new Date(sinceMs).toISOString(),
    })),
    census: diagnosis.censuses.map((census) => ({ from: census.pool.from, ...censusJson(census) })),
    warnings: diagnosis.warnings.map(({ first, id, severity, product, count, means, todo }) => ({
      ...first,
      id,
      severity,
      product,
      count,
      means,
      todo,
    })),
    notes,
    /** What would settle an unknown verdict, the first step first. */
    settledBy: gaps.map(({ ask }) => ask),
    unknowns: [
      ...gaps.map(({ what, ask }) => ({ what, run: inWords(ask) })),
      ...unknowns.map(({ what, check }) => ({ what, run: checkText(check, diagnosis.program) })),
    ],
    read,
    unread,
    unreadCount,
    cutOff,
    nextStart: diagnosis.nextStart && { verdict: diagnosis.nextStart.verdict, files },
  };
}
