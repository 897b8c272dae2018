/** Both tests are in one file, so that each cluster is simulated only once. */
import { describe, expect, it } from "vitest";
import { memoize } from "../../engine/base/collections.ts";
import { CAPTURED } from "./captured.ts";
import type { Case, Situation } from "./case.ts";
import { outputsOf } from "./outputs.ts";
import { placeFailures } from "./place.ts";
import { LEGEND, releasedValues } from "./released.ts";
import type { Outputs } from "./said.ts";
import { severityFailures } from "./severity.ts";
import { SIMULATED } from "./simulated.ts";
import { TWO_ADDRESSES } from "./twoAddresses.ts";

const SITUATIONS = [...CAPTURED, ...SIMULATED, TWO_ADDRESSES];

const answersIn = memoize(async ({ read }: Situation) => {
  const answers: (Omit<Case, "readings"> & { outputs: Outputs })[] = [];
  for (const { readings, ...rest } of await read())
    answers.push({ ...rest, outputs: await outputsOf(readings) });
  return answers;
});

describe("all outputs agree on what is wrong, and where", () => {
  it.each(SITUATIONS)("$name", async (situation) => {
    const answers = await answersIn(situation);
    expect(answers.length).toBeGreaterThan(0);

    const failures = answers.flatMap(({ name, outputs, truth }) =>
      [...severityFailures(outputs, truth), ...placeFailures(outputs, truth)].map(
        (failure) => `${name} | ${failure}`,
      ),
    );
    if (failures.length > 0) expect.fail(["", ...failures].join("\n"));
  });
});

it("exit codes, JSON and metrics keep their released values", async () => {
  const lines = [...LEGEND];
  for (const situation of SITUATIONS)
    for (const { name, outputs, isSettled } of await answersIn(situation))
      if (isSettled) lines.push(`${situation.name} ${name} | ${releasedValues(outputs)}`);

  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot("released.txt");
});
