/** A pool of ten real agents and forty members of ours, in which one agent is paused again and again. */
import { setTimeout as pause } from "node:timers/promises";
import { eventually } from "../support/agents/agents.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { ourList, type Listing, type MergedPool } from "./memberPools.ts";

const AGENTS = 10;
const OURS = 40;
/** Lost gossip is made up for by a push/pull, which comes every two minutes in a WAN pool of this size. */
const PATIENCE_MS = 300_000;

/**
 * In each round, the agent is paused until it has failed, and then runs until everybody lists everybody as alive.
 * Returns the members that anybody declared failed.
 */
export async function flap(pool: MergedPool, atLeastMs = 0): Promise<string[]> {
  const first = await pool.agent(1);
  const agents = [first, ...(await Promise.all(range(2, AGENTS).map((index) => pool.agent(index))))];
  const failed = new Set<string>();
  for (const index of range(100, 99 + OURS)) {
    const member = await pool.member(index);
    member.onEvent((event) => event.kind === "memberFailed" && failed.add(event.name));
    await member.join([{ ip: `${pool.kind.net}.1`, port: 7946 }]);
  }
  // If gossip about a join was lost, only a push/pull brings it. Joining again saves the wait for one.
  for (const agent of agents.slice(1)) await agent.command("join", first.ip);
  for (const index of range(100, 99 + OURS))
    await pool.ours(`m${index}`).join([{ ip: first.ip, port: first.port }]);
  const isWhole = (list: Listing): boolean =>
    Object.values(list).filter(({ status }) => status === "alive").length === AGENTS + OURS;
  const untilWhole = () =>
    eventually(
      "all 50 to list all 50 as alive",
      async () => (await pool.lists()).every(isWhole),
      PATIENCE_MS,
    );
  await untilWhole();
  const flapping = pool.theirs("a10");
  const endMs = Date.now() + atLeastMs;
  do {
    flapping.signal("SIGSTOP");
    await eventually(
      "a10 to fail",
      () => Promise.resolve(ourList(pool.ours("m100"))["a10"]?.status === "failed"),
      PATIENCE_MS,
    );
    flapping.signal("SIGCONT");
    await pause(6_000);
    await untilWhole();
  } while (Date.now() < endMs);
  for (const agent of agents) for (const name of failedSince(agent)) failed.add(name);
  return [...failed].sort();
}

/** Ignores what the paused agent believed about others, because its clock jumped. */
function failedSince(agent: RunningAgent): string[] {
  return [...agent.log().matchAll(/EventMemberFailed: (\S+)/g)].flatMap(([, name]) =>
    agent.name === "a10" || name === undefined ? [] : [name],
  );
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}
