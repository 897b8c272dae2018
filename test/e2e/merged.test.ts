/** Two datacenters of real agents become one pool while a person watches, and a Consul agent is read by its API. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Locator } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { enterAddress, OBSERVE, observeSerf } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined && findAgent("consul") !== undefined,
  "chromium, serf or consul is not installed",
);
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-mixed-"));
const keyOf = (byte: number): string => Buffer.alloc(32, byte).toString("base64");
let workbench: Workbench;
let consul: Promise<RunningAgent> | undefined;

beforeAll(async () => {
  if (isSkipped) return;
  consul = startAgent("consul", {
    name: "consul-1",
    ip: `${LOOPBACK}.21.9`,
    datacenter: "dc9",
    server: true,
    key: keyOf(1),
  });
  for (const dc of [1, 2]) {
    for (const index of [1, 2, 3]) {
      const ip = `${LOOPBACK}.2${dc}.${index}`;
      const tags = { dc: `dc${dc}`, role: "web" };
      const join = index === 1 ? {} : { join: `${LOOPBACK}.2${dc}.1` };
      agents.push(await startAgent("serf", { name: `dc${dc}-web-${index}`, ip, tags, ...join }));
    }
  }
  await consul;
  for (const first of [0, 3])
    await eventually(
      "three members a datacenter",
      async () => (await agents[first]?.members())?.length === 3,
    );
  // A runbook waits for the list of every agent, and a guest reads one per interval.
  const settings = { "lanekeeper.observe.interval": 1_000 };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
  await workbench.showViews();
});

afterAll(async () => {
  if (isSkipped) return;
  // Agents first: if VS Code did not start, closing the workbench fails, and the agents must still be stopped.
  agents.push(
    ...(await Promise.allSettled([consul])).flatMap((it) =>
      it.status === "fulfilled" && it.value ? [it.value] : [],
    ),
  );
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
  await workbench.close();
});

/** Only the notifications about the mix: the progress of the first question may still be fading. */
function mergeNotices(): Locator {
  return workbench.notice("of dc2");
}

describe.skipIf(isSkipped)("a pool that becomes mixed under observation", () => {
  it("is quiet before", async () => {
    await observeSerf(workbench, `${LOOPBACK}.21.1:7946`, 3);

    expect(await mergeNotices().count()).toBe(0);
  });

  it("interrupts once, and shows the other datacenter in the tree", async () => {
    await agents[0]?.command("join", `${LOOPBACK}.22.1:7946`);
    await mergeNotices().waitFor();
    await workbench.screenshot("mixed-notice");
    await workbench.row(/^dc2.*merged with dc1/).waitFor();
    await workbench.page.locator('.statusbar-item[id*="status"]', { hasText: "merged: dc1+dc2" }).waitFor();
    await expect
      .poll(() => workbench.page.locator(".notification-list-item").count(), { timeout: 20_000 })
      .toBe(1);
  });

  it("shows both sides and their link on the first page, as a picture and as a table", async () => {
    await workbench.page
      .locator(".notification-list-item .monaco-button", { hasText: "Show" })
      .first()
      .click();
    const dashboard = await workbench.webview(".age");
    await dashboard.locator(".headline", { hasText: /dc1 and dc2 have.* merged/ }).waitFor();
    await dashboard.locator(".link-label.kind-merge", { hasText: /since \d\d:/ }).waitFor();
    await dashboard.getByText("Show as Table").click();
    await dashboard.getByRole("row", { name: /dc1 ↔ dc2.*merged/ }).waitFor();
    await workbench.screenshot("mixed-table");
    await dashboard.getByText("Show as Picture").click();
    await dashboard.locator(".banner", { hasText: "Don't force-leave any member yet." }).waitFor();
    await workbench.screenshot("mixed-overview");
    expect(workbench.violations).toEqual([]);
  });

  it("turns pages by keyboard, and leaves nothing serious to axe on any of them", async () => {
    const dashboard = await workbench.webview(".age");
    for (const [key, name] of [
      ["Alt+2", "Members"],
      ["Alt+3", "Timeline"],
      ["Alt+4", "Separate"],
      ["Alt+1", "Overview"],
    ] as const) {
      await dashboard.getByRole("tab", { selected: true }).focus();
      await workbench.page.keyboard.press(key);
      await dashboard.getByRole("tab", { name, selected: true }).waitFor();
      expect(await seriousFindings(dashboard), name).toEqual([]);
    }
    await dashboard.getByText("Show as Table").click();
    expect(await seriousFindings(dashboard), "table").toEqual([]);
    await dashboard.getByText("Show as Picture").click();
  });

  it("shows firewall rules from the details of the link", async () => {
    const dashboard = await workbench.webview(".age");
    await dashboard.locator(".link-label.kind-merge").click();
    await dashboard.getByRole("complementary").getByText("Block Traffic…").click();
    await dashboard.locator("dialog .plain", { hasText: `${LOOPBACK}.22.` }).waitFor();
    await workbench.screenshot("mixed-rules");
  });
});

describe.skipIf(isSkipped)("a Consul agent's HTTP API as the source", () => {
  it("shows the pool without gossip, and says where it is seen from", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `http://${LOOPBACK}.21.9:8500`);
    await workbench.row("dc9 LAN").first().waitFor();
    await workbench
      .row(/^dc9 LAN.*1 alive/)
      .first()
      .waitFor();
    await workbench.screenshot("api-tree");
  });

  it("marks the leader, and follows a rotation of the gossip key without showing a key", async () => {
    await workbench.row("dc9 LAN").first().click();
    const dashboard = await workbench.webview(".head h1:text-is('dc9 LAN')");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await dashboard.getByRole("gridcell", { name: "Raft leader" }).waitFor();
    await dashboard.getByTitle("Advanced").click();
    await dashboard.getByRole("button", { name: "Gossip Keys" }).click();
    await dashboard.getByText("List Keys").click();
    await dashboard.getByText("All members have the same key").waitFor();
    await (await consul)?.command("keyring", `-install=${keyOf(2)}`);
    await dashboard.getByText("List Keys").click();
    await dashboard.getByText("All members have all keys").waitFor();
    await workbench.screenshot("api-keys");
    expect(await dashboard.content()).not.toContain(keyOf(2));
    expect(await seriousFindings(dashboard)).toEqual([]);
    // Later commands would be about the pool in front.
    await workbench.run("View: Close All Editors");
  });

  it("says what is wrong with a gossip port, and how to go on", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `http://${LOOPBACK}.21.9:8301`);
    await workbench.row("Go back and change it").waitFor();
    await workbench.screenshot("api-problem");
    await workbench.row(/Consul's ?gossip ?port/).waitFor();
    await workbench.answer("Escape");
  });
});

describe.skipIf(isSkipped)("a runbook of a pool that was confirmed before it was mixed", () => {
  it("offers to contact the other side's members, and reads pasted output too", async () => {
    await workbench.run("Lanekeeper: Separate Pools…");
    for (const answer of ["dc1 LAN", "nftables"])
      await workbench.quickInput.locator(".monaco-list-row", { hasText: answer }).first().click();
    await workbench.row("1 of 9: Remove what rejoins the pools").waitFor();
    await (await workbench.webview(".now")).getByText("Mark as Done").click();
    await workbench.row(": Read every agent").waitFor();
    const page = await workbench.webview(".now .access");
    await page.locator("summary", { hasText: "What was read" }).click();
    await page.getByLabel("Paste the output of").fill("no member list");
    await page.getByLabel("Printed just now by").selectOption({ index: 0 });
    await page.getByRole("button", { name: "Add Output" }).click();
    await page.getByText("A runbook needs the complete output of one agent").waitFor();
    await workbench.screenshot("mixed-paste");
    await page.locator("vscode-button", { hasText: "Include These Members" }).click();
    await workbench.row("4 of 9: Isolate").waitFor();
    await workbench.screenshot("mixed-runbook");
  });
});

describe.skipIf(isSkipped)("a second pool whose seed is a member of the first", () => {
  it("is reported as merged too, because the user expects two pools", async () => {
    await observeSerf(workbench, `${LOOPBACK}.22.1:7946`, 6);
    await workbench.row("merged with dc1").first().waitFor();
    await workbench.screenshot("mixed-one-pool");
  });
});
