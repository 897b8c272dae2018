/** The short cure of Nomad, after which each client must be back in its own cluster. */
import { expect } from "vitest";
import { eventually } from "../support/agents/agents.ts";
import { type MergedClusters } from "./mergedClusters.ts";
import { AGED, describeShortCure, untilAllVote, YOUNG } from "./shortCure.ts";

async function expectOwnClients(clusters: MergedClusters): Promise<void> {
  await clusters.systemctl("b9", "start");
  for (const site of ["a", "b"] as const)
    await eventually(`a ready client of ${site}`, async () => {
      const { stdout } = await clusters.api(site, `${site}9`, "nodes");
      const nodes = JSON.parse(stdout || "[]") as { Name: string; Status: string }[];
      return nodes.some(({ Name, Status }) => Name === `${site}9` && Status === "ready");
    });
  expect(await clusters.keys("b", "b9")).toEqual(await clusters.keys("b", "b1"));
}

const NOMAD = { product: "nomad", afterCure: expectOwnClients } as const;
describeShortCure({ ...AGED, ...NOMAD, title: "aged Nomad clusters with ACLs", prefix: "lkcb" });
describeShortCure({
  ...YOUNG,
  ...NOMAD,
  title: "young Nomad clusters",
  prefix: "lkcc",
  afterMerge: untilAllVote,
});
