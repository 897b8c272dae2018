/** The first page and the addresses of `lanekeeper dashboard`, in a real browser. The clusters are stand-ins. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { chromium, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import type { ShownRow } from "../../webview/feeds/shownRow.ts";
import { killed } from "../promises/user.ts";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startDashboard } from "../support/dashboard.ts";
import { serveApi } from "../support/standInApi.ts";
import { StandInCluster } from "../support/standInCluster.ts";
import { axeFindings } from "../support/vscode/accessibility.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const SOON = { timeout: PATIENCE_MS };

/** Serves the clusters prod and staging. All of it ends with the test. */
async function serve(network: number, isEncrypted = false) {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-wall-"));
  const file = path.join(folder, "clusters.yaml");
  const prod = new StandInCluster("fra", `${LOOPBACK}.${network}`);
  const staging = new StandInCluster("ams", `${LOOPBACK}.${network + 1}`);
  staging.isEncrypted = isEncrypted;
  const entryOf = async (name: string, cluster: StandInCluster): Promise<string> => {
    writeFileSync(path.join(folder, name), cluster.token);
    const url = await cluster.serve(`${cluster.datacenter}-1`);
    return `${name}: { addresses: ["${url}"], token-file: ${name}, ask-servers: false }\n`;
  };
  writeFileSync(file, (await entryOf("prod", prod)) + (await entryOf("staging", staging)));

  const stored = ["--clusters-file", file, "--state-dir", folder];
  const running = await startDashboard([
    ...["--all", ...stored],
    ...["--webhook", await serveApi((_, response) => response.end()), "--webhook-format", "slack"],
  ]);
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  onTestFinished(async () => {
    await Promise.all([browser.close(), killed(running.child)]);
    rmSync(folder, { recursive: true });
  });
  return { browser, file, stored, staging, url: running.url, login: `#login=${running.secret}` };
}

async function newTab(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
  const tab = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
  tab.setDefaultTimeout(PATIENCE_MS);
  return tab;
}

function card(tab: Page, name: string) {
  return tab.getByRole("listitem").filter({ has: tab.getByRole("heading", { name, exact: true }) });
}

async function iconOf(tab: Page): Promise<string> {
  return decodeURIComponent((await tab.locator("#icon").getAttribute("href")) ?? "");
}

/** Such as `wall.js: kept`, if it came from the browser's cache. */
function loadedCode(tab: Page): Promise<string[]> {
  return tab.evaluate(() =>
    (performance.getEntriesByType("resource") as PerformanceResourceTiming[]).flatMap(
      ({ name, transferSize }) => {
        const [, file, ending] = /(\w+)-\w+\.(css|js)$/.exec(name) ?? [];
        return file === undefined ? [] : `${file}.${ending}: ${transferSize === 0 ? "kept" : "sent"}`;
      },
    ),
  );
}

/** The shapes and texts that are drawn in green. */
function greenParts(tab: Page): Promise<number> {
  return tab.evaluate(
    () =>
      [...document.querySelectorAll("#app *")].filter((each) => {
        const { fill, stroke, color, borderTopColor } = getComputedStyle(each);
        return [fill, stroke, color, borderTopColor].some((colour) => {
          const [red = 0, green = 0, blue = 0] = colour.match(/[\d.]+/g)?.map(Number) ?? [];
          return green > 1.3 * red && green > 1.3 * blue;
        });
      }).length,
  );
}

async function expectToFit(tab: Page, name: string): Promise<void> {
  mkdirSync(".vscode-test/screenshots", { recursive: true });
  for (const [width, colorScheme, contrast] of [
    [400, "light", "no-preference"],
    [1920, "light", "more"],
    [1280, "dark", "no-preference"],
  ] as const) {
    await tab.setViewportSize({ width, height: 800 });
    await tab.emulateMedia({ colorScheme, contrast });
    await tab.screenshot({ path: `.vscode-test/screenshots/wall-${name}-${width}.png` });
    const overflowing = await tab.evaluate(() =>
      [...document.querySelectorAll("html, main, li, .tile > span")]
        .filter((each) => each.scrollWidth > each.clientWidth + 1 && each.clientWidth > 0)
        .map((each) => each.textContent.slice(0, 60)),
    );
    expect(overflowing, `${name} at ${width} px`).toEqual([]);
    expect(await axeFindings(tab.mainFrame()), `${name} at ${width} px`).toEqual([]);
  }
}

/** From the first page to the open incident of staging, on to the Timeline, and back. */
async function visitIncident(tab: Page, url: string, login: string): Promise<void> {
  await tab.goto(url + login);
  await tab.getByRole("link", { name: "ams-3" }).click();
  const advice = tab.getByRole("region", { name: "What to do now" });
  await advice.getByRole("button", { name: "Accept as Known" }).waitFor();
  await tab.getByRole("region", { name: "Who was alerted" }).getByText("Slack").waitFor();
  expect(tab.url()).toMatch(/\?cluster=staging&incident=[\d-]+$/);
  await expectToFit(tab, "incident");

  const range = (name: string, pressed = true) => tab.getByRole("button", { name, pressed });
  await tab.getByRole("button", { name: "All Incidents" }).click();
  await range("7 d", false).click();
  expect(tab.url()).toBe(`${url}?cluster=staging&tab=timeline&range=7d`);
  await tab.getByRole("row", { name: /Critical Server down: ams-3 .* so far after/ }).waitFor();
  await expectToFit(tab, "timeline");
  await tab.goBack();
  await range("24 h").waitFor();
  await tab.goBack();
  await advice.waitFor();
  await tab.close();
}

it.skipIf(isSkipped)(
  "shows the worst first, keeps the focus, and has nothing green once it is old",
  async () => {
    const { browser, staging, url, login } = await serve(1);
    const tab = await newTab(browser);
    await tab.clock.install();
    await tab.goto(url + login);
    await tab.getByRole("heading", { name: "All 2 clusters are healthy" }).waitFor();
    await tab.getByText("Alerts go to Slack · none sent").waitFor();
    await card(tab, "staging")
      .getByText(/^No incident since/)
      .waitFor();
    expect(await tab.title()).toBe("Healthy — Lanekeeper");
    const greenIcon = await iconOf(tab);

    // Whichever of the two is moved, the other's link has had the focus too.
    await card(tab, "prod").getByRole("link").focus();
    staging.kill("ams-3");
    await card(tab, "staging").getByText("Critical").waitFor();
    await card(tab, "staging").getByRole("img", { name: "ams-3: failed" }).waitFor();
    expect(await tab.locator(".cluster h2").allInnerTexts()).toEqual(["staging", "prod"]);
    expect(await tab.locator(":focus").innerText()).toBe("prod");
    expect(await tab.title()).toBe("Critical: staging — Lanekeeper");
    await tab.getByText(/Alerts go to Slack · last delivered \d\d:\d\d/).waitFor();
    await tab.getByRole("region", { name: "1 incident" }).getByRole("link", { name: "ams-3" }).waitFor();
    await expectToFit(tab, "trouble");
    await visitIncident(await newTab(browser), url, login);

    await card(tab, "staging").getByRole("link").focus();
    staging.agent("ams-3").status = "alive";
    await card(tab, "staging").getByText("Critical").waitFor({ state: "detached" });
    expect(await tab.locator(":focus").innerText()).toBe("staging");

    expect(await greenParts(tab)).toBeGreaterThan(0);
    await Promise.all([tab.waitForRequest("**/updates"), tab.route("**", () => undefined)]);
    await tab.waitForTimeout(1_500);
    await tab.clock.fastForward(30_000);
    await tab.getByRole("heading", { name: "Can't tell", level: 1 }).waitFor();
    expect(await greenParts(tab)).toBe(0);
    expect(await iconOf(tab)).not.toBe(greenIcon);
    expect(await tab.title()).toBe("Can't tell — Lanekeeper");
  },
);

it.skipIf(isSkipped)("says what is accepted, and warns while no other server can be lost", async () => {
  const { browser, stored, staging, url, login } = await serve(7);
  const tab = await newTab(browser);
  const shown = card(tab, "staging");
  await tab.goto(url + login);
  await tab.getByRole("heading", { name: "All 2 clusters are healthy" }).waitFor();
  staging.kill("ams-3");
  await shown.getByText("Critical").waitFor();

  const accept = ["accept", "staging", "ams-3", "--why", "disk swap", ...stored];
  expect(spawnSync(process.execPath, ["dist/lanekeeper.cjs", ...accept]).status).toBe(0);
  await shown.getByText(/^\s*Accepted: ams-3\S*\. Don't stop another server\s*$/).waitFor();
  await shown.getByText("is accepted (disk swap)").waitFor();
  expect(await tab.locator("h1 > span").allInnerTexts()).toEqual(["1 accepted", "1 healthy"]);

  staging.kill("ams-2");
  staging.agent("ams-1").raft = "voter";
  await shown.getByText("Outage", { exact: true }).waitFor();
  await shown.getByText("is accepted (disk swap)").waitFor();
  await shown.getByText("Don't stop another server").waitFor();

  for (const name of ["ams-2", "ams-3"]) staging.agent(name).status = "alive";
  staging.agent("ams-1").raft = "leader";
  await shown.getByText("Don't stop another server").waitFor({ state: "detached" });
  await tab.getByRole("link", { name: /^Earlier, at .*: Quorum lost in ams staging · Outage/ }).click();
  await tab.getByRole("region", { name: "Who was alerted" }).waitFor();
});

it.skipIf(isSkipped)("has an address for each place, and Back returns from it", async () => {
  const { browser, file, url, login } = await serve(3);
  const tab = await newTab(browser);
  const selected = (name: string) => tab.getByRole("tab", { name, selected: true }).waitFor();
  await tab.goto(url + login);
  await card(tab, "prod").getByText("is healthy").waitFor();
  await card(tab, "prod").click();
  await selected("Overview");
  await tab.getByRole("heading", { name: "is healthy" }).waitFor();
  expect([tab.url(), await tab.title()]).toEqual([`${url}?cluster=prod`, "prod: Healthy — Lanekeeper"]);
  await expectToFit(tab, "overview");

  await tab.keyboard.press("Alt+2");
  await tab.getByText("fra-3").first().waitFor();
  await tab.keyboard.press("/");
  await tab.locator("vscode-text-field input:focus").pressSequentially("fra-2");
  await expect.poll(() => tab.url(), SOON).toBe(`${url}?cluster=prod&tab=members&filter=fra-2`);
  await tab.getByRole("tab", { name: "Timeline" }).click();
  await tab.reload();
  await selected("Timeline");

  await tab.goBack();
  await selected("Members");
  await tab.goBack();
  await selected("Overview");
  expect(await tab.getByText("Clear Filter").count()).toBe(0);
  await tab.goForward();
  await selected("Members");

  await tab.getByRole("link", { name: "All Clusters" }).click();
  await card(tab, "prod").click();
  await selected("Overview");
  expect(tab.url()).toBe(`${url}?cluster=prod`);
  await tab.goBack();
  await card(tab, "staging").waitFor();

  await tab.goto(`${url}?cluster=gone&tab=members`);
  await tab.getByText("No cluster here is named “gone”.").waitFor();

  await card(tab, "prod").click();
  await selected("Overview");
  writeFileSync(file, readFileSync(file, "utf8").replace("prod:", "prod-eu:"));
  await tab.getByText("No cluster here is named “prod”.").waitFor();
  await card(tab, "prod-eu").waitFor();
});

it.skipIf(isSkipped)("loads its code once, tries a failed load again, and lists many clusters", async () => {
  const { browser, url, login } = await serve(5, true);
  const tab = await newTab(browser);
  await tab.goto(url + login);
  await card(tab, "prod").waitFor();
  expect(await loadedCode(tab)).toEqual(["dashboard.css: sent", "wall.js: sent"]);
  await card(tab, "prod").click();
  await tab.getByRole("heading", { name: "is healthy" }).waitFor();
  await tab.getByRole("link", { name: "All Clusters" }).click();
  await card(tab, "staging").waitFor();
  expect(await loadedCode(tab)).toEqual(["dashboard.css: kept", "wall.js: kept"]);
  await card(tab, "staging").click();
  await tab.getByRole("heading", { name: "is healthy" }).waitFor();
  expect(await loadedCode(tab)).toEqual(["dashboard.css: kept", "dashboard.js: kept"]);

  // An error from a time without the service doesn't stay on a live page.
  await tab.goto(`${url}?cluster=staging&tab=keys`);
  await tab.getByText("List Keys").waitFor();
  await tab.route("**", (route) => route.abort());
  await tab.locator(".is-offline").waitFor();
  await tab.getByText("List Keys").click();
  await tab.getByRole("button", { name: "Dismiss" }).waitFor();
  await tab.unroute("**");
  await tab.getByRole("button", { name: "Dismiss" }).waitFor({ state: "detached" });

  const other = await newTab(browser);
  await other.route("**/*.{css,js}", (route) => route.abort());
  await other.route("**/updates", async (route) => {
    const [push] = (await (await route.fetch()).json()) as [{ rows: ShownRow[] }];
    const rows = Array.from({ length: 60 }, (_, at) => ({ ...push.rows[0], name: `edge-${at + 1}` }));
    await route.fulfill({ json: [{ ...push, rows }] });
  });
  await other.goto(url + login);
  await other.getByText("This page keeps trying.").waitFor();
  await other.unroute("**/*.{css,js}");
  await card(other, "edge-60").waitFor();
  expect(await other.getByText("This page keeps trying.").isVisible()).toBe(false);
  await expectToFit(other, "list");

  await other.keyboard.press("/");
  await other.keyboard.type("consul EDGE-6");
  await other.getByText("2 of 60 clusters match").waitFor();
  expect(other.url()).toBe(`${url}?filter=consul+EDGE-6`);
  await other.unrouteAll({ behavior: "ignoreErrors" });
});
