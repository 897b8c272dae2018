/** The presets have upstream's values. Source: serf config.go DefaultConfig; consul agent/consul/config.go. */
import { expect, it } from "vitest";
import {
  consulLan,
  consulWan,
  nomadServer,
  serfAgent,
  swimConfigOf,
} from "../../../../engine/protocol/serf/config.ts";
import { lan } from "../../../../engine/protocol/swim/config.ts";

const HOUR_MS = 3_600_000;

it.each([
  [
    "the serf agent",
    serfAgent(),
    { protocolVersion: 5, reconnectTimeoutMs: 24 * HOUR_MS, leavePropagateDelayMs: 1_000 },
  ],
  [
    "Consul's LAN",
    consulLan(),
    { protocolVersion: 4, reconnectTimeoutMs: 72 * HOUR_MS, leavePropagateDelayMs: 3_000 },
  ],
  [
    "Consul's WAN",
    consulWan(),
    { protocolVersion: 4, reconnectTimeoutMs: 72 * HOUR_MS, enableNameConflictResolution: false },
  ],
])("%s", (_, config, values) => {
  expect(config).toMatchObject({ ...values, tombstoneTimeoutMs: 24 * HOUR_MS, broadcastTimeoutMs: 5_000 });
});

it("a WAN pool of Consul gossips to three members a round, and probes every five seconds", () => {
  expect(consulWan().swim).toMatchObject({ gossipNodes: 3, probeIntervalMs: 5_000, suspicionMult: 6 });
});

it("a server of Nomad has memberlist's WAN profile, and keeps a failed one for three days", () => {
  expect(nomadServer()).toMatchObject({
    reconnectTimeoutMs: 72 * HOUR_MS,
    enableNameConflictResolution: false,
  });
  expect(nomadServer().swim).toMatchObject({
    gossipNodes: 4,
    probeIntervalMs: 5_000,
    deadNodeReclaimTimeMs: 0,
  });
});

it("a pool of Consul gives the name of a dead member to another address after half a minute, one of Serf never", () => {
  const reclaimMs = [consulLan(), consulWan({ swim: lan() }), serfAgent()].map(
    ({ swim }) => swim.deadNodeReclaimTimeMs,
  );
  expect(reclaimMs).toEqual([30_000, 30_000, 0]);
});

it("the versions of a member are those of its Serf protocol", () => {
  expect(swimConfigOf(consulLan()).delegateVersions).toEqual([2, 5, 4]);
  expect(swimConfigOf(serfAgent()).delegateVersions).toEqual([2, 5, 5]);
});
