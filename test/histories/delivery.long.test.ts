/** No alert is lost or left open, whatever the receivers and the clock do. `play/delivery.ts` gets a process of its own. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { isFullRun } from "../support/fullRun.ts";
import type { Delivery } from "./play/delivery.ts";

const SEEDS = isFullRun ? Array.from({ length: 30 }, (_, at) => at + 1) : [4];

it.for(SEEDS)("receivers that refuse, hang and return end up like those that work: seed %i", async (seed) => {
  const words = ["test/script.mjs", "test/histories/play/delivery.ts", `${seed}`];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const { receivers, failedCalls, invalid } = JSON.parse(
    stdout.trimEnd().split("\n").at(-1) ?? "",
  ) as Delivery;

  expect(invalid).toEqual([]);
  for (const [format, { steady, shaky }] of Object.entries(receivers)) expect(shaky, format).toEqual(steady);
  if (seed === 4) expect([receivers["json"]?.steady.told.length, failedCalls]).not.toContain(0);
});
