/** Text for a terminal and for a pipe. */
import { expect, it } from "vitest";
import { title } from "../../../engine/base/document.ts";
import { toTerminal, wrapped } from "../../../engine/base/terminal.ts";

const STEP =
  "Save the state first, and then run `consul operator raft list-peers -stale` on a server of each side.";

it("continues a row below its text, and keeps a command in one piece", () => {
  expect(wrapped("  Do  ", STEP, { colours: false, width: 50 }).split("\n")).toEqual([
    "  Do  Save the state first, and then run",
    "      `consul operator raft list-peers -stale` on",
    "      a server of each side.",
  ]);
});

it("changes nothing for a pipe, or for a terminal that is too narrow", () => {
  expect(toTerminal([title(STEP)])).toBe(`${STEP}\n`);
  expect(wrapped("  Do  ", STEP, { colours: false, width: 30 })).toBe(`  Do  ${STEP}`);
});

it("emphasizes the answer where colors are wanted", () => {
  expect(toTerminal([title("Merged")], { colours: true })).toBe("\u001b[1mMerged\u001b[0m\n");
});
