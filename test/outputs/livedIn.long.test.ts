/** Simulated federations that aren't spotless, watched from before a trouble until after its repair. */
import assert from "node:assert";
import { expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { backgroundOf, startTracking, track } from "../../engine/incidents/track.ts";
import { conditionsOf } from "../engine/judge/livedIn.ts";
import { kill, startCluster } from "./testCluster.ts";
import { readAll } from "./watch.ts";

const STEP_S = 2;

function watched(names: readonly string[], seed: number, ...accepted: string[]) {
  const datacenters = names.map((name) => ({
    name,
    servers: name === "old" ? 1 : 3,
    clients: name === "old" ? 0 : 3,
  }));
  const { cluster, runtime } = startCluster({ product: "consul", datacenters, seed });
  const pools = [...cluster.pools].flatMap(([key, pool]) => (key === "lan/old" ? [] : pool));
  let tracking = startTracking("watch", conditionsOf(...accepted));

  const step = (): { headline: string; pages: string[] } => {
    runtime.run(runtime.now + STEP_S * 1_000);
    for (const pool of pools) pool.renew();
    const [own = assert.fail(), ...others] = pools.map((pool) => pool.snapshot());

    const report = makeReport(readAll({ own, others, background: backgroundOf(tracking) }, []));
    const { tracking: next, events } = track(tracking, report, runtime.wallMs);
    tracking = next;
    const pages = events.filter(({ kind }) => kind === "opened" || kind === "ended");
    return {
      headline: textOf(report.headline),
      pages: pages.map(({ kind, incident }) => `${kind}: ${textOf(incident.label)}`),
    };
  };

  return {
    cluster,
    watch: (seconds: number) => Array.from({ length: seconds / STEP_S }, step),
    cutOffNyc: (forMs: number): void => {
      const to = names.filter((name) => name !== "nyc");
      assert(cluster.inject({ fault: { kind: "partition", from: ["nyc"], to, isOneWay: false }, forMs }).ok);
    },
  };
}

const ONE_INCIDENT = [/^opened: nyc unreachable/, /^ended: nyc unreachable/].map((page): unknown =>
  expect.stringMatching(page),
);

it.each([1, 2, 3, 4])("a cut and its repair are one incident (seed %i)", (seed) => {
  const { watch, cutOffNyc } = watched(["fra", "ams", "nyc"], seed);
  watch(10);
  cutOffNyc(100_000);
  expect(watch(360).flatMap(({ pages }) => pages)).toEqual(ONE_INCIDENT);
});

it.each([1, 2])("so they are beside a retired datacenter that is accepted (seed %i)", (seed) => {
  const { cluster, watch, cutOffNyc } = watched(["fra", "ams", "nyc", "old"], seed, "old");
  watch(10);
  kill(cluster, "old-server-1");
  const before = watch(200);
  expect(before.flatMap(({ pages }) => pages)).toEqual([]);
  expect(before.at(-1)?.headline).toBe("Nothing new in ams, fra and nyc. Accepted: old");

  cutOffNyc(100_000);
  expect(watch(360).flatMap(({ pages }) => pages)).toEqual(ONE_INCIDENT);
});

it("a client that has just died doesn't keep a cut out of the headline", () => {
  const { cluster, watch, cutOffNyc } = watched(["fra", "ams", "nyc"], 1);
  watch(10);
  kill(cluster, "fra-client-1");
  expect(watch(16).at(-1)?.headline).toContain("fra-client-1");

  cutOffNyc(100_000);
  expect(watch(24).at(-1)?.headline).toContain("nyc");
});
