/** Merges that have cost data before the runbook begins. Every acknowledged write is kept, or the screens say otherwise. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { FROZEN, lostWrites, PLAN, setLink, untilVoters } from "./damagedData.ts";
import { labObstacle } from "./lab.ts";
import { keysInSnapshot, SITES, type MergedClusters, type Site } from "./mergedClusters.ts";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, expectApart, PATIENCE, untilAllVote } from "./shortCure.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl", "nft", "iptables"]);

async function recoverByHand(clusters: MergedClusters, site: Site): Promise<void> {
  const { lab } = clusters;
  const servers = clusters.servers(site);
  const peers = servers.map((host) => ({
    id: readFileSync(path.join(lab.folder, host, "data/node-id"), "utf8"),
    address: `${lab.ip(host)}:8300`,
  }));

  for (const host of servers) await clusters.systemctl(host, "stop");
  for (const host of servers) lab.write(host, "data/raft/peers.json", JSON.stringify(peers));
  for (const host of servers) await clusters.systemctl(host, "start");

  // Consul may first try each server behind the blocked port, for a minute each.
  await eventually(
    () => `a write: ${lab.log(`${site}1`).slice(-3_000)}`,
    () => clusters.put(site, `${site}1`, "recovered"),
    300_000,
  );
}

async function expectWaitsForForgottenServer(clusters: MergedClusters): Promise<void> {
  const { lab, env } = clusters.driven;
  await clusters.systemctl("a2", "start");
  const { stderr } = await lab.exec("b1", "sh", [`${lab.folder}/rt/unmix/cure.sh`, "recover"], env("b1"));
  expect(stderr).toMatch(new RegExp(`${lab.ip("a2")}:\\d+ still runs`));
  await clusters.systemctl("a2", "stop");
}

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a secured cluster",
  { timeout: 1_800_000 },
  () => {
    it.each([
      { product: "consul", hasAcls: false, isMarkMistyped: false },
      { product: "consul", hasAcls: false, isMarkMistyped: true },
      { product: "consul", hasAcls: true, isMarkMistyped: false },
      { product: "nomad", hasAcls: false, isMarkMistyped: false },
    ] as const)(
      "was frozen by a stray server, which was then stopped (%j)",
      async ({ isMarkMistyped, ...scene }) => {
        const clusters = await startMerged("lkds", {
          ...FROZEN,
          ...scene,
          servers: { a: 3, b: 1 },
          isStray: true,
        });
        await untilVoters(clusters, 4);
        await eventually("a write", () => clusters.put("b", "b1", "last-write"));
        await clusters.systemctl("b1", "stop");
        await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).not.toContain("b1");

        const operator = new PatientOperator(clusters);
        expect((await operator.type("lanekeeper check-pool")).stdout).toMatch(/If b1\S* joined by mistake/);

        if (isMarkMistyped) {
          // In Consul 1.8, the first snapshots end the freeze, so the second reports alone would look healthy.
          operator.user.marks.a = "a/odl/1";
          await expect(operator.follow(PLAN, COMMANDS_MAX)).rejects.toThrow(
            /Check the marks.*Keep b1 stopped/,
          );
          if (!isConsulFrom(1, 21)) await eventually("a write", () => clusters.put("a", "a1", "thawed"));
          operator.user.marks.a = "a/old/1";
          await operator.user.read(operator.typed.at(-1)?.stdout ?? "");
          await operator.saveEverywhere(["a"]);
        } else {
          operator.user.marks.b = "";
          await operator.follow(PLAN, COMMANDS_MAX, "Step 5");
          await expectWaitsForForgottenServer(clusters);
          await operator.follow("lanekeeper unmix next unmix", COMMANDS_MAX);
        }

        expect(operator.user.text).toMatch(/has taken over.*Keep it stopped.*Copy them back/);
        expect(await clusters.keys("b", "b1")).toContain("last-write");
        const lost = await lostWrites(clusters, "a");
        const listed = operator.lastOutput.replaceAll("~", ".");
        expect(lost.filter((key) => key.includes("/old/") || !listed.includes(key))).toEqual([]);
        await expectApart(clusters, []);
      },
    );

    it("had one Raft, until each side was recovered by hand", async () => {
      const clusters = await startMerged("lkdo", { ...AGED, tls: "oneCa", aged: ["b"] });
      await untilAllVote(clusters);
      await setLink(clusters, "blocked");
      for (const site of SITES) await recoverByHand(clusters, site);

      // Side B applies only the entries that are past its own snapshot.
      const operator = new PatientOperator(clusters);
      operator.user.marks.a = `a/old/${AGED.keys.a}`;
      await operator.followCheck();

      const done = operator.typed.at(-1)?.stdout ?? "";
      expect(done).toMatch(/dropped its own writes.*other's secrets.*same gossip key/s);
      expect(await lostWrites(clusters, "a")).toEqual([]);
      expect((await lostWrites(clusters, "b")).filter((key) => key.includes("/old/"))).toEqual([]);

      const clean = keysInSnapshot(/clean snapshot is `(\S+)`/.exec(done)?.[1] ?? "");
      expect(clean).toHaveLength(AGED.keys.b);
      expect(clean.filter((key) => !key.startsWith("b/old/"))).toEqual([]);
      await expectApart(clusters, []);
    });
  },
);
