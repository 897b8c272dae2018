/** These tests are in one file, so that each cluster is simulated only once. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { memoize } from "../../engine/base/collections.ts";
import { alarmFailures } from "./alarms.ts";
import { CAPTURED } from "./captured.ts";
import type { Case, Situation } from "./case.ts";
import { allClear, outageIn } from "./madeUp.ts";
import { outputsOf } from "./outputs.ts";
import { pictureFailures } from "./picture.ts";
import { placeFailures } from "./place.ts";
import { LEGEND, verdictValues } from "./verdicts.ts";
import type { Outputs } from "./said.ts";
import { severityFailures } from "./severity.ts";
import { SIMULATED } from "./simulated.ts";
import { TWO_ADDRESSES } from "./twoAddresses.ts";
import * as judge from "../../engine/judge/makeReport.ts";

const SITUATIONS = [...CAPTURED, ...SIMULATED, TWO_ADDRESSES];

const answersIn = memoize(async ({ read }: Situation) => {
  const answers: (Case & { outputs: Outputs })[] = [];
  for (const each of await read()) answers.push({ ...each, outputs: await outputsOf(each.readings) });
  return answers;
});

describe("all outputs agree on what is wrong, and where", () => {
  it.each(SITUATIONS)("$name", async (situation) => {
    const answers = await answersIn(situation);
    expect(answers.length).toBeGreaterThan(0);

    const failures = answers.flatMap(({ name, outputs, truth }) =>
      [
        ...severityFailures(outputs, truth),
        ...placeFailures(outputs, truth),
        ...pictureFailures(outputs, truth),
        ...alarmFailures(outputs),
      ].map((failure) => `${name} | ${failure}`),
    );
    if (failures.length > 0) expect.fail(["", ...failures].join("\n"));
  });
});

describe("all outputs follow a report that contradicts the readings", () => {
  it.each(SIMULATED)("$name", async (situation) => {
    const settled = (await answersIn(situation)).filter(({ isSettled }) => isSettled);
    const { readings, truth } = settled[0] ?? expect.fail("no settled case");
    const all = [...truth.bystanders, ...truth.victims];
    const [blamed = "", ...others] = all;

    const makeReport = vi.spyOn(judge, "makeReport");
    onTestFinished(() => makeReport.mockRestore());
    for (const [report, told] of [
      [allClear(all), { victims: [], bystanders: all, shows: "nothing wrong" }],
      [outageIn(blamed, all), { victims: [blamed], bystanders: others, shows: "outage" }],
    ] as const) {
      makeReport.mockReturnValue(report);
      const outputs = await outputsOf(readings);
      expect([
        ...severityFailures(outputs, told),
        ...placeFailures(outputs, told),
        ...pictureFailures(outputs, told),
        ...alarmFailures(outputs),
      ]).toEqual([]);
    }
  });
});

it("exit codes, JSON and metrics keep their values", async () => {
  const lines = [...LEGEND];
  for (const situation of SITUATIONS)
    for (const { name, outputs, isSettled } of await answersIn(situation))
      if (isSettled) lines.push(`${situation.name} ${name} | ${verdictValues(outputs)}`);

  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot("verdicts.txt");
});
