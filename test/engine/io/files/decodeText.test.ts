import { describe, expect, it } from "vitest";
import { decodeText } from "../../../../engine/io/files/decodeText.ts";

const TEXT = 'Node  Address\nküche-1  10.0.0.1:8301  alive  note="x"\n';
const little = Buffer.from(TEXT, "utf16le");
const big = Buffer.from(little).swap16();

describe("a text is read as it was written", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
    ["UTF-16 with a mark", Buffer.concat([Buffer.from([0xff, 0xfe]), little])],
    ["UTF-16, the larger byte first, with a mark", Buffer.concat([Buffer.from([0xfe, 0xff]), big])],
  ])("%s", (_, bytes) => {
    expect(decodeText(bytes)).toBe(TEXT);
  });

  it("UTF-8 whose only special character is U+FFFD", () => {
    expect(decodeText(Buffer.from("web-\ufffd"))).toBe("web-\ufffd");
  });
});

it("guesses no other encoding for bytes that aren't UTF-8", () => {
  expect(decodeText(Buffer.from("küche", "latin1"))).toBe("k\ufffdche");
  expect(decodeText(Buffer.concat([Buffer.from("küche "), Buffer.from([0xff])]))).toBe("küche \ufffd");
});
