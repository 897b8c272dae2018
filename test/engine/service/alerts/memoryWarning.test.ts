import { expect, it } from "vitest";
import { MemoryWarning } from "../../../../engine/service/alerts/memoryWarning.ts";

it("warns of memory that stays full, not of garbage, and ends once it has long been free", () => {
  let severity: string | undefined;
  const warning = new MemoryWarning(
    { raise: (trouble) => (severity = trouble.severity), end: () => (severity = undefined) },
    "ops-1",
  );
  let now = 0;
  const after = (seconds: number, isShort: boolean): string | undefined => {
    for (const end = now + 1_000 * seconds; now < end; now += 1_000) warning.update(isShort, now);
    return severity;
  };

  expect([after(50, true), after(1, false), after(50, true)]).toEqual([undefined, undefined, undefined]);
  expect([after(20, true), after(500, false), after(200, false)]).toEqual(["warning", "warning", undefined]);
});
