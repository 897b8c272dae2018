/** `NOMAD_REGION` has a server of one region answer for another. */
import { afterAll, expect, it } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const lacksNomad = skip("interop", findAgent("nomad") !== undefined, "nomad is not here");
const user = new User();
const agents: RunningAgent[] = [];

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  await user.leave();
});

it.skipIf(lacksNomad)("finds a region that never elected a leader, whichever region is named", async () => {
  const east = await startAgent("nomad", { name: "e-1", ip: `${LOOPBACK}.1.1`, datacenter: "east" });
  agents.push(east);
  agents.push(
    await startAgent("nomad", {
      name: "w-1",
      ip: `${LOOPBACK}.2.1`,
      datacenter: "west",
      bootstrapExpect: 0,
      join: `${east.ip}:${east.port}`,
    }),
  );
  await untilLeader(east.http);
  await eventually("the regions to federate", async () => (await east.members()).length === 2);

  for (const region of ["east", "west"]) {
    const { code, out } = await user.run("lanekeeper observe --once --alarm-on trouble", {
      NOMAD_ADDR: east.http,
      NOMAD_REGION: region,
    });
    expect(out, region).toMatch(/west have never elected|no leader in west|west has no leader/i);
    expect(code, region).not.toBe(0);
  }
});
