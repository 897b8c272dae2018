/** The histories get a process of their own, for its clock. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { isFullRun } from "../../support/fullRun.ts";

/**
 * 1012, 1013 and 5013 have found faults: a stranger that stayed in the editor, one that was taken for a merge, and a server
 * of another datacenter at the address of an entry that names none.
 */
const SEEDS = isFullRun
  ? [...Array.from({ length: 18 }, (_, at) => 1001 + at), 5013, 5030]
  : [1012, 1013, 5013];

it.each(SEEDS)("no stranger gets a token or hides an outage, in history %d", { timeout: 600_000 }, (seed) => {
  const words = ["test/script.mjs", "test/histories/strangers/main.ts", `${seed}`, "--explain"];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", maxBuffer: Infinity });
  expect(stdout.trimEnd(), stderr).toBe(`${seed}: ok`);
});
