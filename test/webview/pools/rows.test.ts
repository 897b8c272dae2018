import { expect, it } from "vitest";
import { type PoolStatus } from "../../../engine/incidents/poolStatus.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { nextStepOf, summaryOf } from "../../../webview/pools/rows.ts";
import { SAMPLE_MS, samplePool } from "../samplePool.ts";
import { statusAt } from "../../engine/view/judged.ts";

const merged = samplePool(500);
const status = (view: PoolView | undefined, isFailing = false): PoolStatus =>
  statusAt({ id: "a", name: "a", address: "", environment: "unknown" }, view, isFailing, SAMPLE_MS);
const small = samplePool(3);
const well: PoolStatus = { ...status(small), tone: "well" };

it("leads from each pool to the page that helps next", () => {
  expect(nextStepOf(status(merged))).toEqual({ label: "Separate Pools", page: "separate" });
  expect(nextStepOf(status(undefined, true)).label).toBe("Show Problem");
  expect(nextStepOf(status({ ...merged, findings: [] }))).toEqual({ label: "Show Members", page: "members" });
  expect(nextStepOf(status(small)).label).toBe("Open");
});

it("says the worst in its heading", () => {
  expect(summaryOf([])).toBe("No pool is observed");
  expect(summaryOf([well, well])).toBe("2 pools, no problems seen");
  expect(summaryOf([well, status(small)]), "its leader is unread").toBe("Can't tell for 1 pool of 2");
  expect(summaryOf([well, status(undefined)])).toBe("Can't tell for 1 pool of 2");
  expect(summaryOf([status(small), status({ ...merged, findings: [] })])).toBe("1 pool of 2 is in trouble");
  expect(summaryOf([status(small), status(undefined, true)])).toBe("1 pool of 2 doesn't answer");
  expect(summaryOf([status(merged), status(small), status(undefined, true)])).toBe("1 pool of 3 is merged");
});
