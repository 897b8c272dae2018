import { expect, it } from "vitest";
import { coveringRanges, missingRanges } from "../../../../engine/observe/client/admission.ts";

it("covers addresses by ranges that a person can judge, and says which were not confirmed", () => {
  const ips = ["10.1.0.4", "10.1.0.9", "10.2.0.4", "fd00:1::4", ""];
  expect(coveringRanges(ips)).toEqual(["10.1.0.0/24", "10.2.0.0/24", "fd00:1::/64"]);
  expect(missingRanges(ips, ["10.1.0.0/16", "fd00::/16"])).toEqual(["10.2.0.0/24"]);
  expect(missingRanges(ips, ["10.0.0.0/8", "::/0"])).toEqual([]);
});
