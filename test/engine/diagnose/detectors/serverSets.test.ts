import { expect, it } from "vitest";
import { evidence, findingsIn, server } from "../answer/lists.ts";

/** The kinds of finding for three servers each of shop and mail, of which so many of mail have left. */
function kindsWith(left: number): string[] {
  const sets = ["shop", "mail"].flatMap((set, first) =>
    [1, 2, 3].map((at) =>
      server(`${set}-${at}`, `10.1.0.${3 * first + at}`, "fra", {
        state: set === "mail" && at <= left ? "left" : "alive",
      }),
    ),
  );
  return findingsIn(evidence([sets])).map(({ kind }) => kind);
}

it("still sees two sets of servers while most of each run", () => {
  expect([0, 1].map(kindsWith)).toEqual([["raft"], ["raft"]]);
  expect(kindsWith(3)).toEqual([]);
});
