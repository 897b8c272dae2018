/** Simulated pools that are too large to wait for begin as if all members had joined long ago, and then act as any pool. */
import { expect, it } from "vitest";
import { isConverged, isDepartureKnown } from "../../../../engine/simulate/testCluster/conditions.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { decodeTags } from "../../../../engine/protocol/serf/tags.ts";
import { specOf } from "./clusters.ts";

it("knows everybody from the start, hears of a death and of new tags, the first member's too, and takes the dead back", () => {
  const made = simulateCluster(specOf({ datacenters: [{ name: "dc1", servers: 3, clients: 597 }] }), 0);
  if (!made.ok) throw new Error(made.error);
  const { cluster, runtime } = made.value;
  expect(cluster.agents.every(({ nodes }) => nodes.get("lan")?.node.members.size === 600)).toBe(true);
  expect(cluster.pools.get("wan")?.running.every(({ node }) => node.members.size === 3)).toBe(true);
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-9"] }, forMs: 40_000 });
  const names = ["dc1-server-1", "dc1-server-2"];
  for (const name of names)
    cluster
      .agent(name)
      ?.nodes.get("lan")
      ?.command({ kind: "setTags", tags: [["shade", "green"]] });
  runtime.runFor(20_000);
  const members = cluster.agent("dc1-client-500")?.nodes.get("lan")?.node.members;
  const tags = names.map((name) => decodeTags(members?.find(name)?.meta ?? new Uint8Array(0)));
  expect(tags).toEqual(names.map(() => ({ ok: true, value: [["shade", "green"]] })));
  runtime.runFor(19_000);
  expect(isDepartureKnown(cluster)).toBe(true);
  expect(isConverged(cluster)).toBe(true);
  runtime.runFor(10_000);
  const seen = cluster.agent("dc1-client-500")?.nodes.get("lan")?.node.members.find("dc1-client-9");
  expect(seen?.status).toBe("alive");
});
