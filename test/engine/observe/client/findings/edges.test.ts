import { expect, it } from "vitest";
import { summarizeCensus } from "../../../../../engine/diagnose/examine/censusSummary.ts";
import { toPool } from "../../../../../engine/diagnose/model/pools.ts";
import { withMemberIds } from "../../../../../engine/observe/client/findings/edges.ts";
import { list, server } from "../../../diagnose/answer/lists.ts";

it("gives each group of the census the rows of its members", () => {
  const names = ["prod-1", "stage-1", "prod-2", "stage-2", "prod-3", "stage-3"];
  const pool = toPool(list(names.map((name, id) => ({ ...server(name, `10.1.0.${id + 1}`, "dc1"), id }))));
  expect(withMemberIds(summarizeCensus(pool, []), pool).groups).toMatchObject([
    { selector: "prod-*", ids: [0, 2, 4] },
    { selector: "stage-*", ids: [1, 3, 5] },
  ]);
});
