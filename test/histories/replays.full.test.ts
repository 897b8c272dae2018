/** The histories get a process of their own, for its clock. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const SEEDS = Array.from({ length: 14 }, (_, index) => `${index + 1}`);

it(
  "a recording gives the watch's report at each moment, and without names its verdict",
  { timeout: 900_000 },
  async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [
      "test/script.mjs",
      "test/histories/replays.ts",
      ...SEEDS,
    ]);
    const results = stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as { moments: number });

    expect(results).toMatchObject(SEEDS.map(() => ({ otherReports: 0, otherVerdicts: 0, leak: "" })));
    expect(Math.min(...results.map(({ moments }) => moments))).toBeGreaterThan(50);
  },
);
