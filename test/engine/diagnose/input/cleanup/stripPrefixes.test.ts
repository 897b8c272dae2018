import { expect, it } from "vitest";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";

const ROWS = ["elm-1  10.40.1.11:7946  alive  role=web", "elm-2  10.40.1.12:7946  alive  role=web"];

it.each([
  ["2026-04-02T08:11:09Z ", Date.UTC(2026, 3, 2, 8, 11, 9)],
  ["# ", undefined],
])("a list behind %j has the time %s", (prefix, atMs) => {
  const [list] = readPaste(ROWS.map((row) => prefix + row).join("\n"), "x").evidence.lists;
  expect([list?.members.map(({ name }) => name), list?.atMs]).toEqual([["elm-1", "elm-2"], atMs]);
});
