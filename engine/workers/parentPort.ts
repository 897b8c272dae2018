/** The setup that all worker threads share. */
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { ENGLISH, setBundle, type Bundle } from "../base/message.ts";

/** Returns the port to the parent thread, and switches this thread to the language that the parent passed. */
export function openParentPort(): MessagePort {
  if (parentPort === null) throw new Error("this program runs as a worker thread");
  setBundle((workerData as Bundle | undefined) ?? ENGLISH);
  return parentPort;
}
