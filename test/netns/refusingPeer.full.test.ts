/** One of three named peers restarts with another label or key, and later with the right one again. */
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent } from "../support/agents/start.ts";
import { Lab, labObstacle } from "./lab.ts";

const HOSTS = ["a1", "a2", "a3"];
const [KEY = "", OTHER_KEY = ""] = [1, 2].map((byte) => Buffer.alloc(16, byte).toString("base64"));
const LANEKEEPER = path.resolve("dist/lanekeeper.cjs");
/** Long enough for a second incident, or a false end. */
const LATER_MS = 60_000;

const obstacle = labObstacle(["serf", "alertmanager"], []);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped).concurrent("a named peer is cut off", () => {
  it.for([
    {
      product: "alertmanager",
      port: 9094,
      own: {},
      other: { args: ["--cluster.label=prod"] },
      says: "same `--cluster.label`",
    },
    {
      product: "serf",
      port: 7946,
      own: { key: KEY },
      other: { key: OTHER_KEY, join: [] },
      says: "same gossip key",
    },
  ] as const)("in $product", async ({ product, port, own, other, says }, { expect, onTestFinished }) => {
    const lab = new Lab(`lkrp${port}`);
    onTestFinished(() => lab.remove());
    await lab.build(HOSTS);

    const addresses = HOSTS.map((host) => `${lab.ip(host)}:${port}`);
    const start = (host: string, options: Partial<AgentOptions>) =>
      startAgent(product, {
        ...lab.place(host),
        join: host === "a1" ? [] : addresses.slice(0, 1),
        ...options,
      });
    const restart = async (options: Partial<AgentOptions>): Promise<void> => {
      await lab.stop("a3", "SIGTERM");
      await start("a3", options);
    };
    for (const host of HOSTS) await start(host, own);

    const key = product === "serf" ? ["--key-file", lab.write("rt", "key", KEY)] : [];
    const words = [...addresses, "--cidr", "10.77.1.0/24", ...key];
    const check = () => lab.exec("rt", process.execPath, [LANEKEEPER, "check-pool", ...words]);
    await eventually("a healthy pool", async () => (await check()).code === 0);
    const watcher = lab.start("rt", "watcher", process.execPath, [LANEKEEPER, "observe", ...words]);
    await watcher.untilPrinted(/\] Members/);

    await restart(other);
    await watcher.untilPrinted(/healthFound.*10\.77\.1\.13.*(?:refuses the|the same gossip keys)/);
    await pause(LATER_MS);
    const { code, stdout } = await check();
    expect([code, stdout]).toEqual([1, expect.stringContaining(says)]);
    expect(watcher.log().match(/healthFound/g)).toHaveLength(1);
    expect(watcher.log()).not.toContain("Over: ");

    await restart(own);
    await watcher.untilPrinted(/Over: /);
    expect((await check()).code).toBe(0);
  });
});
