/** Network coordinates for a made-up pool: datacenters some way apart, members around their middle. */
import { SeededRandom } from "../../engine/base/random.ts";
import type { Coordinate, PoolView } from "../../engine/view/pool/poolView.ts";

/** Where the datacenters of `samplePool` are, seconds, by their index in its strings. */
const MIDDLES: Readonly<Record<number, readonly number[]>> = {
  1: [0.004, -0.002, 0.001, 0, 0.003, 0, 0, 0.002],
  2: [0.031, 0.017, -0.009, 0.004, 0, 0, 0.012, 0],
};

export function withPlaces(view: PoolView): PoolView {
  const random = new SeededRandom(3);
  const placeOf = (id: number): Coordinate => {
    const middle = MIDDLES[view.columns.datacenter[id] ?? 0] ?? [0, 0, 0, 0, 0, 0, 0, 0];
    const spread = id % 90 === 7 ? 0.02 : 0.003;
    return {
      vec: middle.map((value) => value + spread * (random.float() - 0.5)),
      error: 0.05 + 0.1 * random.float(),
      adjustment: 0,
      height: 0.0002 + 0.0006 * random.float(),
    };
  };
  return {
    ...view,
    coordinates: new Map(Array.from({ length: view.count }, (_, id) => [id, placeOf(id)])),
  };
}
