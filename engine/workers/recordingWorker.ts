/** The worker thread of one recording: it writes one, plays one, or makes a redacted copy. */
import { unreachable } from "../base/assert.ts";
import type { RecordingCommand, RecordingReply } from "../observe/recording/recordingProtocol.ts";
import { openLines, redactRecording, startRecording, type RunningRecording } from "../io/files/recordings.ts";
import { PlayedRecording } from "../io/files/playedRecording.ts";
import { openParentPort } from "./parentPort.ts";
import { UPDATE_EVERY_MS } from "../view/requests/poolProtocol.ts";

/** Time between two messages about the length of a recording, ms. */
const PROGRESS_MS = 1_000;

const port = openParentPort();
const reply = (message: RecordingReply): void => port.postMessage(message);

let running: RunningRecording | undefined;
let progress: NodeJS.Timeout | undefined;
let shown: PlayedRecording | undefined;

port.on("message", (command: RecordingCommand) => {
  try {
    handleCommand(command);
  } catch (error) {
    reply({ kind: "failed", message: error instanceof Error ? error.message : String(error) });
  }
});

function handleCommand(command: RecordingCommand): void {
  switch (command.kind) {
    case "record":
      return record(command.request);
    case "update":
      return running?.sink.handle(command.entry);
    case "stop":
      running?.stop(command.reason);
      return end(undefined);
    case "open":
      return open(command.path);
    case "moveTo":
      return shown?.moveTo(command.atMs);
    case "step":
      return shown?.step(command.by);
    case "play":
      return shown?.play(command.speed);
    case "snapshot":
      return shown?.sendView();
    case "redact": {
      const copied = redactRecording(command.from, command.to);
      if (!copied.ok) return reply({ kind: "failed", message: `${copied.error}.` });
      return reply({ kind: "copied", report: copied.value });
    }
    default:
      return unreachable(command);
  }
}

function record(request: Extract<RecordingCommand, { kind: "record" }>["request"]): void {
  const begun = startRecording(request, end);
  if (!begun.ok) return reply({ kind: "failed", message: `${begun.error}.` });
  running = begun.value;
  const sendProgress = (): void => reply({ kind: "recording", length: running?.length() ?? 0 });
  sendProgress();
  progress = setInterval(sendProgress, PROGRESS_MS);
}

/** Reports the end of the recording, only once, and lets the thread end. */
function end(problem: string | undefined): void {
  if (running === undefined) return;
  const length = running.length();
  running = undefined;
  clearInterval(progress);
  reply({ kind: "ended", length, problem });
  port.close();
}

function open(path: string): void {
  const lines = openLines(path);
  if (!lines.ok) return reply({ kind: "failed", message: `${lines.error}.` });
  shown = new PlayedRecording(lines.value, path, UPDATE_EVERY_MS, reply);
}
