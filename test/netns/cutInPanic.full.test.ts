/** Merges that somebody cut before the runbook began. Every acknowledged write is kept, or the screens say otherwise. */
import { describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { FROZEN, lostWrites, PLAN, setLink, untilVoters } from "./damagedData.ts";
import { labObstacle } from "./lab.ts";
import { SITES } from "./mergedClusters.ts";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, expectApart, PATIENCE, untilAllVote } from "./shortCure.ts";

const obstacle = labObstacle(["consul"], ["curl", "nft", "iptables"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a secured cluster",
  { timeout: 1_800_000 },
  () => {
    it.each([false, true])("has a frozen side, and is cut in panic (ACLs: %s)", async (hasAcls) => {
      const clusters = await startMerged("lkdf", { ...FROZEN, hasAcls });
      await untilVoters(clusters, 6);
      // Raft takes no snapshot until a write has followed the last promotion.
      await eventually("a write", () => clusters.put("b", "b1", "promoted"));
      await setLink(clusters, "blocked");
      for (const site of SITES) await expect.poll(() => clusters.leader(site), PATIENCE).toBeUndefined();

      const operator = new PatientOperator(clusters);
      await expect(operator.followCheck()).rejects.toThrow(/port 8300 blocked.*open it again/);
      const beforeCut = clusters.writes("a").acknowledged.length;
      await setLink(clusters, "open");
      await eventually("a write", () => clusters.put("b", "b1", "reopened"));
      for (const host of clusters.servers("a"))
        await eventually("a leader", async () =>
          (await clusters.peers("a", host)).some((peer) => peer.isLeader),
        );
      await operator.saveEverywhere();

      expect(operator.user.text).toMatch(/froze at the merge.*all writes from the merge on.*Copy them back/);
      expect(operator.user.text).not.toContain("save again");
      expect(await lostWrites(clusters, "b")).toEqual([]);

      const lost = await lostWrites(clusters, "a");
      expect(lost.filter((key) => key.includes("/old/"))).toEqual([]);
      expect(lost.filter((key) => !operator.lastOutput.includes(key))).toEqual([]);
      if (!hasAcls) expect(lost).toContain(clusters.writes("a").acknowledged[beforeCut - 1]);
      await expectApart(clusters, []);
    });

    it("was cut on all ports, so that each side has the other as failed", async () => {
      const clusters = await startMerged("lkda", { ...AGED, tls: "oneCa" });
      await untilAllVote(clusters);
      await setLink(clusters, "blocked", []);
      await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).toEqual(["a1", "a2", "a3", "a9"]);

      const operator = new PatientOperator(clusters);
      await expect(operator.follow(PLAN, COMMANDS_MAX)).rejects.toThrow(/run cure.sh on them too/);
      await expect(operator.saveEverywhere()).rejects.toThrow(/open it again, and any gossip port/);
      await setLink(clusters, "open", []);
      await eventually("a write", () => clusters.put("a", "a1", "reopened"));
      for (const host of clusters.servers("a"))
        await expect.poll(() => clusters.alive("a", host), PATIENCE).toHaveLength(clusters.hosts.length);
      await operator.saveEverywhere();

      expect(operator.user.text).toMatch(
        /loses everything that it wrote after its snapshot.*run step 6 there: b9/,
      );
      expect(await lostWrites(clusters, "a")).toEqual([]);
      expect((await lostWrites(clusters, "b")).filter((key) => key.includes("/old/"))).toEqual([]);
      await expectApart(clusters, ["b9"]);
    });
  },
);
