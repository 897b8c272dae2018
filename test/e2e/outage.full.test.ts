/** A real Consul federation at its default timings, through an outage and a reload: each screen tells one story. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip, startConsul, type RunningAgent } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const NAMES = [
  ["fra-server-1", "fra-server-2", "fra-server-3", "fra-web-1", "fra-web-2"],
  ["ams-server-1", "ams-web-1", "ams-web-2"],
  ["lon-server-1", "lon-web-1"],
];
const folder = mkdtempSync(path.join(tmpdir(), "lk-outage-"));
const data = mkdtempSync(path.join(tmpdir(), "lk-outage-data-"));
const agents = new Map<string, RunningAgent>();
let workbench: Workbench;
let page: Frame;

/** With the data that it had before. */
async function start(name: string): Promise<void> {
  const names = NAMES.find((each) => each.includes(name)) ?? [];
  const subnet = `${LOOPBACK}.${NAMES.indexOf(names) + 1}`;
  const server = name.includes("server");
  const agent = await startConsul({
    name,
    server,
    datacenter: name.slice(0, 3),
    ip: `${subnet}.${names.indexOf(name) + 1}`,
    bootstrapExpect: names.filter((each) => each.includes("server")).length,
    join: `${subnet}.2`,
    ...(server && { joinWan: `${LOOPBACK}.1.2` }),
    extra: { data_dir: path.join(data, name), performance: {} },
  });
  agents.set(name, agent);
}

const headline = (text: string | RegExp) => page.locator(".headline h2", { hasText: text }).waitFor();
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

async function look(name: string, count: string): Promise<void> {
  await expect.poll(counts, { timeout: PATIENCE_MS }).toEqual([count]);
  for (const [kind, theme, width] of [
    ["light", "Default Light Modern", 820],
    ["dark", "Default Dark Modern", 1_440],
  ] as const) {
    await workbench.page.setViewportSize({ width, height: 900 });
    workbench.setForMachine({ "workbench.colorTheme": theme });
    await page.locator(`body.vscode-${kind}`).waitFor();
    await workbench.screenshot(`outage-${name}-${kind}`);
  }
}

async function reload(): Promise<void> {
  await workbench.reload();
  await workbench.row(/^\w+, \w+ and \w+/).click();
  page = await workbench.webview(".drawing");
}

beforeAll(async () => {
  if (isSkipped) return;
  for (const name of NAMES.flat()) await start(name);
  await eventually(
    "the federation",
    async () => (await agents.get("fra-server-1")?.members(true))?.length === 5,
  );
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
}, 300_000);

afterAll(async () => {
  if (!isSkipped) await workbench.screenshot("outage-end");
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  for (const each of [folder, data]) rmSync(each, { recursive: true });
});

describe.skipIf(isSkipped)("a federation of three datacenters", { timeout: 300_000 }, () => {
  it("has only the servers of other datacenters, until their ranges are included", async () => {
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${LOOPBACK}.1.1:8301`);
    page = await workbench.webview(".drawing");
    await page.getByRole("button", { name: "WAN: not checked" }).waitFor();
    await workbench.screenshot("outage-0-servers");
    await workbench.row("Include").click();
    await page.locator(".foot", { hasText: "10 alive" }).waitFor();
    await headline("ams, fra and lon are healthy");
    await look("1-well", "3 of 3 servers");
  });

  it("shows a frozen client of another datacenter, quietly", async () => {
    agents.get("ams-web-2")?.signal("SIGSTOP");
    await headline("ams-web-2 of ams has failed");
    await workbench.row(/^ams1 of 1 server · 2 clients, 1 failed/).waitFor();
    await look("2-client", "3 of 3 servers");
    expect(await workbench.notice("").count()).toBe(0);
  });

  it("puts a dead server before that client", async () => {
    await agents.get("fra-server-3")?.stop();
    await headline(/fra-server-3.* is down/);
    await look("3-server", "2 of 3 servers");
    expect(await workbench.notice("").count()).toBe(0);
  });

  it("is red, with one notification, once the quorum is lost", async () => {
    await agents.get("fra-server-1")?.stop();
    await page.locator(".headline.kind-broken", { hasText: /fra has.* lost its quorum/ }).waitFor();
    await page.locator(".next-step", { hasText: /Start fra-server.*Don't force-leave a server/is }).waitFor();
    await statusBar()
      .and(workbench.page.locator(".error-kind", { hasText: "in fra" }))
      .waitFor();
    await expect.poll(() => workbench.notice("Outage in fra").count(), { timeout: PATIENCE_MS }).toBe(1);
    await look("4-quorum", "1 of 3 servers");
  });

  it("opens the recovery from its step", async () => {
    await page.getByRole("button", { name: "Leader: failed" }).waitFor();
    await page.getByRole("button", { name: "Show Recovery with peers.json" }).click();
    const recovery = await workbench.webview("h1:has-text('peers.json')");
    await workbench.screenshot("outage-4-recovery");
    const text = await recovery.locator("body").innerText();
    expect(text).toMatch(/off for good.*must never return/s);
    expect(text.match(/"address": ".*"/g)).toEqual([`"address": "${LOOPBACK}.1.2:8300"`]);
    await workbench.run("View: Close Editor");
  });

  it("shows the same after a reload, although the typed server is down", async () => {
    await reload();
    await page.locator(".headline.kind-broken", { hasText: "quorum" }).waitFor();
    await page.locator(".foot", { hasText: "7 alive" }).waitFor();
    await workbench.row(/^ams1 of 1 server · 2 clients, 1 failed/).waitFor();
    await look("5-reloaded", "1 of 3 servers");
    expect(await page.locator(".group-title").allInnerTexts()).toEqual(["fra", "ams", "lon"]);
  });

  it("calms down when they are back", async () => {
    agents.get("ams-web-2")?.signal("SIGCONT");
    for (const name of ["fra-server-1", "fra-server-3"]) await start(name);
    await headline("came back");
    await statusBar().getByText("10 alive").waitFor();
    await look("6-back", "3 of 3 servers");
  });

  it("shows from the other datacenters that all of the typed one is down, also after a reload", async () => {
    for (const name of NAMES[0] ?? []) await agents.get(name)?.stop();
    await headline(/^fra-server.* are down, or out of reach over the WAN/);
    await page.locator(".foot", { hasText: "3 failed" }).waitFor();
    await look("7-datacenter", "0 of 3 servers");
    await reload();
    await page.locator(".headline.kind-broken", { hasText: "fra" }).waitFor();
    await look("8-reloaded", "0 of 3 servers");
  });

  it("finds it again by itself", async () => {
    for (const name of NAMES[0] ?? []) await start(name);
    await workbench.row(/^fra3 of 3 servers · 2 clients/).waitFor();
  });
});
