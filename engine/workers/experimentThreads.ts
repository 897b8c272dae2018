/** Runs Lifeguard's experiment on several threads. */
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { CellSample, GridCell } from "../simulate/world/experiment.ts";

export interface Job {
  readonly cell: GridCell;
  readonly seed: number;
}

interface Waiting {
  readonly job: Job;
  readonly resolve: (sample: CellSample) => void;
  readonly reject: (error: Error) => void;
}

export class ExperimentThreads {
  private readonly waiting: Waiting[] = [];
  private readonly workers: readonly Worker[];
  private readonly idle: Worker[];

  /** `program` is the URL of the built `experimentWorker.ts`. */
  constructor(
    program: string,
    readonly count = availableParallelism(),
  ) {
    this.workers = Array.from({ length: count }, () => new Worker(new URL(program)));
    this.idle = [...this.workers];
  }

  /** Runs one cell on the next free thread, first come, first served. */
  run(cell: GridCell, seed: number): Promise<CellSample> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ job: { cell, seed }, resolve, reject });
      this.dispatch();
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  private dispatch(): void {
    const worker = this.waiting.length > 0 ? this.idle.pop() : undefined;
    const next = worker === undefined ? undefined : this.waiting.shift();
    if (worker === undefined || next === undefined) return;
    worker.once("error", next.reject);
    worker.once("message", (sample: CellSample) => {
      worker.off("error", next.reject);
      this.idle.push(worker);
      next.resolve(sample);
      this.dispatch();
    });
    worker.postMessage(next.job);
  }
}
