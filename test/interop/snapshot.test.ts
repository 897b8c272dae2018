/** We and Serf use the same snapshots: we rejoin a pool with a file that serf wrote, and serf with a file of ours. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { openSnapshot } from "./snapshotFile.ts";
import { readSnapshot } from "../../engine/protocol/serf/snapshot.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { MergedPool, ourList } from "./memberPools.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-snapshot-"));
const pools: MergedPool[] = [];
afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.stop()));
  rmSync(folder, { recursive: true, force: true });
});

describe.each([
  { program: "serf", net: `${LOOPBACK}.31` },
  { program: "serf-0.10", net: `${LOOPBACK}.32` },
] as const)("with $program", ({ program, net }) => {
  const isSkipped = skip("interop", findAgent(program) !== undefined, `${program} is not installed`);
  const pool = new MergedPool({ program, net, key: undefined, compress: true });
  pools.push(pool);
  const file = path.join(folder, net);
  /** Events that the agent was told to send. */
  let sent = 0;

  it.skipIf(isSkipped)("an agent's snapshot names its pool and its clocks", async () => {
    await pool.agent(1);
    const a2 = await pool.agent(2, [`-snapshot=${file}`]);
    const { state, problems } = await eventually("the snapshot", async () => {
      // An agent buffers its lines, and writes them only with the next line after half a second.
      await a2.command("event", "deploy", "7");
      sent += 1;
      const read = readSnapshot(readFileSync(file, "utf8"));
      return read.state.eventClock > 0 && read.state.alive.size === 2 ? read : undefined;
    });
    expect(problems).toEqual([]);
    expect(Object.fromEntries(state.alive)).toEqual({ a1: `${net}.1:7946`, a2: `${net}.2:7946` });
    expect(state.clock).toBeGreaterThan(0);
  });

  it.skipIf(isSkipped)(
    "we rejoin the pool with an agent's snapshot, and do not report old events again",
    async () => {
      const opened = openSnapshot(file, false, (message) => expect.fail(message));
      if (!opened.ok) throw new Error(opened.error);
      await pool.kill("a2");
      const heard: string[] = [];
      const member = await pool.member(2, { name: "a2", snapshot: opened.value.snapshot });
      member.onEvent((event) => event.kind === "userEvent" && heard.push(event.name));
      await eventually("the pool", () => Promise.resolve(ourList(member)["a1"]?.status === "alive"));
      await pool.allSee("a2", "alive");
      await pool.theirs("a1").command("event", "-coalesce=false", "restart");
      await eventually("the new event", () => Promise.resolve(heard.includes("restart")));
      // Only what the agent had not written yet.
      expect(heard.filter((name) => name === "deploy").length).toBeLessThan(sent);
      await eventually("our own lines", () =>
        Promise.resolve(readFileSync(file, "utf8").includes("event-clock: 2")),
      );
    },
  );

  it.skipIf(isSkipped)("an agent rejoins the pool with our snapshot", async () => {
    await pool.kill("a2");
    await pool.kill("a1");
    const m3 = await pool.member(1, { name: "a1" });
    const back = await pool.agentAlone(2, [`-snapshot=${file}`]);
    await eventually("the agent to come back by itself", () =>
      Promise.resolve(ourList(m3)["a2"]?.status === "alive"),
    );
    await eventually(
      () => `its log to say so: ${back.log()}`,
      () => Promise.resolve(back.log().includes("Re-joined to previously known node: a1")),
    );
    expect(back.log()).not.toMatch(/Unrecognized snapshot line|Failed to (parse|convert)/);
  });
});
