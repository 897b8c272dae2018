/** Each guided scenario passes and matches its transcript. `UPDATE=1` writes new transcripts; review the diff. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { SCENARIOS } from "../../../../engine/simulate/testCluster/scenarios/index.ts";
import { runScenario } from "../../../../engine/simulate/testCluster/scenarios/scenario.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import path from "node:path";

describe.each(SCENARIOS)("$id", (scenario) => {
  it("gives the same transcript each time with the same seed", () => {
    const file = path.join("test/fixtures/transcripts", `${scenario.id}.txt`);
    const { transcript } = runScenario(scenario, 7);
    if (process.env["UPDATE"] === "1") writeFileSync(file, transcript);
    expect(existsSync(file) ? readFileSync(file, "utf8") : "").toBe(transcript);
    expect(transcript.match(/^ *[\d.]+ {2}step /gm)).toHaveLength(scenario.steps);
  });

  it.each([1, 2, 3])("passes with seed %i", (seed) => {
    const { transcript, isPassed } = runScenario(scenario, seed);
    expect(isPassed, transcript).toBe(true);
  });

  it("names rules that exist", () => {
    const ids = RULES.map(({ id }) => id);
    for (const rule of scenario.rules) expect(ids).toContain(rule);
  });
});
