/** A secured Consul federation and a token that only reads, through an outage and a reload: each screen tells one story. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { OBSERVE } from "../support/vscode/observing.ts";
import {
  closeDrawer,
  expectCheck,
  expectWholeWarning,
  members,
  openStep,
} from "../support/vscode/overview.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const NAMES = [
  ["fra-server-1", "fra-server-2", "fra-server-3", "fra-web-1", "fra-web-2"],
  ["ams-server-1", "ams-web-1", "ams-web-2"],
];
const folder = mkdtempSync(path.join(tmpdir(), "lk-outage-"));
const data = mkdtempSync(path.join(tmpdir(), "lk-outage-data-"));
const security = new Security({ product: "consul", folder: data, datacenters: ["fra", "ams"] });
const TYPED = `${LOOPBACK}.1.1`;
const SURVIVOR = { ip: `${LOOPBACK}.1.3` };
const agents = new Map<string, RunningAgent>();
let workbench: Workbench;
let page: Frame;

function optionsOf(name: string): AgentOptions {
  const names = NAMES.find((each) => each.includes(name)) ?? [];
  const subnet = `${LOOPBACK}.${NAMES.indexOf(names) + 1}`;
  const server = name.includes("server");
  return {
    name,
    server,
    security,
    datacenter: name.slice(0, 3),
    ip: `${subnet}.${names.indexOf(name) + 1}`,
    bootstrapExpect: names.filter((each) => each.includes("server")).length,
    join: name.startsWith("fra") ? SURVIVOR.ip : `${subnet}.1`,
    ...(server && { joinWan: SURVIVOR.ip }),
    folder: path.join(data, name),
    extra: { performance: { raft_multiplier: 5 } },
  };
}

/** With the data that it had before. */
async function start(name: string): Promise<void> {
  agents.set(name, await startAgent("consul", optionsOf(name)));
}

const headline = (text: string | RegExp) => page.locator(".headline h2", { hasText: text }).waitFor();
const clusterRows = () =>
  workbench.page.locator('.sidebar .monaco-list-row[aria-level="1"]', { hasText: "fra" });
const statusBar = () => workbench.page.locator('.statusbar-item[id$="lanekeeper.status"]');

/** The different counts of fra's servers, anywhere in the window. */
async function counts(): Promise<string[]> {
  const texts = await Promise.all([workbench.page, page].map((each) => each.locator("body").innerText()));
  return [
    ...new Set(
      texts
        .join()
        .replaceAll("\u00a0", " ")
        .match(/\d of \d servers/g),
    ),
  ];
}

const THEMES = { light: "Default Light Modern", dark: "Default Dark Modern" };

async function look(name: string, ...wanted: string[]): Promise<void> {
  await expect.poll(counts, { timeout: PATIENCE_MS }).toEqual(wanted);
  for (const [kind, theme] of Object.entries(THEMES)) {
    workbench.setForMachine({ "workbench.colorTheme": theme });
    await page.locator(`body.vscode-${kind}`).waitFor();
    for (const width of [820, 1_440]) {
      await workbench.page.setViewportSize({ width, height: 900 });
      await page.waitForFunction((isWide) => innerWidth > 820 === isWide, width > 820);
      await workbench.screenshot(`outage-${name}-${kind}-${width}`);
      await expectWholeWarning(page);
    }
  }
}

/** One red cluster, whose step names the server that Raft still counts, and not the one that it has removed. */
async function expectOutage(): Promise<void> {
  await page
    .locator(".headline.kind-broken", { hasText: /fra has (no leader|lost its quorum), so/ })
    .waitFor();
  await expectCheck(page, "Leader: failed");
  await statusBar()
    .and(workbench.page.locator(".error-kind", { hasText: "in fra" }))
    .waitFor();
  await openStep(page, /start fra-server-2(?! and)/i);
  await closeDrawer(page);
  expect(await clusterRows().count()).toBe(1);
}

async function canWrite(): Promise<boolean> {
  return (await security.ask(SURVIVOR, "/v1/kv/probe", { body: {} })).body.trim() === "true";
}

async function reload(): Promise<void> {
  await workbench.reload();
  await workbench.row(/^\w+ and \w+/).click();
  page = await workbench.webview(".drawing");
  await workbench.run("View: Close Other Editors in Group");
}

beforeAll(async () => {
  if (isSkipped) return;
  const servers = NAMES.flat().filter((name) => name.includes("server"));
  const clients = NAMES.flat().filter((name) => !servers.includes(name));
  for (const agent of await startCluster(security, servers.map(optionsOf), clients.map(optionsOf)))
    agents.set(agent.name, agent);
  await eventually(
    "the federation",
    async () => (await agents.get("fra-server-1")?.members(true))?.length === 4,
  );

  workbench = await Workbench.open({ folder, extension: path.resolve("."), env: security.variables(TYPED) });
}, 300_000);

afterAll(async () => {
  if (!isSkipped) await workbench.screenshot("outage-end");
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  for (const each of [folder, data]) rmSync(each, { recursive: true });
});

describe.skipIf(isSkipped)("a secured federation", { timeout: 300_000 }, () => {
  it("is connected in one click", async () => {
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await workbench.choice("CONSUL_HTTP_ADDR").click();
    page = await workbench.webview(".drawing");
    await headline(/^fra( is| and ams are) healthy/);
    await expectCheck(page, "WAN: passed");
    await look("0-connected", "3 of 3 servers");
  });

  it("stays one row and one page when gossip is added", async () => {
    await page.getByRole("button", { name: "Add Gossip Address…" }).click();
    await workbench.choice("fra-server-1").waitFor();
    await workbench.screenshot("outage-1-members");
    await workbench.choice("fra-server-1").click();
    await workbench.quickInput.locator('input[type="password"]').fill(security.gossipKey);
    await workbench.answer();

    page = await workbench.webview(".banner:has-text('Check Pool Health')");
    await page.getByRole("button", { name: `Contact Members in ${LOOPBACK}.2.0/24` }).click();
    await members(page, "8 alive").waitFor();
    await expectCheck(page, "Leader: passed");
    await look("1-gossip", "3 of 3 servers");
    expect(await page.getByRole("button", { name: /^Contact Members in/ }).count()).toBe(0);
    expect([
      await clusterRows().count(),
      await workbench.page.locator(".tab", { hasText: "fra" }).count(),
    ]).toEqual([1, 1]);
  });

  it("checks the health of all its pools", async () => {
    await workbench.run("Lanekeeper: Check Pool Health…");
    await workbench.page.locator(".monaco-dialog-box", { hasText: "at most 50 requests a second" }).waitFor();
    await workbench.page.getByRole("button", { name: "Send Pings" }).click();
    const result = page.locator(".result");
    await result.scrollIntoViewIfNeeded();
    await workbench.screenshot("outage-1-checked");
    for (const pool of ["fra LAN", "fra WAN", "ams LAN"]) expect(await result.innerText()).toContain(pool);
    expect(await result.innerText()).not.toMatch(/not checked|wasn't checked/i);
    await expectCheck(page, "Network: passed");
    await result.getByRole("button", { name: "Close" }).click();
    await page.locator(".headline").scrollIntoViewIfNeeded();
  });

  it("gives firewall rules from the link between its datacenters", async () => {
    await page.locator(".link-state").click();
    await page.getByTitle("More actions for this link").click();
    await page.getByRole("button", { name: "Block Traffic on fra ↔ ams" }).click();
    const preview = await workbench.webview("dialog .plain");
    await workbench.screenshot("outage-1-rules");
    expect(await preview.locator("dialog").innerText()).toMatch(/federation.*8302/s);
    await preview.locator("dialog").getByRole("button", { name: "Close" }).click();
    await preview.getByRole("tab", { name: "Overview" }).click();
    page = await workbench.webview(".drawing");
  });

  it("shows a frozen client of another datacenter quietly, and its force-leave command in one click", async () => {
    agents.get("ams-web-2")?.signal("SIGSTOP");
    await headline(/ams-web-2 \S+ is down/);
    await workbench.row(/^ams1 failed$/).waitFor();
    await look("2-client", "3 of 3 servers");
    expect(await workbench.notice("").count()).toBe(0);

    await openStep(page);
    await page.getByRole("button", { name: "Force-Leave…" }).click();
    await page
      .locator(".command-group", { hasText: /In ams, on ams-.*consul force-leave ams-web-2/s })
      .waitFor();
    await page.locator("dialog").getByRole("button", { name: "Close" }).click();
  });

  it("puts the typed server before that client when it dies, and still knows the leader", async () => {
    await agents.get("fra-server-1")?.stop();
    await eventually("Autopilot to remove it", async () => {
      const { body } = await security.ask(SURVIVOR, "/v1/status/peers");
      return body.includes(SURVIVOR.ip) && !body.includes(`${TYPED}:`);
    });
    await headline(/fra-server-1.* is down/);
    await page.getByRole("button", { name: /^fra-server-[23]: leader/ }).waitFor();
    await look("3-server", "2 of 3 servers");
    expect([await canWrite(), await workbench.notice("").count()]).toEqual([true, 0]);
  });

  it("is red, with one notification, once the quorum is lost", async () => {
    await agents.get("fra-server-2")?.stop();
    await workbench.notice("Outage in fra").waitFor();
    await expectOutage();
    await page.locator(".banner", { hasText: "Don't force-leave a server" }).waitFor();
    await look("4-quorum", "1 of 3 servers");
    // Only the step may be left out. `scrollWidth` would round away what is missing.
    const missing = await page.locator(".banner-time, .banner .is-caution").evaluateAll((parts) =>
      parts.map((part) => {
        const text = document.createRange();
        text.selectNodeContents(part);
        return text.getBoundingClientRect().width - part.getBoundingClientRect().width;
      }),
    );
    expect(Math.max(...missing)).toBeLessThan(0.02);

    // A notification hides after some seconds, but stays in this list.
    await workbench.run("Notifications: Show Notifications");
    const notifications = workbench.page.locator(".notifications-center .notification-list-item");
    await notifications.first().waitFor();
    expect(await notifications.allInnerTexts()).toEqual([expect.stringContaining("Outage in fra")]);
    await workbench.run("Notifications: Hide Notifications");
  });

  it("opens the recovery from its step", async () => {
    await expectCheck(page, "Leader: failed");
    await openStep(page);
    await page.getByRole("button", { name: "Show Recovery with peers.json" }).click();
    const recovery = await workbench.webview("h1:has-text('peers.json')");
    await workbench.screenshot("outage-4-recovery");
    const text = await recovery.locator("body").innerText();
    expect(text).toMatch(/off for good.*must never return/s);
    expect(text.match(/"address": ".*"/g)).toEqual([`"address": "${SURVIVOR.ip}:8300"`]);
    await workbench.run("View: Close Editor");
  });

  it("shows the same after a reload, although the typed server is down", async () => {
    await reload();
    await expectOutage();
    await members(page, "5 alive").waitFor();
    await workbench.row(/^ams1 failed$/).waitFor();
    await look("5-reloaded", "1 of 3 servers");
    expect(await page.locator(".group-title").allInnerTexts()).toEqual(["fra", "ams"]);
  });

  it("stays red when the server that Raft has removed is started", async () => {
    const red = statusBar().and(workbench.page.locator(".error-kind"));
    const calmed = red.waitFor({ state: "detached" }).then(
      () => "calm",
      () => "red",
    );
    await start("fra-server-1");
    await members(page, "6 alive").waitFor();
    expect(await canWrite()).toBe(false);

    await expectOutage();
    await look("6-wrong-server", "2 of 3 servers");
    expect(await Promise.race([calmed, Promise.resolve("red")])).toBe("red");
  });

  it("calms down when the right one is back", async () => {
    agents.get("ams-web-2")?.signal("SIGCONT");
    await start("fra-server-2");
    await eventually("a write", canWrite);
    await headline(/recovering|come back/);
    await statusBar().getByText("8 alive").waitFor();
    await look("7-back", "3 of 3 servers");
  });

  it("is detached as one row, and observed again with both ways in one click", async () => {
    await workbench.run("Lanekeeper: Detach from Pool");
    await expect
      .poll(() => clusterRows().allInnerTexts(), { timeout: PATIENCE_MS })
      .toEqual([expect.stringContaining("not observed")]);
    await clusterRows().click();
    await workbench.row("8 alive").waitFor();
    page = await workbench.webview(".drawing");
    await expectCheck(page, "Leader: passed");
  });

  it("shows from the other datacenter that all of the typed one is down, also after a reload", async () => {
    for (const name of NAMES[0] ?? []) await agents.get(name)?.stop();
    await headline(/^All servers of fra are down/);
    // What can't be seen is hollow, and its servers aren't counted.
    const hollow = () =>
      page.getByRole("group", { name: "fra", exact: true }).locator(".servers .is-unknown");
    await members(page, /^3 alive.* · 3 unreachable/).waitFor();
    await look("8-datacenter");
    expect(await hollow().count()).toBe(3);
    await reload();
    await page.locator(".headline.kind-broken", { hasText: "fra" }).waitFor();
    await look("9-reloaded");
    expect(await hollow().count()).toBe(3);
    expect(await clusterRows().count()).toBe(1);
    await page.getByRole("tab", { name: "Timeline" }).click();
    await page.locator(".incidents", { hasText: /Server down|Quorum lost/ }).waitFor();
  });

  it("finds it again by itself", async () => {
    for (const name of NAMES[0] ?? []) await start(name);
    await workbench.row(/^fra5 members$/).waitFor();
  });
});
