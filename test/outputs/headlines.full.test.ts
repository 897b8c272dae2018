/** The headlines of five datacenters, under each fault that *Inject Fault…* offers. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import type { Fault } from "../../engine/view/testCluster/testCluster.ts";
import { faultText } from "../../engine/view/testCluster/faultTexts.ts";
import { faultMenu } from "../../extension/testClusters/faultMenu.ts";
import { headlinesAfter } from "./headlines.ts";

const DATACENTERS = ["fra", "ams", "nyc", "sfo", "syd"].map((name) => ({ name, servers: 3, clients: 2 }));
const WATCHED_S = 200;
const CHANGES_MAX = 3;

/** The faults that miss that aim, with the number that they must not exceed. */
const RESTLESS: Readonly<Record<string, number>> = {
  // Each of three crashes is told, before they count as flapping.
  "sfo-server-1 keeps crashing and restarting": 10,
  "sfo-client-1 keeps crashing and restarting": 10,
  // It is suspected, its own suspicions make gossip unsteady, it is declared failed, and then it is found to run.
  "sfo-server-1 is cut off from all members": 4,
  "sfo-client-1 is cut off from all members": 4,
  // The two clients are declared failed one after the other.
  "sfo-server-1, sfo-server-2 and sfo-server-3 are cut off from sfo-client-1 and sfo-client-2": 4,
  // The loss is named first, and the cut once members are declared failed.
  "all packets from sfo-server-1 to all members are lost": 4,
  "all packets from sfo-client-1 to all members are lost": 4,
  // Until the member is declared failed, it looks as if only UDP were blocked.
  "sfo-server-1 advertises an unreachable address": 4,
  "sfo-client-1 advertises an unreachable address": 4,
};

/** Gossip takes these in its stride. A datacenter's members all pause at once, so they don't miss each other. */
const HARMLESS = /over 400 bytes|client-1 leaves|^sfo is overloaded|^(20 % of the )?packets between sfo and/;

/** It shows only when two members have picked that one for a push/pull, which can take many minutes. */
const BY_CHANCE = /^TCP to/;

const changesAfter = (fault: Fault): string[] => headlinesAfter({ fault }, DATACENTERS, WATCHED_S);

const AGENTS = DATACENTERS.flatMap(({ name: datacenter }) =>
  ["server-1", "server-2", "server-3", "client-1", "client-2"].map((name) => ({
    name: `${datacenter}-${name}`,
    datacenter,
  })),
);

describe.each(["sfo", "sfo-server-1", "sfo-client-1"])("the headline after a fault of %s", (who) => {
  const faults = faultMenu(AGENTS, who).map((fault) => [textOf(faultText(fault)), fault] as const);

  it.each(faults)("settles on the right place when %s", (text, fault) => {
    const changes = changesAfter(fault);
    expect(changes.length, changes.join("\n")).toBeLessThanOrEqual(RESTLESS[text] ?? CHANGES_MAX);
    if (!text.includes("keeps crashing"))
      expect(changes, "no headline comes back").toEqual([...new Set(changes)]);
    if (HARMLESS.test(text) || (BY_CHANCE.test(text) && changes.length === 0)) return;

    expect(changes.at(-1)).toContain(who);
    expect(changes.join("\n")).not.toMatch(/fra|ams|nyc|syd|quorum/);
  });
});

it("blames only the datacenter that is cut off, first as a suspicion and then as a fact", () => {
  expect(
    changesAfter({ kind: "partition", from: ["sfo"], to: ["fra", "ams", "nyc", "syd"], isOneWay: false }),
  ).toEqual([
    "Gossip over the WAN is unsteady",
    "sfo may be cut off from the other datacenters",
    "sfo is cut off from the other datacenters",
  ]);
});

it.each([2, 3, 4, 5])("blames no single server of a datacenter that can only receive (seed %i)", (seed) => {
  const fault: Fault = { kind: "partition", from: ["sfo"], to: ["fra", "ams", "nyc", "syd"], isOneWay: true };
  const [, ...verdicts] = headlinesAfter({ fault }, DATACENTERS, WATCHED_S, seed);
  expect(verdicts.at(-1)).toBe("sfo is cut off from the other datacenters");
  for (const verdict of verdicts) expect(verdict).toMatch(/^sfo (may be|is) cut off/);
});
