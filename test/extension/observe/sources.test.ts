/** What a typed address can mean, and which kind of pool a port suggests. */
import { expect, it } from "vitest";
import {
  guessPool,
  guessSource,
  poolName,
  readSource,
  ownRanges,
  seedChoice,
  sourceChoices,
  workspaceSeeds,
} from "../../../extension/observe/sources.ts";
import type { FleetSummary } from "../../../engine/index.ts";

it.each([
  ["10.1.0.4:8301", ["gossip", "consulHttp", "serfRpc"]],
  ["consul.example", ["gossip", "consulHttp", "serfRpc"]],
  ["10.1.0.4:8500", ["consulHttp", "gossip", "serfRpc"]],
  ["10.1.0.4:4646", ["consulHttp", "gossip", "serfRpc"]],
  ["10.1.0.4:7373", ["serfRpc", "gossip", "consulHttp"]],
  ["https://consul.example/edge", ["consulHttp"]],
])("offers for %s what it can mean, the likeliest first", (text, kinds) => {
  expect([...new Set(sourceChoices(text).map(({ kind }) => kind))]).toEqual(kinds);
});

it.each([
  ["10.1.0.4:8301", ["consul lan", undefined]],
  ["10.1.0.4:7946", ["serf lan", "serf wan", "memberlist lan", "ring lan", undefined]],
  ["10.1.0.4:9094", [undefined, undefined]],
  ["10.1.0.4", [undefined, undefined]],
])("offers with %s the pools that use its port, and a way to all others", (text, pools) => {
  const gossip = sourceChoices(text).filter(({ kind }) => kind === "gossip");
  expect(gossip.map(({ pool }) => pool && `${pool.kind} ${pool.plane}`)).toEqual(pools);
});

it("offers nothing for a text that is no address", () => {
  expect(sourceChoices(" ")).toEqual([]);
  expect(sourceChoices("no address")).toEqual([]);
});

it.each([
  ["10.1.0.4:8301", undefined],
  ["10.1.0.4:9301", undefined],
  ["10.1.0.4:7946", true],
])("asks about the seed %s first only if several kinds of pool share its port", (address, isStepByStep) => {
  const choice = seedChoice({ address, lane: "dc1", location: "agent.hcl:1" });
  expect([choice?.kind, choice?.isStepByStep]).toEqual(["gossip", isStepByStep]);
});

it("shows an IPv6 address as it can be typed", () => {
  expect(sourceChoices("[fd00::1]:8301")[0]?.location).toBe("[fd00::1]:8301");
});

it("completes ports, and takes plain http unless https is said", () => {
  expect(readSource("consulHttp", "10.1.0.4")).toMatchObject({ value: { url: "http://10.1.0.4:8500" } });
  expect(readSource("serfRpc", "10.1.0.4")).toMatchObject({ value: { port: 7373 } });
});

it("leaves the gossip port open if none was typed, because Serf and Consul have different ones", () => {
  expect(readSource("gossip", "10.1.0.4")).toMatchObject({ value: { isPortOpen: true } });
  expect(readSource("gossip", "10.1.0.4:8301")).not.toHaveProperty("value.isPortOpen");
});

it("takes an HTTP API for a Consul LAN, and RPC for Serf", () => {
  expect(guessSource({ kind: "consulHttp", host: "a", port: 443 })).toMatchObject({
    kind: "consul",
    plane: "lan",
  });
  expect(guessSource({ kind: "consulHttp", host: "a", port: 4646 })).toMatchObject({ kind: "nomad" });
  expect(guessSource({ kind: "serfRpc", host: "a", port: 1 })).toMatchObject({
    kind: "serf",
    plane: "lan",
  });
});

it.each([
  [8301, "Consul LAN"],
  [8302, "Consul WAN"],
  [4648, "Nomad servers"],
  [7946, "Serf"],
  [17_946, "Serf"],
])("takes port %i for %s", (port, label) => {
  expect(guessPool(port).label).toBe(label);
});

it("names a pool after its address before anything answered", () => {
  expect(poolName(guessPool(8301), undefined, { host: "10.1.0.1", port: 8301 })).toBe(
    "Consul at 10.1.0.1:8301",
  );
});

it("allows, without a question, only the network of an address that was typed", () => {
  expect(ownRanges("10.1.7.4")).toEqual(["10.1.7.0/24"]);
  expect(ownRanges("fd00:1::4")).toEqual(["fd00:1::/64"]);
  expect(ownRanges("consul.example")).toEqual([]);
  expect(sourceChoices("10.1.7.4:8301")[0]?.detail).toContain("within 10.1.7.0/24");
});

it("takes seeds that are addresses, each once, and leaves templates and clouds alone", () => {
  const seed = (text: string): object => ({ text, path: "dc1/agent.hcl", line: 5 });
  const texts = [
    "10.1.0.4",
    "10.1.0.4:8301",
    "[fd00::1]:8302",
    "provider=aws tag_key=x",
    "{{ GetPrivateIP }}",
  ];
  const lane = { name: "dc1", product: "consul", seeds: texts.map(seed) };
  expect(workspaceSeeds({ lanes: [lane] } as unknown as FleetSummary)).toEqual([
    { address: "10.1.0.4:8301", lane: "dc1", location: "dc1/agent.hcl:5" },
    { address: "[fd00::1]:8302", lane: "dc1", location: "dc1/agent.hcl:5" },
  ]);
  expect(workspaceSeeds(undefined)).toEqual([]);
});
