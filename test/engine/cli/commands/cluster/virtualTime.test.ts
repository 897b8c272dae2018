/** Virtual time can be paused, stepped and run fast, as the command line and the editor do. */
import { afterEach, expect, it } from "vitest";
import { ClusterRun } from "../../../../../engine/simulate/testCluster/clusterRun.ts";
import type { ClusterCommand } from "../../../../../engine/view/testCluster/testCluster.ts";
import { specOf } from "../../../simulate/testCluster/clusters.ts";

const runs: ClusterRun[] = [];
afterEach(() => runs.splice(0).forEach((run) => run.stop()));

async function paused(): Promise<{ run: ClusterRun; tell: (command: ClusterCommand) => Promise<string> }> {
  const started = await ClusterRun.start(specOf());
  if (!started.ok) throw new Error(started.error);
  const run = started.value;
  runs.push(run);
  await run.execute({ kind: "pause", isPaused: true });
  return { run, tell: async (command) => (await run.execute(command)).text };
}

it("stands still while it is paused, and plays one protocol period a step", async () => {
  const { run, tell } = await paused();
  const { runtime } = run.cluster;
  const before = runtime.now;
  expect(run.status.state).toBe("paused");
  expect(await tell({ kind: "step" })).toBe("played 1000 ms");
  expect(runtime.now).toBe(before + 1_000);
  expect(await tell({ kind: "pause", isPaused: false })).toBe("running");
});

it("runs until a killed member is suspected, then failed everywhere, then agreed on", async () => {
  const { run, tell } = await paused();
  run.cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-1"] } });
  const { runtime } = run.cluster;
  const killedAt = runtime.now;
  expect(await tell({ kind: "runUntil", what: "suspect" })).toBe("reached: suspect");
  const suspectedAt = runtime.now;
  expect(suspectedAt - killedAt).toBeLessThan(6_000);
  expect(await tell({ kind: "runUntil", what: "failed" })).toBe("reached: failed");
  expect(runtime.now).toBeGreaterThan(suspectedAt);
  expect(await tell({ kind: "runUntil", what: "converged" })).toBe("reached: converged");
  expect(run.cluster.agent("dc1-server-1")?.nodes.get("lan")?.node.members.find("dc1-client-1")?.status).toBe(
    "failed",
  );
});

it("gives a run up at once when it is cancelled", async () => {
  const { run, tell } = await paused();
  const never = run.execute({ kind: "runUntil", what: "failed" });
  expect(await tell({ kind: "cancel" })).toBe("cancelled");
  expect((await never).text).toBe("not reached: failed");
});

it("takes speeds from a tenth to a thousand times", async () => {
  const { run, tell } = await paused();
  expect(await tell({ kind: "speed", speed: 0.01 })).toBe("0.1×");
  expect(await tell({ kind: "speed", speed: 1e6 })).toBe("1000×");
  expect(run.status).toMatchObject({ speed: 1_000, reachedSpeed: 1_000 });
});

it("answers a ping between two members as the network allows it, and says why not while time stands still", async () => {
  const { run, tell } = await paused();
  const ask = (helper: string, member: string) => run.probe("lan/dc1", { kind: "pingFrom", helper, member });
  const [one, other] = ["dc1-client-1", "dc1-server-1"];
  expect(await ask(one, other)).toMatchObject({ kind: "notAsked" });
  await tell({ kind: "pause", isPaused: false });
  await tell({ kind: "speed", speed: 50 });
  expect(await ask(one, other)).toMatchObject({ kind: "reached" });
  // Nobody outside the cluster can ask, so another member does.
  expect(await run.probe("lan/dc1", { kind: "ping", member: one })).toMatchObject({ kind: "reached" });
  run.cluster.inject({ fault: { kind: "partition", from: [one], to: [other], isOneWay: true } });
  expect(await ask(one, other)).toEqual({ kind: "notReached" });
  run.cluster.inject({ fault: { kind: "kill", targets: [one] } });
  expect(await ask(one, other)).toEqual({ kind: "silent" });
});
