/** Real agents restart and rotate their gossip key while an observer is in their pool. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { launch, type Launched } from "../support/agents/launch.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const CLI = path.resolve("dist/lanekeeper.cjs");
const OLD = Buffer.alloc(32, 1).toString("base64");
const NEW = Buffer.alloc(32, 2).toString("base64");

/** Agents with a gossip key and a snapshot, but no `retry_join`. */
class Pool {
  private readonly folder = mkdtempSync(path.join(tmpdir(), "lk-observed-"));
  private readonly processes: Launched[] = [];

  constructor(private readonly product: "serf" | "consul") {
    onTestFinished(async () => {
      await Promise.all(this.processes.map((each) => each.stop()));
      rmSync(this.folder, { recursive: true });
    });
  }

  async start(number: number): Promise<RunningAgent> {
    const name = `web-${number}`;
    const folder = path.join(this.folder, name);
    const snapshot = this.product === "serf" ? [`-snapshot=${folder}.snapshot`] : [];
    const options = { name, ip: `${LOOPBACK}.1.${number}`, folder, key: OLD, server: number === 1 };
    const agent = await startAgent(this.product, { ...options, args: ["-rejoin", ...snapshot] });
    this.processes.push(agent);
    return agent;
  }

  async startTwo(): Promise<[RunningAgent, RunningAgent]> {
    const [first, second] = [await this.start(1), await this.start(2)];
    await second.command("join", `${first.ip}:${first.port}`);
    await eventually("the keyring to answer", () => this.keyring(first, "-list").catch(() => undefined));
    return [first, second];
  }

  observe(seed: RunningAgent, keys: readonly string[]): Launched {
    const file = path.join(this.folder, "keys");
    writeFileSync(file, keys.join("\n"));
    const observer = launch("observer", [
      `XDG_STATE_HOME=${this.folder}`,
      ...[process.execPath, CLI, "observe", `${seed.ip}:${seed.port}`, `--key-file=${file}`],
      ...["--attach=member", "--yes-join=laptop", `--bind=${LOOPBACK}.1.9:7946`],
    ]);
    this.processes.push(observer);
    return observer;
  }

  /** Rejects if a member fails the command, or doesn't answer. */
  keyring(agent: RunningAgent, option: string): Promise<string> {
    return agent.command(this.product === "serf" ? "keys" : "keyring", option);
  }
}

async function statusOf(name: string, agent: RunningAgent): Promise<string | undefined> {
  return (await agent.members()).find((member) => member.name === name)?.status;
}

function untilListed(name: string, status: string, agent: RunningAgent): Promise<unknown> {
  return eventually(`${name} to be ${status}`, async () => (await statusOf(name, agent)) === status);
}

describe.each(["serf", "consul"] as const)("beside an observer, %s", (product) => {
  const isSkipped = skip("interop", findAgent(product) !== undefined, `${product} is not here`);

  it.skipIf(isSkipped)("rejoins a real member after each of 20 restarts", { timeout: 600_000 }, async () => {
    const pool = new Pool(product);
    const [first, second] = await pool.startTwo();
    pool.observe(first, [OLD]);

    let agent = second;
    let picks = 0;
    for (let restart = 0; restart < 20; restart += 1) {
      await untilListed("laptop", "alive", agent);
      await agent.stop("SIGINT");
      agent = await pool.start(2);

      await agent.untilPrinted(/Re-joined to previously known node: \S+/);
      expect(agent.log()).toContain("Re-joined to previously known node: web-1");
      await untilListed("web-2", "alive", first);
      if (agent.log().includes("Attempting re-join to previously known node: laptop")) picks += 1;
    }
    expect(picks).toBeGreaterThan(0);
  });

  it.skipIf(isSkipped)("rotates its key, and the observer follows", async () => {
    const pool = new Pool(product);
    const [first, second] = await pool.startTwo();
    pool.observe(first, [OLD]);
    for (const agent of [first, second]) await untilListed("laptop", "alive", agent);

    for (const step of ["-install", "-use"]) await pool.keyring(first, `${step}=${NEW}`);
    await pool.keyring(first, `-remove=${OLD}`);

    const listed = await pool.keyring(first, "-list");
    expect(listed).toMatch(/\[3\/3]/);
    expect(listed).not.toContain(OLD);
  });

  it.skipIf(isSkipped)(
    "ends a rotation that began before: the observer joins only with both keys",
    async () => {
      const pool = new Pool(product);
      const [first] = await pool.startTwo();
      await pool.keyring(first, `-install=${NEW}`);

      const refused = pool.observe(first, [OLD]);
      await refused.untilPrinted(/Didn't join: the pool has a gossip key that Lanekeeper lacks/);
      await refused.exited;
      expect(await statusOf("laptop", first)).toBeUndefined();
      expect(refused.log()).not.toContain(NEW);

      pool.observe(first, [OLD, NEW]);
      await untilListed("laptop", "alive", first);
      await pool.keyring(first, `-use=${NEW}`);
      await pool.keyring(first, `-remove=${OLD}`);
      expect(await pool.keyring(first, "-list")).toMatch(/\[3\/3]/);
    },
  );

  it.skipIf(isSkipped)("gets a key while the observer sleeps, which then leaves", async () => {
    const pool = new Pool(product);
    const [first] = await pool.startTwo();
    const observer = pool.observe(first, [OLD]);
    await observer.untilPrinted(/web-2/);

    observer.signal("SIGSTOP");
    await untilListed("laptop", "failed", first);
    // Members gossip to the dead for half a minute. Until then, the key would wait in the observer's socket.
    await pause(35_000);
    await pool.keyring(first, `-install=${NEW}`);
    // For a moment, acks still carry the query.
    await pause(5_000);
    observer.signal("SIGCONT");

    await observer.untilPrinted(/The pool has a new gossip key that Lanekeeper lacks/);
    await untilListed("laptop", "left", first);
    await pool.keyring(first, `-use=${NEW}`);
  });
});
