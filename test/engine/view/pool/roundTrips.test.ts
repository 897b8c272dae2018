import { expect, it } from "vitest";
import { addSample, SAMPLES_MAX, type RoundTripSample } from "../../../../engine/view/pool/roundTrips.ts";
import { samplePool } from "../../../webview/samplePool.ts";

it("keeps a sample every five seconds for a quarter of an hour, and starts over if the clock goes back", () => {
  const view = samplePool(5);
  let samples: readonly RoundTripSample[] = [];
  for (let atMs = 0; atMs <= 2_000_000; atMs += 1_000)
    samples = addSample(samples, { ...view, atMs, answeredPings: atMs });

  expect(samples).toHaveLength(SAMPLES_MAX);
  expect([samples[0]?.atMs, samples.at(-1)?.atMs]).toEqual([1_100_000, 2_000_000]);
  expect(addSample(samples, { ...view, atMs: 3_000_000 })).toBe(samples);
  expect(addSample(samples, { ...view, atMs: 5, answeredPings: 1 })).toHaveLength(1);
});
