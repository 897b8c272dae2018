/** Everything that the model does to a pool was also seen on real agents. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { TRANSITIONS } from "./world.ts";

describe("each transition of the model", () => {
  const tests = readdirSync("test/netns").map((name) => readFileSync(path.join("test/netns", name), "utf8"));
  const isReplayed = (scenario: string): boolean =>
    tests.some((text) =>
      new RegExp(`runbook scenarios? [^.]*\\b${scenario}\\b|it\\(.*\\(${scenario}\\)`).test(text),
    );

  it.each(Object.entries(TRANSITIONS))("%s is shown by %s with real agents", (_, scenario) =>
    expect(isReplayed(scenario)).toBe(true),
  );
});
