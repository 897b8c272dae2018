/** The built extension follows an entry of `clusters.yaml` to another gossip address of real agents. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";
import { Editor } from "../support/vscode/editor.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not installed");

it.skipIf(isSkipped)("the dashboard goes on with gossip, and not with the API alone", async () => {
  const ipOf = (host: number): string => `${LOOPBACK}.1.${host}`;
  const server = await startAgent("consul", { name: "srv", ip: ipOf(1), datacenter: "dc1", server: true });
  onTestFinished(() => server.stop());
  const client = await startAgent("consul", { name: "web", ip: ipOf(2), datacenter: "dc1", join: server.ip });
  onTestFinished(() => client.stop());
  await eventually("two members", async () => (await server.members()).length === 2);

  const user = new User();
  vi.stubEnv("XDG_CONFIG_HOME", user.folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  mkdirSync(path.join(user.folder, "lanekeeper"));
  const save = (ip: string): void =>
    writeFileSync(
      path.join(user.folder, "lanekeeper", "clusters.yaml"),
      `prod:\n  addresses: [${server.http}, ${ip}:8301]\n  cidr: [${LOOPBACK}.1.0/24]\n`,
    );
  const idOf = (ip: string): string => `named/prod/lan/${ip}:8301`;

  save(client.ip);
  const editor = new Editor(user.folder);
  onTestFinished(() => editor.close().then(() => user.leave()));
  const patiently = { timeout: 30_000, interval: 500 };
  const shownPool = async (): Promise<string | undefined> => {
    editor.pushed.length = 0;
    await editor.ask("snapshot");
    await new Promise((resolve) => setTimeout(resolve, 200));
    return editor.pushed.findLast((push) => push.kind === "snapshot")?.view.info.id;
  };
  await expect.poll(async () => (await editor.rows("lanekeeper.pools")).join(), patiently).toContain("prod");
  await editor.run("lanekeeper.pool.observe", { poolId: idOf(client.ip) });
  await expect.poll(shownPool, patiently).toBe(idOf(client.ip));

  save(server.ip);
  await expect.poll(shownPool, patiently).toBe(idOf(server.ip));
});
