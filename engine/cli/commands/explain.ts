/**
 * `lanekeeper explain [TEXT|FILE…|-]`: says what a log line, an error or a whole log means. Uses no network.
 * Exit codes: 0 all known, 1 something is not known, 2 wrong use.
 */
import { jsonText } from "../../base/json.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { textOf } from "../../base/message.ts";
import { ok, type Result } from "../../base/result.ts";
import { readDebugFolders } from "../../io/files/debugArchive.ts";
import { joinEvidence } from "../../diagnose/evidence/evidence.ts";
import { joinSummaries } from "../../diagnose/input/logs/messageGroups.ts";
import { expandLogFolders, readTexts } from "../input/textArguments.ts";
import { explainMessages, type ExplainedText } from "../../diagnose/explain/explain.ts";
import { explainText } from "../../diagnose/explain/explainText.ts";
import { speakerOf } from "../../diagnose/catalog/entry.ts";
import { diagnoseRead, type Diagnosis, type ReadText } from "../../diagnose/answer/diagnosis.ts";
import { readPaste } from "../../diagnose/input/paste.ts";
import { diagnosisText, firstAnswer } from "../../diagnose/answer/diagnosisText.ts";
import { tooLong } from "../../diagnose/answer/gaps.ts";
import type { StandardStreams } from "../../io/log.ts";
import { terminalOf } from "../terminal.ts";
import { formatOption } from "../options.ts";
import { toAssessment } from "../../view/report/verdicts.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import { statSync } from "node:fs";
import type { Command } from "commander";

export interface ExplainOptions {
  readonly format: "json" | "text";
  readonly all?: boolean;
}

export function addCommand(program: Command): void {
  program
    .command("explain")
    .argument(
      "[text...]",
      "a log line, an error message, or log files of up to 8 GB each, or their folder (default: standard input)",
    )
    .description("explain log lines of Consul, Serf, Nomad or memberlist, and what to do")
    .addOption(formatOption())
    .option(
      "--all",
      "also list routine lines, every unknown line, and the upstream source of each line",
      false,
    )
    .action(async (words: string[], options: ExplainOptions) => {
      process.exitCode = await runExplain(words, options);
    });
}

/** Returns the exit code. `words` are a text or the names of files; none or `-`: standard input. */
export async function runExplain(
  words: readonly string[],
  { format, all = false }: ExplainOptions,
  streams: StandardStreams = process,
): Promise<number> {
  const { stdout, stderr } = streams;
  const read = await readArguments(words, streams);
  if (!read.ok) {
    stderr.write(`lanekeeper explain: ${escapeControlChars(read.error)}\n`);
    return 2;
  }

  const texts = read.value;
  const together = diagnoseRead(texts);
  const explained = explainMessages(joinSummaries(texts.map(({ messages }) => messages)), together);
  const { lists, raft, stores } = joinEvidence(texts.map(({ evidence }) => evidence));
  const hasConfig = texts.some(({ config }) => config !== undefined);

  if (explained.messages + lists.length + raft.length + stores.length === 0 && !hasConfig) {
    const long = texts.find(({ isCutOff }) => isCutOff);
    const problem = long ? textOf(tooLong(long.name)) : "give a log line or an error, or pipe a log in";
    stderr.write(`lanekeeper explain: ${escapeControlChars(problem)}\n`);
    return 2;
  }

  // A member list or a Raft configuration has no messages: `diagnose` reads those.
  const isList =
    explained.unknown === explained.messages &&
    together.read.lists + together.read.raftConfigurations + stores.length > 0;
  const terminal = terminalOf(stdout);
  if (isList && format === "text") {
    stdout.write(diagnosisText(together, [], terminal, all));
    return 0;
  }

  if (explained.messages === 0 && hasConfig && format === "text") {
    stdout.write(diagnosisText(together, [], terminal, all));
    return 1;
  }

  stdout.write(
    format === "json"
      ? `${jsonText(explainJson(explained, together))}\n`
      : explainText(explained, { all, answer: firstAnswer(together), terminal }),
  );
  return explained.unknown === 0 && !hasConfig ? 0 : 1;
}

/** Matches a word that is more likely a mistyped file name than a log line. */
const FILE_NAME = /^[\w./~*-]+\.(?:log|txt|json)(?:\.\w+|\*)?$/;

/** Reads the words as files if at least one exists and the rest look like file names; otherwise as one log line. */
async function readArguments(
  words: readonly string[],
  streams: StandardStreams,
): Promise<Result<ReadText[], string>> {
  const isFiles = words.some(isFile) && words.every((word) => isFile(word) || FILE_NAME.test(word));
  const text = words.join(" ");
  if (isFiles || text === "" || isFile(text)) {
    const places = isFiles ? words : [text || "-"];
    const folders = await readDebugFolders(places);
    const others = places.filter((place) => !folders.some(({ name }) => name === place));
    const files = await readTexts(expandLogFolders(others), streams);
    return files.ok ? ok([...folders, ...files.value]) : files;
  }
  if (words.every((word) => FILE_NAME.test(word)))
    streams.stderr.write(`lanekeeper explain: no file ${text}; treated as a log line\n`);
  const name = "the text";
  return ok([{ name, ...readPaste(text, name) }]);
}

/** A path that we may not look at counts as a file, so that the missing permission is reported. */
function isFile(word: string): boolean {
  try {
    return word === "-" || statSync(word, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EACCES";
  }
}

/** The published shape; `version` grows when it changes. */
function explainJson(
  { explained, messages, unknown, isCutOff }: ExplainedText,
  { findings, report }: Diagnosis,
): unknown {
  return {
    version: 1,
    assessment: toAssessment(report),
    /** What the lines show together, as `diagnose` says it. */
    together: findings.map((finding) => ({
      kind: toPublicKind(finding.kind),
      certainty: finding.certainty,
      sentence: finding.sentence,
      firstStep: finding.firstStep,
    })),
    messages,
    unknown,
    cutOff: isCutOff,
    explained: explained.map(({ first, from, count, others, answer, causes, usually }) => ({
      from,
      line: first.line,
      count,
      others,
      level: first.level,
      logger: first.logger,
      message: first.text,
      known: answer.kind === "known",
      ...(answer.kind === "known"
        ? {
            id: answer.explanation.of.id,
            saidBy: speakerOf(answer.explanation.of, first.logger),
            weight: answer.explanation.of.weight,
            means: answer.explanation.means,
            todo: answer.explanation.todo,
            source: answer.explanation.of.source,
          }
        : { nearest: answer.nearest.map(({ id, example, source }) => ({ id, example, source })) }),
      usually,
      reasons: causes.map(({ of, means, todo }) => ({ id: of.id, means, todo, source: of.source })),
    })),
  };
}
