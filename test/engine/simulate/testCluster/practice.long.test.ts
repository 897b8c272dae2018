/** What a test cluster reports while somebody practices on it, in simulated time. */
import { expect, it } from "vitest";
import { assignGone, likelySides } from "../../../../engine/remediate/firewall/sideChoices.ts";
import { cleanUpSheet } from "../../../../engine/remediate/forceLeave/cleanUp.ts";
import { leaveOne } from "../../../../engine/remediate/forceLeave/leaveOne.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { followSuspicion } from "../../../../engine/simulate/testCluster/slowMotion.ts";
import { suspectingIds } from "../../../../engine/view/members/beliefs.ts";
import { USUAL_TURNS, type ClusterSpec } from "../../../../engine/view/testCluster/testCluster.ts";
import {
  findMember,
  idsWith,
  memberName,
  stateCode,
  stateOf,
} from "../../../../engine/view/pool/poolView.ts";
import { specOf } from "./clusters.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { textOf } from "../../../../engine/base/message.ts";

function start(more: Partial<ClusterSpec> = {}) {
  const cache = { name: "cache", servers: 0, clients: 3, product: "serf" } as const;
  const started = simulateCluster(
    specOf({ datacenters: [{ name: "dc1", servers: 3, clients: 3 }, cache], ...more }),
    1e12,
  );
  if (!started.ok) throw new Error(started.error);
  const { cluster, runtime } = started.value;
  /** Reads as often as the editor does. */
  const findingsAfter = (seconds: number, key = "lan/dc1"): string[] => {
    const pool = cluster.pools.get(key);
    for (let passed = 0; passed < seconds; passed += 5) {
      pool?.renew();
      runtime.run(runtime.now + 5_000, () => false);
    }
    return pool?.snapshot().findings.map(({ kind }) => kind) ?? [];
  };
  return { cluster, runtime, findingsAfter };
}

it("merges its Serf cluster with a Consul datacenter, and both report merged pools", () => {
  const { cluster, findingsAfter } = start();
  const [joiner, server] = [cluster.agent("cache-3"), cluster.agent("dc1-server-1")];
  if (joiner === undefined || server === undefined) throw new Error("no such members");
  cluster.joinThrough(joiner, server);
  expect([findingsAfter(5), findingsAfter(5, "lan/cache")]).toEqual([["pools"], ["pools"]]);
  const view = cluster.pools.get("lan/dc1")?.snapshot();
  const { a, b } = (view && likelySides(view)) ?? {};
  expect([a?.selector, b?.selector]).toEqual(["dc1", "cache"]);
  expect(view?.findings[0]?.sides?.map(({ selector, members }) => [selector, new Set(members)])).toEqual(
    [a, b].map((side) => [side?.selector, new Set(side?.members.map(({ id }) => id))]),
  );
});

it("keeps a failed or left member on its side by name, since gossip will forget its datacenter", () => {
  const { cluster, findingsAfter } = start();
  const [joiner, server] = [cluster.agent("cache-3"), cluster.agent("dc1-server-1")];
  if (joiner === undefined || server === undefined) throw new Error("no such members");
  cluster.joinThrough(joiner, server);
  cluster.inject({ fault: { kind: "pause", targets: ["dc1-client-2"] } });
  cluster.inject({ fault: { kind: "leave", targets: ["dc1-client-3"] } });
  findingsAfter(30);

  const view = cluster.pools.get("lan/dc1")?.snapshot();
  const choice = view && likelySides(view);
  if (view === undefined || choice === undefined) throw new Error("no sides");
  expect(choice.a.selector).toBe("dc1");
  expect(choice.a.members.find(({ name }) => name === "dc1-client-3")?.state).toBe("left");
  expect(assignGone(choice, view)).toEqual(["--assign dc1-client-2=a", "--assign dc1-client-3=a"]);
  expect(assignGone(choice, { ...view, info: { ...view.info, attach: "api" } })).toEqual([]);
});

it("has a member's force-leave command from the moment it fails, while others still suspect it", () => {
  let momentsInBetween = 0;
  for (let seed = 1; seed <= 20; seed += 1) {
    const { cluster, runtime } = start({ seed });
    cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-3"] } });

    for (let passedMs = 0; passedMs < 20_000; passedMs += 100) {
      runtime.run(runtime.now + 100, () => false);
      const view = cluster.pools.get("lan/dc1")?.snapshot();
      const id = (view && findMember(view, "dc1-client-3")) ?? -1;
      if (view === undefined || stateOf(view.columns.state[id]) !== "failed") continue;

      const whole = new WholeCluster({ view });
      const report = makeReport({ cluster: whole });
      expect(leaveOne({ view, id }), `seed ${seed}`).toMatchObject({ ok: true });
      expect(cleanUpSheet(whole, report).groups, `seed ${seed}`).toHaveLength(1);
      if (suspectingIds(view, id).length === 0) break;
      momentsInBetween += 1;
    }
  }
  expect(momentsInBetween).toBeGreaterThan(0);
});

it("doesn't believe a member that is being cut off when it gives up on another", () => {
  const others = ["dc1-client-1", "dc1-client-3"];
  for (let seed = 1; seed <= 30; seed += 1) {
    const datacenters = [{ name: "dc1", servers: 0, clients: 3 }];
    const { cluster, runtime } = start({ seed, product: "serf", datacenters });
    cluster.inject({ fault: { kind: "partition", from: ["dc1-client-2"], to: others, isOneWay: false } });

    const blamed = new Set<string>();
    for (let passedMs = 0; passedMs < 40_000; passedMs += 500) {
      runtime.run(runtime.now + 500, () => false);
      const view = cluster.pools.get("lan/dc1")?.snapshot();
      if (view === undefined) throw new Error("no pool");
      for (const id of idsWith(view, view.columns.state, stateCode("failed")))
        blamed.add(memberName(view, id));
    }
    expect([...blamed], `seed ${seed}`).toEqual(["dc1-client-2"]);
  }
});

it("ends the finding of a flapping member within 40 s after the fault is undone", () => {
  const { cluster, findingsAfter } = start();
  cluster.inject({ fault: { kind: "flap", targets: ["dc1-client-3"], ...USUAL_TURNS.flap } });
  expect(findingsAfter(110)).not.toEqual([]);
  cluster.faults.undoAll();
  expect(findingsAfter(40)).toEqual([]);
});

it.each([
  [{}, true],
  [{ hidesAccusers: true } as const, false],
])("shows a suspicion, and with %o its accusers: %s", (more, hasAccusers) => {
  const { cluster, runtime } = start(more);
  const view = () => cluster.pools.get("lan/dc1")?.snapshot();
  const isSuspected = () => view()?.columns.state.some((code) => stateOf(code) === "suspect") === true;
  cluster.inject({ fault: { kind: "pause", targets: ["dc1-client-2"] } });
  for (let turn = 0; turn < 100 && !isSuspected(); turn++) runtime.run(runtime.now + 200, () => false);
  expect([isSuspected(), view()?.accusations.length !== 0]).toEqual([true, hasAccusers]);
});

it.each([1, 2, 3, 4, 5])(
  "in slow motion, a suspicion and its refutation reach one member at a time (seed %i)",
  (seed) => {
    const { cluster, runtime, findingsAfter } = start({ seed, hidesAccusers: true });
    const suspect = cluster.agent("dc1-client-2");
    const pool = cluster.pools.get("lan/dc1");
    if (suspect === undefined || pool === undefined) throw new Error("no such member");
    followSuspicion(cluster, suspect);
    cluster.inject({ fault: { kind: "pause", targets: [suspect.name] } });
    const counts: number[] = [];
    for (let second = 0; second < 40; second++) {
      runtime.run(runtime.now + 1_000, () => false);
      const view = pool.snapshot();
      const { length } = suspectingIds(view, findMember(view, suspect.name) ?? -1);
      if (length !== (counts.at(-1) ?? 0)) counts.push(length);
      if (length === 5) cluster.faults.undoAll();
    }
    expect(counts).toEqual([1, 2, 3, 4, 5, 4, 3, 2, 1, 0]);
    expect(findingsAfter(5)).toEqual([]);
  },
);

it("gets a Serf cluster to merge with, if it has only Consul's datacenters", () => {
  const { cluster, findingsAfter } = start({ datacenters: [{ name: "dc1", servers: 3, clients: 3 }] });
  findingsAfter(10);
  cluster.addSerfCluster();
  const [joiner, client] = [cluster.agent("cache-1"), cluster.agent("dc1-client-3")];
  if (joiner === undefined || client === undefined) throw new Error("no such members");
  cluster.joinThrough(joiner, client);
  expect([findingsAfter(10), findingsAfter(5, "lan/cache")]).toEqual([["pools"], ["pools"]]);
});

it("ends a fault when the last of its members is restarted", () => {
  const { cluster } = start();
  const restart = (name: string): string[] => {
    cluster.faults.execute({ kind: "restart", targets: [name] });
    return cluster.faults.active.map(({ text }) => text);
  };
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-server-1", "dc1-server-2"] } });
  expect(restart("dc1-server-1")).toEqual(["dc1-server-2 is stopped"]);
  expect(restart("dc1-server-2")).toEqual([]);
  expect(cluster.agents.filter(({ state }) => state !== "running")).toEqual([]);
});

it("says that it has no Raft when its servers are lost, and advises only to undo the fault", () => {
  const { cluster, findingsAfter } = start();
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-server-1", "dc1-server-2"] } });
  expect(findingsAfter(60)).toContain("quorumLost");

  const seen = cluster.pools.get("lan/dc1")?.snapshot();
  const view = seen && { ...seen, info: { ...seen.info, testCluster: { name: "mine" } } };
  const { step } = makeReport({ cluster: view && new WholeCluster({ view }) });
  expect(step.flatMap(({ text, commands = [] }) => [text, ...commands]).map((each) => textOf(each))).toEqual([
    "If a fault is still active, end it with `lanekeeper cluster undo --name mine`.",
    "Built-in members have no Raft. To practice a recovery, run `lanekeeper cluster start --real`.",
  ]);
});
