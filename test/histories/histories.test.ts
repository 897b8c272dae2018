/** Each history fails in exactly the ways that `known.txt` lists. The histories get a process of their own, for its clock. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { isLongRun, itInLongRun } from "../support/longRun.ts";
import { readKept } from "./kept.ts";
import { isFullRun } from "../support/fullRun.ts";

const KNOWN = kindsByName(readFileSync("test/histories/known.txt", "utf8"));

const LAST_KEPT = readKept().length;
/** How many kept histories this run plays, counted back from the last, and how many seeds. */
const [KEPT, SEEDS] = isFullRun ? [LAST_KEPT, 200] : isLongRun ? [40, 8] : [3, 3];
/** The nightly workflow sets it to its date, such as 270104. */
const NIGHT = process.env["LK_NIGHT"];
const LIMIT_MS = 2_400_000;

describe.each([
  ["kept", "k", LAST_KEPT - KEPT + 1, LAST_KEPT],
  ["drawn", "", 1, SEEDS],
])("the %s history", (_, prefix, first, last) => {
  let found: Map<string, string[]>;
  beforeAll(async () => {
    found = kindsByName(await histories(`${prefix}${first}-${last}`));
  }, LIMIT_MS);

  for (const name of Array.from({ length: last - first + 1 }, (_, index) => `${prefix}${first + index}`)) {
    const known = KNOWN.get(name) ?? [];
    const title = known.length === 0 ? `${name} breaks no rule` : `known: ${name} has ${known.join(", ")}`;

    it(title, { timeout: LIMIT_MS }, async () => {
      const why = await explained(name, found.get(name) ?? [], known);
      expect(found.get(name), why || `${name} is mended. Update known.txt`).toEqual(known);
    });
  }
});

it.runIf(NIGHT)("tonight's histories have no new kind of failure", { timeout: LIMIT_MS }, async () => {
  const found = kindsByName(await histories(`${NIGHT}000-${NIGHT}199`));
  const known = [...KNOWN.values()].flat();
  const reasons: string[] = [];
  for (const [name, kinds] of found) reasons.push(await explained(name, kinds, known));

  expect(found.size).toBe(200);
  expect(reasons.join("")).toBe("");
});

itInLongRun("a failure is cut down to the acts that it needs", async () => {
  const printed = await histories("k116", "--forget", "--kind=wrongAllClear");
  expect(printed).toContain("with 3 of its 7 acts");
  expect(printed.match(/(?<=\d {2}> )\w+/g)).toEqual(["merge", "crash", "prune"]);
  expect(printed).toMatch(/\+ twinMerged.*\^\^\^ wrongAllClear twinMerged/s);
});

itInLongRun("a restart breaks the rules if the watcher forgets", async () => {
  const found = kindsByName(await histories("k115-116", "--forget"));
  expect([...found.values()]).toEqual([["lateEnd servers"], ["wrongAllClear twinMerged"]]);
});

/** The timelines of the failures that aren't known; "" if there is none. */
async function explained(name: string, kinds: readonly string[], known: readonly string[]): Promise<string> {
  const news = kinds.filter((kind) => !known.includes(kind)).map((kind) => `--kind=${kind}`);
  return news.length === 0 ? "" : await histories(name, ...news);
}

function histories(...words: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(process.execPath, ["test/script.mjs", "test/histories/main.ts", ...words], (_, stdout, stderr) =>
      /^\d+ of \d+ failed/m.test(stdout) ? resolve(stdout) : reject(new Error(stdout + stderr)),
    );
  });
}

/** From lines such as `7: ok` and `k8: earlyEnd wave, needlessPage blind`. */
function kindsByName(text: string): Map<string, string[]> {
  const lines = [...text.matchAll(/^(k?\d+): (.*)/gm)];
  return new Map(lines.map(([, name = "", kinds = ""]) => [name, kinds === "ok" ? [] : kinds.split(", ")]));
}
