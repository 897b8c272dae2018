/** Draws the progress line. It is a thread, because most long work blocks the main one. */
import { writeSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { CLEAR_LINE, LINE, type ProgressSetup } from "./progressLine.ts";

const SILENT_MS = 1_000;
const REDRAW_MS = 250;

const { state, columns, label } = workerData as ProgressSetup;
let doing = label;
parentPort?.on("message", (text: string) => (doing = text));
setInterval(draw, REDRAW_MS);

function draw(): void {
  const elapsedMs = 1_000 * process.uptime();
  const before = Atomics.load(state, 0);
  if (elapsedMs < SILENT_MS || before === LINE.ended) return;
  if (Atomics.compareExchange(state, 0, before, LINE.drawing) !== before) return;
  // A line that wraps couldn't be cleared.
  writeSync(2, CLEAR_LINE + `${Math.floor(elapsedMs / 1_000)} s  ${doing}`.slice(0, columns - 1));
  Atomics.compareExchange(state, 0, LINE.drawing, LINE.shown);
  Atomics.notify(state, 0);
}
