import { expect, it } from "vitest";
import { environmentInFiles, environmentInMembers, nameStem } from "../../../engine/base/names.ts";

it("gives numbered members one stem, but not those with random names", () => {
  expect(["web-1", "web-12", "web-0a1f"].map(nameStem)).toEqual(["web-", "web-", "web-"]);
  expect(nameStem("01HQ3KXA")).not.toBe(nameStem("01HQ3MZB"));
});

it.each([
  ["prd", "prod", "prod"],
  ["live", undefined, "prod"],
  ["nonprod", "nonprod", undefined],
  ["stg", "staging", "stage"],
])("reads %s as %s in files, and as %s in members", (word, inFiles, inMembers) => {
  expect([environmentInFiles(word), environmentInMembers(word)]).toEqual([inFiles, inMembers]);
});
