/** Clusters of one name whose pools have merged, while each kept its Raft: from `check-pool` to the end, as printed. */
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { AGED_BY_DEFAULT, MergedClusters, otherSite, siteOf, SITES } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, expectApart, PATIENCE } from "./shortCure.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl", "nft", "iptables"]);
const CA_EACH = { ...AGED, tls: "caEach" } as const;
const ONE_ON_ONE = { a: 1, b: 1 };
const TIMEOUT_MS = 1_800_000;

async function expectNoLoss(clusters: MergedClusters): Promise<void> {
  for (const site of SITES) {
    await clusters.lab.stop(`writer-${site}`);
    const { acknowledged, failed } = clusters.writes(site);
    console.log(`side ${site}: ${acknowledged.length} writes were acknowledged, ${failed} failed`);
    expect(acknowledged.length).toBeGreaterThan(100);

    for (const host of clusters.servers(site)) {
      await expect
        .poll(() => clusters.keys(site, host), PATIENCE)
        .toEqual(expect.arrayContaining(acknowledged));
      const keys = await clusters.keys(site, host);
      expect(keys.filter((key) => key.startsWith(`${site}/old/`))).toHaveLength(clusters.scene.keys[site]);
      expect(keys.filter((key) => key.startsWith(`${otherSite(site)}/`))).toEqual([]);
    }
  }
}

async function expectWanPools(clusters: MergedClusters, ...pools: string[][]): Promise<void> {
  for (const pool of pools)
    for (const host of pool)
      await expect.poll(() => clusters.alive(siteOf(host), host, "?wan=1"), PATIENCE).toEqual(pool);
}

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "two secured clusters",
  { timeout: TIMEOUT_MS },
  () => {
    it.each(["consul", "nomad"] as const)(
      "of %s with a CA each are separated without a stop or a lost write",
      async (product) => {
        const keys = product === "consul" ? { a: AGED_BY_DEFAULT, b: AGED_BY_DEFAULT } : AGED.keys;
        const clusters = await startMerged(`lk2${product[0]}`, { ...CA_EACH, product, keys });
        const operator = new PatientOperator(clusters);
        await operator.followCheck();

        expect(operator.shownSteps()[0]).toBe("Copy Raft, now");
        expect(operator.transcript()).not.toContain("systemctl");
        expect(operator.typed.at(-1)?.stdout).toMatch(/two pools are separate.*same gossip key/s);
        expect(operator.transcript()).not.toMatch(/not trusted|WENT BACK|CACERT=/);
        await expectApart(clusters, []);
        await expectNoLoss(clusters);
        if (product === "consul")
          await expectWanPools(clusters, clusters.servers("a"), clusters.servers("b"));
      },
    );

    it("keep the federation that one of them has", async () => {
      const clusters = await startMerged("lk2f", { ...CA_EACH, more: ["a20"] });
      const operator = new PatientOperator(clusters);
      await expect(operator.followCheck(clusters.laptopFlags("a1"))).rejects.toThrow(
        /WAN pool with a20\.dc2/,
      );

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

    it.each([AGED.servers, ONE_ON_ONE])(
      "with one CA and $a servers a side never pass for two Rafts",
      async (servers) => {
        const clusters = new MergedClusters("lk2o", { ...AGED, servers, tls: "oneCa", hasAcls: false });
        onTestFinished(() => clusters.remove());
        await clusters.startApart();
        // Two servers that each may elect themselves don't add each other.
        for (const site of servers === ONE_ON_ONE ? SITES : []) {
          clusters.bootstrapExpect[site] = 0;
          await clusters.systemctl(`${site}1`, "restart");
          await expect.poll(() => clusters.put(site, `${site}1`, "restarted"), PATIENCE).toBe(true);
        }
        await clusters.api("a", "a1", `agent/join/${clusters.lab.ip("b1")}`, "-XPUT");
        await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).toEqual([...clusters.hosts].sort());

        const operator = new Operator(clusters.driven);
        const save = async (host: string, command: string): Promise<string> => {
          const { stdout } = await clusters.lab.exec(host, "sh", ["-c", command], clusters.driven.env(host));
          return clusters.lab.write("rt", `${host}-${command.split(" ")[1]}.txt`, stdout);
        };
        const members = await save("a1", "consul members");

        // Not even one reading passes, with the user's word for the second.
        for (let reading = 0; reading < 7; reading += 1) {
          await pause(20_000);
          const hosts = SITES.flatMap((site) => clusters.servers(site));
          const lists = await Promise.all(
            hosts.map((host) => save(host, "consul operator raft list-peers -stale")),
          );
          const rules = await operator.type(
            `lanekeeper firewall --a 'a*' --b 'b*' --raft-is-apart --from ${members} ${lists.join(" ")}`,
          );
          expect(rules).toMatchObject({
            code: 1,
            stdout: "",
            stderr: expect.stringMatching(/One Raft|not yet known/),
          });
        }
      },
    );
  },
);
