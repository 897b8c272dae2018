/** Two Rafts in one pool, of which one is federated with another datacenter. */
import { describe, expect, it } from "vitest";
import { SITES } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { CA_EACH, expectNoLoss, expectWanPools, isSkipped, TIMEOUT_MS } from "./twoRafts.ts";

describe.skipIf(isSkipped)("two secured clusters", { timeout: TIMEOUT_MS }, () => {
  it("keep the federation that one of them has", async () => {
    const clusters = await startMerged("lk2f", { ...CA_EACH, more: ["a20"] });
    const operator = new PatientOperator(clusters);
    await expect(operator.followCheck(clusters.laptopFlags("a1"))).rejects.toThrow(/WAN pool with a20\.dc2/);

    const advice = operator.typed.at(-1)?.stdout.replace(/\s+/g, " ") ?? "";
    const [plan = ""] = /lanekeeper unmix plan .*? -o unmix-wan/.exec(advice) ?? [];
    const list = await clusters.lab.exec(
      "a1",
      "sh",
      ["-c", "consul members -wan -detailed"],
      clusters.driven.env("a1"),
    );
    clusters.lab.write("rt", "wan.txt", list.stdout);
    expect((await operator.type(plan)).stderr).toContain("have no side: a20.dc2");

    const servers = clusters.hosts.filter((host) => !host.endsWith("9"));
    const member = (host: string): string => `${host}.${host === "a20" ? "dc2" : "dc1"}`;
    const inWanPool = new Operator({ ...clusters.driven, hosts: servers, member });
    await inWanPool.type(plan.replace("a1.dc1", "dc2,a1.dc1"));
    const ways = SITES.map((site) => `--from ${clusters.lab.ip(`${site}1`)}:8302`);
    await inWanPool.follow(
      `lanekeeper unmix next unmix-wan ${ways.join(" ")} --cidr 10.77.0.0/16 --key-file key.txt`,
      COMMANDS_MAX,
    );
    await operator.follow("lanekeeper unmix next unmix", COMMANDS_MAX);

    await expectWanPools(clusters, ["a1", "a2", "a20", "a3"], clusters.servers("b"));
    expect((await clusters.api("a", "a20", "kv/app/db_url?raw&dc=dc1")).stdout).toBe("a");
    await expectNoLoss(clusters);
  });
});
