import { expect, it } from "vitest";
import * as fc from "fast-check";
import { declaredPools } from "../../../extension/pools/declaredPools.ts";

it("reads a pool by its gossip address, its HTTP API or its RPC port", () => {
  const { pools, problems } = declaredPools([
    {
      name: "dc1 LAN",
      kind: "consul",
      seed: "10.1.0.4:8301",
      cidrs: ["10.1.0.0/16"],
      environment: "production",
    },
    { name: "dc1 API", kind: "consul", apiAddress: "https://10.1.0.4:8501" },
    { name: "web", kind: "serf", apiAddress: "10.1.0.9:7373" },
  ]);
  expect(problems).toEqual([]);
  expect(pools).toMatchObject([
    { id: "lan/10.1.0.4:8301", environment: "production", confirmedCidrs: ["10.1.0.0/16"] },
    { api: { kind: "consulHttp", url: "https://10.1.0.4:8501" } },
    { api: { kind: "serfRpc" }, host: "10.1.0.9", port: 7373 },
  ]);
});

it.each([
  ["no name", { kind: "serf", seed: "10.1.0.4:7946" }, /entry 1: name/],
  ["neither address", { name: "x", kind: "serf" }, /either "seed" or "apiAddress"/],
  [
    "both addresses",
    { name: "x", kind: "serf", seed: "a:1", apiAddress: "a:2" },
    /either "seed" or "apiAddress"/,
  ],
  ["a range that is none", { name: "x", kind: "serf", seed: "a:1", cidrs: ["10.1"] }, /10\.1\.0\.0\/16/],
  [
    "a host for ssh, which no setting may name",
    { name: "x", kind: "serf", seed: "a:1", via: "ssh://b" },
    /entry 1: via/,
  ],
  ["an unknown word, such as a key", { name: "x", kind: "serf", seed: "a:1", key: "abc" }, /entry 1: key/],
])("names an entry with %s, and leaves it out", (_, entry, problem) => {
  const read = declaredPools([entry]);
  expect(read.pools).toEqual([]);
  expect(read.problems).toEqual([expect.stringMatching(problem)]);
});

it.each([
  [{ kind: "consul", seed: "a" }, 8301],
  [{ kind: "consul", plane: "wan", seed: "a" }, 8302],
  [{ kind: "nomad", seed: "a" }, 4648],
  [{ kind: "ring", seed: "a" }, 7946],
  [{ kind: "serf", seed: "a" }, 7946],
  [{ kind: "consul", apiAddress: "https://a" }, 8501],
  [{ kind: "nomad", apiAddress: "http://a" }, 4646],
  [{ kind: "serf", apiAddress: "a" }, 7373],
])("gives %j its product's default port", (entry, port) => {
  expect(declaredPools([{ name: "x", ...entry }]).pools).toMatchObject([{ host: "a", port }]);
});

it("says when the list is too long to be read whole", () => {
  const entries = Array.from({ length: 101 }, (_, i) => ({ name: "x", kind: "serf", seed: `host-${i}` }));
  const { pools, problems } = declaredPools(entries);
  expect(pools).toHaveLength(100);
  expect(problems).toEqual(["lanekeeper.pools has 101 entries. Only the first 100 are read."]);
});

it("never throws, whatever a settings file contains", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const { pools, problems } = declaredPools([value]);
      expect(pools.length + problems.length).toBe(1);
      expect(() => declaredPools(value)).not.toThrow();
    }),
  );
});
