/** Operations that change a whole pool of real agents raise no alarm, and a merge after them still does. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { expectMerge, expectQuiet, MeetingLab } from "./meetings.ts";
import type { Watch } from "./mergeLab.ts";
import { runAheadOfOtherWork } from "./watching.ts";

const lab = new MeetingLab();
const folder = mkdtempSync(path.join(tmpdir(), "lk-operations-"));
afterAll(async () => {
  await lab.stop();
  rmSync(folder, { recursive: true });
});

const lacksSerf = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");

runAheadOfOtherWork();

describe.skipIf(lacksSerf)("Serf agents", () => {
  afterAll(() => lab.stop());

  it.concurrent("restart one by one with new addresses", async () => {
    const own = await lab.serfPool("1.0", "a", 5);
    const watch = await lab.watchFor(15_000, `${LOOPBACK}.1`, 7946);
    for (const [i, agent] of own.slice(1).entries()) {
      await agent.command("leave");
      await lab.serf(agent.name, `1.2${i}`, own[0]);
    }
    await expectQuiet(watch, 60_000);
  });

  it.concurrent("get another datacenter tag one by one", async () => {
    const own = await lab.serfPool("2.0", "a", 4);
    for (const agent of own) await agent.command("tags", "-set", "dc=old");
    const watch = await lab.watchFor(15_000, `${LOOPBACK}.2`, 7946);
    for (const agent of own) {
      await agent.command("tags", "-set", "dc=new");
      await expectQuiet(watch, 10_000);
    }
  });

  it.concurrent("come back under new names", async () => {
    const own = await lab.serfPool("3.0", "a", 4);
    const watch = await lab.watchFor(15_000, `${LOOPBACK}.3`, 7946);
    for (const i of [2, 3, 4]) {
      await own[i - 1]?.stop();
      await lab.serf(`renamed${i}`, `3.0${i}`, own[0]);
    }
    await expectQuiet(watch, 60_000);
  });

  it.concurrent.for([
    { data: "with", net: 4 },
    { data: "without", net: 5 },
  ])("all restart $data their data, and are then joined with another pool", async ({ data, net }) => {
    const start = async (): Promise<RunningAgent[]> => {
      const pool: RunningAgent[] = [];
      for (const i of [1, 2, 3, 4]) {
        const snapshot = data === "with" ? [`-snapshot=${path.join(folder, `a${i}`)}`] : [];
        pool.push(await lab.serf(`a${i}`, `${net}.0${i}`, pool[0], snapshot));
      }
      return pool;
    };
    const [before, others] = await Promise.all([start(), lab.serfPool(`${net}.1`, "b", 3)]);
    const watch = await lab.watchFor(15_000, `${LOOPBACK}.${net}`, 7946);
    await Promise.all(before.map((agent) => agent.stop()));
    await eventually("the pool to fall silent", () =>
      Promise.resolve(watch.events.some(({ kind }) => kind === "poolSilent")),
    );
    const own = await start();
    await expectNoMerge(watch, 60_000);
    await own[1]?.command("join", `${others[1]?.ip}:7946`);
    await expectMerge(watch, others);
  });
});

describe.skipIf(lacksConsul)("Consul agents", () => {
  it.concurrent("start for the first time in three zones", async () => {
    const first = await lab.consul("s6", "6.01", 3);
    const cidrs = [6, 7, 8].map((zone) => `${LOOPBACK}.${zone}.0/24`);
    const watch = await lab.watch(`${LOOPBACK}.6.1`, 8301, "lan", { cidrs });
    await expectNoMerge(watch, 10_000);
    // One server of three has no quorum.
    expect(watch.view.findings.map(({ kind }) => kind)).toEqual(["quorumLost"]);
    await Promise.all(
      [7, 8].flatMap((zone) => [
        lab.consul(`s${zone}`, `${zone}.01`, 3, first),
        lab.consul(`c${zone}a`, `${zone}.02`, 0, first),
        lab.consul(`c${zone}b`, `${zone}.03`, 0, first),
      ]),
    );
    await expectQuiet(watch, 60_000);
  });
});

/** The pool was silent, which is right while all its agents are stopped. */
async function expectNoMerge(watch: Watch, ms: number): Promise<void> {
  const end = Date.now() + ms;
  await eventually("the pool to be read again", () => Promise.resolve(watch.view.atMs >= end), 3 * ms);
  expect(watch.events.filter(({ kind }) => kind === "mixFound")).toEqual([]);
}
