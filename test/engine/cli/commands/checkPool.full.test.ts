/** The built `lanekeeper check-pool` against test clusters on loopback: what it prints, and its exit codes. */
import { execFile } from "node:child_process";
import { afterAll, assert, expect, it } from "vitest";
import { OUTPUT_SCHEMA } from "../../../../engine/cli/commands/schema.ts";
import {
  startLocalCluster,
  type LocalCluster,
} from "../../../../engine/simulate/testCluster/localCluster.ts";
import type { ClusterSpec, Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { eventually } from "../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { misfits } from "../../../support/misfits.ts";
import { specOf } from "../../simulate/testCluster/clusters.ts";

const clusters: LocalCluster[] = [];
afterAll(() => clusters.forEach((cluster) => cluster.end()));
let started = 0;

/** Starts a cluster in a range of its own. `address` is that of its first member. */
async function startCluster(spec: Partial<ClusterSpec>) {
  started += 1;
  const range = `${LOOPBACK}.${16 * started}.0/20`;
  const local = await startLocalCluster(specOf({ runs: "sockets", addressRange: range, ...spec }), {});
  if (!local.ok) throw new Error(local.error);
  clusters.push(local.value);
  const { cluster } = local.value;
  return { cluster, address: cluster.agents[0]?.status.address ?? "", range };
}

async function startPool(
  fault?: Fault,
  more: Partial<ClusterSpec> = {},
): Promise<[address: string, range: string]> {
  const datacenters = [{ name: "dc1", servers: 0, clients: 5 }];
  const { cluster, address, range } = await startCluster({ datacenters, ...more });
  if (fault !== undefined) cluster.inject({ fault });
  return [address, range];
}

const checkPool = (...words: string[]) => lanekeeper("check-pool", ...words);

function lanekeeper(...words: string[]): Promise<{ code: number | null; out: string; err: string }> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, ["dist/lanekeeper.cjs", ...words], (_, out, err) =>
      resolve({ code: child.exitCode, out, err }),
    );
  });
}

it.concurrent(
  "begins with its answer, says in its help what it sends, and exits with 0 for a healthy pool",
  { timeout: 150_000 },
  async () => {
    const [address, range] = await startPool(undefined, { product: "serf" });
    // On a busy machine, members answer late, and the check rightly can't tell.
    const { code, out, err } = await eventually(
      "a check that can tell",
      async () => {
        const checked = await checkPool(address, "--cidr", range, "--verbose");
        return checked.code !== 2 && checked;
      },
      110_000,
    );
    expect(err).toBe("");
    expect((await checkPool("--help")).out).toMatch(/at most 500 requests a second.*within two minutes/s);
    expect(out).toMatch(/^.* is healthy[^]*Tried 20 of 20 pairs/);
    expect(code).toBe(0);
  },
);

it.concurrent("without --cidr, asks only the given member, names the range, and exits with 2 for want of a leader", async () => {
  const [address] = await startPool();
  const { code, out } = await checkPool(address, "--verbose");
  expect(out).toMatch(/^\[ \?\? \] .*the leader wasn't checked[^]*Checked 1 of 5 members/);
  expect(out).toContain(address.replace(/\d+:\d+$/, "0/24"));
  expect(code).toBe(2);
});

function reportOfMerge(address: string, range: string): Promise<string> {
  return eventually("a merge", async () => {
    const { out } = await checkPool(address, "--cidr", range);
    return /\[(FAIL|WARN)\] Merges/.test(out) && out;
  });
}

it.concurrent("leads from a merge to its runbook", async () => {
  const datacenters = ["dc1", "dc2"].map((name) => ({ name, servers: 0, clients: 3 }));
  const { cluster, address, range } = await startCluster({ product: "serf", datacenters });
  const first = cluster.agents[0];
  const last = cluster.agents.at(-1);
  assert(first !== undefined && last !== undefined);
  cluster.joinThrough(first, last);
  expect(await reportOfMerge(address, range)).toContain(`lanekeeper unmix plan --from ${address}`);
});

it.concurrent("promises no runbook for a single stray agent", async () => {
  const [address, range] = await startPool({ kind: "rogueJoin", targets: ["dc1"] });
  expect(await reportOfMerge(address, range)).not.toContain("lanekeeper unmix");
});

const targets = ["dc1-client-3"];

it.concurrent.each<[Fault, string]>([
  [{ kind: "blockUdp", targets }, "udpBlocked"],
  [{ kind: "blockTcp", targets }, "tcpBlocked"],
  [{ kind: "dropLarge", targets, bytesMax: 400 }, "largePacketsDropped"],
])("exits with 1 for %j, and prints JSON that fits the schema", { timeout: 120_000 }, async (fault, kind) => {
  const [address, range] = await startPool(fault);
  const { code, out } = await checkPool(address, "--cidr", range, "--format", "json");
  const report: unknown = JSON.parse(out);
  expect(report).toMatchObject({ verdict: "problem", findings: [{ kind, members: targets }] });
  expect(misfits(report, OUTPUT_SCHEMA.$defs.checkPool)).toEqual([]);
  expect(code).toBe(1);
});

it.concurrent("exits with 2 when nothing listens at the address", async () => {
  const { code, out } = await checkPool(`${LOOPBACK}.250.1:7946`);
  expect(out).toMatch(/^.* Can't tell[^]*Nothing listens/);
  expect(code).toBe(2);
});
