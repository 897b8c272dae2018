/** Consul with ACLs, watched through the API of one server with a token that reads only nodes. Then that server dies. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { makeConsulToken, Security } from "../support/agents/secured.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { closeDrawer, openChecks } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);

describe.skipIf(isSkipped)("a watch through one server's API", () => {
  const security = new Security({ product: "consul", folder: tmpdir(), without: ["tls", "key"] });
  const ipOf = (server: number): string => `${LOOPBACK}.1.${server}`;
  const servers: RunningAgent[] = [];
  let folder: string;
  let workbench: Workbench;
  let page: Frame;

  const headline = (text: RegExp) => page.locator(".headline h2", { hasText: text }).waitFor();

  beforeAll(async () => {
    servers.push(...(await startCluster(security, serversAt(`${LOOPBACK}.1`, 3))));
    folder = mkdtempSync(path.join(tmpdir(), "lk-api-outage-"));
    workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  });

  afterAll(async () => {
    await workbench.screenshot("api-outage-end");
    await Promise.all([workbench.close(), ...servers.map((server) => server.stop())]);
    rmSync(folder, { recursive: true });
  });

  it("doesn't depend on that server, since it asks the others", async () => {
    const token = await makeConsulToken(security, { ip: ipOf(1) }, 'node_prefix "" { policy = "read" }');
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await enterAddress(workbench, security.url(ipOf(1)));
    await workbench.quickInput.locator('input[type="password"]').fill(token);
    await workbench.answer();

    page = await workbench.webview(".drawing");
    await page.locator(".group-counts", { hasText: "3 of 3 servers" }).waitFor();
    await workbench.row(/^dc1members may be missing$/).waitFor();
    await openChecks(page);
    await page.getByRole("heading", { name: "Leader: passed" }).waitFor();
    expect(await page.getByText("This watch depends on one agent").count()).toBe(0);
    await workbench.screenshot("api-outage-healthy");
    await closeDrawer(page);
  });

  it("hears of the outage from the server that is left", async () => {
    for (const server of servers.slice(0, 2)) server.signal("SIGKILL");
    await headline(/dc1 (probably )?has no leader, so writes fail/);
    await workbench.screenshot("api-outage-no-leader");
    expect(await workbench.shownText()).toContain("srv-3");
  });

  it("is one cluster with a gossip address", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${ipOf(3)}:8301`);
    await workbench
      .row(/^dc1(no leader|Quorum lost)/)
      .first()
      .waitFor();
    expect(await workbench.shownText()).not.toContain("is the same pool");
  });
});
