import { assert, expect, it } from "vitest";
import { StatusFeed } from "../../../webview/feeds/statusFeed.ts";
import { factsOf } from "../../extension/samplePool.ts";
import { poolOf } from "../overview/scenes.ts";

const { status } = factsOf([poolOf("lan", { a: "a-s1 a-c1:failed" })]);
assert(status);

it("sends the statuses whole, then only the fields that change, and nothing if none does", () => {
  const feed = new StatusFeed();
  expect(feed.next([status, status])).toEqual({ kind: "pools", pools: [status, status] });
  expect(feed.next([structuredClone(status), status])).toBeUndefined();
  expect(feed.next([status, { ...status, alive: 7 }])).toEqual({
    kind: "poolChanges",
    changes: [{}, { alive: 7 }],
  });
});

it("sends them whole again if a pool comes or goes, or a field loses its value", () => {
  const feed = new StatusFeed();
  const lists = [[], [{ ...status, partOf: "b" }], [status], []];
  expect(lists.map((pools) => feed.next(pools))).toEqual(lists.map((pools) => ({ kind: "pools", pools })));
});
