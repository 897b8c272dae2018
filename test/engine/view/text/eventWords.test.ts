import { expect, it } from "vitest";
import { eventSentence } from "../../../../engine/view/text/eventWords.ts";

const EVENT = {
  atMs: 0,
  kind: "memberSuspected",
  member: "n3",
  by: "n1",
  incarnation: 1,
  detail: "",
} as const;

it("says who suspects a member, and who only passes it on", () => {
  expect(eventSentence({ ...EVENT, isAccusation: true })).toBe("n3: suspected (according to n1)");
  expect(eventSentence(EVENT)).toBe("n3: suspected (reported by n1)");
});
