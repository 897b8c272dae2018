import { expect, it } from "vitest";
import { inOneBuffer } from "../../../extension/dashboard/oneBuffer.ts";

it("posts more typed arrays than VS Code can count, unchanged and in one buffer", () => {
  const pools = Array.from({ length: 200 }, (_, at) => ({
    name: `dc${at}`,
    columns: [Uint8Array.of(1, 2, at), Float64Array.of(0, NaN, at).subarray(1), new Uint32Array()],
  }));
  const posted = inOneBuffer(pools) as typeof pools;
  expect(posted).toEqual(pools);
  expect(new Set(posted.flatMap(({ columns }) => columns.map(({ buffer }) => buffer))).size).toBe(1);
});
