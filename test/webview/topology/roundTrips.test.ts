import { expect, it } from "vitest";
import { estimatedRttSeconds } from "../../../engine/protocol/serf/coordinate.ts";
import type { Coordinate, PoolView } from "../../../engine/view/view.ts";
import { estimatedMs, roundTrips } from "../../../webview/topology/roundTrips.ts";
import { samplePool } from "../samplePool.ts";

function at(x: number, height = 0.0001, adjustment = 0): Coordinate {
  return { vec: [x, 0, 0, 0, 0, 0, 0, 0], error: 0.1, adjustment, height };
}

/** Members of dc1 lie within a millisecond, the one of dc2 is 40 ms away, and web-7 is far from all. */
function placed(): PoolView {
  const view = samplePool(12);
  const place = (id: number): Coordinate => (id === 11 ? at(0.04) : id === 9 ? at(0, 0.02) : at(id / 1e5));
  return { ...view, coordinates: new Map(Array.from({ length: 12 }, (_, id) => [id, place(id)])) };
}

it("estimates a round trip as Serf's members do", () => {
  for (const [a, b] of [
    [at(0), at(0.01)],
    [at(0, 0.001, -0.0005), at(0.002, 0.001)],
    [at(0, 0.001, -1), at(0.002, 0.001)],
  ] as const)
    expect(estimatedMs(a, b)).toBeCloseTo(1_000 * estimatedRttSeconds(a, b), 5);
});

it("tells how far datacenters are from each other, and who is far from its own", () => {
  const trips = roundTrips(placed());
  expect(trips.datacenters).toEqual(["dc1", "dc2"]);
  expect(trips.median("dc1", "dc2")).toBeCloseTo(40.2, 0);
  expect(trips.median("dc1", "dc1")).toBeLessThan(1);
  expect(trips.median("dc2", "dc2")).toBeUndefined();
  expect(trips.far[0]).toMatchObject({ name: "web-7", ms: expect.closeTo(20.1, 0) as number });
});

it("knows nothing of a pool that told no coordinates", () => {
  expect(roundTrips(samplePool(12))).toMatchObject({ known: 0, datacenters: [], far: [] });
});
