/** VS Code remembers two Consul clusters called dc1, whose names and networks tell nothing, across a reload. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { closeDrawer, expectCheck, expectWholeWarning, openChecks } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const [PROD, STAGE, CLIENT, SERVER] = [1, 2, 3, 4];
const folder = mkdtempSync(path.join(tmpdir(), "lk-cluster-ids-"));
const agents = new Map<number, RunningAgent>();
let workbench: Workbench;

const ipOf = (node: number): string => `${LOOPBACK}.72.${node}`;

/** An agent starts with empty data. One that joins another keeps its node ID. */
async function start(node: number, joins?: number): Promise<void> {
  await agents.get(node)?.stop();
  const connect = { enabled: true };
  const role =
    joins === undefined
      ? { server: true, extra: { connect } }
      : {
          server: node === SERVER,
          bootstrapExpect: 0,
          join: ipOf(joins),
          extra: { connect, ports: { serf_wan: -1 }, node_id: `3b0c5a1e-0000-4000-8000-00000000000${node}` },
        };
  agents.set(node, await startAgent("consul", { name: `node-${node}`, ip: ipOf(node), ...role }));
}

const pageWith = (text: string) => workbench.webview(`body:has(.drawing):has-text("${text}")`);

beforeAll(async () => {
  if (isSkipped) return;
  await Promise.all([start(PROD), start(STAGE)]);
  await Promise.all([start(CLIENT, STAGE), start(SERVER, STAGE)]);
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  await workbench.showViews();

  for (const node of [STAGE, PROD]) {
    await workbench.run("View: Close All Editors");
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `http://${ipOf(node)}:8500`);
    await pageWith(`node-${node}`);
  }
});

afterAll(async () => {
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("two clusters that were both observed", () => {
  it("name a client that has moved, also after a reload, until one click accepts it", async () => {
    await agents.get(CLIENT)?.command("leave");
    await start(CLIENT, PROD);
    const stray = `node-3 was last seen in dc1 at ${ipOf(STAGE)}:8500`;
    await pageWith(stray);
    await workbench.reload();
    const page = await pageWith(stray);
    await workbench.screenshot("cluster-ids-stray");

    await page.getByRole("button", { name: "They Belong Here" }).click();
    await expectCheck(page, "Merges: passed");
    expect(await page.locator("body").innerText()).not.toContain("They Belong Here");
  });

  it("call a server that has moved a merge, and forget that merge once the server is accepted", async () => {
    await agents.get(SERVER)?.command("leave");
    await start(SERVER, PROD);
    const page = await pageWith("have merged");

    await page.getByTitle("More actions").first().click();
    await page.getByRole("button", { name: "They Belong Here" }).click();
    await expectCheck(page, "Merges: passed");
    expect(await page.locator("body").innerText()).not.toContain("have merged");
  });

  it("say that a rebuilt cluster has another ID, until one click accepts it", async () => {
    for (const node of [CLIENT, SERVER]) await agents.get(node)?.command("leave");
    await start(PROD);
    const page = await pageWith("was replaced or rebuilt");
    await workbench.screenshot("cluster-ids-rebuilt");

    await page.getByRole("button", { name: "Accept the New ID" }).click();
    await expectCheck(page, "Merges: passed");
    expect(await page.locator("body").innerText()).not.toContain("Accept the New ID");
  });

  it("name both clusters when their servers meet", async () => {
    await agents.get(STAGE)?.command("join", ipOf(PROD));
    const page = await pageWith("have merged");
    await openChecks(page);
    await page.getByText("has servers of 2 clusters").first().waitFor();
    await workbench.screenshot("cluster-ids-merged");
    expect(await page.locator("body").innerText()).toContain(`dc1 at ${ipOf(STAGE)}:8500`);
  });

  it("show the merge's whole warning in a narrow window", async () => {
    const page = await pageWith("have merged");
    await closeDrawer(page);
    await page.locator(".banner .is-caution").waitFor();

    for (const width of [820, 680]) {
      await workbench.page.setViewportSize({ width, height: 900 });
      await page.waitForFunction((most) => innerWidth < most, width - 200);
      await workbench.screenshot(`cluster-ids-merged-${width}`);
      await expectWholeWarning(page);
    }
  });
});
