/** Pools of real agents in one subnet, so that neither addresses nor tags tell whether two of them were joined. */
import { expect } from "vitest";
import { namedFinding } from "../../engine/service/alerts/namedFinding.ts";
import { eventually } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { Lab, type Watch } from "./mergeLab.ts";

/** As `lanekeeper observe` asks. */
const INTERVAL_MS = 5_000;

export class MeetingLab extends Lab {
  /** `place`: the last two numbers of the address, such as `3.1`. */
  serf(
    name: string,
    place: string,
    join?: RunningAgent,
    args: readonly string[] = [],
  ): Promise<RunningAgent> {
    const ip = addressOf(place);
    return this.agent(
      startAgent("serf", { name, ip, args, ...(join === undefined ? {} : { join: join.ip }) }),
    );
  }

  /**
   * Agents that joined one after the other, each with a tick of its own on the pool's clock. Two that join at once
   * share a tick, and then the last member of an equally large pool looks as if it had joined this one.
   */
  async serfPool(place: string, name: string, size: number): Promise<RunningAgent[]> {
    const pool: RunningAgent[] = [];
    for (let i = 1; i <= size; i += 1) {
      pool.push(await this.serf(`${name}${i}`, `${place}${i}`, pool[0]));
      await eventually(`the join of ${name}${i} to be announced`, async () => {
        const info = (await pool[0]?.command("info")) ?? "";
        return Number(/member_time = (\d+)/.exec(info)?.[1]) >= i;
      });
    }
    return pool;
  }

  /** A server that waits for `expect` of its kind, or with 0 a client. */
  consul(name: string, place: string, expect: number, join?: RunningAgent): Promise<RunningAgent> {
    return this.agent(
      startAgent("consul", {
        name,
        ip: addressOf(place),
        datacenter: "dc1",
        ...(expect === 0 ? {} : { server: true, bootstrapExpect: expect }),
        ...(join === undefined ? {} : { join: join.ip }),
      }),
    );
  }

  async consulCluster(
    place: string,
    name: string,
    servers: number,
    clients: number,
  ): Promise<RunningAgent[]> {
    const all: RunningAgent[] = [];
    for (let i = 1; i <= servers + clients; i += 1)
      all.push(await this.consul(`${name}${i}`, `${place}${i}`, i > servers ? 0 : servers, all[0]));
    return all;
  }

  /** Servers that joined one after the other; each waits for all. */
  async nomadCluster(place: string, region: string, names: readonly string[]): Promise<RunningAgent[]> {
    const all: RunningAgent[] = [];
    for (const [i, name] of names.entries()) {
      const join = all[0] === undefined ? {} : { join: all[0].ip };
      const ip = addressOf(`${place}${i + 1}`);
      all.push(
        await this.agent(
          startAgent("nomad", { name, ip, datacenter: region, bootstrapExpect: names.length, ...join }),
        ),
      );
    }
    return all;
  }

  /** Watches the pool whose first member is at `.1` of the subnet, until it has been read for that long. */
  async watchFor(ms: number, net: string, port: number, cidrs: readonly string[] = []): Promise<Watch> {
    const options = { cidrs: [`${net}.0/24`, ...cidrs], intervalMs: INTERVAL_MS };
    const watch = await this.watch(`${net}.1`, port, "lan", options);
    await expectQuiet(watch, ms);
    return watch;
  }
}

/** `3.01` is `LOOPBACK.3.1`. */
function addressOf(place: string): string {
  const [subnet, host] = place.split(".");
  return `${LOOPBACK}.${subnet}.${Number(host)}`;
}

/** Nothing is raised while the pool is watched for that long. */
export async function expectQuiet(watch: Watch, ms: number): Promise<void> {
  const end = watch.view.atMs + ms;
  await eventually("time to pass", () => Promise.resolve(watch.view.atMs >= end), 2 * ms + 60_000);
  const alarms = watch.events.filter(({ kind }) => /^(mixFound|poolSilent|poolAnswers)$/.test(kind));
  expect(alarms).toEqual([]);
  expect(watch.view.findings).toEqual([]);
}

/**
 * The pool is told to be mixed for certain, and exactly those came; `region` is part of Nomad's names. Whoever can't be told
 * apart is on neither side.
 */
export async function expectMerge(watch: Watch, others: readonly RunningAgent[], region = ""): Promise<void> {
  const names = others.map(({ name }) => `${name}${region === "" ? "" : `.${region}`}`).sort();
  const told = (): string[] =>
    watch.view.findings
      .filter(({ certainty }) => certainty === "certain")
      .map((finding) => namedFinding(watch.view, finding).sides)
      .map((sides) => [...(sides?.came ?? []), ...(sides?.unknown ?? [])].sort().join());
  const from = Date.now();
  await eventually(
    () => `${names.join()} to be named; there are ${JSON.stringify(watch.view.findings)}`,
    () => Promise.resolve(told().includes(names.join())),
    60_000,
  );
  console.log(`${names.join()}: certain after ${Date.now() - from} ms`);
}
