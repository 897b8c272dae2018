/** Recordings on disk: writes one of a watched cluster, or reads one. */
import { randomBytes } from "node:crypto";
import { fail, ok, type Result } from "../../base/result.ts";
import { msg, t, textOf } from "../../base/message.ts";
import { LineCursor } from "./lineCursor.ts";
import { LineFile, type WriteBytes } from "./lineFile.ts";
import { LINE_LENGTH_MAX } from "../../observe/recording/lineSchemas.ts";
import { RecordingReader } from "../../observe/recording/reader.ts";
import { Redactor } from "../../observe/recording/redact.ts";
import type { RecordingEntry } from "../../observe/recording/updateSink.ts";
import type { RecordingRequest } from "../../observe/recording/recordingProtocol.ts";
import { RECORDING_LENGTH_MAX, RecordingWriter } from "../../observe/recording/writer.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { VERSION } from "../../base/version.ts";

const TOOL = `lanekeeper ${VERSION}`;
/** Longest time that lines wait in memory, ms; if the process dies, no more than this is lost. */
const FLUSH_EVERY_MS = 2_000;
/** Larger than any recording that Lanekeeper writes. */
const FILE_BYTES_MAX = 2 * RECORDING_LENGTH_MAX;

export interface RunningRecording {
  /** Takes the updates to record. The first must be a view. */
  readonly sink: Pick<RecordingWriter, "handle">;
  /** Characters written so far. */
  readonly length: () => number;
  readonly hasFailed: () => boolean;
  /** Ends the file properly. */
  stop(reason?: string): void;
}

/** Creates the file. `onEnd` is called once, with the reason, if the recording ends without being stopped. */
export function startRecording(
  { path, isRedacted, ...limits }: RecordingRequest,
  onEnd: (message: string) => void,
  writeBytes?: WriteBytes,
): Result<RunningRecording, string> {
  const stop = (reason = "stopped"): void => {
    clearInterval(timer);
    writer.end(reason);
    file.end();
  };
  let hasFailed = false;
  const onProblem = (message: string): void => {
    hasFailed = true;
    stop();
    onEnd(message);
  };

  const created = LineFile.create(path, onProblem, writeBytes);
  if (!created.ok) return created;
  const file = created.value;

  const options = { tool: TOOL, redactor: isRedacted ? newRedactor() : undefined, ...limits };
  const writer = new RecordingWriter(
    (line) => file.write(line),
    options,
    (limit) => {
      stop();
      onEnd(
        limit === "size"
          ? t`${path} has reached its largest size. The recording is complete and closed.`
          : t`${path} has reached its longest time. The recording is complete and closed.`,
      );
    },
  );

  const timer = setInterval(() => {
    writer.tick(Date.now());
    file.flush();
  }, FLUSH_EVERY_MS);
  timer.unref();

  return ok({ sink: writer, length: () => writer.length, hasFailed: () => hasFailed, stop });
}

/** An open recording, which is read lazily. */
export interface OpenRecording {
  readonly first: PoolView;
  /** The entries after the first view; they can be read only once. */
  readonly rest: Iterable<RecordingEntry>;
  readonly redacted: boolean;
  /** Describes any damage in the part that was read so far. */
  readonly report: () => string | undefined;
  readonly close: () => void;
}

export function openRecording(path: string): Result<OpenRecording, string> {
  const opened = openLines(path);
  if (!opened.ok) return opened;
  const lines = opened.value;
  const reader = new RecordingReader();
  const rest = readEntries(lines, reader);
  for (let step = rest.next(); step.done !== true; step = rest.next()) {
    if (step.value.kind !== "view") continue;
    const { view: first } = step.value;
    const redacted = reader.header?.redacted === true;
    return ok({ first, rest, redacted, report: () => reader.report, close: () => lines.close() });
  }
  lines.close();
  return fail(`${path}: ${reader.report ?? textOf(NO_VIEW)}`);
}

const NO_VIEW = msg`It has no view of a pool.`;

/** All entries up to the end or the first problem. */
function* readEntries(lines: LineCursor, reader: RecordingReader): Generator<RecordingEntry, void> {
  for (let text = lines.next(); text !== undefined; text = lines.next()) {
    const entry = reader.push(text);
    if (entry !== undefined) yield entry;
    if (reader.problem !== undefined || reader.endReason !== undefined) return;
  }
}

/** Writes a copy with pseudonyms, line by line. Returns what was wrong with the original, if anything. */
export function redactRecording(from: string, to: string): Result<string | undefined, string> {
  const opened = openLines(from);
  if (!opened.ok) return opened;
  const lines = opened.value;
  try {
    return copyRedacted(lines, from, to);
  } finally {
    lines.close();
  }
}

function copyRedacted(lines: LineCursor, from: string, to: string): Result<string | undefined, string> {
  const reader = new RecordingReader();
  let problem: string | undefined;
  let copy: { readonly file: LineFile; readonly writer: RecordingWriter } | undefined;

  for (const entry of readEntries(lines, reader)) {
    if (entry.kind === "view" && copy === undefined) {
      const file = LineFile.create(to, (message) => (problem = message));
      if (!file.ok) return file;
      const options = { tool: TOOL, startedAtMs: entry.view.atMs, redactor: newRedactor() };
      const write = (line: string): void => file.value.write(line);
      copy = {
        file: file.value,
        writer: new RecordingWriter(write, { ...options, lengthMax: FILE_BYTES_MAX }),
      };
    }
    copy?.writer.handle(entry);
    if (problem !== undefined) break;
  }
  if (copy === undefined) return fail(`${from}: ${reader.report ?? textOf(NO_VIEW)}`);

  // The copy of a truncated recording gets no end line, so that it is reported as truncated too.
  if (reader.report === undefined) copy.writer.end("redacted");
  copy.file.end();
  if (problem === undefined) return ok(reader.report);

  // Half a copy would be in the way of the next attempt.
  copy.file.discard();
  return fail(problem);
}

/** Opens a recording's lines. The error says what is wrong and where. */
export function openLines(path: string): Result<LineCursor, string> {
  return LineCursor.open(path, { sizeBytesMax: FILE_BYTES_MAX, lineBytesMax: LINE_LENGTH_MAX });
}

function newRedactor(): Redactor {
  return new Redactor(randomBytes(32));
}
