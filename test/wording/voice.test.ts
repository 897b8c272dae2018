/** Texts that users read keep to one voice: `voice.ts` has what they avoid, and the better words. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { CATALOG } from "../../engine/diagnose/catalog/catalog.ts";
import { CAUSES } from "../../engine/diagnose/catalog/causes.ts";
import { HABITS } from "./voice.ts";
import { wordsIn } from "./words.ts";

/** Folders with texts for users; a text outside of the localisation counts too, unless a comment says English. */
const FOLDERS = [
  "engine/cli",
  "engine/diagnose/detectors",
  "engine/diagnose/catalog",
  "engine/diagnose/explain",
  "engine/diagnose/verdict",
  "engine/io",
  "engine/lint",
  "engine/observe",
  "engine/remediate",
  "engine/simulate/testCluster",
  "engine/workers",
  "extension",
  "webview",
];
/** The manual for users. */
const PAGES = [
  "README.md",
  "CHANGELOG.md",
  "SECURITY.md",
  "extension/overview.md",
  ...["extension/docs", "engine/lint/rules"].flatMap((folder) =>
    readdirSync(folder)
      .filter((file) => file.endsWith(".md"))
      .map((file) => `${folder}/${file}`),
  ),
];
const MANIFEST = "package.nls.json";
/** Log lines of agents and names in their sources, which stay as they are. */
const QUOTED = new Set([...CATALOG, ...CAUSES].flatMap(({ example, source }) => [example, source]));
/** Titles under which people search for a command that they know. */
const KEPT = /^command\.cluster\.(pause|step|speed|runUntil)$/;

function complaints(place: string, text: string): string[] {
  return HABITS.flatMap(([never, write]) => {
    // Options keep their names.
    const found = never.exec(text.replace(/--[\w-]+/g, "--"))?.[0].trim();
    return found === undefined ? [] : [`${place}  “${found}”: write ${write}\n    ${text}`];
  });
}

it("says what is true and what to do in the words of the field", () => {
  const sources = wordsIn(FOLDERS).flatMap(({ file, keys, forgotten }) =>
    [...keys, ...forgotten]
      .filter(({ text }) => !QUOTED.has(text))
      .flatMap(({ line, text }) => complaints(`${file}:${line}`, text)),
  );
  const manifest = JSON.parse(readFileSync(MANIFEST, "utf8")) as Record<string, string>;
  const settings = Object.entries(manifest)
    .filter(([key]) => !KEPT.test(key))
    // Links name commands and settings, whose ids stay.
    .flatMap(([key, text]) => complaints(`${MANIFEST} ${key}`, text.replace(/\]\([^)]*\)/g, "]")));
  expect([...sources, ...settings].join("\n")).toBe("");
});

it("does so on the pages of the manual", () => {
  const found = PAGES.flatMap((file) =>
    proseOf(readFileSync(file, "utf8")).flatMap((text, i) => complaints(`${file}:${i + 1}`, text)),
  );
  expect(found.join("\n")).toBe("");
});

/** The lines of a page, without code, links' targets and quoted log lines. */
function proseOf(page: string): string[] {
  return page
    .replace(/^```[^]*?^```/gm, (code) => code.replace(/[^\n]/g, ""))
    .replace(/^# .*/, "")
    .replace(/`[^`\n]+`|"[^"\n]+"/g, "`…`")
    .replace(/\]\([^)]*\)/g, "]")
    .split("\n");
}

it.each(HABITS)("finds %s", (never, _write, example) => {
  expect(example).toMatch(never);
});
