import { expect, it } from "vitest";
import { markCounts } from "../../../../engine/view/report/memberMarks.ts";

it("puts no count before an article", () => {
  const words = ["cut off", "a member that doesn't belong here", "one name, two agents", "one-sided merge"];
  expect(markCounts(words.map((word) => ({ look: "warned", word })))).toEqual([
    "1 cut off",
    "a member that doesn't belong here: 1",
    "one name, two agents: 1",
    "1 one-sided merge",
  ]);
});
