import { afterEach, expect, it } from "vitest";
import { jsonText } from "../../../engine/base/json.ts";
import {
  distinct,
  either,
  ENGLISH,
  joinMessages,
  listed,
  msg,
  series,
  t,
  term,
  textOf,
  mapArguments,
  setBundle,
} from "../../../engine/base/message.ts";

afterEach(() => setBundle(ENGLISH));

const members = (count: number) => msg`${count}{One member|# members} of ${"dc2"} ${count}{is|are} here.`;

it("lets words agree with a number", () => {
  expect([0, 1, 3].map((count) => textOf(members(count)))).toEqual([
    "0 members of dc2 are here.",
    "One member of dc2 is here.",
    "3 members of dc2 are here.",
  ]);
});

it("is made in the reader's language when it is shown, in that language's order", () => {
  const said = msg`Seen: ${members(3)}`;
  setBundle({ "{0}{One member|# members} of {1} {2}{is|are} here.": "Von {1} {0}{ist eins|sind #} hier." });
  expect(textOf(said)).toBe("Seen: Von dc2 sind 3 hier.");
  expect(textOf(said, ENGLISH)).toBe("Seen: 3 members of dc2 are here.");
});

it("takes no name for a pattern", () => {
  expect(t`${"{1}{a|b} $& #"} and ${1}`).toBe("{1}{a|b} $& # and 1");
  expect(textOf(term("constructor"))).toBe("constructor");
  expect(t`${"a\u202eb"} answers.`).toBe("a\ufffdb answers.");
});

it("lists names, and counts those that don't fit", () => {
  const names = ["a", "b", "c", "d", "e"];
  expect([0, 1, 2, 3, 5].map((count) => textOf(listed(names.slice(0, count))))).toEqual([
    ...["", "a", "a and b", "a, b and c"],
    "a, b, c and 2 more",
  ]);
  expect(
    [series(names, 4), either(["a", "b"]), joinMessages(["a", "", 2], "; ")].map((each) => textOf(each)),
  ).toEqual(["a, b, c, d and 1 more", "a or b", "a; 2"]);
  expect(distinct([members(1), members(2), members(1)])).toEqual([members(1), members(2)]);
});

it("changes arguments at any depth, and no word of ours", () => {
  const said = msg`${listed(["here", "pool"])} in the ${term("LAN")} pool, ${2} times`;
  expect(textOf(mapArguments(said, (name) => name.toUpperCase()))).toBe(
    "HERE and POOL in the LAN pool, 2 times",
  );
});

it("is text in JSON", () => {
  expect(jsonText({ sentence: members(1) })).toBe('{"sentence":"One member of dc2 is here."}');
});

it("takes no tags of a member for a sentence", () => {
  const tags = { pattern: "x", args: "y" };
  expect(JSON.parse(jsonText({ tags }))).toEqual({ tags });
});
