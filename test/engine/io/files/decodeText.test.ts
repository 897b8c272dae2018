import { describe, expect, it } from "vitest";
import { decodeText } from "../../../../engine/io/files/decodeText.ts";

const TEXT = 'Node  Address\nküche-1  10.0.0.1:8301  alive  note="x"\n';
const little = Buffer.from(TEXT, "utf16le");
const big = Buffer.from(little).swap16();

describe("a text is read as it was written", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
    ["UTF-16", little],
    ["UTF-16 with a mark", Buffer.concat([Buffer.from([0xff, 0xfe]), little])],
    ["UTF-16, the larger byte first", big],
    ["UTF-16, the larger byte first, with a mark", Buffer.concat([Buffer.from([0xfe, 0xff]), big])],
    ["Windows-1252", Buffer.from(TEXT, "latin1")],
  ])("%s", (_, bytes) => {
    expect(decodeText(bytes)).toBe(TEXT);
  });

  it("with the quotes and dashes of Windows-1252", () => {
    expect(decodeText(Buffer.from([0x93, 0x61, 0x94, 0x20, 0x96]))).toBe("\u201ca\u201d \u2013");
  });

  it("UTF-8 with a damaged byte stays UTF-8", () => {
    expect(decodeText(Buffer.concat([Buffer.from("küche "), Buffer.from([0xff])]))).toBe("küche \ufffd");
  });
});
