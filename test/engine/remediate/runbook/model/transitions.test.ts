/** Everything that the model does to a pool was also seen on real agents. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { TRANSITIONS } from "./world.ts";

describe("each transition of the model", () => {
  const tests = readdirSync("test/netns").map((name) => readFileSync(path.join("test/netns", name), "utf8"));
  const isReplayed = (scene: string): boolean =>
    tests.some((text) => new RegExp(`runbook scenes? [^.]*\\b${scene}\\b|it\\(.*\\(${scene}\\)`).test(text));

  it.each(Object.entries(TRANSITIONS))("%s is shown by %s with real agents", (_, scene) =>
    expect(isReplayed(scene)).toBe(true),
  );
});
