import { expect, it } from "vitest";
import { federatedWith, wanAddressesOf } from "../../../engine/view/federation.ts";
import { poolOf } from "../../webview/overview/scenes.ts";

const east = poolOf("lan", { east: "east-c1 east-s1:failed east-s2" });
const west = poolOf("lan", { west: "west-s1" });
const wan = poolOf("wan", { west: "west-s1", east: "east-s1 east-s2" });

it("LAN pools are one federation through the WAN pool that has their servers", () => {
  expect(federatedWith(east, [west, wan])).toEqual([west, wan]);
  expect(federatedWith(wan, [east, west])).toEqual([east, west]);
  expect(federatedWith(east, [west])).toEqual([]);
});

it("a cluster with the same names but other node ids isn't part of it", () => {
  const namesake = { ...west, strings: west.strings.map((text) => text.replace("id-", "other-")) };
  expect(federatedWith(wan, [namesake])).toEqual([]);
});

it("the WAN pool is offered at an alive server", () => {
  expect(wanAddressesOf(east)).toEqual([{ ip: "10.1.0.2", port: 8302 }]);
  expect(wanAddressesOf(wan)).toEqual([]);
  expect(wanAddressesOf(poolOf("lan", { east: "east-c1" }))).toEqual([]);
});
