import { expect, it } from "vitest";
import { quoteIfNeeded, splitList } from "../../../engine/base/shell.ts";

it.each(["a,b,c", "a b c", " a , b  c "])("reads the list '%s'", (text) => {
  expect(splitList(text)).toEqual(["a", "b", "c"]);
});

it.each(["unmix\\lists", "C:\\My Repo é\\a.log"])("quotes %s so that cmd.exe reads it too", (file) => {
  expect(quoteIfNeeded(file)).toBe(`"${file}"`);
});

it.each(["a\\", "a\\\\b", "a\\$b", "a\\b`c`", "a\\b!", 'a\\"b'])("keeps %s out of double quotes", (word) => {
  expect(quoteIfNeeded(word)).toBe(`'${word}'`);
});
