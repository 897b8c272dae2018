import { expect, it } from "vitest";
import { groupNames, nameSides } from "../../../../engine/view/text/groupNames.ts";

const namesOf = (text: string) => groupNames(text.split(" | ").map((group) => group.split(" ")))?.join(" | ");

it.each([
  ["prod-s1 prod-web1 | stage-s1 stage-web1", "prod-* | stage-*"],
  ["consul-eu-1 consul-eu-2 | consul-us-1 | consul-ap-1", "consul-eu-* | consul-us-* | consul-ap-*"],
  ["blue1 blue2 | green1 green2", "blue* | green*"],
  ["env1-web env1-db | env2-web env2-db", "env1-* | env2-*"],
  ["web1.prod.example db1.prod.example | web1.qa.example db1.qa.example", "*prod* | *qa*"],
  ["consul-1 consul-2 | staging-consul-1", "consul-* | staging-*"],
])("names %s by the words that tell them apart", (groups, names) => {
  expect(namesOf(groups)).toBe(names);
});

it.each([
  "web-1 web-2 | web-3 web-4",
  "ip-10-4-0-1 ip-10-4-0-2 | ip-10-5-0-1 ip-10-5-0-2",
  "prod-1 stage-2 | stage-1",
  "prod-1 prod-2 | web-1 db-1",
  "01JB8ZQ4M5X7T2W9K3R6D0FNVC | 01JB8ZQ4M5X7T2W9K3R6D0FNVD",
  "prod-1 prod-2",
])("has no names for %s", (groups) => {
  expect(namesOf(groups)).toBeUndefined();
});

it.each([
  ["10.1.0.0/24 prod-s1 prod-c1 | 10.2.0.0/24 stage-s1 stage-c1", "prod | stage"],
  ["prod-* prod-s1 prod-c1 | fd00::/64 laptop", "prod | laptop"],
  ["10.1.0.0/24 srv-1 web-1 | 10.9.0.7 laptop", "10.1.0.0/24 | laptop"],
  ["dc1 prod-s1 prod-c1 | dc2 stage-s1", "dc1 | dc2"],
  ["b-* b-1 b-2 | a-* a-1 a-2", "b-* | a-*"],
  ["10.1.0.1 consul | 10.2.0.1 consul", "10.1.0.1 | 10.2.0.1"],
  [
    "10.1.0.1,10.1.0.4 node-10 node-4 | node-2,node-3 node-2 node-3",
    "side A (node-4 and 1 more) | side B (node-2 and 1 more)",
  ],
  ["10.1.0.0/24 node-1 node-4 | 10.2.0.1,10.2.0.2 node-2.fra node-3.fra", "10.1.0.0/24 | fra"],
  [
    "10.1.0.1,10.1.0.4 a-very-long-name-of-host-1 a-very-long-name-of-host-4 | 10.1.0.2 a-very-long-name-of-host-2",
    "side A | a-very-long-name-of-host-2",
  ],
  ["dc1,dc2 node-1 node-4 | dc3 node-2 node-3", "dc1,dc2 | dc3"],
])("calls the sides with the selectors and members %s: %s", (text, names) => {
  const sides = text.split(" | ").map((side) => side.split(" "));
  expect(nameSides(sides.map(([selector = "", ...members]) => ({ selector, members }))).join(" | ")).toBe(
    names,
  );
});
