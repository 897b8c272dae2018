import { expect, it } from "vitest";
import { Secret, keyFingerprint } from "../../../engine/base/secret.ts";

it("shows no key byte, however it is converted to text", () => {
  const secret = new Secret(Uint8Array.of(1, 2, 3));
  expect([String(secret), JSON.stringify({ secret }), secret.toString()]).toEqual([
    "•••",
    '{"secret":"•••"}',
    "•••",
  ]);
  expect(secret.reveal()).toEqual(Uint8Array.of(1, 2, 3));
});

it("tells keys apart by a fingerprint that holds nothing of the key", () => {
  const a = new Uint8Array(32).fill(1);
  const b = new Uint8Array(32).fill(2);
  expect(keyFingerprint(a)).toMatch(/^[0-9a-f]{2}(:[0-9a-f]{2}){3}$/);
  expect(keyFingerprint(a)).not.toBe(keyFingerprint(b));
  expect(keyFingerprint(a)).not.toContain("01:01");
});
