import { expect, it } from "vitest";
import { parseFilter } from "../../../engine/view/members/filter.ts";
import { suggestions } from "../../../webview/filter/suggest.ts";
import { samplePool } from "../samplePool.ts";

const view = samplePool(120);
const words = (text: string): string[] => suggestions(text, view).map(({ word }) => word);

it("offers keys, then the values that the pool has, the most common first", () => {
  expect(words("")).toContain("state:");
  expect(words("r")).toEqual(["role:", "rtt>"]);
  expect(words("dc:")).toEqual(["dc:dc1", "dc:dc2"]);
  expect(words("role:s")).toEqual(["role:server"]);
  expect(words("is:")).toEqual(["is:accused", "is:foreign", "is:found"]);
});

it("completes the last word and leaves the others as they are", () => {
  expect(suggestions('name:"a b" -state:s', view)).toEqual([
    { word: "-state:suspect", hint: "1", text: 'name:"a b" -state:suspect' },
  ]);
  expect(words("state:left|su")).toEqual(["state:left|suspect"]);
  expect(words("state:suspect")).toEqual([]);
});

it("offers nothing that the filter would not read", () => {
  for (const start of ["", "-", "state:", "dc:", "role:", "is:"])
    for (const { text } of suggestions(start, view)) expect(parseFilter(text).problems, text).toEqual([]);
});
