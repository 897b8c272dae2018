/** The histories get a process of their own, for its clock. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { isFullRun } from "../../support/fullRun.ts";

const SEEDS = isFullRun ? 100 : 2;

it(`no stranger gets a token or hides an outage, in ${SEEDS} histories`, { timeout: 2_400_000 }, () => {
  const words = ["test/script.mjs", "test/histories/strangers/main.ts", `1-${SEEDS}`, "--explain"];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", maxBuffer: Infinity });
  expect(stdout.trimEnd().split("\n"), stderr).toEqual(
    Array.from({ length: SEEDS }, (_, at) => `${at + 1}: ok`),
  );
});
