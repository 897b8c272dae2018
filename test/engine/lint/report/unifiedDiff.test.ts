import { expect, it } from "vitest";
import { unifiedDiff } from "../../../../engine/lint/report/unifiedDiff.ts";

const lines = (...numbers: readonly (number | string)[]): string =>
  numbers.map((each) => `${each}\n`).join("");
const TWELVE = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12];

it("shows distant changes as two pieces, and no unchanged line", () => {
  const after = lines("one", ...TWELVE.slice(1, 10), 12);
  expect(unifiedDiff("a.hcl", lines(...TWELVE), after)).toBe(
    `--- a/a.hcl\n+++ b/a.hcl\n@@ -1,1 +1,1 @@\n-1\n+one\n@@ -11,1 +10,0 @@\n-11\n`,
  );
});

it("tells a missing line end, and nothing of equal texts", () => {
  expect(unifiedDiff("a", "x", "x\n")).toBe(
    "--- a/a\n+++ b/a\n@@ -1,1 +1,1 @@\n-x\n\\ No newline at end of file\n+x\n",
  );
  expect(unifiedDiff("a", "x\n", "x\n")).toBe("");
});
