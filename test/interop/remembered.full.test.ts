/** A guest starts again with what it remembers of a real pool, while the typed member is down. */
import { afterAll, expect, it } from "vitest";
import { namedFinding } from "../../engine/service/alerts/namedFinding.ts";
import { attachPool } from "../../engine/io/network/attach.ts";
import { memoryOf } from "../../engine/observe/client/connection/poolMemory.ts";
import type { PoolMemory } from "../../engine/view/requests/poolProtocol.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { createAttachRequest } from "../../extension/pools/pool.ts";
import { KNOWN_POOL } from "../extension/samplePool.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { expectMerge, MeetingLab } from "./meetings.ts";
import { everySees } from "./watching.ts";

const lab = new MeetingLab();
afterAll(() => lab.stop());
const host = `${LOOPBACK}.1.1`;
const RANGES = [`${LOOPBACK}.1.0/24`];

async function again(memory: PoolMemory, confirmedCidrs = RANGES): Promise<PoolView | undefined> {
  const pool = { ...KNOWN_POOL, kind: "serf", host, port: 7946, confirmedCidrs } as const;
  const secrets = { keys: [], token: undefined, tls: {} };
  const request = createAttachRequest(pool, secrets, { intervalMs: 5_000 });
  const attached = await attachPool({ ...request, memory });
  if (!attached.ok) return undefined;
  const view = attached.value.snapshot();
  await attached.value.detach();
  return view;
}

it.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))(
  "finds the pool and its certain merge again, but takes no other pool for it",
  async () => {
    const [own, others] = await Promise.all([lab.serfPool("1.0", "a", 3), lab.serfPool("1.1", "b", 3)]);
    const watch = await lab.watchFor(16_000, `${LOOPBACK}.1`, 7946);
    await others[1]?.command("join", `${own[1]?.ip}:7946`);
    await expectMerge(watch, others);
    const memory = memoryOf(watch.view, host, RANGES);
    const late = await lab.serf("late", "1.21", own[1]);
    await everySees([...own, ...others, late], 7);
    await own[0]?.stop();

    const view = await again(memory);
    const [merge] = view?.findings.map((finding) => namedFinding(view, finding)) ?? [];
    expect(merge?.certainty).toBe("certain");
    expect((merge?.sides?.here ?? []).toSorted()).toEqual(own.map(({ name }) => name));
    expect(merge?.sides?.unknown).toContain("late");
    expect(await again(memory, [`${host}/32`])).toBeUndefined();

    await Promise.all([...own, ...others, late].map((agent) => agent.stop()));
    await lab.serf("stranger", "1.03", await lab.serf(own[1]?.name ?? "", "1.02"));
    expect(await again(memory)).toBeUndefined();
  },
);
