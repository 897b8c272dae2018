import { expect, it } from "vitest";
import { escapeControlChars } from "../../../engine/base/controlChars.ts";

it.each(["\u001b[2J", "\u202e", "\u061c", "\ufeff", "\ud83d", "\u2028"])("%j is not let through", (text) => {
  expect(escapeControlChars(`a${text}b`)).toBe(`a\ufffd${text.slice(1)}b`);
});

it("leaves ordinary text as it is", () => {
  expect(escapeControlChars("wêb-1 · 東京 😀")).toBe("wêb-1 · 東京 😀");
});
