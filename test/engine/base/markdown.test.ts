import { expect, it } from "vitest";
import { code, literal, paragraph } from "../../../engine/base/document.ts";
import { markdownSentence, markdownText, toMarkdown } from "../../../engine/base/markdown.ts";

it.each([
  ["web_1 | <b>", "web\\_1 \\| \\<b\\>"],
  ["a\n# `b`", "a\ufffd\\# \\`b\\`"],
])("%j is text", (text, shown) => {
  expect(markdownText(text)).toBe(shown);
});

it.each([
  ["tag_key=my_tag", "`tag_key=my_tag`"],
  ["a `b` ``c", "``` a `b` ``c ```"],
])("%j is code", (text, shown) => {
  expect(toMarkdown([paragraph(literal(code(text)))])).toBe(`${shown}\n`);
});

it.each([
  ["set `retry_join` for web_1", "set `retry_join` for web\\_1"],
  ["```<b>`", "\\`\\`\\`\\<b\\>\\`"],
  ["`a``<b>`", "\\`a\\`\\`\\<b\\>\\`"],
])("%j keeps its code spans, and only those", (text, shown) => {
  expect(markdownSentence(text)).toBe(shown);
});
