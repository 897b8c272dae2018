/** A cluster on real sockets: it is complete at once, can be watched as any pool, and recovers from faults. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { attachCommands } from "../../../../engine/simulate/testCluster/status.ts";
import {
  startLocalCluster,
  type LocalCluster,
} from "../../../../engine/simulate/testCluster/localCluster.ts";
import { beliefsOf } from "../../../../engine/view/members/beliefs.ts";
import { memberRow } from "../../../../engine/view/pool/poolView.ts";
import { eventually } from "../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { specOf } from "./clusters.ts";

const clusters: LocalCluster[] = [];
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.end();
});

const OURS = { runs: "sockets", addressRange: `${LOOPBACK}.0.0/16` } as const;

async function started(overrides = {}, options = {}): Promise<LocalCluster> {
  const cluster = await startLocalCluster(specOf({ ...OURS, ...overrides }), options);
  if (!cluster.ok) throw new Error(cluster.error);
  clusters.push(cluster.value);
  return cluster.value;
}

const THIRTY = {
  datacenters: [
    { name: "dc1", servers: 3, clients: 12 },
    { name: "dc2", servers: 3, clients: 12 },
  ],
};

it.each([
  ["open", {}],
  ["encrypted and labelled", { isEncrypted: true, label: "lab" }],
])("30 members, %s, know each other when the start resolves", async (_, overrides) => {
  const { cluster, isComplete } = await started({ ...THIRTY, ...overrides });
  expect(isComplete).toBe(true);
  const pools = [...cluster.pools.values()].map((pool) => pool.snapshot());
  expect(pools.map(({ info, count, findings }) => [info.name, count, findings.length])).toEqual([
    ["dc1 LAN", 15, 0],
    ["dc2 LAN", 15, 0],
    ["WAN", 6, 0],
  ]);
  const [dc1] = pools;
  const viewed = dc1 === undefined ? [] : beliefsOf(dc1, 14);
  expect(viewed).toHaveLength(15);
  expect(new Set(viewed.map(({ state }) => state))).toEqual(new Set(["alive"]));
});

it("says that the machine is too slow after a long turn, unless a fault is in effect", async () => {
  const { cluster } = await started();
  const isSaid = (): boolean => cluster.pools.get("lan/dc1")?.info.isMachineTooSlow === true;
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  await expect.poll(isSaid, { timeout: 30_000 }).toBe(true);

  cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-2"] } });
  await expect.poll(isSaid, { timeout: 30_000 }).toBe(false);
});

it("lets its clock advance by less than a probe's timeout in one turn, however often it is read", async () => {
  const { runtime } = (await started()).cluster;
  const [before, untilMs] = [runtime.now, Date.now() + 700];
  let passed = 0;
  while (Date.now() < untilMs) passed = runtime.now - before;
  expect(passed).toBeLessThan(250);
});

it("suspects no member when a busy machine stalls them all", async () => {
  const { cluster } = await started();
  const accusations: string[] = [];
  cluster.onEvent((_agent, _plane, heard) => {
    if (heard.kind === "memberFailed") accusations.push(`${heard.member.name} failed`);
    if (heard.kind === "swim" && heard.event.kind === "memberSuspected")
      accusations.push(`${heard.event.name} suspected`);
  });
  for (const stallMs of [1_100, 1_100, 1_100, 1_100, 4_500]) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
    await sleep(0);
  }
  await sleep(1_000);
  expect(accusations).toEqual([]);
});

it("shows a killed member as suspected, then failed, and as alive again when that is undone", async () => {
  const { cluster } = await started();
  const pool = cluster.pools.get("lan/dc1");
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-2"] } });
  const kinds = new Set<string>();
  const stateOfIt = (): string | undefined => {
    for (const { member, kind } of pool?.takeEvents() ?? []) if (member === "dc1-client-2") kinds.add(kind);
    const view = pool?.snapshot();
    if (view === undefined) return undefined;
    return Array.from({ length: view.count }, (_, id) => memberRow(view, id)).find(
      ({ name }) => name === "dc1-client-2",
    )?.state;
  };
  await eventually("it to fail", () => Promise.resolve(stateOfIt() === "failed"));
  expect([...kinds]).toEqual(expect.arrayContaining(["memberSuspected", "memberFailed"]));
  cluster.faults.undoAll();
  await eventually("it to come back", () => Promise.resolve(stateOfIt() === "alive"));
});

it("keeps two sides apart under a partition, datagrams and streams", async () => {
  const datacenters = ["dc1", "dc2", "dc3"].map((name) => ({ name, servers: 1, clients: 0 }));
  const { cluster } = await started({ product: "serf", datacenters });
  const [a, b, c] = ["dc1-server-1", "dc2-server-1", "dc3-server-1"].map((name) => cluster.agent(name));
  if (a === undefined || b === undefined || c === undefined) throw new Error("not all are there");
  const knows = (name: string): boolean => a.nodes.get("lan")?.node.members.find(name) !== undefined;
  cluster.inject({ fault: { kind: "partition", from: ["dc1"], to: ["dc2"], isOneWay: false } });
  cluster.joinThrough(a, b);
  // This join begins later; once it has worked, the first one would have worked too.
  cluster.joinThrough(a, c);
  await eventually("the one that is not cut off", () => Promise.resolve(knows("dc3-server-1")));
  expect(knows("dc2-server-1")).toBe(false);
  cluster.faults.undoAll();
  cluster.joinThrough(a, b);
  await eventually("the other one, once it may", () => Promise.resolve(knows("dc2-server-1")));
});

it("names the address that is taken", async () => {
  await started();
  const second = await startLocalCluster(specOf(OURS));
  expect(second.ok ? "" : second.error).toContain(
    `${LOOPBACK}.1.1:8301: another cluster or agent may be running there`,
  );
});

it("runs two clusters at once where there is only 127.0.0.1", async () => {
  const [one, other] = await Promise.all([1, 2].map(() => started({}, { hasOneAddress: true })));
  if (one === undefined || other === undefined) throw new Error("not started");
  expect([one.isComplete, other.isComplete]).toEqual([true, true]);
  const addresses = [one, other].flatMap(({ cluster }) => cluster.agents.map(({ status }) => status.address));
  expect(addresses.filter((address) => !address.startsWith("127.0.0.1:"))).toEqual([]);
  expect(new Set(addresses).size).toBe(addresses.length);
  const port = (one.cluster.agents[0]?.plan.lan.port ?? 0) - 196;
  const [consul, serf] = attachCommands(one.cluster, "dc2", undefined).map(({ command }) => command);
  expect(serf).toContain(`-bind=127.0.0.1:${port} -rpc-addr=127.0.0.1:${port + 1}`);
  expect(consul).toContain("-bind=127.0.0.1 -client=127.0.0.1");
  expect(consul).toContain(`-serf-lan-port=${port + 2} -http-port=${port + 3}`);
});
