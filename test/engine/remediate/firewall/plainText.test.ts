import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { bytesFromText } from "../../../../engine/base/bytes.ts";
import { escapeControlChars } from "../../../../engine/base/controlChars.ts";
import { shellWord } from "../../../../engine/base/shell.ts";

it.each([
  ["web 2", "it's", "back\\slash", "$(touch owned)", "`x`", "%s", "--prune", "", "a\n"],
  ["\u202e'turned' 100%\\n", "\u200b7", "two\nlines", "\u001b[31mred", "\udcff7"],
])("a shell takes each word as it is", (...words) => {
  const script = `printf '%s\\0' ${words.map(shellWord).join(" ")}`;
  const { stdout } = spawnSync("sh", ["-c", script]);
  expect(stdout).toEqual(Buffer.concat(words.flatMap((word) => [bytesFromText(word), Buffer.of(0)])));
  expect(escapeControlChars(script.replaceAll("\n", ""))).toBe(script.replaceAll("\n", ""));
});
