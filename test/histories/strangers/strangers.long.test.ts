/** The histories get a process of their own, for its clock. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { isFullRun } from "../../support/fullRun.ts";

/** 1012 and 1013 have found faults: a stranger that stayed in the editor, and one that was taken for a merge. */
const [FIRST, SEEDS] = isFullRun ? [1001, 18] : [1012, 2];

it(`no stranger gets a token or hides an outage, in ${SEEDS} histories`, { timeout: 2_400_000 }, () => {
  const words = [
    "test/script.mjs",
    "test/histories/strangers/main.ts",
    `${FIRST}-${FIRST + SEEDS - 1}`,
    "--explain",
  ];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", maxBuffer: Infinity });
  expect(stdout.trimEnd().split("\n"), stderr).toEqual(
    Array.from({ length: SEEDS }, (_, at) => `${FIRST + at}: ok`),
  );
});
