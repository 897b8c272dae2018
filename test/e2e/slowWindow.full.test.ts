/** Real Consul in a real VS Code: a suspicion that is long over, and an outage behind a slow connection. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { SlowLink } from "../support/vscode/slowLink.ts";
import { members } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const folder = mkdtempSync(path.join(tmpdir(), "lk-slow-"));
const SUBNET = `${LOOPBACK}.61`;
const agents: RunningAgent[] = [];
let workbench: Workbench;
let link: SlowLink;
let page: Frame;

beforeAll(async () => {
  if (isSkipped) return;
  const clients = [1, 2].map((at) => ({ name: `web-${at}`, ip: `${SUBNET}.1${at}`, join: `${SUBNET}.1` }));
  for (const options of [...serversAt(SUBNET, 3), ...clients])
    agents.push(await startAgent("consul", { ...options, datacenter: "fra", hasDefaults: true }));

  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  link = new SlowLink(workbench.page.url());
  await workbench.reload(await link.open());
  await workbench.showViews();
  await workbench.run(OBSERVE);
  await enterAddress(workbench, `${SUBNET}.1:8301`);
  page = await workbench.webview(".drawing");
  await members(page, "5 alive").waitFor();
});

afterAll(async () => {
  await stopAll(agents);
  if (!isSkipped) {
    await workbench.close();
    link.close();
  }
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("a window that watches real Consul", { timeout: 300_000 }, () => {
  it("still tells of a suspicion half a minute after its end, and drops its ring later", async () => {
    const told = page.locator(".recent li", { hasText: /suspect.* web-2|web-2 .*suspected/ });
    agents.at(-1)?.signal("SIGSTOP");
    await told.waitFor();
    agents.at(-1)?.signal("SIGCONT");
    await told.filter({ hasText: /refuted|came back/ }).waitFor();

    await sleep(30_000);
    expect(await told.innerText()).toMatch(/suspected.*(refuted|came back)/s);
    await workbench.screenshot("suspicion");
    await page.locator(".dot .halo-over").waitFor({ state: "detached" });
  });

  it("shows an outage on page, side bar and status bar within ten seconds of each other, at 20 kB/s", async () => {
    link.bytesPerSecond = 20_000;
    await stopAll(agents.splice(1, 2));

    const places = [
      page.locator(".headline", { hasText: /lost its quorum|has no leader/ }),
      workbench.row(/Quorum lost|No leader/).first(),
      workbench.page.locator(".statusbar-item", { hasText: /Quorum lost|No leader/ }),
    ];
    const shownAtMs = await Promise.all(places.map((place) => place.waitFor().then(() => Date.now())));
    expect(Math.max(...shownAtMs) - Math.min(...shownAtMs)).toBeLessThan(10_000);
    await workbench.screenshot("slow-window");
  });
});
