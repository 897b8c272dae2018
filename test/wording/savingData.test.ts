/** Texts advise only those commands for saving data that test/netns runs on real merged clusters. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { FIRST } from "../../engine/diagnose/verdict/steps.ts";

it("every snapshot command in a text or a page is the one of the first advice", () => {
  const files = ["engine", "extension", "webview"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(ts|md|svelte)$/.test(file))
      .map((file) => `${folder}/${file}`),
  );
  const commands = [...files, "README.md"].flatMap(
    (file) =>
      readFileSync(file, "utf8").match(/(consul|nomad operator) snapshot (save|restore)[^`\\\n]*/g) ?? [],
  );
  const tested = textOf(FIRST.saveRaft) + textOf(FIRST.saveNomadRaft);
  expect(commands).not.toEqual([]);
  expect(commands.filter((command) => !tested.includes(`${command}\``))).toEqual([]);
});
