import { openRecording } from "../../../../engine/io/files/recordings.ts";
import type { RecordingEntry } from "../../../../engine/observe/recording/updateSink.ts";

/** Reads a whole recording; undefined if the file is none. */
export function readWhole(path: string):
  | {
      readonly rest: readonly RecordingEntry[];
      readonly redacted: boolean;
      readonly report: string | undefined;
    }
  | undefined {
  const opened = openRecording(path);
  if (!opened.ok) return undefined;
  const { redacted, report, close } = opened.value;
  const rest = [...opened.value.rest];
  close();
  return { rest, redacted, report: report() };
}
