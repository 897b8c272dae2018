/** `lanekeeper dashboard`: the same pages without VS Code, in a plain browser. */
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { chromium, type Browser, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { startDashboard, type RunningDashboard } from "../support/dashboard.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const SCREENSHOTS = ".vscode-test/screenshots";
const agents: RunningAgent[] = [];
const complaints: string[] = [];
let started: RunningDashboard;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  if (isSkipped) return;
  const tags = { dc: "dc1", role: "node" };
  for (const index of [1, 2, 3]) {
    const join = index === 1 ? {} : { join: `${LOOPBACK}.1.1` };
    agents.push(
      await startAgent("serf", { name: `web-${index}`, ip: `${LOOPBACK}.1.${index}`, tags, ...join }),
    );
  }
  await eventually("three members", async () => (await agents[0]?.members())?.length === 3);
  started = await startDashboard([`${LOOPBACK}.1.1:7946`], true);
  browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  page = await browser.newPage({ viewport: { width: 1200, height: 800 }, colorScheme: "dark" });
  page.setDefaultTimeout(PATIENCE_MS);
  page.on("console", (message) => complaints.push(message.text()));
  page.on("pageerror", ({ message }) => complaints.push(message));
  await page.goto(started.link);
});

afterAll(async () => {
  if (isSkipped) return;
  await browser.close();
  started.child.kill("SIGKILL");
  await Promise.all(agents.map((agent) => agent.stop()));
});

describe.skipIf(isSkipped)("the dashboard in a plain browser", () => {
  it("shows the pool, and a failure as it happens", async () => {
    await page.getByRole("heading", { name: "dc1 LAN" }).waitFor();
    await page.getByText("3 alive").first().waitFor();
    agents[2]?.signal("SIGKILL");
    await page.getByText("1 failed").first().waitFor();
    await page.getByRole("tab", { name: "Members" }).click();
    await page.getByText("web-3").first().waitFor();
    mkdirSync(SCREENSHOTS, { recursive: true });
    await page.screenshot({ path: `${SCREENSHOTS}/browser-members.png` });
    expect(complaints).toEqual([]);
  });

  it("comes back to where it was after a reload", async () => {
    await page.reload();
    await page.getByRole("tab", { name: "Members", selected: true }).waitFor();
    await page.getByText("web-3").first().waitFor();
  });

  it("logs no second browser in with the printed link", async () => {
    expect(started.output()).not.toContain(started.secret);
    const other = await browser.newPage();
    await other.goto(started.link);
    await other.getByText("Each link works once.").waitFor();
    await other.close();
  });

  it.each([302, 401])("says that a proxy wants a new sign-in after its %i, and reloads", async (status) => {
    const tab = await browser.newPage();
    await tab.clock.install();
    await tab.goto(`${started.url}#login=${started.secret}`);
    await tab.getByRole("heading", { name: "dc1 LAN" }).waitFor();

    let isSignedIn = false;
    await tab.route("**", (route) => {
      isSignedIn ||= route.request().isNavigationRequest();
      return isSignedIn ? route.continue() : route.fulfill({ status, headers: { location: "/sign-in" } });
    });
    await tab.getByRole("alert").getByText("The proxy wants a new sign-in.").waitFor();
    await Promise.all([tab.waitForEvent("load"), tab.clock.fastForward(20_000)]);
    await tab.getByRole("heading", { name: "dc1 LAN" }).waitFor();
    await tab.close();
  });

  it("ends in good order at Ctrl-C, and the page says so", async () => {
    started.child.kill("SIGINT");
    expect(await once(started.child, "exit")).toEqual([130, null]);
    await page.getByText("Lanekeeper doesn't answer.").first().waitFor();
  });
});
