/** Holds the answers of the built command line against `test/fixtures/cases`. */
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { differences, readCases, wordsOf, type Answer, type Run } from "./case.ts";
import { Commands } from "./commands.ts";
import { quickFixes } from "./quickFixes.ts";
import { withSlashes } from "../support/system.ts";

const commands = new Commands();
const copies = mkdtempSync(path.join(tmpdir(), "lk-cases-"));
afterAll(() => {
  commands.end();
  rmSync(copies, { recursive: true, force: true });
});

/** Runs the command in a copy of the case's folder. One that doesn't end in time is ended. */
async function answerTo({ run, finds, fixes }: Run, folder: string): Promise<Answer> {
  const copy = mkdtempSync(path.join(copies, "run-"));
  cpSync(folder, copy, { recursive: true, filter: (file) => path.basename(file) !== "case.yaml" });
  const before = filesIn(copy);
  // A list is as old as its file, and on Windows a copy keeps the original's time.
  const now = new Date();
  for (const file of before.keys()) utimesSync(path.join(copy, file), now, now);

  const words = wordsOf(run);
  const [, place = "."] = words;
  const textAt = (file: string): string => before.get(path.posix.normalize(file))?.toString("utf8") ?? "";
  const printed = await commands.run(copy, [
    ...words,
    ...(finds === undefined ? [] : asJson(run)),
    ...(fixes === undefined ? [] : ["--format", "sarif"]),
  ]);
  const changed = [...filesIn(copy)].filter(([file, bytes]) => before.get(file)?.equals(bytes) !== true);
  return {
    ...printed,
    written: new Map(changed.map(([file, bytes]) => [file, bytes.toString("utf8")])),
    fixes: fixes === undefined ? [] : quickFixes(printed.out, place, textAt),
  };
}

function asJson(run: string): string[] {
  const showsWarnings = run.startsWith("lint ") && !run.includes(" --show ");
  return ["--format", "json", ...(showsWarnings ? ["--show", "warning"] : [])];
}

function filesIn(folder: string): ReadonlyMap<string, Buffer> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true, encoding: "utf8" });
  const paths = files.filter((file) => file.isFile()).map((file) => path.join(file.parentPath, file.name));
  return new Map(paths.map((file) => [withSlashes(path.relative(folder, file)), readFileSync(file)]));
}

for (const { name, folder, stands, runs } of readCases()) {
  describe(`${name}: ${stands}`, () => {
    for (const run of runs) {
      const title = [run.run, run.as].filter((text) => text !== "").join(" · ");
      // A run that is known to fail and begins to pass fails here, until its line `known` is taken away.
      const test = run.known === undefined || process.env["KNOWN"] === "show" ? it : it.fails;
      test(run.known === undefined ? title : `known: ${title}`, async () => {
        expect(differences(run, await answerTo(run, folder))).toEqual([]);
      });
    }
  });
}
