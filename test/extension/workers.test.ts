/** The built workers answer what the extension asks them. */
import { expect, it } from "vitest";
import type { LintCommand, LintQuestions, LintReply } from "../../engine/index.ts";
import { SCENARIOS } from "../../engine/simulate/testCluster/scenarios/index.ts";
import { scenarioSpec } from "../../engine/simulate/testCluster/scenarios/scenario.ts";
import { startPoolWorker } from "../../extension/pools/poolSession.ts";
import { TestCluster } from "../../extension/testClusters/testCluster.ts";
import { Thread } from "../../extension/thread.ts";

const ignore = (): void => undefined;

it("the linter answers about the text that was sent just before", async () => {
  const linter = new Thread<LintCommand, LintReply, LintQuestions>("./dist/lintWorker.mjs", ignore, ignore);
  linter.send({ kind: "text", path: "consul.hcl", text: 'datacenter = "dc1"\nserver = true\n', version: 1 });
  expect(await linter.ask.baselineText()).toContain("version");
  expect(await linter.ask.hover("consul.hcl", 0, 2)).toMatchObject({ title: "datacenter" });
  await linter.kill();
});

it("the worker of a pool says why it pings nobody before it observes", async () => {
  const worker = startPoolWorker("./dist/poolWorker.mjs", ignore, ignore);
  expect(await worker.ask?.probe?.({ kind: "ping", member: "a" })).toEqual({
    kind: "notAsked",
    reason: "the pool isn't observed",
  });
  await worker.end();
});

it("a test cluster takes commands and questions about its pools, until it is stopped", async () => {
  const [scenario] = SCENARIOS;
  if (scenario === undefined) throw new Error("there is no scenario");
  const spec = { ...scenarioSpec(scenario, 1), runs: "simulated" } as const;
  const cluster = new TestCluster({ spec, scenario: undefined }, ignore, ignore);
  await cluster.run("./dist/clusterWorker.mjs");
  const [session] = cluster.sessions.values();
  if (session?.view === undefined) throw new Error(cluster.failure);
  expect(await cluster.send({ kind: "status" })).toMatchObject({ isDone: true });
  expect(await session.wireMessages({})).toMatchObject({ kind: "known" });
  const [helper = "", member = ""] = cluster.status?.agents.map(({ name }) => name) ?? [];
  expect(await session.probe({ kind: "pingFrom", helper, member })).toMatchObject({ kind: "reached" });
  await cluster.stop();
  expect(cluster.failure).toBeUndefined();
  expect(await cluster.send({ kind: "status" })).toMatchObject({ isDone: false });
});
