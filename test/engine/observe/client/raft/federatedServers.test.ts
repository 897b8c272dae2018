import { expect, it } from "vitest";
import { withExpectedServers } from "../../../../../engine/observe/client/raft/federatedServers.ts";
import { expectedAt } from "../../../../../engine/observe/monitor/serverList.ts";
import type { FederatedServer } from "../../../../../engine/view/pool/otherDatacenters.ts";
import type { KnownServer } from "../../../../../engine/view/pool/serverList.ts";

function peer(number: number, more: Partial<FederatedServer> = {}): FederatedServer {
  const place = { id: `${number}`, node: `ams-${number}`, address: `10.2.0.${number}:8300` };
  return { ...place, voter: true, leader: false, state: "alive", isDown: false, ...more };
}

/** The list has had ams-3 in this state for so many seconds. Autopilot lists ams-1, ams-2 and the `others`. */
function amsWith(state: KnownServer["state"], seconds: number, ...others: FederatedServer[]) {
  const known = [1, 2, 3].map((number): KnownServer => ({
    name: `ams-${number}`,
    ip: `10.2.0.${number}`,
    state: number === 3 ? state : "running",
    sinceMs: 0,
  }));
  const list = expectedAt({ datacenter: "ams", size: 3, servers: known }, seconds * 1_000);
  const read = { name: "ams", size: 3, mayFail: 0, failedClients: ["ams-3", "web-7"], areClientsRead: true };
  const datacenters = [{ ...read, servers: [peer(1), peer(2), ...others] }];
  return withExpectedServers({ datacenters, areClientsCounted: false }, [list]).datacenters[0];
}

it.each([
  ["crashed", 19, false],
  ["crashed", 20, true],
  ["left", 299, false],
  ["left", 300, true],
] as const)(
  "a server that Autopilot has dropped, and that has %s %d s ago, is down: %s",
  (state, seconds, isDown) => {
    expect(amsWith(state, seconds)).toMatchObject({
      servers: [{}, {}, { node: "ams-3", address: "10.2.0.3:8300", state: "left", isDown }],
      failedClients: ["web-7"],
    });
  },
);

it("misses no server that was replaced", () => {
  expect(amsWith("replaced", 60, peer(4))?.servers.map(({ node }) => node)).toEqual([
    "ams-1",
    "ams-2",
    "ams-4",
  ]);
});

it("has a name for a peer that a restarted leader doesn't know", () => {
  const nameless = peer(3, { node: "10.2.0.3:8300", state: "failed" });
  expect(amsWith("crashed", 60, nameless)?.servers.slice(2)).toEqual([
    peer(3, { state: "failed", isDown: true }),
  ]);
});
