/** The links between the datacenters of built-in members, as their report marks them. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { linkMark } from "../../../../engine/view/report/linkMarks.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { reportOn } from "../../view/judged.ts";
import { specOf } from "./clusters.ts";

function start(names: readonly string[], seed: number) {
  const datacenters = names.map((name) => ({ name, servers: 3, clients: 2 }));
  const started = simulateCluster(specOf({ datacenters, seed, isEncrypted: true }), 1e12);
  if (!started.ok) throw new Error(started.error);
  const { cluster, runtime } = started.value;
  for (const pool of cluster.pools.values()) pool.watchLinks();

  const links = names.flatMap((one, at) => names.slice(at + 1).map((other) => [one, other] as const));
  const after = (seconds: number) => {
    runtime.run(runtime.now + seconds * 1_000, () => false);
    const [own, ...others] = [...cluster.pools.values()].map((pool) => pool.snapshot());
    if (own === undefined) throw new Error("no pool");

    const report = reportOn(own, ...others);
    const marks = links.map((ends) => `${ends.join("-")} ${linkMark(report, ends).word}`);
    return { headline: textOf(report.headline), notGood: marks.filter((mark) => !mark.endsWith(" good")) };
  };
  return { cluster, after };
}

const THREE = ["fra", "ams", "nyc"];
const CUT: Fault = { kind: "partition", from: ["nyc"], to: ["fra"], isOneWay: false };

it.each([
  [THREE, 1, CUT],
  [THREE, 2, { ...CUT, isOneWay: true }],
  [[...THREE, "sfo", "sin"], 3, CUT],
])("marks a cut link among %j as broken, and as good after the undo (seed %i)", (names, seed, fault) => {
  const { cluster, after } = start(names, seed);
  expect(after(15).notGood).toEqual([]);

  cluster.inject({ fault, forMs: 100_000 });
  after(30);
  for (let passed = 30; passed < 95; passed += 5) {
    const { headline, notGood } = after(5);
    expect(notGood, `${passed} s: ${headline}`).toEqual(["fra-nyc broken?"]);
    expect(headline).not.toContain("healthy");
  }

  expect(after(120).notGood).toEqual([]);
});

it.each(["kill", "pause"] as const)("takes no %s of one server for a cut", (kind) => {
  const { cluster, after } = start(THREE, 4);
  after(15);

  cluster.inject({ fault: { kind, targets: ["nyc-server-1"] } });
  for (let passed = 0; passed < 120; passed += 2) expect(after(2).notGood.join()).not.toContain("broken");
  expect(after(0).notGood).toEqual([]);
});
