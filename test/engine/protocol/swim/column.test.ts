import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SharedColumn } from "../../../../engine/protocol/swim/column.ts";

/** Which of the columns, which index, and the new value; without a value, the column is copied. */
const steps = fc.array(
  fc.tuple(
    fc.nat(),
    fc.integer({ min: 0, max: 400 }),
    fc.oneof(fc.integer({ min: 0, max: 300 }), fc.integer({ min: 0, max: 2 ** 40 }), fc.constant(undefined)),
  ),
  { maxLength: 300, size: "max" },
);

it("returns the value that was set last, and copies never see each other's changes", async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const first = { column: new SharedColumn(), known: new Array<number>(402).fill(0) };
      const columns = [first];
      for (const [which, index, value] of all) {
        const { column, known } = columns[which % columns.length] ?? first;
        if (value !== undefined) column.set(index, (known[index] = value));
        else if (columns.length < 4) columns.push({ column: column.copy(), known: [...known] });
      }
      for (const { column, known } of columns) {
        expect(known.findIndex((value, index) => column.get(index) !== value)).toBe(-1);
        expect(known.slice(column.end).filter((value) => value !== 0)).toEqual([]);
        expect(column.isSame(first.column)).toBe(known.join() === first.known.join());
      }
    }),
  );
});

it("finds a copy the same as its original once both had the same changes, in any order", () => {
  const column = new SharedColumn();
  column.set(99, 1);
  const copy = column.copy();
  for (const index of [3, 120]) column.set(index, 2);
  copy.set(120, 2);
  expect(copy.isSame(column)).toBe(false);
  copy.set(3, 2);
  expect(copy.isSame(column)).toBe(true);
});
