import { describe, expect, it } from "vitest";
import { PROTECTIONS } from "../support/agents/secured.ts";
import { ACTS } from "./acts.ts";
import { findCaptures, readCapture } from "./capture.ts";
import { datacentersOf } from "./places.ts";
import { drawScene, FIRST_SEED_OF_ALL_ACTS, FIRST_SEED_OF_PATHS, isOrdinary } from "./scene.ts";

const pathScenes = Array.from({ length: 20 }, (_, index) => drawScene(FIRST_SEED_OF_PATHS + index));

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

  it("use every act, together with those about paths", () => {
    const kinds = [...scenes, ...pathScenes].flatMap(({ acts }) => acts.map(({ kind }) => kind));
    expect(new Set(kinds)).toEqual(new Set([...Object.keys(ACTS), "sleepObserver"]));
  });
});

describe("20 scenes about paths", () => {
  it.each(["blockRpcFrom", "blockRpcAtLeader", "blockRpcBetween"])(
    "end with %s in both ways, and ask both roles",
    (kind) => {
      const scenes = pathScenes.filter(({ acts }) => acts.at(-1)?.kind === kind);
      expect(new Set(scenes.map(({ acts }) => acts[0]?.how))).toEqual(new Set(["drop", "reject"]));
      expect(new Set(scenes.map(({ agents }) => agents[0]?.isServer))).toEqual(new Set([true, false]));
    },
  );

  it("cut four links, each among three datacenters", () => {
    const cuts = pathScenes.filter(({ acts }) => acts.at(-1)?.kind === "cutLink");
    expect(cuts.map((scene) => datacentersOf(scene).length)).toEqual([3, 3, 3, 3]);
  });

  it("include four of ordinary operations", () => {
    expect(pathScenes.filter(isOrdinary)).toHaveLength(4);
  });
});

it("the seed of a capture still draws its acts", () => {
  for (const { scene } of findCaptures("test/fixtures/scenes").map(readCapture))
    expect.soft(drawScene(scene.seed).acts, `seed ${scene.seed}`).toEqual(scene.acts);
});
