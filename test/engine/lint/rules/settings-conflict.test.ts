/** `test/interop/lintNeighbors.test.ts` asks real agents about the same configs. */
import { expect, it } from "vitest";
import { EXCLUSIONS, settingsConflict } from "../../../../engine/lint/rules/settings-conflict.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";
import { BASES, NEIGHBORS } from "../../../support/lint/slips/neighbors.ts";

it("each exclusion has its examples", () => {
  const pairs = Object.values(EXCLUSIONS).flatMap((own) => own.map(([key, other]) => [key, other]));
  expect(NEIGHBORS.map(({ pair }) => pair)).toEqual(pairs);
});

it.each(NEIGHBORS)(
  "$pair is reported, and its nearest neighbors aren't",
  ({ product, refused, accepted }) => {
    const counts = [{}, ...accepted].map((change) => {
      const text = JSON.stringify({ ...BASES[product], ...refused, ...change }, null, 2);
      return lintFleet([[`${product}.json`, text]], { rules: [settingsConflict] }).length;
    });
    expect(counts).toEqual([1, ...accepted.map(() => 0)]);
  },
);
