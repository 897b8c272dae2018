/** A client of a real Consul dies, and the window is reloaded: the failure is as fresh as before. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const SERVER = `${LOOPBACK}.1.1`;

it.skipIf(isSkipped)("a fresh failure keeps its colour, its time and its suspicion", async () => {
  const start = (name: string, host: number, more: object) =>
    startAgent("consul", { name, ip: `${LOOPBACK}.1.${host}`, datacenter: "fra", ...more });
  const server = await start("srv-1", 1, { server: true, bootstrapExpect: 1 });
  const clients = [await start("web-1", 2, { join: SERVER }), await start("web-2", 3, { join: SERVER })];
  onTestFinished(() => stopAll([server, ...clients]));
  await eventually("three members", async () => (await server.members()).length === 3);

  const folder = mkdtempSync(path.join(tmpdir(), "lk-reload-"));
  const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  onTestFinished(() => workbench.close().then(() => rmSync(folder, { recursive: true })));
  await workbench.showViews();
  await workbench.run(OBSERVE);
  await enterAddress(workbench, `${SERVER}:8301`);
  await (await workbench.webview(".drawing")).locator(".headline h2", { hasText: /healthy/ }).waitFor();

  const look = async (name: string): Promise<string> => {
    const row = workbench.row(/^web-2.*failed at/).first();
    await row.waitFor();
    await workbench
      .row(/^fra LAN/)
      .first()
      .click();
    const page = await workbench.webview(".drawing");
    await page.locator(".headline h2", { hasText: /web-2.* (is down|has failed)/ }).waitFor();
    await workbench.screenshot(name);
    expect(await page.locator("body").innerText()).toMatch(/Suspected in 10 min\s+1\s.*Recent.*web-2/is);
    return row.innerText();
  };

  await clients[1]?.stop();
  const before = await look("reload-before");
  await workbench.reload();
  expect(await look("reload-after")).toBe(before);
});
