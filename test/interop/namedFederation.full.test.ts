/** A name stands for the whole federation, but another datacenter's failed client decides no exit code. */
import { expect, it, onTestFinished } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");

it.skipIf(isSkipped)("a check and observe count the clients of both datacenters", async () => {
  const user = new User();
  const [fra, ams] = [`${LOOPBACK}.1.1`, `${LOOPBACK}.2.1`];
  const server = { server: true, bootstrapExpect: 1 };
  const home = await startAgent("consul", { ...server, name: "fra-1", ip: fra, datacenter: "fra" });
  const far = await startAgent("consul", {
    ...server,
    name: "ams-1",
    ip: ams,
    datacenter: "ams",
    joinWan: fra,
  });
  const clients = await Promise.all(
    [1, 2].map((at) =>
      startAgent("consul", { name: `web-${at}`, ip: `${LOOPBACK}.2.1${at}`, datacenter: "ams", join: ams }),
    ),
  );
  onTestFinished(() => stopAll([home, far, ...clients]).then(() => user.leave()));
  await eventually("the federation", async () => (await home.members(true)).length === 2);
  const connected = await user.run(`lanekeeper connect prod ${home.http} --cidr ${LOOPBACK}.0.0/16 --yes`);
  expect(connected.code, connected.out).toBe(0);

  await clients[1]?.stop();
  await eventually("its failure", async () =>
    (await far.members()).some(({ status }) => status === "failed"),
  );
  const check = await user.run("lanekeeper check-pool prod");
  expect([check.code, check.out]).toEqual([
    0,
    expect.stringMatching(/Members +3 alive[^]*Failed clients.*web-2/),
  ]);
  expect((await user.run("lanekeeper check-pool --all")).out).toContain("4 members");
  expect((await user.run("lanekeeper observe prod --once")).out).toMatch(/web-1 .* alive[^]*web-2 .* failed/);
  expect((await user.run("lanekeeper check-pool prod --federation")).code).toBe(2);
});
