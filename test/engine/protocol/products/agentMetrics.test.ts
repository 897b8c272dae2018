import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readAgentMetrics } from "../../../../engine/protocol/products/agentMetrics.ts";

/** As Consul 1.8.7 writes it, shortened. */
const BODY = {
  Timestamp: "2026-11-29 12:44:50 +0000 UTC",
  Gauges: [
    { Name: "consul.m1.memberlist.health.score", Value: 2, Labels: {} },
    { Name: "consul.m1.runtime.num_goroutines", Value: 80, Labels: {} },
  ],
  Points: [],
  Counters: [{ Name: "consul.memberlist.msg.suspect", Count: 3, Sum: 3, Max: 1, Mean: 1, Labels: {} }],
  Samples: [{ Name: "consul.memberlist.gossip", Count: 70, Sum: 0.7, Max: 0.056, Mean: 0.011, Labels: {} }],
};

it("takes what the gossip libraries count, by their own names, and nothing else", () => {
  expect(readAgentMetrics(JSON.stringify(BODY), "lan")).toEqual({
    ok: true,
    value: {
      since: "2026-11-29 12:44:50 +0000 UTC",
      isOnePool: false,
      rows: [
        { name: "memberlist.gossip", kind: "sample", value: 0.011, count: 70, max: 0.056 },
        { name: "memberlist.health.score", kind: "gauge", value: 2 },
        { name: "memberlist.msg.suspect", kind: "counter", value: 1, count: 3, max: 1 },
      ],
    },
  });
});

it("takes the rows of one pool where a newer agent tells its pools apart, and shows what else differs", () => {
  const gauge = (network: string, state: string, value: number): object => ({
    Name: "consul.memberlist.node.instances",
    Value: value,
    Labels: { network, segment: "", node_state: state },
  });
  const gossip = (network: string, count: number): object => ({
    Name: "consul.memberlist.gossip",
    ...{ Count: count, Sum: 0.7, Max: 0.056, Mean: 0.011 },
    Labels: { network, segment: "" },
  });
  const body = {
    Timestamp: "2026-11-29 12:44:50 +0000 UTC",
    Gauges: [gauge("lan", "alive", 3), gauge("lan", "dead", 1), gauge("wan", "alive", 6)],
    Samples: [gossip("lan", 50), gossip("wan", 20)],
  };
  const shown = (plane: "lan" | "wan"): unknown => {
    const read = readAgentMetrics(JSON.stringify(body), plane);
    return (
      read.ok && [
        read.value.isOnePool,
        ...read.value.rows.map(({ name, count, value }) => [name, count ?? value]),
      ]
    );
  };
  expect(shown("lan")).toEqual([
    true,
    ["memberlist.gossip", 50],
    ["memberlist.node.instances node_state=alive", 3],
    ["memberlist.node.instances node_state=dead", 1],
  ]);
  expect(shown("wan")).toEqual([
    true,
    ["memberlist.gossip", 20],
    ["memberlist.node.instances node_state=alive", 6],
  ]);
});

it.each(["", "[]", "{}", '{"Timestamp":5}', "null"])("refuses %j", (text) => {
  expect(readAgentMetrics(text, "lan").ok).toBe(false);
});

it("never throws, and takes no row that is broken", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.array(fc.jsonValue()), (gauge, list) => {
      const read = readAgentMetrics(JSON.stringify({ ...BODY, Gauges: gauge, Samples: list }), "lan");
      expect(read.ok && read.value.rows.every(({ value }) => Number.isFinite(value))).toBe(true);
    }),
  );
});
