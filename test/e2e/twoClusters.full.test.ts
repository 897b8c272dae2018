/** Two Consul clusters with one datacenter name: neither is taken for a way into the other, and their merge is told once. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { expectCheck, openChecks } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const SUBNETS = { prod: `${LOOPBACK}.1`, stage: `${LOOPBACK}.2` };
const folder = mkdtempSync(path.join(tmpdir(), "lk-two-clusters-"));
const security = new Security({ product: "consul", folder, without: ["acls", "key"] });
const agents: RunningAgent[] = [];
let workbench: Workbench;
let page: Frame;

const clusterRows = () =>
  workbench.page.locator('.sidebar .monaco-list-row[aria-level="1"]', { hasText: "dc1" });

beforeAll(async () => {
  if (isSkipped) return;
  for (const [side, subnet] of Object.entries(SUBNETS)) {
    agents.push(...(await startCluster(security, serversAt(subnet, 2, side))));
  }

  const env = security.variables(`${SUBNETS.prod}.1`);
  workbench = await Workbench.open({ folder, extension: path.resolve("."), env });
  await workbench.showViews();
});

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

async function observeAndAddApi(subnet: string): Promise<void> {
  await workbench.run(OBSERVE);
  await enterAddress(workbench, `${subnet}.2:8301`);
  page = await workbench.webview(".drawing");
  await page.getByRole("button", { name: "Add Agent URL…" }).click();
  await workbench.choice("CONSUL_HTTP_ADDR").click();
}

describe.skipIf(isSkipped)("a cluster that is read by gossip", () => {
  it("refuses the API of another cluster, and doesn't store it", async () => {
    await observeAndAddApi(SUBNETS.stage);
    await workbench.choice("answers for another pool").waitFor();
    await workbench.screenshot("two-clusters-refused");
    await workbench.answer("Escape");

    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.row("not observed").waitFor();
    await workbench.run("View: Close All Editors");
    expect(await clusterRows().count()).toBe(1);
  });

  it("gets its leader from its own API, in the same row", async () => {
    await observeAndAddApi(SUBNETS.prod);
    await expectCheck(page, "Leader: passed");
    expect(await clusterRows().filter({ hasNotText: "not observed" }).count()).toBe(1);
  });

  it("has one finding and one notification for a merge of its LAN and WAN pools", async () => {
    await agents[0]?.command("join", `${SUBNETS.stage}.1`);
    await eventually("one WAN pool", async () => (await agents[0]?.members(true))?.length === 4);
    await workbench.notice("Raft's folder").waitFor();
    // Long enough for every pool to be read and examined.
    await pause(30_000);

    await workbench.page.locator('[id="status.notifications"]').click();
    await openChecks(page);
    await workbench.screenshot("two-clusters-merged");
    expect(await page.locator(".check-facts .finding").allInnerTexts()).toHaveLength(1);
    expect(
      await workbench.page.locator(".notifications-center .notification-list-item").allInnerTexts(),
    ).toHaveLength(1);
  });
});
