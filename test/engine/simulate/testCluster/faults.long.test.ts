/** Each fault in virtual time: its effect, that it ends after its time, and that undoing it leaves nothing behind. */
import { expect, it } from "vitest";
import { openPacket } from "../../../../engine/protocol/wire/packet.ts";
import type { Cluster } from "../../../../engine/simulate/testCluster/cluster.ts";
import { isConverged } from "../../../../engine/simulate/testCluster/conditions.ts";
import {
  simulateCluster,
  type SimulatedCluster,
} from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { specOf } from "./clusters.ts";
import { itInFullRun } from "../../../support/fullRun.ts";
import { worded } from "../../../support/worded.ts";

function played(overrides = {}): SimulatedCluster {
  const simulated = simulateCluster(specOf(overrides), 0);
  if (!simulated.ok) throw new Error(simulated.error);
  return simulated.value;
}

function seen({ agent }: { agent: Cluster["agent"] }, viewer: string, whom: string): string | undefined {
  return agent(viewer)?.nodes.get("lan")?.node.members.find(whom)?.status;
}

const all = { from: ["dc1"], to: ["dc1"], isOneWay: false };
const FAULTS: readonly Fault[] = [
  { kind: "kill", targets: ["dc1-client-1"] },
  { kind: "pause", targets: ["dc1-client-1"] },
  { kind: "leave", targets: ["dc1-client-1"] },
  { kind: "wrongKey", targets: ["dc1-client-1"] },
  { kind: "slow", targets: ["dc1-client-1"], stoppedMs: 2_000, runningMs: 1_000 },
  { kind: "clockSlow", targets: ["dc1-client-1"], rate: 0.2 },
  { kind: "partition", from: ["dc1-client-1"], to: ["all"], isOneWay: false },
  { kind: "partition", from: ["dc1-client-1"], to: ["all"], isOneWay: true },
  { kind: "loss", probability: 0.3, ...all },
  { kind: "delay", delayMs: 100, jitterMs: 50, ...all },
  { kind: "duplicate", probability: 0.5, ...all },
  { kind: "reorder", probability: 0.5, byMs: 200, ...all },
  { kind: "rogueJoin", targets: ["dc1"] },
  { kind: "blockUdp", targets: ["dc1-client-1"] },
  { kind: "blockTcp", targets: ["dc1-client-1"] },
  { kind: "dropLarge", targets: ["dc1-client-1"], bytesMax: 400 },
  { kind: "flap", targets: ["dc1-client-1"], stoppedMs: 9_000, runningMs: 3_000 },
  { kind: "wrongAddress", targets: ["dc1-client-1"] },
  { kind: "duplicateName", targets: ["dc1-client-1"] },
  { kind: "separate", targets: ["dc1-client-1", "dc1-server-2"] },
];

itInFullRun.each(FAULTS)("$kind ends by itself, and the cluster is whole again", (fault) => {
  const { cluster, runtime } = played({ isEncrypted: true });
  const injected = cluster.inject({ fault, forMs: 20_000 });
  expect(injected).toMatchObject({ ok: true, value: { untilMs: runtime.wallMs + 20_000 } });
  runtime.runFor(19_000);
  expect(cluster.faults.active).toHaveLength(1);
  runtime.runFor(300_000);
  expect(cluster.faults.active).toEqual([]);
  expect(runtime.network.isUndisturbed).toBe(true);
  expect(isConverged(cluster)).toBe(true);
  const planned = cluster.agents.filter(({ plan }) => plan.role !== "rogue");
  expect(planned.map(({ state }) => state)).toEqual(planned.map(() => "running"));
  for (const { name } of planned.filter(({ plan }) => plan.datacenter === "dc1"))
    expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-server-1", name)).toBe("alive");
});

it.each([
  ["kill", "failed"],
  ["pause", "failed"],
  ["wrongKey", "failed"],
  ["leave", "left"],
] as const)("a member under %s is %s to the others", (kind, status) => {
  const { cluster, runtime } = played({ isEncrypted: true });
  cluster.inject({ fault: { kind, targets: ["dc1-client-1"] } });
  runtime.runFor(30_000);
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-server-2", "dc1-client-1")).toBe(status);
});

it("a member that does not run cannot leave", () => {
  const { cluster } = played();
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-1"] } });
  const left = cluster.inject({ fault: { kind: "leave", targets: ["dc1-client-1"] } });
  expect(left.ok ? "" : left.error).toContain("dc1-client-1 isn't running");
  expect(cluster.agent("dc1-client-1")?.state).toBe("killed");
});

it("a member with a wrong key is locked out of an unencrypted pool too", () => {
  const { cluster, runtime } = played();
  cluster.inject({ fault: { kind: "wrongKey", targets: ["dc1-client-1"] } });
  runtime.runFor(30_000);
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-server-2", "dc1-client-1")).toBe("failed");
});

it("a member with a slow clock probes less often, and still answers", () => {
  const { cluster, runtime } = played();
  const slow = cluster.agent("dc1-client-1")?.nodes.get("lan");
  const probed = (forMs: number): number => {
    let pings = 0;
    slow?.listen(({ way, bytes = new Uint8Array() }) => {
      const opened = openPacket(bytes, { label: "" });
      if (way === "out" && opened.ok)
        pings += opened.value.messages.filter(({ kind }) => kind === "ping").length;
    });
    runtime.runFor(forMs);
    return pings;
  };
  expect(probed(60_000)).toBe(60);
  cluster.inject({ fault: { kind: "clockSlow", targets: ["dc1-client-1"], rate: 0.25 }, forMs: 120_000 });
  expect(probed(120_000)).toBe(30);
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-server-1", "dc1-client-1")).toBe("alive");
  expect(probed(60_000)).toBe(60);
});

it("a partition from all blocks both ways, and its targets still reach each other", () => {
  const { cluster, runtime } = played();
  const from = ["dc1-client-1", "dc1-client-2"];
  cluster.inject({ fault: { kind: "partition", from, to: ["all"], isOneWay: false } });
  const isBlocked = (one: string, other: string): boolean =>
    runtime.network.isPartitioned({ name: one, zone: "" }, { name: other, zone: "" });
  expect(isBlocked("dc1-client-1", "dc1-server-1")).toBe(true);
  expect(isBlocked("dc1-server-1", "dc1-client-1")).toBe(true);
  expect(isBlocked("dc1-client-1", "dc1-client-2")).toBe(false);
});

it.each([
  { kind: "flap", targets: ["dc1-client-1"], stoppedMs: 15_000, runningMs: 10_000 },
  { kind: "wrongAddress", targets: ["dc1-client-1"] },
] as const)("a member under $kind fails and returns again and again", (fault) => {
  const { cluster, runtime } = played();
  const kinds: string[] = [];
  cluster.onEvent(({ name }, plane, { kind }) => {
    if (name === "dc1-server-1" && plane === "lan") kinds.push(kind);
  });
  cluster.inject({ fault });
  runtime.runFor(240_000);
  expect(kinds.filter((kind) => kind === "memberFailed").length).toBeGreaterThan(2);
  expect(kinds.filter((kind) => kind === "memberJoined").length).toBeGreaterThan(2);
});

it("separated members form a pool that knows nothing of the rest", () => {
  const { cluster, runtime } = played();
  cluster.inject({ fault: { kind: "separate", targets: ["dc1-client-1", "dc1-client-2"] } });
  runtime.runFor(120_000);
  const agents = { agent: (each: string) => cluster.agent(each) };
  expect(seen(agents, "dc1-client-1", "dc1-client-2")).toBe("alive");
  expect(seen(agents, "dc1-client-1", "dc1-server-1")).toBeUndefined();
  expect(seen(agents, "dc1-server-1", "dc1-client-1")).toBeUndefined();
});

it("a second agent of one name causes a conflict, which the first one survives", () => {
  const { cluster, runtime } = played();
  const events: string[] = [];
  cluster.onEvent((_agent, _plane, event) =>
    events.push(JSON.stringify(event.kind === "swim" ? event.event.kind : event.kind)),
  );
  cluster.inject({ fault: { kind: "duplicateName", targets: ["dc1-client-1"] } });
  runtime.runFor(60_000);
  expect(events.join()).toMatch(/conflict/i);
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-server-1", "dc1-client-1")).toBe("alive");
});

it("a rogue is in the pool that it joined, and nowhere else", () => {
  const { cluster, runtime } = played();
  cluster.inject({ fault: { kind: "rogueJoin", targets: ["dc2"] } });
  runtime.runFor(10_000);
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc2-client-1", "rogue-1")).toBe("alive");
  expect(seen({ agent: (each) => cluster.agent(each) }, "dc1-client-1", "rogue-1")).toBeUndefined();
});

it.each([
  [{ fault: { kind: "kill", targets: ["nobody"] } as const }, "no member or datacenter is named nobody"],
  [{ fault: { kind: "kill", targets: [] } as const }, "name a member"],
  [{ fault: { kind: "kill", targets: ["all"] } as const, forMs: 0 }, "longer than 0 s"],
  [{ fault: { kind: "rogueJoin", targets: ["dc9"] } as const }, "no datacenter is named dc9"],
  [{ fault: { kind: "clockSlow", targets: ["all"], rate: 2 } as const }, "between 0 and 1"],
  [{ fault: { kind: "separate", targets: ["dc1"] } as const }, "but not all"],
  [{ fault: { kind: "dropLarge", targets: ["all"], bytesMax: NaN } as const }, "more than 0 bytes"],
  [{ fault: { kind: "loss", probability: 2, ...all } as const }, "between 0 and 1"],
])("says what of %j cannot be", (request, reason) => {
  const injected = played().cluster.inject(request);
  expect(injected.ok ? "" : injected.error).toContain(reason);
});

it("notes on the timeline of every pool what was done", () => {
  const { cluster } = played();
  cluster.inject({ fault: { kind: "pause", targets: ["dc1"] } });
  cluster.faults.undoAll();
  const told = [...(cluster.pools.get("wan")?.takeEvents() ?? [])].filter(({ kind }) => kind === "fault");
  expect(worded(told.map(({ detail }) => detail))).toEqual(["dc1 is paused", "undone: dc1 is paused"]);
});

it("starts a stopped member anew, lets a paused one go on, and leaves a running one alone", () => {
  const { cluster } = played();
  const targets = ["dc1-client-1", "dc1-client-2", "dc2-client-1"];
  const nodes = () => targets.map((name) => cluster.agent(name)?.nodes.get("lan"));
  const before = nodes();
  cluster.faults.inject({ fault: { kind: "pause", targets: ["dc1-client-1", "dc1-client-2"] } });
  cluster.faults.inject({ fault: { kind: "kill", targets: ["dc1-client-1"] } });

  cluster.faults.execute({ kind: "start", targets });

  expect(targets.map((name) => cluster.agent(name)?.state)).toEqual(["running", "running", "running"]);
  expect(nodes().map((node, at) => node === before[at])).toEqual([false, true, true]);
  expect(cluster.faults.active).toEqual([]);
});
