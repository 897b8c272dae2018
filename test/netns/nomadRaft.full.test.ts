/** Two Nomad clusters of one region whose Rafts became one are taken apart by the runbook of kind R: scenario R4. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { SERVERS, SITES } from "./consulRaft.ts";
import { Drive } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import { NomadLab } from "./nomadLab.ts";

const obstacle = labObstacle(["nomad"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped)("two Nomad clusters, both of region global, after `nomad server join`", () => {
  const nomad = new NomadLab("lkn2");
  const { lab } = nomad;
  const site = (host: string): string[] => SERVERS.filter((other) => other[0] === host[0]);
  const namespaces = async (host: string): Promise<string> =>
    (await nomad.api(host, "namespaces?stale")).stdout;

  beforeAll(async () => {
    await lab.build(SERVERS);
    await Promise.all(SERVERS.map((host) => nomad.start(host, { region: "global", bootstrapExpect: 3 })));
    for (const host of ["a2", "a3", "b2", "b3"])
      await nomad.nomad(host, "server", "join", lab.ip(`${host[0] ?? ""}1`));
    for (const host of ["a1", "b1"])
      await eventually(
        `a write on ${host}`,
        async () => (await nomad.nomad(host, "namespace", "apply", `of-${host}`)).code === 0,
      );
    await nomad.nomad("a1", "server", "join", lab.ip("b1"));
    await eventually("one Raft", async () => (await nomad.peers("a1")).length === 6);
  });
  afterAll(() => nomad.remove());

  it("are two Rafts, each with its own servers and its own state (R4)", async () => {
    const drive = new Drive(await nomad.driven(SERVERS), await nomad.roster("a1"), SITES, {
      firewallFormat: "nftables",
      kind: "raft",
      findings: [],
    });
    await drive.run("end", 540_000);
    for (const host of SERVERS) {
      expect((await nomad.peers(host)).map(({ name }) => name).sort()).toEqual(
        site(host).map((name) => `${name}.global`),
      );
      expect(await namespaces(host)).toContain(`of-${host[0] ?? ""}1`);
    }
  });
});
