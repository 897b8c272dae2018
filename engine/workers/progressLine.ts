/** A line on a terminal that appears when work lasts over a second, and vanishes before any output. */
import { writeSync } from "node:fs";
import { Worker } from "node:worker_threads";

export const LINE = { hidden: 0, drawing: 1, shown: 2, ended: 3 } as const;
export const CLEAR_LINE = "\r\u001b[K";

export interface ProgressSetup {
  /** One of `LINE`, shared by both threads. */
  readonly state: Int32Array;
  readonly columns: number;
  readonly label: string;
}

/** How long `end` waits for a draw in progress, in case the terminal is blocked. */
const DRAWING_MS_MAX = 200;

export class ProgressLine {
  private readonly state = new Int32Array(new SharedArrayBuffer(4));
  private readonly worker: Worker;

  constructor(program: URL, label: string, columns: number) {
    const workerData: ProgressSetup = { state: this.state, columns, label };
    // Without the `stdout` and `stderr` options, Node would pipe the thread's output into the command's.
    this.worker = new Worker(program, { workerData, stdout: true, stderr: true });
    // Ignore errors: the command works without its progress line.
    this.worker.on("error", () => undefined).unref();
  }

  update(text: string): void {
    this.worker.postMessage(text);
  }

  end(): void {
    Atomics.wait(this.state, 0, LINE.drawing, DRAWING_MS_MAX);
    if (Atomics.exchange(this.state, 0, LINE.ended) === LINE.shown) writeSync(2, CLEAR_LINE);
    void this.worker.terminate();
  }
}
