/**
 * `lanekeeper explain [TEXT|FILE|-]`: says what a log line, an error or a whole log means. Uses no network. Exit codes:
 * 0 all known, 1 something is not known, 2 wrong use.
 */
import { jsonText } from "../../base/json.ts";
import { stat } from "node:fs/promises";
import type { Readable, Writable } from "node:stream";
import { openText, readText, UnreadableText, type Bytes } from "../../io/files/readText.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { explainMessages, type ExplainedText } from "../../diagnose/explain/explain.ts";
import { explainText } from "../../diagnose/explain/explainText.ts";
import { speakerOf } from "../../diagnose/catalog/entry.ts";
import { diagnoseRead, type Diagnosis, type ReadText } from "../../diagnose/verdict/diagnosis.ts";
import { readPaste } from "../../diagnose/input/paste.ts";
import { diagnosisText, firstAnswerText } from "../../diagnose/verdict/diagnosisText.ts";
import { firstStepText } from "../../diagnose/verdict/finding.ts";
import { terminalOf } from "../terminal.ts";
import type { Command } from "commander";
import { formatOption } from "../options.ts";
import { toPublicKind } from "../../view/publicNames.ts";

export interface ExplainStreams {
  readonly stdin: Readable;
  readonly stdout: Writable;
  readonly stderr: Writable;
}

export interface ExplainOptions {
  readonly output: "json" | "text";
  readonly all?: boolean;
}

export function addCommand(program: Command): void {
  program
    .command("explain")
    .argument(
      "[text...]",
      "a log line, an error message, or a log file of up to 8 GB (default: standard input)",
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

/** Runs the command and returns its exit code. `words` are a text or the name of a file; none or `-`: standard input. */
export async function runExplain(
  words: readonly string[],
  { output, all = false }: ExplainOptions,
  { stdin, stdout, stderr }: ExplainStreams = process,
): Promise<number> {
  const given = await explainGiven(words.join(" "), { stdin, stderr }).catch((cause: unknown) =>
    cause instanceof UnreadableText ? cause.message : reasonOf(cause),
  );
  if (typeof given === "string") {
    stderr.write(`lanekeeper explain: cannot read the log: ${given}\n`);
    return 2;
  }
  const explained = explainMessages(given.messages);
  const { lists, raft, stores } = given.evidence;
  if (explained.messages + lists.length + raft.length + stores.length === 0) {
    stderr.write("lanekeeper explain: give a log line or an error, or pipe a log in\n");
    return 2;
  }
  const together = diagnoseRead([given]);
  // A member list or a Raft configuration has no messages: `diagnose` reads those.
  const isList =
    explained.unknown === explained.messages &&
    together.read.lists + together.read.raftConfigurations + stores.length > 0;
  const terminal = terminalOf(stdout);
  if (isList && output === "text") {
    stdout.write(diagnosisText(together, [], terminal));
    return 0;
  }
  stdout.write(
    output === "json"
      ? `${jsonText(explainJson(explained, together))}\n`
      : `${firstAnswerText(together, terminal)}${explainText(explained, all, terminal)}`,
  );
  return explained.unknown === 0 ? 0 : 1;
}

/** What is more likely a mistyped file than a log line. */
const FILE_NAME = /^[\w./~-]+\.(log|txt|json)$/;

async function explainGiven(
  given: string,
  { stdin, stderr }: Pick<ExplainStreams, "stdin" | "stderr">,
): Promise<ReadText> {
  if (given === "" || given === "-") return explainStream(stdin, "standard input");
  const found = await stat(given).catch(() => undefined);
  // A pipe of the shell, such as `<(journalctl -u consul)`, is no regular file.
  const isReadable = found !== undefined && !found.isDirectory();
  if (isReadable) return explainStream(openText(given), given);
  if (FILE_NAME.test(given)) stderr.write(`lanekeeper explain: no file ${given}; treated as a log line\n`);
  const name = "the text";
  return { name, ...readPaste(given, name) };
}

/** Reads the log in pieces, because a journal may be larger than memory. */
async function explainStream(log: Bytes, name: string): Promise<ReadText> {
  return { name, ...(await readText(name, log)) };
}

/** The published shape; `version` grows when it changes. */
function explainJson(
  { explained, messages, unknown, isCutOff }: ExplainedText,
  { findings }: Diagnosis,
): unknown {
  return {
    version: 1,
    /** What the lines show together, as `diagnose` says it. */
    together: findings.map((finding) => ({
      kind: toPublicKind(finding.kind),
      certainty: finding.certainty,
      sentence: finding.sentence,
      firstStep: firstStepText(finding),
    })),
    messages,
    unknown,
    cutOff: isCutOff,
    explained: explained.map(({ first, count, others, answer, causes }) => ({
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
      reasons: causes.map(({ of, means, todo }) => ({ id: of.id, means, todo, source: of.source })),
    })),
  };
}
