import { expect, it } from "vitest";
import { findMembers, FOUND_MAX } from "../../../extension/pools/memberSearch.ts";
import { samplePool } from "../../webview/samplePool.ts";

it("finds members over all pools in the filter language, as many as a list may hold", () => {
  const views = [samplePool(10_000), samplePool(5)];
  expect(findMembers(views, [], "")).toHaveLength(FOUND_MAX);
  const foreign = findMembers(views, [], "dc:dc2");
  expect(foreign.length).toBeGreaterThan(0);
  expect(foreign.every(({ state }) => state !== "reaped")).toBe(true);
  expect(findMembers(views, [], "no-such-member")).toEqual([]);
});
