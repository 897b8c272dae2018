import { describe, expect, it } from "vitest";
import { PROTECTIONS } from "../support/agents/secured.ts";
import { ACTS } from "./acts.ts";
import { findCaptures, readCapture } from "./capture.ts";
import { drawScene, FIRST_SEED_OF_ALL_ACTS } from "./scene.ts";

describe("the scenes of 500 seeds", () => {
  const scenes = Array.from({ length: 500 }, (_, index) => drawScene(FIRST_SEED_OF_ALL_ACTS + index));

  it("have at most twelve agents and three acts", () => {
    expect(scenes.filter(({ agents, acts }) => agents.length > 12 || acts.length > 3)).toEqual([]);
  });

  it.each(["consul", "nomad"])("secure about two thirds of the clusters of %s", (name) => {
    const all = scenes.filter(({ product }) => product === name);
    const secured = all.filter(({ settings }) => PROTECTIONS.every((each) => settings.includes(each)));
    expect(secured.length / all.length).toBeCloseTo(2 / 3, 1);
  });

  it("use every act", () => {
    const kinds = scenes.flatMap(({ acts }) => acts.map(({ kind }) => kind));
    expect(new Set(kinds)).toEqual(new Set([...Object.keys(ACTS), "sleepObserver"]));
  });
});

it("the seed of a capture still draws its acts", () => {
  for (const { scene } of findCaptures("test/fixtures/scenes").map(readCapture))
    expect.soft(drawScene(scene.seed).acts, `seed ${scene.seed}`).toEqual(scene.acts);
});
