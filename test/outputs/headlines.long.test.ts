import { expect, it } from "vitest";
import { USUAL_TURNS, type Fault } from "../../engine/view/testCluster/testCluster.ts";
import { headlinesAfter, pageScreen } from "./headlines.ts";

const DATACENTERS = ["fra", "ams", "sfo"].map((name) => ({ name, servers: 3, clients: 2 }));
const targets = ["sfo-server-1"];

it.each<[string, Fault]>([
  ["Server sfo-server-1 (127.77.3.1) is down", { kind: "pause", targets }],
  ["UDP is blocked at sfo-server-1 in sfo", { kind: "blockUdp", targets }],
  ["Gossip key missing in sfo: sfo-server-1", { kind: "wrongKey", targets }],
  ["One name, two agents in sfo: sfo-server-1", { kind: "duplicateName", targets }],
  [
    "The members of sfo haven't all joined each other",
    { kind: "separate", targets: ["sfo-client-1", "sfo-client-2"] },
  ],
  ["sfo is down, or cut off from the other datacenters", { kind: "kill", targets: ["sfo"] }],
  [
    "sfo-server-1 runs, but is probably cut off from sfo",
    { kind: "partition", from: targets, to: ["all"], isOneWay: false },
  ],
  [
    "Packets to or from sfo get lost over the WAN",
    { kind: "loss", probability: 0.5, from: ["sfo"], to: ["fra", "ams"], isOneWay: false },
  ],
])("gets to “%s” in three steps at most", (verdict, fault) => {
  const headlines = headlinesAfter({ fault }, DATACENTERS, 70);
  expect(headlines.at(-1)).toBe(verdict);
  expect(headlines.length, headlines.join("\n")).toBeLessThanOrEqual(3);
});

it("is healthy again only some time after a suspicion was refuted", () => {
  expect(headlinesAfter({ fault: { kind: "pause", targets }, forMs: 3_500 }, DATACENTERS, 60)).toEqual([
    "Server sfo-server-1 is suspected",
    "Gossip in sfo is unsteady",
    "ams, fra and sfo are healthy",
  ]);
});

it.each<Fault>([
  { kind: "partition", from: targets, to: ["all"], isOneWay: false },
  { kind: "duplicateName", targets: ["sfo-client-1"] },
])("ends as healthy once $kind is undone, and blames no port", (fault) => {
  const headlines = headlinesAfter({ fault, forMs: 120_000 }, DATACENTERS, 300);
  expect(headlines.at(-1)).toBe("ams, fra and sfo are healthy");
  expect(headlines.join()).not.toContain("blocked");
});

it("tells of a stopped server in one sentence, until it is down", () => {
  expect(headlinesAfter({ fault: { kind: "kill", targets } }, DATACENTERS, 70, 1, pageScreen())).toEqual([
    "Server sfo-server-1 is suspected",
    "Server sfo-server-1 (127.77.3.1) is down",
  ]);
});

it("keeps a failed client in the headline while it suspects the servers in turn", () => {
  const fault = { kind: "partition", from: ["sfo-client-1"], to: ["all"], isOneWay: false } as const;
  const headlines = headlinesAfter({ fault }, DATACENTERS, 70, 1, pageScreen());
  expect(headlines.slice(headlines.findIndex((each) => each.endsWith("is down")))).toEqual([
    "Client sfo-client-1 (127.77.3.4) is down",
    "sfo-client-1 runs, but is probably cut off from sfo",
  ]);
});

it("on a page, a repaired cut is recovering, and then healthy", () => {
  const fault = { kind: "partition", from: ["sfo"], to: ["fra", "ams"], isOneWay: false } as const;
  const headlines = headlinesAfter({ fault, forMs: 100_000 }, DATACENTERS, 240, 1, pageScreen());
  expect(headlines.slice(headlines.indexOf("sfo is cut off from the other datacenters") + 1)).toEqual([
    "sfo is recovering",
    "ams, fra and sfo are healthy",
  ]);
});

it("on a page, the headlines about an overloaded client don't alternate", () => {
  const fault = { kind: "slow", targets: ["ams-client-2"], ...USUAL_TURNS.slow } as const;
  expect(headlinesAfter({ fault }, DATACENTERS, 70, 1, pageScreen())).toEqual([
    "Client ams-client-2 is suspected",
    "Gossip in ams is unsteady",
    "Flapping in ams: ams-client-2",
  ]);
});
