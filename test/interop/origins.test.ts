/** Two pools of one subnet that are joined, beside a pool that only grows: `origins.full.test.ts` has the slower operations. */
import { afterAll, describe, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { expectMerge, expectQuiet, MeetingLab } from "./meetings.ts";

const lab = new MeetingLab();
afterAll(() => lab.stop());

const lacksSerf = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");

describe.skipIf(lacksSerf)("in a pool of Serf agents without tags", () => {
  it.concurrent("a pool whose member joined it is certain", async () => {
    const [own, others] = await Promise.all([lab.serfPool("1.0", "a", 3), lab.serfPool("1.1", "b", 3)]);
    const watch = await lab.watchFor(16_000, `${LOOPBACK}.1`, 7946);
    await others[1]?.command("join", `${own[1]?.ip}:7946`);
    await expectMerge(watch, others);
  });

  it.concurrent("agents that join at once, and one that leaves, are none", async () => {
    const own = await lab.serfPool("3.0", "a", 3);
    const watch = await lab.watchFor(16_000, `${LOOPBACK}.3`, 7946);
    await Promise.all([1, 2, 3, 4].map((i) => lab.serf(`late${i}`, `3.2${i}`, own[i % 3])));
    await own[2]?.command("leave");
    await expectQuiet(watch, 30_000);
  });
});

describe.skipIf(lacksConsul)("in a Consul datacenter", () => {
  it.concurrent("another cluster of the same name in the same subnet is certain", async () => {
    const [own, others] = await Promise.all([
      lab.consulCluster("2.0", "v", 1, 1),
      lab.consulCluster("2.1", "w", 1, 1),
    ]);
    const watch = await lab.watchFor(16_000, `${LOOPBACK}.2`, 8301);
    await own[0]?.command("join", `${others[0]?.ip}`);
    await expectMerge(watch, others);
  });
});
