import { expect, it } from "vitest";
import { areLinked, lanAddressesOf, wanAddressesOf } from "../../../../engine/view/cluster/linkedPools.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";

const east = poolOf("lan", { east: "east-c1 east-s1:failed east-s2" });
const west = poolOf("lan", { west: "west-s1" });
const wan = poolOf("wan", { west: "west-s1", east: "east-s1 east-s2" });

it("LAN pools are one federation through the WAN pool that has their servers", () => {
  expect([areLinked(wan, east), areLinked(wan, west), areLinked(east, west)]).toEqual([true, true, false]);
});

it("a cluster with the same names but other node ids isn't part of it", () => {
  const namesake = { ...west, strings: west.strings.map((text) => text.replace("id-", "other-")) };
  expect(areLinked(wan, namesake)).toBe(false);
});

it("the WAN pool is offered at an alive server", () => {
  expect(wanAddressesOf(east)).toEqual([{ ip: "10.1.0.2", port: 8302 }]);
  expect(wanAddressesOf(wan)).toEqual([]);
  expect(wanAddressesOf(poolOf("lan", { east: "east-c1" }))).toEqual([]);
});

it.each([
  ["prod-s2", ["10.1.0.2", "10.1.0.1", "10.1.0.0"]],
  ["prod-c1", ["10.1.0.1", "10.1.0.2", "10.1.0.0"]],
])("in a merged pool, it is offered first on the side of %s, which was asked", (asked, ips) => {
  const sides = [
    { name: "stg", members: [0] },
    { name: "prod", members: [1, 2, 3] },
  ] as const;
  const merged = withFinding(poolOf("lan", { dc1: "stg-s1 prod-s1 prod-s2 prod-c1" }), "pools", /stg/, {
    sides,
  });
  expect(wanAddressesOf(askedAt(merged, asked)).map(({ ip }) => ip)).toEqual(ips);
});

it("the LAN pool of another datacenter is expected as far from its WAN port as the own one", () => {
  const at = (view: typeof wan, port: number) => ({
    ...view,
    columns: { ...view.columns, port: view.columns.port.map(() => port) },
  });
  expect([...lanAddressesOf(at(wan, 9302), at(east, 8292))]).toEqual([
    ["west", [{ ip: "10.1.0.0", port: 9292 }]],
  ]);
});
