/** A server that restarts forgets a lost datacenter. Its URL must not outvote what the other servers' gossip still has. */
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");

it.skipIf(isSkipped)("a check by URL and gossip still names it", { timeout: 480_000 }, async () => {
  const user = new User();
  const agents: RunningAgent[] = [];
  onTestFinished(() => stopAll(agents).then(() => user.leave()));
  const start = async (options: AgentOptions, datacenter: string): Promise<RunningAgent> => {
    const folder = path.join(user.folder, options.name ?? "");
    const agent = await startAgent("consul", { ...options, datacenter, folder });
    agents.push(agent);
    return agent;
  };

  const home = serversAt(`${LOOPBACK}.1`, 3);
  const [asked, other] = await Promise.all(home.map((options) => start(options, "ams")));
  const remote = { name: "far-1", ip: `${LOOPBACK}.2.1`, server: true, bootstrapExpect: 1 };
  const far = await start({ ...remote, joinWan: `${LOOPBACK}.1.2` }, "nyc");
  const stateOfFar = async () =>
    (await other?.members(true))?.find(({ name }) => name === "far-1.nyc")?.status;
  await eventually("the federation", async () => (await stateOfFar()) === "alive");

  await far.stop();
  await eventually("its failure", async () => (await stateOfFar()) === "failed", 240_000);
  await asked?.stop();
  const restarted = await start(home[0] as AgentOptions, "ams");
  await eventually("its own datacenter", async () => (await restarted.members(true)).length >= 3);

  const { code, out } = await user.run(
    `lanekeeper check-pool ${restarted.http} ${LOOPBACK}.1.1:8301 --cidr ${LOOPBACK}.0.0/16`,
  );
  expect([code, out]).toEqual([1, expect.stringMatching(/^\[FAIL\] .*nyc/m)]);
});
