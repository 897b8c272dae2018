/** A person observes real Consul by a WAN address, long after a client has died, and wants to join it. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const key = randomBytes(32).toString("base64");
const folder = mkdtempSync(path.join(tmpdir(), "lk-wan-address-"));
const FRA = `${LOOPBACK}.1`;
/** After this time, gossip has only the name of a dead member. */
const TAGS_KEPT_MS = 40_000;
const agents: RunningAgent[] = [];
let workbench: Workbench;

const status = async (name: string): Promise<string | undefined> =>
  (await agents[0]?.members())?.find((member) => member.name === name)?.status;

beforeAll(async () => {
  if (isSkipped) return;
  for (const options of [
    { name: "fra-s1", ip: `${FRA}.1`, server: true },
    { name: "fra-web-1", ip: `${FRA}.2`, join: `${FRA}.1` },
    { name: "fra-web-2", ip: `${FRA}.3`, join: `${FRA}.1` },
    { name: "ams-s1", ip: `${LOOPBACK}.2.1`, server: true, datacenter: "ams", joinWan: `${FRA}.1` },
  ])
    agents.push(await startAgent("consul", { datacenter: "fra", key, ...options }));
  await eventually("the client", async () => (await status("fra-web-2")) === "alive");
  await agents[2]?.stop();
  await eventually("its failure", async () => (await status("fra-web-2")) === "failed");
  const forgotten = pause(TAGS_KEPT_MS);

  const pool = {
    name: "prod",
    kind: "consul",
    plane: "wan",
    seed: `${FRA}.1:8302`,
    cidrs: [`${LOOPBACK}.0.0/16`],
  };
  workbench = await Workbench.open({
    folder,
    extension: path.resolve("."),
    settings: { "lanekeeper.pools": [pool] },
  });
  await workbench.showViews();
  await forgotten;
}, 300_000);

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("a cluster that is observed by its WAN address", () => {
  it("has a dead client, and no dead server", async () => {
    const { page } = workbench;
    const question = page.locator(".quick-input-message", { hasText: "Gossip key in base64" });
    await workbench.until(question, () => workbench.row("prod").first().click());
    await workbench.quickInput.locator('input[type="password"]').fill(key);
    await workbench.answer();
    await page.locator(".quick-input-message", { hasText: "answered with 2 members" }).waitFor();
    await workbench.answer();

    const dashboard = await workbench.webview(".head");
    await dashboard.getByRole("button", { name: /^fra-web-2: / }).waitFor();
    await dashboard.getByRole("button", { name: "Force-Leave…" }).first().waitFor();
    await workbench.screenshot("wan-address");
    expect(await dashboard.locator("body").innerText()).not.toMatch(/Server fra-web-2/);
  });

  it("offers the LAN pools for joining, and joins only the chosen one", async () => {
    const { page } = workbench;
    const dashboard = await workbench.webview(".head");
    await dashboard.getByRole("button", { name: "Join as Observer…" }).click();
    const notice = workbench.notice("WAN pool admits only servers");
    await notice.waitFor();
    await workbench.screenshot("wan-address-refused");
    await notice.getByRole("button", { name: "Join a LAN Pool…" }).click();
    await workbench.choice("fra LAN").click();

    await page.locator(".quick-input-message", { hasText: "will list this machine" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("laptop");
    await workbench.answer();
    const dialog = page.locator(".monaco-dialog-box", { hasText: "Join fra as laptop?" });
    await dialog.getByRole("button", { name: "Continue…" }).click();
    await page.locator(".quick-input-message", { hasText: "to join it now" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("fra");
    await workbench.answer();

    await eventually("fra to list it", async () => (await status("laptop")) === "alive");
    await pause(3_000);
    await workbench.screenshot("wan-address-joined");
    await (await workbench.webview(".head")).getByRole("button", { name: "Leave", exact: true }).click();
    await eventually("it to have left", async () => (await status("laptop")) === "left");
    expect((await agents[0]?.members(true))?.map(({ name }) => name).sort()).toEqual([
      "ams-s1.ams",
      "fra-s1.fra",
    ]);
  });
});
