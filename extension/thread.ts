/** A worker thread with typed messages, and numbered requests to it. No VS Code here. */
import { Worker, type WorkerOptions } from "node:worker_threads";
import { t, getBundle } from "../webview/l10n.ts";

export class Thread<Command, Reply> {
  private readonly worker: Worker;
  private readonly gone: Promise<void>;
  private isEnding = false;

  /** `onEnd` is called once, with a reason if the thread ended by itself. */
  constructor(
    script: string,
    onReply: (reply: Reply) => void,
    onEnd: (reason: string | undefined) => void,
    options: WorkerOptions = {},
  ) {
    this.worker = new Worker(script, { ...options, workerData: getBundle() });
    let failure: string | undefined;
    this.worker.on("message", onReply);
    this.worker.on("error", (error) => (failure = error.message));
    this.gone = new Promise((resolve) => {
      this.worker.on("exit", (code) => {
        onEnd(this.isEnding ? undefined : (failure ?? t`the worker thread ended with code ${code}`));
        resolve();
      });
    });
  }

  send(command: Command): void {
    this.worker.postMessage(command);
  }

  /**
   * Sends a last command, and kills the thread if it hasn't ended after `msMax`. Further calls wait for the
   * same end.
   */
  async endAfter(command: Command, msMax: number): Promise<void> {
    if (this.isEnding) return this.gone;
    this.isEnding = true;
    this.send(command);
    const timer = setTimeout(() => void this.worker.terminate(), msMax);
    await this.gone;
    clearTimeout(timer);
  }

  async kill(): Promise<void> {
    this.isEnding = true;
    await this.worker.terminate();
  }

  /** The thread no longer keeps the editor from closing. */
  unref(): void {
    this.worker.unref();
  }
}

/** Each question is answered once: by its reply, or with `afterEnd` when the thread is gone. */
export class Questions<Answer> {
  private readonly open = new Map<number, (answer: Answer) => void>();
  private nextId = 1;
  private hasEnded = false;

  constructor(private readonly afterEnd: Answer) {}

  /** `send` posts the question with its number. */
  ask(send: (id: number) => void): Promise<Answer> {
    if (this.hasEnded) return Promise.resolve(this.afterEnd);
    const id = this.nextId;
    this.nextId += 1;
    return new Promise((resolve) => {
      this.open.set(id, resolve);
      send(id);
    });
  }

  answer(id: number, answer: Answer): void {
    this.open.get(id)?.(answer);
    this.open.delete(id);
  }

  end(): void {
    this.hasEnded = true;
    for (const id of [...this.open.keys()]) this.answer(id, this.afterEnd);
  }
}
