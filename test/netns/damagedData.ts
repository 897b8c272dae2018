/** How the scenes of `damagedData` and `cutInPanic` damage a merge's data, and count what is lost. */
import { expect } from "vitest";
import { eventually } from "../support/agents/agents.ts";
import { SITES, type MergedClusters, type Site } from "./mergedClusters.ts";
import { PATIENCE, YOUNG } from "./shortCure.ts";

/** Side B leads with the shorter log. */
export const FROZEN = { ...YOUNG, tls: "oneCa", keys: { a: 3_000, b: 30 }, wins: "b" } as const;

export const PLAN = "lanekeeper unmix plan --http --a 'a*' --b 'b*' -o unmix";
const RPC_PORT = ["-p", "tcp", "--dport", "8300"];

export async function setLink(
  { lab }: MergedClusters,
  state: "blocked" | "open",
  only = RPC_PORT,
): Promise<void> {
  for (const [from, to] of [SITES, SITES.toReversed()]) {
    const between = ["-s", `${lab.ip(`${from}1`)}/24`, "-d", `${lab.ip(`${to}1`)}/24`];
    const rule = ["FORWARD", ...between, ...only, "-j", "REJECT"];
    expect((await lab.exec("rt", "iptables", [state === "blocked" ? "-I" : "-D", ...rule])).code).toBe(0);
  }
}

export async function untilVoters(clusters: MergedClusters, count: number): Promise<void> {
  const voters = async () => (await clusters.peers("b", "b1")).filter(({ isVoter }) => isVoter);
  await expect.poll(voters, PATIENCE).toHaveLength(count);
}

export async function lostWrites(clusters: MergedClusters, site: Site): Promise<string[]> {
  await clusters.lab.stop(`writer-${site}`);
  const old = Array.from({ length: clusters.scene.keys[site] }, (_, index) => `${site}/old/${index + 1}.`);
  const { acknowledged } = clusters.writes(site);
  const kept = new Set(await clusters.keys(site, await eventually("a leader", () => clusters.leader(site))));

  const lost = [...old, ...acknowledged].filter((key) => !kept.has(key));
  console.log(
    `side ${site} lacks ${lost.length} of ${old.length} old and ${acknowledged.length} live writes`,
  );
  return lost;
}
