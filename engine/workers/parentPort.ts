/** The setup that all worker threads share. */
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { createBirpc } from "birpc";
import { ENGLISH, setBundle, type Bundle } from "../base/message.ts";

/** Returns the port to the parent thread, and switches this thread to the language that the parent passed. */
export function openParentPort(): MessagePort {
  if (parentPort === null) throw new Error("this program runs as a worker thread");
  setBundle((workerData as Bundle | undefined) ?? ENGLISH);
  return parentPort;
}

interface Listener<Command> {
  readonly onCommand: (command: Command) => void;
  /** The functions that the parent calls through `Thread.ask`. */
  readonly questions: object;
  /** Called if one of the `questions` throws. The parent's call gets `undefined`. */
  readonly onFailure?: (error: unknown) => void;
}

/** Routes the parent's messages: those with a `kind` are commands, and the rest are birpc calls. */
export function listen<Command extends { readonly kind: string }>(
  port: MessagePort,
  { onCommand, questions, onFailure }: Listener<Command>,
): void {
  createBirpc(questions, {
    post: (message) => port.postMessage(message),
    on: (onQuestion) =>
      void port.on("message", (message: Command) => {
        if ("kind" in message) onCommand(message);
        else onQuestion(message);
      }),
    bind: "functions",
    // If this returned true, birpc would leave the call open.
    onFunctionError(error) {
      onFailure?.(error);
    },
  });
}
