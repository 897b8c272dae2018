/** A thread of `experimentThreads.ts`: runs one cell of the experiment for each message. */
import { runCell } from "../simulate/world/experiment.ts";
import type { Job } from "./experimentThreads.ts";
import { openParentPort } from "./parentPort.ts";

const port = openParentPort();
port.on("message", ({ cell, seed }: Job) => port.postMessage(runCell(cell, seed)));
