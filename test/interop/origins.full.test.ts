/** Live alarms on real agents of one subnet: pools that are joined are certain, and what operators do every day is none. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { BEGINNING_MS } from "../../engine/diagnose/evidence/arrivals.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { expectMerge, expectQuiet, MeetingLab } from "./meetings.ts";
import { lists } from "./mergeLab.ts";

const lab = new MeetingLab();
const folder = mkdtempSync(path.join(tmpdir(), "lk-origins-"));
afterAll(() => rmSync(folder, { recursive: true }));

const lacksSerf = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const lacksNomad = skip("interop", findAgent("nomad") !== undefined, "nomad is not here");
const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");

describe.skipIf(lacksSerf)("in a pool of Serf agents without tags", () => {
  afterAll(() => lab.stop());

  it.concurrent("a pool that its own member joined is certain", async () => {
    const [own, others] = await Promise.all([lab.serfPool("1.0", "a", 4), lab.serfPool("1.1", "b", 3)]);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.1`, 7946);
    await own[1]?.command("join", `${others[1]?.ip}:7946`);
    await expectMerge(watch, others);
  });

  it.concurrent("a member that restarts with its data, and one without, are none", async () => {
    const own = await lab.serfPool("3.0", "a", 4);
    const snapshot = [`-snapshot=${path.join(folder, "a5")}`];
    const kept = await lab.serf("a5", "3.05", own[0], snapshot);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.3`, 7946);
    await Promise.all([kept.stop(), own[3]?.stop()]);
    await lab.serf("a5", "3.05", undefined, snapshot);
    await lab.serf("a4", "3.04", own[1]);
    await expectQuiet(watch, 60_000);
  });

  it.concurrent("a lone agent that a member pulls in is none", async () => {
    const [own, lone] = await Promise.all([lab.serfPool("4.0", "a", 4), lab.serf("lone", "4.20")]);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.4`, 7946);
    await own[2]?.command("join", `${lone.ip}:7946`);
    await expectQuiet(watch, 60_000);
  });

  it.concurrent("a member that is paused for 35 s, and one that leaves in order, are none", async () => {
    const own = await lab.serfPool("5.0", "a", 6);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.5`, 7946);
    own[4]?.signal("SIGSTOP");
    await expectQuiet(watch, 35_000);
    own[4]?.signal("SIGCONT");
    await own[5]?.command("leave");
    await expectQuiet(watch, 90_000);
  });
});

describe.skipIf(lacksSerf)("in a growing pool of Serf agents", () => {
  afterAll(() => lab.stop());

  it("agents that join one by one, and a burst of ten, are none", async () => {
    const own = await lab.serfPool("2.0", "a", 3);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.2`, 7946);
    for (const i of [1, 2, 3]) await lab.serf(`late${i}`, `2.2${i}`, own[0]);
    const burst = Array.from({ length: 10 }, (_, i) => lab.serf(`burst${i}`, `2.3${i}`, own[i % 3]));
    await Promise.all(burst);
    await expectQuiet(watch, 60_000);
  });
});

describe.skipIf(lacksNomad)("in a Nomad region", () => {
  afterAll(() => lab.stop());

  it.concurrent("another cluster of the same region is certain", async () => {
    const [own, others] = await Promise.all([
      lab.nomadCluster("9.0", "global", ["p1", "p2"]),
      lab.nomadCluster("9.1", "global", ["q1", "q2"]),
    ]);
    const watch = await lab.watchFor(16_000, `${LOOPBACK}.9`, 4648);
    await own[1]?.command("server", "join", `${others[1]?.ip}`);
    await expectMerge(watch, others, "global");
  });

  it.concurrent("another region that is federated is told, and is no alarm", async () => {
    const [own, others] = await Promise.all([
      lab.nomadCluster("10.0", "eu", ["e1", "e2"]),
      lab.nomadCluster("10.1", "us", ["u1", "u2"]),
    ]);
    // Before that, a region counts as there from the start, unless the pool's clock happens to show otherwise.
    const watch = await lab.watchFor(BEGINNING_MS + 2_000, `${LOOPBACK}.10`, 4648);
    await others[1]?.command("server", "join", `${own[0]?.ip}`);
    expect(await watch.finding("federation")).toMatchObject({ certainty: "possible" });
    expect(watch.view.findings).toHaveLength(1);
  });
});

describe.skipIf(lacksConsul)("in a Consul datacenter", () => {
  // Together, these scenes would run 21 agents, and starve them on a busy machine.
  afterEach(() => lab.stop());

  it("another cluster of the same name in the same subnet is certain", async () => {
    const [own, others] = await Promise.all([
      lab.consulCluster("6.0", "v", 3, 1),
      lab.consulCluster("6.1", "w", 3, 1),
    ]);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.6`, 8301);
    await others[0]?.command("join", `${own[0]?.ip}`);
    await expectMerge(watch, others);
  });

  it("clients that find each other before they find a server are none", async () => {
    const [own, clients] = await Promise.all([
      lab.consulCluster("11.0", "s", 1, 2),
      lab.consulCluster("11.1", "c", 0, 3),
    ]);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.11`, 8301);
    await clients[2]?.command("join", `${own[0]?.ip}`);
    await expectQuiet(watch, 45_000);
  });

  it("new servers in another subnet that take over from the old ones are none", async () => {
    const own = await lab.consulCluster("7.0", "blue", 3, 1);
    const watch = await lab.watchFor(20_000, `${LOOPBACK}.7`, 8301, [`${LOOPBACK}.8.0/24`]);
    const green: RunningAgent[] = [];
    for (const i of [1, 2, 3]) green.push(await lab.consul(`green${i}`, `8.0${i}`, 3, own[0]));
    for (const server of green) for (const { name } of own) await lists(server, name);
    for (const server of own.slice(0, 3)) {
      await expectQuiet(watch, 15_000);
      await server.command("leave");
    }
    await expectQuiet(watch, 60_000);
  });
});
