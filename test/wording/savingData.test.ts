/** Texts advise only those commands for saving data that test/netns runs on real merged clusters, and in their order. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { chooseStep } from "../../engine/diagnose/steps/firstStep.ts";
import { CERTAINTIES } from "../../engine/view/kinds/findingKinds.ts";
import { inFull } from "../../engine/diagnose/steps/stepParts.ts";
import { copyFirst, copyRaft, FIRST } from "../../engine/diagnose/steps/steps.ts";

const FILES = [
  "README.md",
  ...["engine", "extension", "webview"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(ts|md|svelte|yml)$/.test(file))
      .map((file) => `${folder}/${file}`),
  ),
].map((file) => ({ file, text: readFileSync(file, "utf8") }));

const SAVES = /snapshot save\b|\bsave (?:a|the|its|their) snapshot|\$\{saveSnapshot\(/i;
const COPIES = /cp -a |copy Raft|\{(?:copyFirst|copyRaft|saveRaft)\b/i;

function savesBeforeCopy(text: string): boolean {
  const at = text.search(SAVES);
  return at >= 0 && !COPIES.test(text.slice(0, at));
}

it("every snapshot command in a text or a page is the one of the first advice", () => {
  const commands = FILES.flatMap(
    ({ text }) => text.match(/(consul|nomad operator) snapshot (save|restore)[^`\\\n]*/g) ?? [],
  );
  const tested = textOf(inFull(FIRST.saveRaft)) + textOf(inFull(FIRST.saveNomadRaft));
  expect(commands).not.toEqual([]);
  expect(commands.filter((command) => !tested.includes(`${command}\``))).toEqual([]);
});

it("every page copies Raft's folder with the command of the first advice", () => {
  const pages = FILES.filter(({ file }) => file.endsWith(".md"));
  const commands = pages.flatMap(({ text }) => text.match(/cp -\w+ [^`#\n]*raft[^`#\n]*/g) ?? []);
  expect(new Set(commands.map((command) => command.trim()))).toEqual(
    new Set([copyRaft("consul"), copyRaft("nomad")]),
  );
});

it.each([
  ["Run `consul snapshot save -stale a.snap`.", true],
  ["Save a snapshot. Then copy Raft's folder.", true],
  ["Copy Raft's folder. Only then save a snapshot.", false],
])("“%s” saves before it copies: %s", (text, isWrong) => {
  expect(savesBeforeCopy(text)).toBe(isWrong);
});

it("no page advises saving a snapshot before the copy", () => {
  const pages = FILES.filter(({ file, text }) => !/\.(ts|svelte)$/.test(file) && savesBeforeCopy(text));
  expect(pages.map(({ file }) => file)).toEqual([]);
});

it("no text advises saving a snapshot before the copy", () => {
  const texts = FILES.filter(({ file }) => /\.(ts|svelte)$/.test(file)).flatMap(
    ({ text }) => text.match(/\b(?:t|msg)`(?:\\.|[^`\\])*`|"[A-Z{](?:\\.|[^"\\\n])*\."/g) ?? [],
  );
  expect(texts.filter((text) => SAVES.test(text))).not.toEqual([]);
  expect(texts.filter(savesBeforeCopy)).toEqual([]);
});

it.each(["consul", "nomad"] as const)(
  "where servers of %s may share Raft, each step begins with the copy",
  (program) => {
    const copy = textOf(copyFirst(program));
    for (const kind of ["pools", "raft", "one-sided", "splitRaft"] as const)
      for (const raft of ["unread", "oneSide", "split", "merged"] as const)
        for (const certainty of CERTAINTIES) {
          const { parts } = chooseStep({ kind, raft, certainty, program, platform: "unknown" });
          expect(textOf(inFull(parts)).slice(0, copy.length), `${kind} ${raft} ${certainty}`).toBe(copy);
        }
  },
);
