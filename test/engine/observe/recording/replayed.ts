/** Writes entries to a recording and reads them back at once, to compare its reports with the live ones. */
import { toTerminal } from "../../../../engine/base/terminal.ts";
import { jsonText } from "../../../../engine/base/json.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { ClusterFold, readingsAt } from "../../../../engine/observe/recording/clusterFold.ts";
import { RecordingReader } from "../../../../engine/observe/recording/reader.ts";
import { Redactor } from "../../../../engine/observe/recording/redact.ts";
import type { RecordingEntry } from "../../../../engine/observe/recording/updateSink.ts";
import { RecordingWriter } from "../../../../engine/observe/recording/writer.ts";
import type { LiveReadings } from "../../../../engine/view/report/inputs.ts";
import { reportDocument } from "../../../../engine/view/report/reportDocument.ts";
import { toAssessment } from "../../../../engine/view/report/verdicts.ts";

export class Replayed {
  text = "";
  private readonly reader = new RecordingReader();
  private readonly writer: RecordingWriter;
  private fold: ClusterFold | undefined;

  constructor(isRedacted: boolean) {
    const redactor = isRedacted ? new Redactor(new Uint8Array(16)) : undefined;
    const options = { tool: "test", startedAtMs: 0, redactor, lengthMax: Infinity };
    this.writer = new RecordingWriter((line) => this.read(line), options);
  }

  handle(entry: RecordingEntry): void {
    this.writer.handle(entry);
  }

  readings(nowMs: number): LiveReadings {
    if (this.fold === undefined || this.reader.problem !== undefined) throw new Error(this.reader.report);
    return readingsAt(this.fold.moment(), nowMs);
  }

  private read(line: string): void {
    this.text += `${line}\n`;
    const entry = this.reader.push(line);
    if (entry?.kind === "view") this.fold ??= new ClusterFold({ own: entry.view, others: new Map() });
    if (entry !== undefined) this.fold?.apply(entry);
  }
}

/** All that a user or a script reads of the report. */
export function reportText(readings: LiveReadings): string {
  const report = makeReport(readings);
  return toTerminal(reportDocument(report)) + jsonText(toAssessment(report));
}

/** What redaction must not change. */
export function verdictText(readings: LiveReadings): string {
  const { outcome, status, reasons, checks } = toAssessment(makeReport(readings));
  return [outcome, status, ...reasons.toSorted(), ...checks.map((row) => `${row.check}:${row.status}`)].join(
    " ",
  );
}
