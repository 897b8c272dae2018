import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { applyFixes } from "../../../engine/lint/fixes/edits.ts";
import { isErrorOrWarning } from "../../../engine/lint/finding.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";
import { expectedMarks, lintFolder, marks, readExpected, readWorkspace } from "./workspaces.ts";

const FOLDERS = ["test/fixtures/fleets", "test/fixtures/fleets-own"].filter((folder) => existsSync(folder));

const savedWith =
  (lineEnd: string) =>
  (text: string): string =>
    text.replace(/\r?\n/g, lineEnd);

/** What is said about which lines, and the files as each fix would leave them. */
function foundIn(files: readonly [string, string][]): { place: string; message: string; fixed: string[] }[] {
  const texts = new Map(files);
  return lintFleet(files, { rules: RULES }).map(({ code, message, fix, related, ...at }) => ({
    place: [at, ...related].map((each) => `${code} ${each.path}:${each.line}:${each.column}`).join(", "),
    message,
    fixed: fix === undefined ? [] : [...applyFixes([fix], (file) => texts.get(file)).texts.values()],
  }));
}

describe.each(FOLDERS)("%s", (folder) => {
  it.each(readdirSync(folder).sort())("%s: reports what is expected and nothing else", (name) => {
    const fleet = path.join(folder, name);
    const expected = readExpected(fleet);
    const found = lintFolder(path.join(fleet, "ws"));

    const wanted = expectedMarks(expected.findings);
    const allowed = new Set([...wanted, ...expectedMarks(expected.optional)]);
    const all = new Set(marks(found));
    const loud = marks(found.filter(isErrorOrWarning));
    expect({
      missed: wanted.filter((mark) => !all.has(mark)),
      wrong: loud.filter((mark) => !allowed.has(mark)),
    }).toEqual({ missed: [], wrong: [] });
  });

  it.each(readdirSync(folder).sort())("%s: each folder gets the same from inside as from above", (name) => {
    const files = readWorkspace(path.join(folder, name, "ws"));
    const folders = new Set(
      files.flatMap(([file]) => [...file.matchAll(/\//g)].map(({ index }) => file.slice(0, index))),
    );
    for (const inner of folders) {
      const own = readWorkspace(path.join(folder, name, "ws", inner));
      const foundBelow = (top: string): string[] =>
        lintFleet(
          own.map(([file, text]) => [top + file, text] as const),
          { rules: RULES, rootName: top === "" ? path.basename(inner) : "ws" },
        ).map(
          (found) => `${found.severity} ${found.rule} ${inner}/${found.path.slice(top.length)}:${found.line}`,
        );
      expect(foundBelow("")).toEqual(foundBelow(`${path.basename(inner)}/`));
    }
  });

  it.each(readdirSync(folder).sort())("%s: means the same whatever ends its lines", (name) => {
    const files = readWorkspace(path.join(folder, name, "ws"));
    for (const saved of [savedWith("\r\n"), savedWith("\r")]) {
      expect(foundIn(files.map(([file, text]) => [file, saved(text)]))).toEqual(
        foundIn(files).map((found) => ({ ...found, fixed: found.fixed.map(saved) })),
      );
    }
  });
});
