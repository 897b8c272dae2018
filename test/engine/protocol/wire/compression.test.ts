import { expect, it } from "vitest";
import { compress, decompress, snappyDecompress } from "../../../../engine/protocol/wire/compression.ts";

const TEXT = "one pool, two pools, one pool, two pools, no pool";
/** What the reference implementation makes of it. */
const PACKED = Buffer.from("31306f6e6520706f6f6c2c2074776f050a08732c20521500186e6f20706f6f6c", "hex");

it("unpacks what Grafana's memberlist packs with snappy", () => {
  const wrapped = compress(PACKED);
  // The wrapper of a message with this block, and 1 in place of the algorithm.
  const algorithm = Buffer.from(wrapped).indexOf("Algo") + 4;
  const header = Buffer.from([...wrapped.subarray(0, algorithm), 1]);
  const buffer = Buffer.concat([
    Buffer.from([0xa3]),
    Buffer.from("Buf"),
    Buffer.from([0xda, 0, PACKED.length]),
  ]);
  const unpacked = decompress(Buffer.concat([header, buffer, PACKED]), 100);
  expect(unpacked.ok && Buffer.from(unpacked.value).toString()).toBe(TEXT);
});

it("refuses a block that is cut, lies about its size or would take too much memory", () => {
  for (let length = 0; length < PACKED.length; length += 1)
    expect(snappyDecompress(PACKED.subarray(0, length), 100).ok).toBe(false);
  expect(snappyDecompress(PACKED, 48)).toMatchObject({ ok: false, error: { kind: "tooLarge" } });
});
