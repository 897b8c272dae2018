/** A worker thread: it takes commands, sends replies, and answers questions. No VS Code here. */
import { Worker, type WorkerOptions } from "node:worker_threads";
import { createBirpc, type BirpcReturn } from "birpc";
import { t, getBundle } from "../webview/l10n.ts";

/** Commands and replies have a `kind`, which distinguishes them from birpc's messages. */
interface Tagged {
  readonly kind: string;
}

export class Thread<Command extends Tagged, Reply extends Tagged, Questions extends object = object> {
  /** The thread's own functions. Each answers `undefined` if it has failed, or if the thread has ended. */
  readonly ask: BirpcReturn<Questions, object>;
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
    let hasEnded = false;
    this.ask = createBirpc<Questions, object>(
      {},
      {
        post: (message) => this.worker.postMessage(message),
        on: (onAnswer) =>
          void this.worker.on("message", (message: Reply) => {
            if ("kind" in message) onReply(message);
            else onAnswer(message);
          }),
        onRequest: (_request, send, answer) => (hasEnded ? answer(undefined) : send()),
        // The thread reports its own errors, as replies.
        onGeneralError: () => true,
        // A rehearsal may take minutes.
        timeout: -1,
      },
    );

    this.worker.on("error", (error) => (failure = error.message));
    this.gone = new Promise((resolve) => {
      this.worker.on("exit", (code) => {
        hasEnded = true;
        void this.ask.$rejectPendingCalls();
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
