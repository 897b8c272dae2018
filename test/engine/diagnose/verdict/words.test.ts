import { expect, it } from "vitest";
import { subnetOf } from "../../../../engine/diagnose/verdict/words.ts";

it.each([
  ["10.1.2.3", "10.1.2.0/24"],
  ["fd00::1:a:b:c:d", "fd00:0:0:1::/64"],
  ["fd00::2:a:b:c:d", "fd00:0:0:2::/64"],
  ["fd00::5", "fd00::/64"],
  ["", ""],
  ["a:b", "a:b"],
])("%s lies in %s", (ip, subnet) => {
  expect(subnetOf(ip)).toBe(subnet);
});
