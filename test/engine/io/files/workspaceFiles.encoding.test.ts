import { expect, it } from "vitest";
import { encodeLike, decodeConfig } from "../../../../engine/io/files/workspaceFiles.ts";

const TEXT = '# Büro in Köln – "nur intern"\nretry_join = ["10.1.0.3"]\n';
const wide = Buffer.from(TEXT, "utf16le");
const oldEditor = Buffer.from(TEXT.replace("–", "\x96"), "latin1");

it.each([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16 with a mark", Buffer.concat([Buffer.from([0xff, 0xfe]), wide])],
  ["UTF-16, the larger byte first", Buffer.from(wide).swap16()],
  ["Windows-1252", oldEditor],
])("reads a config in %s, and writes a fix in the same encoding", (_, bytes) => {
  const text = decodeConfig(bytes) ?? "";
  expect(text.replace("\ufeff", "")).toBe(TEXT);
  const fixed = encodeLike(text.replace("10.1.0.3", "10.1.0.4"), bytes);
  expect(fixed && decodeConfig(fixed)).toBe(text.replace("10.1.0.3", "10.1.0.4"));
});

it("writes no character that the file's encoding lacks", () => {
  expect(encodeLike(`${TEXT}# 日本\n`, oldEditor)).toBeUndefined();
});

it("takes no program for a text", () => {
  expect(
    decodeConfig(Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0, 0, 0, 3, 0, 62, 0])),
  ).toBeUndefined();
});
