import { describe, expect, it } from "vitest";
import {
  AGENT_KINDS,
  agentProductOf,
  CONSUL,
  membersCommandOf,
  NOMAD,
  productOfPort,
  productOfRole,
  RAFT_KINDS,
  raftProductOf,
  SERF,
} from "../../../engine/base/products.ts";
import { consulLan, nomadServer, serfAgent } from "../../../engine/protocol/serf/config.ts";

describe("the table of products", () => {
  it.each(AGENT_KINDS)("gives %s only commands of its own program", (kind) => {
    const foreign = Object.values<string>({ ...agentProductOf(kind).commands }).filter(
      (command) => !command.startsWith(`${kind} `),
    );
    expect(foreign).toEqual([]);
  });

  it.each(RAFT_KINDS)("names the ports of the API and Raft of %s among its services", (kind) => {
    const { api, raft, services } = raftProductOf(kind);
    expect(services[api.ports.http]).toBe("HTTP");
    expect(services[raft.port]).toMatch(/RPC$/);
  });

  it("says that failed members are kept as long as the simulated agents keep them", () => {
    const simulated = [consulLan(), nomadServer(), serfAgent()];
    expect([CONSUL, NOMAD, SERF].map(({ keptHours }) => keptHours * 3_600_000)).toEqual(
      simulated.map(({ reconnectTimeoutMs }) => reconnectTimeoutMs),
    );
  });

  it.each([
    ["consul", "lan", "consul members"],
    ["consul", "wan", "consul members -wan"],
    ["nomad", "wan", "nomad server members"],
    ["serf", "wan", "serf members"],
  ] as const)("lists the members of %s's %s pool with `%s`", (kind, plane, command) => {
    expect(membersCommandOf(kind, plane)).toBe(command);
  });

  it("knows a product by its gossip ports, and by no other port", () => {
    expect([8301, 8302, 4648, 7946].map(productOfPort)).toEqual(["consul", "consul", "nomad", "serf"]);
    expect([8300, 8500, 0].map(productOfPort)).toEqual([undefined, undefined, undefined]);
  });

  it("knows a product by its role tags, and takes no missing tag for Nomad's missing client role", () => {
    expect(["consul", "node", "nomad"].map(productOfRole)).toEqual(["consul", "consul", "nomad"]);
    expect(["web", "", undefined].map(productOfRole)).toEqual([undefined, undefined, undefined]);
  });
});
