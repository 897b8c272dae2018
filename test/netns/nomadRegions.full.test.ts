/** Two regions of Nomad that should not be federated are taken apart by the runbook of kind W: scene W2. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { clusterSides } from "../../engine/diagnose/census/sides.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { Drive } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import { NomadLab } from "./nomadLab.ts";

const obstacle = labObstacle(["nomad"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
const SERVERS = ["a1", "a2", "a3", "b1"];
const MEMBERS = ["a1.eu", "a2.eu", "a3.eu", "b1.us"];

describe.skipIf(isSkipped)("two federated regions of Nomad that should not be", () => {
  const nomad = new NomadLab("lkn1");

  beforeAll(async () => {
    await nomad.lab.build(SERVERS);
    const [eu, us] = [
      { datacenter: "eu", bootstrapExpect: 3 },
      { datacenter: "us", bootstrapExpect: 1 },
    ];
    await Promise.all(SERVERS.map((host) => nomad.start(host, host === "b1" ? us : eu)));
    for (const host of ["a2", "a3", "b1"]) await nomad.nomad(host, "server", "join", nomad.lab.ip("a1"));
    for (const host of SERVERS)
      await eventually(`${host} to list all`, async () => {
        const seen = await nomad.statuses(host);
        return MEMBERS.every((name) => seen.get(name) === "alive");
      });
  });
  afterAll(() => nomad.remove());

  it("list nobody of the other region any more, and have a leader each (W2)", async () => {
    const drive = new Drive(
      // The runbook has already waited until nobody gossips to dead members.
      await nomad.driven(SERVERS, { LANEKEEPER_SETTLE: "0" }),
      await nomad.roster("a1"),
      clusterSides(["eu"], ["us"]),
      { firewallFormat: "nftables", findings: [] },
    );
    expect(drive.journal.case.kind).toBe("federation");
    await drive.run("end", 540_000);
    for (const host of SERVERS) {
      const region = host === "b1" ? "us" : "eu";
      const alive = [...(await nomad.statuses(host))].filter(([, status]) => status === "alive");
      expect(alive.map(([name]) => name).sort()).toEqual(MEMBERS.filter((name) => name.endsWith(region)));
      expect((await nomad.peers(host)).filter(({ state }) => state === "leader")).toHaveLength(1);
    }
  });
});
