/** Two Nomad clusters of one region whose Rafts became one are taken apart by the runbook of kind R: scene R4. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { inFull } from "../../engine/diagnose/steps/stepParts.ts";
import { FIRST } from "../../engine/diagnose/steps/steps.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { SERVERS, SITES } from "./consulRaft.ts";
import { Drive, type Driven } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import { NomadLab } from "./nomadLab.ts";
import { fileOn, runAsAdvised, saveAsAdvised, snapshotContents } from "./savedData.ts";

const obstacle = labObstacle(["nomad"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped)("two Nomad clusters, both of region global, after `nomad server join`", () => {
  const nomad = new NomadLab("lkn2");
  const { lab } = nomad;
  const site = (host: string): string[] => SERVERS.filter((other) => other[0] === host[0]);
  let driven: Driven;

  beforeAll(async () => {
    await lab.build(SERVERS);
    await Promise.all(SERVERS.map((host) => nomad.start(host, { datacenter: "global", bootstrapExpect: 3 })));
    for (const host of ["a2", "a3", "b2", "b3"])
      await nomad.nomad(host, "server", "join", lab.ip(`${host[0] ?? ""}1`));
    for (const host of ["a1", "b1"])
      await eventually(
        `a write on ${host}`,
        async () => (await nomad.nomad(host, "namespace", "apply", `of-${host}`)).code === 0,
      );
    // The runbook compares the jobs, and takes no empty list for an answer.
    for (const host of ["a1", "b1"]) {
      const task = 'task "sleep" {\ndriver = "exec"\nconfig {\ncommand = "sleep"\n}\n}';
      const file = lab.write(host, "job.hcl", `job "job-${host}" {\n${task}\n}\n`);
      expect(await nomad.nomad(host, "job", "run", "-detach", file)).toMatchObject({ code: 0 });
    }
    await nomad.nomad("a1", "server", "join", lab.ip("b1"));
    await eventually("one Raft", async () => (await nomad.peers("a1")).length === 6);
    driven = await nomad.driven(SERVERS);
  });
  afterAll(() => nomad.remove());

  it("each have their own namespace saved by the first advice (R4)", async () => {
    for (const side of ["a", "b"])
      expect(await saveAsAdvised(driven, `${side}2`, inFull(FIRST.saveNomadRaft))).toContain(`of-${side}1`);
  });

  it("are two Rafts, each with its own servers and its own state (R4)", async () => {
    const drive = new Drive(driven, await nomad.roster("a1"), SITES, {
      firewallFormat: "nftables",
      kind: "raft",
      findings: [],
    });
    await drive.run("restore", 540_000);
    const loser = drive.journal.survivor === "a" ? "b1" : "a1";
    await eventually("a write", () => nomad.put(loser, "since-recovery"));
    await drive.run("end", 540_000);
    expect(await nomad.has(loser, "since-recovery")).toBe(false);
    for (const host of SERVERS) {
      expect((await nomad.peers(host)).map(({ name }) => name).sort()).toEqual(
        site(host).map((name) => `${name}.global`),
      );
      expect(await nomad.has(host, `of-${host[0] ?? ""}1`)).toBe(true);
    }
    for (const side of ["a", "b"])
      expect(snapshotContents(fileOn(driven, `${side}1`, `side-${side}.snap`))).toContain(`of-${side}1`);
    await runAsAdvised(driven, loser, drive.wayBack("restore"), "restore");
    await eventually("the replaced namespace", () => nomad.has(loser, "since-recovery"));
  }, 1_200_000);
});
