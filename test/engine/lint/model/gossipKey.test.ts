import { expect, it } from "vitest";
import { keyFingerprint } from "../../../../engine/base/secret.ts";
import { readGossipKey, type GossipKey } from "../../../../engine/lint/model/gossipKey.ts";
import type { Location } from "../../../../engine/lint/model/source.ts";

const at: Location = { path: "a.hcl", span: { start: 0, end: 0 } };
const read = (value: string): GossipKey | undefined =>
  readGossipKey({ known: true, value, at, entry: at, written: "encrypt" });

it.each([
  ["AAAAAAAAAAAAAAAAAAAAAA==", undefined],
  ["LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU=", undefined],
  ["AAAAAAAAAAAAAA==", "has 10 bytes instead of 16, 24, or 32. Create a new one"],
  ["not base64!", "has characters that standard base64 does not have"],
])("%s: %s", (text, problem) => {
  expect(read(text)).toMatchObject({ kind: "literal", problem });
});

it("prints the fingerprint that a pool with the same key has", () => {
  const bytes = new Uint8Array(32).map((_, index) => index * 3);
  const key = read(Buffer.from(bytes).toString("base64"));
  expect(key?.kind === "literal" ? key.fingerprint : "").toBe(keyFingerprint(bytes));
});

it("holds neither the key's text nor its bytes", () => {
  const text = "LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU=";
  expect(JSON.stringify(read(text))).not.toContain(text.slice(0, 8));
});

it.each(["REDACTED", "REPLACE_WITH_KEY", "changeme", "<key>"])("%s waits to be filled in", (text) => {
  expect(read(text)).toMatchObject({ isPlaceholderWord: true });
});

it("an empty key is none, and a placeholder is unknown", () => {
  expect(read("")).toBeUndefined();
  const unknown = { known: false, text: "${key}", at, entry: at, written: "encrypt" } as const;
  expect(readGossipKey(unknown)).toMatchObject({ kind: "unknown" });
});
