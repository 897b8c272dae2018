import fc from "fast-check";
import { expect, it } from "vitest";
import { parseJournal } from "../../../../engine/io/files/runbookFolder.ts";

it("any text is a journal or refused with a reason", () => {
  const text = fc.oneof(fc.string({ unit: "binary" }), fc.json({ maxDepth: 4 }));
  const almost = fc.record({ version: fc.constant(1), case: fc.object(), said: fc.array(fc.object()) });
  fc.assert(
    fc.property(
      fc.oneof(
        text,
        almost.map((value) => JSON.stringify(value)),
      ),
      (given) => {
        const read = parseJournal(given);
        expect(read.ok).toBe(false);
        if (!read.ok) expect(read.error).not.toBe("");
      },
    ),
    { numRuns: 1_000, seed: 9 },
  );
});
