/** Three servers of one cluster that each elected themselves are made one Raft by the advice of that finding. */
import { renameSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { inFull } from "../../engine/diagnose/steps/stepParts.ts";
import { FIRST } from "../../engine/diagnose/steps/steps.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { RaftLab } from "./consulRaft.ts";
import { labObstacle, type Lab } from "./lab.ts";
import { NomadLab } from "./nomadLab.ts";
import { saveAsAdvised } from "./savedData.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const HOSTS = ["a1", "a2", "a3"];
const OTHERS = HOSTS.slice(1);

/** All at once: a server that still leads a Raft of its own would take in the first one that comes back empty. */
async function stopAndEmptyOthers(lab: Lab): Promise<void> {
  for (const host of OTHERS) {
    await lab.stop(host, "SIGTERM");
    renameSync(`${lab.folder}/${host}/data`, `${lab.folder}/${host}/data.old`);
  }
}

describe.skipIf(isSkipped)("three servers with a Raft each", () => {
  const consul = new RaftLab("lksc");
  const nomad = new NomadLab("lksn");
  afterAll(() => Promise.all([consul.remove(), nomad.remove()]));

  it("of Consul each save their own key, and then all have the key of the kept one", async () => {
    const { lab } = consul;
    await lab.build(HOSTS);
    await Promise.all(HOSTS.map((host) => consul.start(host, { datacenter: "dc1", bootstrapExpect: 1 })));
    for (const host of HOSTS)
      await eventually(`a write on ${host}`, () => consul.put(host, `of-${host}`, "x"));
    for (const host of OTHERS) await consul.consul(host, "join", lab.ip("a1"));
    const driven = await consul.driven(HOSTS);
    for (const host of HOSTS)
      expect(await saveAsAdvised(driven, host, inFull(FIRST.keepOneRaft))).toContain(`of-${host}`);

    await stopAndEmptyOthers(lab);
    for (const host of OTHERS) {
      await consul.start(host, {
        datacenter: "dc1",
        bootstrapExpect: 0,
        extra: { retry_join: [lab.ip("a1")] },
      });
      await eventually(
        () => `the kept key on ${host}: ${lab.log("a1").slice(-2_000)}`,
        async () => (await consul.get(host, "of-a1")) === "x",
      );
    }
    expect((await consul.peers("a1")).map(({ name }) => name).sort()).toEqual(HOSTS);
  }, 300_000);

  it("of Nomad each save their own namespace, and then all have that of the kept one", async () => {
    const { lab } = nomad;
    await lab.build(HOSTS);
    await Promise.all(HOSTS.map((host) => nomad.start(host, { datacenter: "global", bootstrapExpect: 1 })));
    for (const host of HOSTS) await eventually(`a write on ${host}`, () => nomad.put(host, `of-${host}`));
    for (const host of OTHERS) await nomad.nomad(host, "server", "join", lab.ip("a1"));
    const driven = await nomad.driven(HOSTS);
    for (const host of HOSTS)
      expect(await saveAsAdvised(driven, host, inFull(FIRST.keepOneNomadRaft))).toContain(`of-${host}`);

    await stopAndEmptyOthers(lab);
    for (const host of OTHERS) {
      await nomad.start(host, { datacenter: "global", bootstrapExpect: 0, join: [lab.ip("a1")] });
      await eventually(
        () => `the kept namespace on ${host}: ${lab.log("a1").slice(-2_000)}`,
        () => nomad.has(host, "of-a1"),
      );
    }
    expect(await nomad.peers("a1")).toHaveLength(3);
  }, 300_000);
});
