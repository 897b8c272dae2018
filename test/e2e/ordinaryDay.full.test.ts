/** Dead clients and a broken link in a real Consul federation: each gets its commands in one click. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { OBSERVE } from "../support/vscode/observing.ts";
import { members, openStep } from "../support/vscode/overview.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const NAMES = [
  ["fra-srv", "fra-web", "fra-old-1", "fra-old-2"],
  ["ams-srv", "ams-web", "ams-old-1"],
];
const folder = mkdtempSync(path.join(tmpdir(), "lk-ordinary-"));
const agents = new Map<string, RunningAgent>();
let workbench: Workbench;
let page: Frame;

const sheet = () => page.locator("dialog");
const commands = () => sheet().locator("pre").allInnerTexts();

async function lookAndClose(name: string): Promise<void> {
  await workbench.screenshot(`ordinary-${name}`);
  expect.soft(await seriousFindings(page)).toEqual([]);
  await sheet().getByRole("button", { name: "Close" }).click();
}

describe.skipIf(isSkipped)("a federation with leftovers", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    for (const [subnet, names] of NAMES.entries())
      for (const [host, name] of names.entries()) {
        const server = host === 0;
        const place = { ip: `${LOOPBACK}.${subnet + 1}.${host + 1}`, join: `${LOOPBACK}.${subnet + 1}.1` };
        const role = { server, bootstrapExpect: 1, ...(server && { joinWan: `${LOOPBACK}.1.1` }) };
        agents.set(
          name,
          await startAgent("consul", { name, datacenter: name.slice(0, 3), ...place, ...role }),
        );
      }

    const count = async (state: string): Promise<number> => {
      const lists = await Promise.all(
        ["fra-srv", "ams-srv"].map(async (name) => agents.get(name)?.members()),
      );
      return lists.flat().filter((member) => member?.status === state).length;
    };
    await eventually("all members", async () => (await count("alive")) === 7);
    for (const [name, agent] of agents) if (name.includes("old")) await agent.stop();
    await eventually("the failures", async () => (await count("failed")) === 3);

    const env = { CONSUL_HTTP_ADDR: `http://${LOOPBACK}.1.1:8500` };
    workbench = await Workbench.open({ folder, extension: path.resolve("."), env });
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await workbench.choice("CONSUL_HTTP_ADDR").click();
    page = await workbench.webview(".drawing");
    await page.getByRole("button", { name: "Add Gossip Address…" }).click();
    await workbench.choice("fra-srv").click();
    page = await workbench.webview(".banner:has-text('Check Pool Health')");
    await page.getByRole("button", { name: `Contact Members in ${LOOPBACK}.2.0/24` }).click();
    // The catalog has the leftovers of ams at once, but only its own pool has the living client.
    await members(page, "4 alive · 3 leftovers").waitFor();
  }, 300_000);

  afterAll(async () => {
    await workbench.screenshot("ordinary-end");
    await Promise.all([...agents.values()].map((agent) => agent.stop()));
    await workbench.close();
    rmSync(folder, { recursive: true });
  });

  it("shows the commands of both datacenters in one place, with Copy", async () => {
    await workbench.screenshot("ordinary-overview");
    await page.getByRole("button", { name: "Force-Leave…" }).click();
    const inFra = "consul force-leave fra-old-1\nconsul force-leave fra-old-2";
    await expect.poll(commands, { timeout: PATIENCE_MS }).toEqual(["consul force-leave ams-old-1", inFra]);

    await sheet().getByRole("button", { name: "Copy: In fra" }).click();
    await expect.poll(() => workbench.clipboard(), { timeout: PATIENCE_MS }).toBe(inFra);
    await lookAndClose("clean-up");
  });

  it("takes the whole selection from a member's menu, and names who is left out", async () => {
    await page.getByRole("tab", { name: "Members" }).click();
    const row = (name: string) => page.getByRole("row").getByText(name, { exact: true });
    for (const name of ["fra-old-1", "ams-old-1", "fra-web"])
      await row(name).click({ modifiers: ["Control"] });
    await row("fra-old-1").click({ button: "right" });
    const item = workbench.page.locator(".context-view .action-label", { hasText: "Force-Leave…" });
    await item.waitFor();
    await eventually("the menu to take the click", async () => {
      await item.click({ timeout: 1_000 }).catch(() => undefined);
      return (await item.count()) === 0;
    });

    await sheet().getByText("Left out: fra-web").waitFor();
    expect(await commands()).toEqual(["consul force-leave ams-old-1", "consul force-leave fra-old-1"]);
    await lookAndClose("selection");
    await page.getByRole("tab", { name: "Overview" }).click();
  });

  it("keeps the rules that block in the link's menu", async () => {
    const block = page.getByRole("button", { name: "Block Traffic on" });
    await page.locator(".link-state").click();
    expect(await block.isVisible()).toBe(false);
    await page.getByTitle("More actions for this link").click();
    await block.waitFor();
    await workbench.screenshot("ordinary-link-menu");
    await workbench.page.keyboard.press("Escape");
  });

  it("offers the rules that open a broken link", async () => {
    for (const name of ["ams-srv", "ams-web"]) agents.get(name)?.signal("SIGSTOP");
    const button = page.locator(".banner").getByRole("button", { name: "Open Ports…" });
    await button.waitFor({ timeout: 150_000 });
    await openStep(page, "force-leave -wan");
    await workbench.screenshot("ordinary-broken-link");
    await button.click();

    await sheet().getByRole("combobox").selectOption("ufw");
    await sheet().getByText(`allow from ${LOOPBACK}.1.1/32 to any port 8302 proto udp`).first().waitFor();
    await sheet().getByRole("button", { name: "Rules for the Whole Cluster" }).click();
    await sheet().getByText("Consul needs these ports open").waitFor();
    await sheet().getByText(`allow from ${LOOPBACK}.2.1/32 to any port 8302 proto udp`).first().waitFor();
    await lookAndClose("open-ports");
  });

  it("offers a member in trouble the rules that open, and a healthy one none", async () => {
    await page.getByRole("tab", { name: "Members" }).click();
    const rulesIn = async (name: string): Promise<string[]> => {
      const items = workbench.page.locator(".context-view .action-label:visible");
      await page.getByRole("row").getByText(name, { exact: true }).click({ button: "right" });
      await items.first().waitFor();
      const labels = await items.allInnerTexts();
      await workbench.page.keyboard.press("Escape");
      await items.first().waitFor({ state: "detached" });
      return labels.filter((label) => /Ports|Block/.test(label));
    };
    expect(await rulesIn("ams-srv")).toEqual(["Open Ports…"]);
    expect(await rulesIn("fra-web")).toEqual([]);
    await page.getByRole("tab", { name: "Overview" }).click();
  });

  it("offers none across rules that were copied to block the link", async () => {
    await page.locator(".link-state").click();
    await page.getByTitle("More actions for this link").click();
    await page.getByRole("button", { name: "Block Traffic on" }).click();
    page = await workbench.webview("dialog .plain");
    await page
      .locator("dialog")
      .getByRole("button", { name: /^Copy / })
      .click();
    await page.locator("dialog").getByRole("button", { name: "Close" }).click();
    await page.getByRole("tab", { name: "Overview" }).click();

    page = await workbench.webview(".banner");
    await openStep(page, "You have saved rules that block this traffic");
    expect(await page.getByRole("button", { name: "Open Ports…" }).count()).toBe(0);
    await workbench.screenshot("ordinary-blocked-on-purpose");
  });
});
