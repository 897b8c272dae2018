/** Two secured regions of Nomad: each command works with the rights that its help names. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import { User, type Ended } from "../promises/user.ts";
import type { RunningAgent } from "../support/agents/start.ts";

const nomad = findAgent("nomad");
const POLICIES = {
  jobs: 'namespace "default" { policy = "read" }',
  reader: 'node { policy = "read" }\nagent { policy = "read" }',
  writer: 'node { policy = "read" }\nagent { policy = "write" }',
};

describe.skipIf(skip("interop", nomad !== undefined, "nomad is not here"))("regions with ACLs", () => {
  const user = new User();
  const agents: RunningAgent[] = [];
  const security = new Security({ product: "nomad", folder: user.folder, datacenters: ["here", "there"] });
  const ip = `${LOOPBACK}.1.1`;
  const tokens = new Map([["management", security.managementToken]]);
  const run = (line: string, token = ""): Promise<Ended> =>
    user.run(`PATH="${path.dirname(nomad ?? "")}:$PATH"; ${line}`, {
      ...security.variables(ip, tokens.get(token) ?? ""),
      LANEKEEPER_SETTLE: "0",
    });
  const secretIn = (json: string): string => (JSON.parse(json) as { SecretID: string }).SecretID;

  beforeAll(async () => {
    const servers = [
      { name: "n-1", ip, datacenter: "here" },
      { name: "n-2", ip: `${LOOPBACK}.2.1`, datacenter: "there", join: ip },
    ];
    agents.push(...(await startCluster(security, servers)));
    for (const [name, rules] of Object.entries(POLICIES)) {
      writeFileSync(path.join(user.folder, `${name}.hcl`), rules);
      await run(`nomad acl policy apply ${name} ${name}.hcl`, "management");
      tokens.set(
        name,
        secretIn((await run(`nomad acl token create -policy=${name} -json`, "management")).out),
      );
    }
    await eventually("both regions to be in one pool", async () =>
      (await run("lanekeeper observe --http --once", "reader")).out.includes("n-2.there"),
    );
  });
  afterAll(async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    await user.leave();
  });

  it("are shown with a token that reads nodes, which is told what it lacks for Raft", async () => {
    const seen = await run("lanekeeper observe --http --once", "reader");
    expect(seen).toMatchObject({ code: 0, err: expect.stringContaining("may read operator") });
    expect((await run("lanekeeper observe --http --once", "management")).err).toBe("");
    expect(await run("lanekeeper observe --http --once", "jobs")).toMatchObject({
      code: 1,
      err: expect.stringContaining("node"),
    });
  });

  it("let go of a server that failed only with the right to write agents", async () => {
    agents[1]?.signal("SIGKILL");
    await eventually("n-2 to fail", async () =>
      /^n-2\.there +\S+ +failed/m.test((await run("lanekeeper observe --http --once", "reader")).out),
    );
    const written = await run("lanekeeper force-leave --a here --b there --http -o scripts", "reader");
    expect(written.code, written.err).toBe(0);
    const script = "sh scripts/force-leave-a.sh";
    for (const token of ["jobs", "reader"])
      expect(await run(script, token)).toMatchObject({ code: 1, err: expect.stringContaining("agent {") });
    expect(await run(script, "writer")).toMatchObject({
      code: 0,
      err: expect.stringContaining("force-left: n-2.there"),
    });
  });
});
