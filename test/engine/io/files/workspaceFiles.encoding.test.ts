import * as fc from "fast-check";
import { expect, it } from "vitest";
import { encodeLike, decodeConfig } from "../../../../engine/io/files/workspaceFiles.ts";

const TEXT = '# Büro in Köln – "nur intern"\nretry_join = ["10.1.0.3"]\n';
const wide = Buffer.from(TEXT, "utf16le");
const oldEditor = Buffer.from(TEXT.replace("–", "\x96"), "latin1");

it.each([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16 with a mark", Buffer.concat([Buffer.from([0xff, 0xfe]), wide])],
  ["UTF-16, the larger byte first", Buffer.concat([Buffer.from([0xfe, 0xff]), Buffer.from(wide).swap16()])],
])("reads a config in %s, and writes a fix in the same encoding", (_, bytes) => {
  const text = decodeConfig(bytes) ?? "";
  expect(text.replace("\ufeff", "")).toBe(TEXT);
  const fixed = encodeLike(text.replace("10.1.0.3", "10.1.0.4"), bytes);
  expect(fixed && decodeConfig(fixed)).toBe(text.replace("10.1.0.3", "10.1.0.4"));
});

it.each([
  ["Windows-1252", oldEditor],
  [
    "UTF-16 that ends in half a character",
    Buffer.concat([Buffer.from([0xff, 0xfe]), wide, Buffer.from("x")]),
  ],
])("reads a config in %s, but writes no fix that would lose its bytes", (_, bytes) => {
  const text = decodeConfig(bytes) ?? "";
  expect(text).toContain('retry_join = ["10.1.0.3"]');
  expect(encodeLike(text, bytes)).toBeUndefined();
});

it("writes back all bytes of any file, or none", async () => {
  const marks = fc.constantFrom([], [0xef, 0xbb, 0xbf], [0xff, 0xfe], [0xfe, 0xff]);
  await fc.assert(
    fc.property(marks, fc.uint8Array({ maxLength: 8 }), (mark, rest) => {
      const bytes = Buffer.from([...mark, ...rest]);
      expect(encodeLike(decodeConfig(bytes) ?? "", bytes) ?? bytes).toEqual(bytes);
    }),
  );
});

it("takes no program for a text", () => {
  expect(
    decodeConfig(Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0, 0, 0, 3, 0, 62, 0])),
  ).toBeUndefined();
});
