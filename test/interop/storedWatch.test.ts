/** The extension goes on with a stored watch, on real agents like those that it watched. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { STORED } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";
import { Editor } from "../support/vscode/editor.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");

async function start(name: string, host: string, join?: string) {
  const tags = { dc: name.replace(/-\d$/, "") };
  const agent = await startAgent("serf", { name, ip: `${LOOPBACK}.${host}`, tags, ...(join && { join }) });
  onTestFinished(() => agent.stop());
  return agent;
}

it.skipIf(isSkipped)(
  "asks a remembered member, and keeps what the user has accepted and declared",
  async () => {
    const named = await start("east-1", "1.1");
    await start("east-2", "1.2", named.ip);
    const accepted = await start("east-3", "1.3", named.ip);
    const remembered = await start("west-1", "2.1", named.ip);
    await start("west-2", "2.2", named.ip);
    await eventually("five members", async () => (await remembered.members()).length === 5);
    for (const agent of [named, accepted]) agent.signal("SIGKILL");

    const sample = readFileSync(path.join(STORED, "vscode-watch.json"), "utf8");
    const workspace = JSON.parse(sample.replaceAll("127.93.", `${LOOPBACK}.`)) as Record<string, unknown>;
    const editor = new Editor(path.join(STORED, "lint"), { workspace });
    onTestFinished(() => editor.close());

    const rows = async (): Promise<string> => (await editor.rows("lanekeeper.pools")).join("\n");
    await expect.poll(rows, { timeout: 120_000, interval: 500 }).toContain("east-3: accepted");
    expect(await rows()).toMatch(/^west-1:/m);
    expect(await rows()).not.toMatch(/merged/i);
    expect(await rows()).toContain("loopback: stopped · test cluster");
  },
);
