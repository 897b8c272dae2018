import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { ListIndex } from "../../../../engine/lint/model/listIndex.ts";

const lettersOf = (word: string): string[] => word.split("");
const firstLetter = (word: string): string[] => [word.charAt(0)];
const isLong = (word: string): boolean => word.length > 2;

it("answers as a search of the whole list would, whichever lists were asked before", async () => {
  const word = fc.string({ unit: fc.constantFrom("a", "b", "c", "d"), minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(fc.uniqueArray(word)), (lists) => {
      const indexes: ListIndex<string>[] = [];
      for (const list of lists) indexes.push(new ListIndex(list, indexes.at(-1)));
      for (const index of [...indexes, ...indexes.toReversed()]) {
        const { items } = index;
        const firsts = [...new Set(items.flatMap(firstLetter))];
        expect(index.filter(isLong)).toEqual(items.filter(isLong));
        expect(index.withKey(lettersOf, "a")).toEqual(items.filter((item) => item.includes("a")));
        expect(index.count(firstLetter)).toBe(firsts.length);
        expect(index.groups(firstLetter)).toEqual(
          firsts.map((first) => items.filter((item) => item.startsWith(first))),
        );
        expect(index.sharing(firstLetter)).toEqual(
          items.filter((item) => items.some((other) => other !== item && other[0] === item[0])),
        );
      }
    }),
    { seed: 34 },
  );
});

it("looks only at the item that changed, and keeps the other groups", () => {
  const marksOf = vi.fn(firstLetter);
  const before = new ListIndex(["ant", "bee", "bat", "cat"]);
  const kept = before.withKey(marksOf, "a");
  marksOf.mockClear();
  const index = new ListIndex(["ant", "bee", "cow", "cat"], before);
  expect(index.withKey(marksOf, "c")).toEqual(["cow", "cat"]);
  expect(index.withKey(marksOf, "a")).toBe(kept);
  expect(marksOf.mock.calls.flat()).toEqual(["bat", "cow"]);
});
