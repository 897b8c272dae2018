/** A runbook learns only from pools that are known to be its own, whatever other pools look like. */
import { beforeEach, describe, expect, it } from "vitest";
import {
  simulateCluster,
  type SimulatedCluster,
} from "../../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { rosterOfView } from "../../../../../engine/remediate/firewall/roster.ts";
import { clusterSides, membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import {
  runbookStatus,
  observe,
  type RunbookStatus,
} from "../../../../../engine/remediate/runbook/runbook.ts";
import {
  observePools,
  testClusterOf,
  type OwnPool,
} from "../../../../../engine/remediate/runbook/readings/runbookPools.ts";
import type { PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { specOf } from "../../../simulate/testCluster/clusters.ts";
import { worded } from "../../../../support/worded.ts";
import { withFacts } from "../../firewall/rosters.ts";

const START_MS = 1_790_000_000_000;

function cluster(name: string, clients = 3): SimulatedCluster {
  const datacenters = ["dc1", "dc2"].map((dc) => ({ name: dc, servers: 0, clients }));
  const made = simulateCluster(specOf({ name, product: "serf", datacenters }), START_MS);
  if (!made.ok) throw new Error(made.error);
  return made.value;
}

function viewOf({ cluster: { pools } }: SimulatedCluster, datacenter: string): PoolView {
  const view = pools.get(`lan/${datacenter}`)?.snapshot();
  if (view === undefined) throw new Error(`no pool of ${datacenter}`);
  return view;
}

/** The same pool as a guest sees it, who was given the address of its first member. */
function observed(made: SimulatedCluster, datacenter: string): PoolView {
  const view = viewOf(made, datacenter);
  const id = `lan/${view.reporters[0]?.address ?? ""}`;
  return { ...view, info: { ...view.info, id, name: `${datacenter} LAN`, attach: "shadow" } };
}

/** The same, but forwarded from a port of this machine. */
function tunnelled(view: PoolView): PoolView {
  const reporters = view.reporters.map((each, index) => ({
    ...each,
    address: `127.0.0.1:${18_301 + index}`,
  }));
  return { ...view, info: { ...view.info, id: "lan/127.0.0.1:18301", name: "other site" }, reporters };
}

function join(made: SimulatedCluster): void {
  const [one, other] = ["dc1-client-1", "dc2-client-1"].map((name) => made.cluster.agent(name));
  if (one === undefined || other === undefined) throw new Error("both are in the cluster");
  made.cluster.joinThrough(one, other);
  made.runtime.runFor(60_000);
}

function cut(made: SimulatedCluster): void {
  made.cluster.inject({ fault: { kind: "partition", from: ["dc1"], to: ["dc2"], isOneWay: false } });
}

function caseOf(view: PoolView, sides = clusterSides(["dc1"], ["dc2"])): RunbookCase {
  const opened = openCase(rosterOfView(view), sides, {
    firewallFormat: "nftables",
    findings: [],
    kind: "pools",
    nowMs: view.atMs,
  });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

describe("a runbook of an observed pool that waits until all are failed", () => {
  let merged: SimulatedCluster;
  let twin: SimulatedCluster;
  let journal: Journal;
  let own: OwnPool;

  beforeEach(() => {
    [merged, twin] = [cluster("a"), cluster("b")];
    join(merged);
    twin.runtime.run(merged.runtime.now);
    const view = observed(merged, "dc1");
    own = { id: view.info.id };
    const atMs = merged.runtime.wallMs;
    const verified = { freeze: atMs, evidence: atMs, lanes: atMs, isolate: atMs };
    journal = { ...openJournal(caseOf(view), atMs), verified };
  });

  /** Looks every three seconds, as the window does. */
  function look(forMs: number, views: () => readonly PoolView[]): { board: RunbookStatus; through: string } {
    const untilMs = merged.runtime.wallMs + forMs;
    for (;;) {
      for (const { runtime } of [merged, twin]) runtime.runFor(3_000);
      const nowMs = merged.runtime.wallMs;
      const pools = views().map((view) => ({ view, aheadMs: 0 }));
      const { seen, through } = observePools(pools, own, journal.case, nowMs);
      if (seen !== undefined) journal = observe(journal, seen, nowMs);
      const board = runbookStatus(
        journal,
        seen ?? { atMs: 0, lists: [], raft: [], unknownMembers: [], returns: [] },
        nowMs,
      );
      if (nowMs >= untilMs) return { board, through };
    }
  }

  it("takes no test cluster of the same names and addresses as proof, with its own pool or without", () => {
    const before = journal.log;
    const { board, through } = look(60_000, () => [
      observed(merged, "dc1"),
      viewOf(twin, "dc1"),
      viewOf(twin, "dc2"),
    ]);
    expect(worded([board.current?.id, board.check.progress])).toEqual([
      "waitFailed",
      "0 of 6 agents show every member of the other side as failed",
    ]);
    expect(through).toMatch(/^Read through dc1 LAN \(127\.90\.1\.1:\d+\)\. Not read through /);
    expect(look(60_000, () => [viewOf(twin, "dc1"), viewOf(twin, "dc2")]).board.current?.id).toBe(
      "waitFailed",
    );
    expect(journal.log).toEqual(before);
  });

  it("raises no alarm for a member that is killed in another cluster, and takes nobody from there", () => {
    cut(merged);
    const both = (): PoolView[] => [observed(merged, "dc1"), observed(merged, "dc2")];
    twin = cluster("b", 4);
    twin.cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-3"] } });
    const { board, through } = look(120_000, () => [...both(), viewOf(twin, "dc1"), viewOf(twin, "dc2")]);
    expect([board.alarm, board.current?.id]).toEqual(["", "forceLeave"]);
    expect(through).toMatch(
      /^Read through dc1 LAN \(127\.90\.1\.1:\d+\) and dc2 LAN \(127\.90\.2\.1:\d+\)\. Not/,
    );
    // Nor does a merge over there open a step again.
    const [one, other] = ["dc1-client-1", "dc2-client-1"].map((name) => twin.cluster.agent(name));
    if (one !== undefined && other !== undefined) twin.cluster.joinThrough(one, other);
    const later = look(30_000, () => [observed(merged, "dc1"), viewOf(twin, "dc1")]).board;
    expect([later.alarm, later.current?.id]).toEqual(["", "forceLeave"]);
    const pools = [observed(merged, "dc1"), viewOf(twin, "dc1")].map((view) => ({ view, aheadMs: 0 }));
    expect(observePools(pools, own, journal.case, merged.runtime.wallMs).seen?.unknownMembers).toEqual([]);
  });

  it("needs the other half, and takes it from an address that was not watched before", () => {
    cut(merged);
    expect(look(90_000, () => [observed(merged, "dc1")]).board.current?.id).toBe("waitFailed");
    expect(look(45_000, () => [observed(merged, "dc1"), observed(merged, "dc2")]).board.current?.id).toBe(
      "forceLeave",
    );
  });

  it("does not take another site of the same plan, read through a tunnel, for the other half", () => {
    cut(merged);
    const site = (): PoolView => tunnelled(observed(twin, "dc2"));
    const { board, through } = look(120_000, () => [observed(merged, "dc1"), site()]);
    expect(board.current?.id).toBe("waitFailed");
    expect(through).toContain("Not read through other site (127.0.0.1:18301): names and addresses are alike");
  });
});

it("agents with node ids are known through a tunnel too, and others not even at the same address", () => {
  const site = (name: string): readonly [PoolView, PoolView] => {
    const datacenters = [{ name: "dc1", servers: 0, clients: 6 }];
    const made = simulateCluster(specOf({ name, datacenters }), START_MS);
    if (!made.ok) throw new Error(made.error);
    const view = observed(made.value, "dc1");
    const half = (from: number, to: number): PoolView => {
      const reporters = view.reporters.slice(from, to);
      return { ...view, info: { ...view.info, id: `lan/${reporters[0]?.address ?? ""}` }, reporters };
    };
    return [half(0, 3), half(3, 6)];
  };
  const [[here, there], [hereToo, thereToo]] = [site("a"), site("b")];
  const runbookCase = caseOf(here, membersAgainstRest("others", [3, 4, 5]));
  const read = (views: readonly PoolView[], of = runbookCase): number | undefined =>
    observePools(
      views.map((view) => ({ view, aheadMs: 0 })),
      { id: here.info.id },
      of,
      here.atMs,
    ).seen?.lists.length;
  expect(read([here])).toBe(3);
  expect(read([here, there])).toBe(6);
  expect(read([here, tunnelled(there)])).toBe(6);
  expect(read([here, thereToo])).toBe(3);
  // The address of the runbook's own pool leads to another site now.
  expect(hereToo.info.id).toBe(here.info.id);
  expect(read([hereToo])).toBeUndefined();
  // A case that was stored without node ids goes on by addresses.
  const stored = {
    ...runbookCase,
    members: runbookCase.members.map((member) => {
      expect(member.agent.nodeId).not.toBe("");
      return withFacts(member, { nodeId: "" });
    }),
  };
  expect(read([here, there], stored)).toBe(6);
  expect(read([here, tunnelled(there)], stored)).toBe(3);
});

it("a runbook of a test cluster learns from all pools of that cluster, and not from a later one of its name", () => {
  const made = cluster("a");
  join(made);
  const [dc1, dc2] = [viewOf(made, "dc1"), viewOf(made, "dc2")];
  const testCluster = testClusterOf(dc1);
  if (testCluster === undefined) throw new Error("it is one");
  const read = (...views: readonly PoolView[]): number | undefined =>
    observePools(
      views.map((view) => ({ view, aheadMs: 0 })),
      { id: dc1.info.id, testCluster },
      caseOf(dc1),
      made.runtime.wallMs,
    ).seen?.lists.length;
  expect(read(dc1, dc2)).toBe(6);
  expect(read(dc1, observed(made, "dc2"))).toBe(3);
  expect(read(dc2)).toBeUndefined();
  const later = simulateCluster(made.cluster.spec, made.runtime.wallMs);
  if (!later.ok) throw new Error(later.error);
  expect(read(viewOf(later.value, "dc1"), viewOf(later.value, "dc2"))).toBeUndefined();
});
