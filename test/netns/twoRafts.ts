/** What the scenes with two Rafts in one pool share. They take long, so they have several files. */
import { expect } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { type MergedClusters, otherSite, siteOf, SITES } from "./mergedClusters.ts";
import { AGED, PATIENCE } from "./shortCure.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl", "nft", "iptables"]);
export const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
export const CA_EACH = { ...AGED, tls: "caEach" } as const;
export const TIMEOUT_MS = 1_800_000;

export async function expectNoLoss(clusters: MergedClusters): Promise<void> {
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

export async function expectWanPools(clusters: MergedClusters, ...pools: string[][]): Promise<void> {
  for (const pool of pools)
    for (const host of pool)
      await expect.poll(() => clusters.alive(siteOf(host), host, "?wan=1"), PATIENCE).toEqual(pool);
}
