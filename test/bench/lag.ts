/**
 * When a guest learns of a suspicion and a failure, compared with the agents of the same pool. Kills members of a Serf pool one
 * by one. An agent's time is when its log line arrives here; ours is when the observer reports the event.
 *
 *   npm run bench -- lag
 */
import { performance } from "node:perf_hooks";
import { setTimeout as pause } from "node:timers/promises";
import { textOf } from "../../engine/base/message.ts";
import { attachGuest } from "../../engine/io/network/attach.ts";
import { eventually } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { report } from "./rows.ts";
import { median, quantile } from "./statistics.ts";

const SIZE = 16;
const KILLS = 10;
const NET = `${LOOPBACK}.1`;

interface Watched extends RunningAgent {
  /** When the agent logged that a member had failed, ms. */
  readonly failedAt: Map<string, number>;
}

/** When the first agent logged that it suspects a member, ms. */
const accusedAt = new Map<string, number>();
const agents: Watched[] = [];
for (let index = 1; index <= SIZE; index += 1) {
  const join = index === 1 ? {} : { join: `${NET}.1` };
  agents.push(await watched(`m${index}`, `${NET}.${index}`, join));
}
await eventually("all to see all", async () => (await agents[0]?.members())?.length === SIZE);

const attached = await attachGuest({
  poolId: "bench",
  poolName: "bench",
  kind: "serf",
  plane: "lan",
  environment: "development",
  seed: { host: `${NET}.1`, port: 7946 },
  label: "",
  keys: [],
  confirmedCidrs: [`${NET}.0/24`],
  intervalMs: 5_000,
});
if (!attached.ok) throw new Error(textOf(attached.error.message));
const ours = { suspected: new Map<string, number>(), failed: new Map<string, number>() };
attached.value.onChange(() => {
  attached.value.takeDelta();
  for (const { kind, member } of attached.value.takeEvents()) {
    if (kind === "memberSuspected") ours.suspected.set(member, performance.now());
    if (kind === "memberFailed") ours.failed.set(member, performance.now());
  }
});

const lags: { failed: number; suspected: number }[] = [];
for (const victim of agents.slice(-KILLS).reverse()) {
  // The extra reads for the last victim must be over.
  await pause(5_000 + 5_000 * Math.random());
  accusedAt.delete(victim.name);
  victim.signal("SIGKILL");
  const witnesses = agents.slice(0, agents.indexOf(victim));
  const heard = (): number[] => witnesses.flatMap(({ failedAt }) => failedAt.get(victim.name) ?? []);
  await eventually(
    () =>
      `${victim.name} to fail everywhere: we ${ours.failed.has(victim.name) ? "heard" : "did not hear"}, ${heard().length} of ${witnesses.length} agents did`,
    () => Promise.resolve(ours.failed.has(victim.name) && heard().length === witnesses.length),
    90_000,
  );
  const middle = median(heard());
  lags.push({
    failed: (ours.failed.get(victim.name) ?? NaN) - middle,
    suspected: (ours.suspected.get(victim.name) ?? NaN) - (accusedAt.get(victim.name) ?? NaN),
  });
}
await attached.value.detach();
await Promise.all(agents.map((agent) => agent.stop()));

const suspected = lags.map((lag) => lag.suspected).filter(Number.isFinite);
for (const [what, values] of [
  ["suspicions shown, after the first accuser", suspected],
  ["failures shown, after the median agent", lags.map((lag) => lag.failed)],
] as const) {
  report({
    what,
    measured: `median ${seconds(median(values))} s`,
    beside: `${values.length} of ${KILLS}; ${spread(values)}`,
  });
}

/** Minimum, median and maximum. */
function spread(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  return [0, 0.5, 1].map((part) => seconds(quantile(sorted, part))).join(" / ") + " s";
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(2);
}

/** Starts an agent, and notes when its log reports a suspicion or a failure. */
async function watched(name: string, ip: string, join: { join?: string }): Promise<Watched> {
  const failedAt = new Map<string, number>();
  const hear = (line: string): void => {
    const [, accused] = /Suspect (\S+) has failed/.exec(line) ?? [];
    if (accused !== undefined && !accusedAt.has(accused)) accusedAt.set(accused, performance.now());
    const [, failed] = /EventMemberFailed: (\S+)/.exec(line) ?? [];
    if (failed !== undefined && !failedAt.has(failed)) failedAt.set(failed, performance.now());
  };
  const agent = await startAgent("serf", { name, ip, ...join });
  agent.onLine(hear);
  return { ...agent, failedAt };
}
