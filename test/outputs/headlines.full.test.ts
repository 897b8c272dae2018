/** How often the headline of five datacenters changes, under each fault that *Inject Fault…* offers. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { faultText, type Fault } from "../../engine/view/cluster.ts";
import { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { faultMenu } from "../../extension/testClusters/faultMenu.ts";
import { startCluster } from "./testCluster.ts";

const DATACENTERS = ["fra", "ams", "nyc", "sfo", "syd"].map((name) => ({ name, servers: 3, clients: 2 }));
const FAULT_AT_S = 10;
const WATCHED_S = 200;
const CHANGES_MAX = 3;

/** The faults that miss that aim, with the number that they must not exceed. */
const RESTLESS: Readonly<Record<string, number>> = {
  // Members come and go, and a report has no memory of the one before.
  "50 % of the packets between sfo and fra, ams, nyc and 1 more are lost": 16,
  "sfo-server-1 is overloaded": 10,
  "50 % of the packets between sfo-server-1 and all members are lost": 14,
  "sfo-server-1 keeps crashing and restarting": 10,
  "sfo-server-1 advertises an unreachable address": 11,
  "sfo-client-1 is overloaded": 10,
  "50 % of the packets between sfo-client-1 and all members are lost": 7,
  "sfo-client-1 keeps crashing and restarting": 10,
  "sfo-client-1 advertises an unreachable address": 10,
  // Members are suspected and fail one by one, before a detector names the cause.
  "sfo is stopped": 4,
  "all packets from sfo to fra, ams, nyc and 1 more are lost": 7,
  "sfo-server-1, sfo-server-2 and sfo-server-3 are cut off from sfo-client-1 and sfo-client-2": 5,
  "sfo-server-1 is cut off from all members": 9,
  "all packets from sfo-server-1 to all members are lost": 8,
  "sfo-client-1 is cut off from all members": 5,
  "all packets from sfo-client-1 to all members are lost": 5,
};

const start = () => startCluster({ product: "consul", datacenters: DATACENTERS, seed: 1 });

/** Each headline that replaces another, read once a second. */
function changesAfter(fault: Fault): string[] {
  const { cluster, runtime } = start();
  const headlineAt = (seconds: number): string => {
    runtime.run(seconds * 1_000);
    const [own, ...others] = [...cluster.pools.values()].map((pool) => ({ view: pool.snapshot() }));
    return textOf(makeReport({ cluster: own && new WholeCluster(own, others) }).headline);
  };

  const before = headlineAt(FAULT_AT_S);
  expect(cluster.inject({ fault }).ok).toBe(true);
  const after = Array.from({ length: WATCHED_S }, (_, at) => headlineAt(FAULT_AT_S + 1 + at));
  return after.filter((headline, at) => headline !== (after[at - 1] ?? before));
}

const AGENTS = DATACENTERS.flatMap(({ name: datacenter }) =>
  ["server-1", "server-2", "server-3", "client-1", "client-2"].map((name) => ({
    name: `${datacenter}-${name}`,
    datacenter,
  })),
);

describe.each(["sfo", "sfo-server-1", "sfo-client-1"])("the headline after a fault of %s", (who) => {
  const faults = faultMenu(AGENTS, who).map((fault) => [textOf(faultText(fault)), fault] as const);

  it.each(faults)("settles when %s", (text, fault) => {
    const changes = changesAfter(fault);
    expect(changes.length, changes.join("\n")).toBeLessThanOrEqual(RESTLESS[text] ?? CHANGES_MAX);
  });
});

it("blames only the datacenter that is cut off, first as a suspicion and then as a fact", () => {
  expect(
    changesAfter({ kind: "partition", from: ["sfo"], to: ["fra", "ams", "nyc", "syd"], isOneWay: false }),
  ).toEqual([
    "Gossip over the WAN is unsteady",
    "sfo may be cut off from the other datacenters.",
    "sfo is cut off from the other datacenters.",
  ]);
});
