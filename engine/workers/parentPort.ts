/** How a worker thread of the extension begins. */
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { ENGLISH, setBundle, type Bundle } from "../base/message.ts";

/** The port to the extension. From now on, this thread speaks the editor's language. */
export function openParentPort(): MessagePort {
  if (parentPort === null) throw new Error("this program runs as a worker thread");
  setBundle((workerData as Bundle | undefined) ?? ENGLISH);
  return parentPort;
}
