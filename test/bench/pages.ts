/**
 * How long each page of a named cluster takes at its first visit, in a browser and in VS Code, with 10 and with 10,000 members.
 * In the outage, a server and a third of the clients have failed. The time runs from the click to the page's last change.
 */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium, type Frame, type Page } from "playwright-core";
import { addTo } from "../../engine/base/collections.ts";
import { startDashboard } from "../support/dashboard.ts";
import { CHROMIUM, CHROMIUM_FLAGS, Workbench } from "../support/vscode/workbench.ts";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";

const TABS = ["Members", "Timeline", "Overview"];
const IN_MENU = ["Separate", "Health Charts", "Gossip Messages", "Gossip Keys"];
/** By then, the page has seen the failures, and their incident has opened. */
const OUTAGE_MS = 45_000;

const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const config = path.join(home, "lanekeeper");
mkdirSync(config);
const times = new Map<string, number[]>();
let served = 0;

for (const [host, open] of Object.entries({ "a browser": inBrowser, "VS Code": inVsCode }))
  for (const members of [10, 10_000]) {
    served += 1;
    const { cluster, network, stopPings } = await serveCluster(served, members);
    writeFileSync(path.join(config, "token"), cluster.token);
    writeFileSync(
      path.join(config, "clusters.yaml"),
      `prod: { addresses: ["http://${network}.0.1:8500"], token-file: token }`,
    );

    const { page, close } = await open();
    await visitAll(page, host);
    for (const agent of cluster.agents.filter((_, at) => at % 3 === 2)) agent.status = "failed";
    await sleep(OUTAGE_MS);
    await page.getByText(`${cluster.datacenter}-3`).first().waitFor();
    await visitAll(page, host);
    await close();
    stopPings();
  }

for (const [what, [small, smallOutage, large, largeOutage]] of times)
  report({
    what,
    measured: `${small} / ${large} ms`,
    beside: `in an outage: ${smallOutage} / ${largeOutage} ms`,
  });
rmSync(home, { recursive: true });
process.exit();

async function inBrowser() {
  const state = mkdtempSync(path.join(home, "state-"));
  const file = path.join(config, "clusters.yaml");
  const { child, url, secret } = await startDashboard([
    "prod",
    "--clusters-file",
    file,
    "--state-dir",
    state,
  ]);
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  await page.goto(`${url}?cluster=prod#login=${secret}`);
  const close = async (): Promise<void> => {
    await browser.close();
    child.kill();
    await once(child, "close");
  };
  return { page, close };
}

async function inVsCode() {
  const folder = mkdtempSync(path.join(home, "workspace-"));
  const env = { XDG_CONFIG_HOME: home, XDG_STATE_HOME: folder };
  const workbench = await Workbench.open({ folder, extension: path.resolve("."), env });
  await workbench.showViews();
  await workbench.row("prodnot observed").click();
  return { page: await workbench.webview(".banner"), close: () => workbench.close() };
}

async function visitAll(page: Page | Frame, host: string): Promise<void> {
  await page.locator(".drawing").waitFor();
  for (const title of [...IN_MENU, ...TABS]) {
    const isInMenu = IN_MENU.includes(title);
    if (isInMenu) await page.getByTitle("Advanced").click();
    const button = page.getByRole(isInMenu ? "button" : "tab", { name: title, exact: true });
    addTo(times, `${title} in ${host}`, await button.evaluate(clickAndTime));
  }
}

/** Runs in the page. It is done when nothing has changed for ten frames. */
async function clickAndTime(button: HTMLElement): Promise<number> {
  let hasChanged = false;
  const observer = new MutationObserver(() => (hasChanged = true));
  observer.observe(document.body, { subtree: true, childList: true });

  const startMs = performance.now();
  let doneMs = startMs;
  button.click();
  for (let stillFrames = 0; stillFrames < 10; stillFrames += 1) {
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    if (!hasChanged) continue;
    [hasChanged, stillFrames, doneMs] = [false, 0, performance.now()];
  }
  observer.disconnect();
  return Math.round(doneMs - startMs);
}
