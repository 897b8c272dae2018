import { expect, it } from "vitest";
import { setBundle, t } from "../../webview/l10n.ts";

const sentence = (): string => t`${"web-1"} says ${2} things,
  and more`;

it("speaks English where there is no translation, and takes a long sentence from several lines", () => {
  expect(sentence()).toBe("web-1 says 2 things, and more");
});

it("puts values where the translation wants them, and leaves them as they are", () => {
  setBundle({ "{0} says {1} things, and more": "{1} Dinge sagt {0}" });
  expect(sentence()).toBe("2 Dinge sagt web-1");
  expect(t`of ${"{0}"}`).toBe("of {0}");
});

it("lets no value turn the writing direction of its sentence", () => {
  expect(t`${"dc1\u202e"} is in ${"east"}`).toBe("dc1\ufffd is in east");
  expect(t`details: ${"a\nb"}`).toBe("details: a\nb");
});
