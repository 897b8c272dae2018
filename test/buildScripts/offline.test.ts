import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { expect, it } from "vitest";

const hasNamespaces = spawnSync("unshare", ["--net", "--map-current-user", "true"]).status === 0;

it.skipIf(!hasNamespaces)("a test has only loopback, and no route", () => {
  expect(Object.keys(networkInterfaces())).toEqual(["lo"]);
  expect(readFileSync("/proc/self/net/route", "utf8").trim().split("\n")).toHaveLength(1);
});
