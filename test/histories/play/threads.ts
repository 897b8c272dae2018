/** Stands in for Node's `Worker`, and runs its script in this thread, which has the virtual clock and the model. */
import { EventEmitter } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { pathToFileURL } from "node:url";
import threads, { type WorkerOptions } from "node:worker_threads";

export function runWorkersHere(): void {
  Object.assign(threads, { Worker: WorkerHere });
  syncBuiltinESMExports();
}

class WorkerHere extends EventEmitter {
  private static count = 0;
  /** A script finds its port in a global, so they load one at a time. */
  private static loading: Promise<unknown> = Promise.resolve();
  private readonly loaded: Promise<unknown>;
  private readonly port = Object.assign(new EventEmitter(), {
    postMessage: (message: unknown) => this.deliver(this, message),
    close: () => void this.terminate(),
  });

  constructor(script: string, { workerData }: WorkerOptions) {
    super();
    this.loaded = WorkerHere.loading = WorkerHere.loading.then(() => {
      Object.assign(threads, { parentPort: this.port, workerData: workerData as unknown });
      syncBuiltinESMExports();
      return import(`${pathToFileURL(script).href}?${(WorkerHere.count += 1)}`);
    });
  }

  postMessage(message: unknown): void {
    this.deliver(this.port, message);
  }

  unref(): this {
    return this;
  }

  async terminate(): Promise<void> {
    await this.loaded;
    this.emit("exit", 0);
    this.removeAllListeners();
  }

  private deliver(to: EventEmitter, message: unknown): void {
    const copy = structuredClone(message);
    void this.loaded.then(() => to.emit("message", copy));
  }
}
