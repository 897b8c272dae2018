/** Members that failed long before we observe the pool: memberlist has forgotten them, but Serf lists them for days. */
import { afterAll, describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { attachGuest } from "../../engine/io/network/attach.ts";
import { memberRow } from "../../engine/view/pool/poolView.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const agents: RunningAgent[] = [];
afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

/** The first reading of a new guest. */
async function firstReading(): Promise<Readonly<Record<string, { state: string; address: string }>>> {
  const attached = await attachGuest({
    poolId: "p",
    poolName: "p",
    kind: "serf",
    plane: "lan",
    environment: "unknown",
    label: "",
    keys: [],
    confirmedCidrs: [],
    intervalMs: 5_000,
    seed: { host: `${LOOPBACK}.51.1`, port: 7946 },
  });
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  const view = attached.value.snapshot();
  await attached.value.detach();
  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return Object.fromEntries(rows.map(({ name, state, address }) => [name, { state, address }]));
}

describe.skipIf(isSkipped)("a member that failed a while ago", () => {
  it("is failed in the first answer, even if the agent no longer knows its address", async () => {
    for (const n of [1, 2, 3])
      agents.push(
        await startAgent("serf", {
          name: `web-${n}`,
          ip: `${LOOPBACK}.51.${n}`,
          ...(n === 1 ? {} : { join: `${LOOPBACK}.51.1` }),
        }),
      );
    agents[2]?.signal("SIGKILL");
    await eventually("web-3 to fail", async () => (await firstReading())["web-3"]?.state === "failed");
    const forgotten = await eventually("memberlist to forget it", async () => {
      const seen = await firstReading();
      expect(seen["web-3"]?.state).toBe("failed");
      return seen["web-3"]?.address === "" && seen;
    });
    expect(Object.keys(forgotten).sort()).toEqual(["web-1", "web-2", "web-3"]);
  });
});
