/** Each seed fails in exactly the ways that `known.txt` lists. The histories get a process of their own, for its clock. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { isLongRun, itInLongRun } from "../support/longRun.ts";

const KNOWN = kindsBySeed(readFileSync("test/histories/known.txt", "utf8"));

const COUNT = process.env["LK_FULL"] === "1" ? 200 : isLongRun ? 30 : 3;

it(`the first ${COUNT} histories have exactly their known failures`, { timeout: 1_800_000 }, async () => {
  const found = kindsBySeed(await histories(`1-${COUNT}`));
  expect(found.size).toBe(COUNT);

  for (const [seed, kinds] of found) {
    const known = KNOWN.get(seed) ?? [];
    const news = kinds.filter((kind) => !known.includes(kind)).map((kind) => `--kind=${kind}`);
    const why =
      news.length > 0 ? await histories(`${seed}`, ...news) : `Seed ${seed} is mended. Update known.txt`;
    expect(kinds, why).toEqual(known);
  }
});

itInLongRun("a failure is cut down to the acts that it needs", async () => {
  const printed = await histories("146", "--kind=needlessPage blind");
  expect(printed.match(/(?<=> ).*/g)).toEqual(
    ["crash", "start", "crash", "start"].map((act) => `${act} fra-srv-2`),
  );
  expect(printed).toMatch(/\+ sourceLost.*- sourceLost.*page 1: .*\^\^\^ needlessPage blind/s);
});

function histories(...words: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(process.execPath, ["test/script.mjs", "test/histories/main.ts", ...words], (_, stdout, stderr) =>
      /^\d+ of \d+ failed/m.test(stdout) ? resolve(stdout) : reject(new Error(stdout + stderr)),
    );
  });
}

/** From lines such as `7: ok` and `8: earlyEnd wave, needlessPage blind`. */
function kindsBySeed(text: string): Map<number, string[]> {
  const lines = [...text.matchAll(/^(\d+): (.*)/gm)];
  return new Map(
    lines.map(([, seed, kinds = ""]) => [Number(seed), kinds === "ok" ? [] : kinds.split(", ")]),
  );
}
