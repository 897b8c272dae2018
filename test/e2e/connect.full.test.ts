/** A person connects to a secured Consul: from the environment, by a typed URL, and by gossip across a reload. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const [NAMED, TYPED] = [`${LOOPBACK}.61.1`, `${LOOPBACK}.61.2`];
const folder = mkdtempSync(path.join(tmpdir(), "lk-workspace-"));
const security = new Security({ product: "consul", folder });
const agents: RunningAgent[] = [];
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  agents.push(...(await startCluster(security, serversAt(`${LOOPBACK}.61`, 2))));
  await eventually("two members", async () => (await agents[0]?.members())?.length === 2);
  workbench = await Workbench.open({ folder, extension: path.resolve("."), env: security.variables(NAMED) });
  await workbench.showViews();
});

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("connecting to a secured Consul", () => {
  it("takes one click if the environment names it", async () => {
    await workbench.run(OBSERVE);
    await choose("CONSUL_HTTP_ADDR", "environment");
    await untilObserved();
    await workbench.screenshot("connect-observed");
    await detach();
  });

  it("sends the environment's token when its row is picked, although another is stored", async () => {
    await workbench.run("Lanekeeper: Edit Pool…");
    await workbench.choice(security.url(NAMED)).click();
    await enterSecret("ACL token or RPC auth key", randomUUID());

    await workbench.run(OBSERVE);
    await workbench.choice("CONSUL_HTTP_ADDR").click();
    await untilObserved();
    await detach();
  });

  it("asks at another address for what each try lacked, and again for a wrong answer only", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${TYPED}:8501`);
    await choose("Choose the CA file", "ca");
    await chooseFile("CA of", "client.key");
    await workbench.choice("has no PEM certificate").waitFor();
    await choose("Choose the CA file", "wrong-ca");
    await chooseFile("CA of", "ca.pem");

    await choose("Connect to it as server.dc1.consul", "name");
    await choose("Choose a client certificate", "client");
    await chooseFile("Client certificate", "client.pem");
    await chooseFile("Key of", "client.key");

    await enterSecret("Give a token that may read", randomUUID());
    await enterSecret("does not know the token", security.readingToken);
    await untilObserved();
    await detach();
  });

  it("asks nothing when that address is typed again", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, security.url(TYPED));
    await untilObserved();
    await detach();
  });

  it("asks for the key that a browser has lost, although the typed server is down", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, NAMED);
    await enterSecret("is encrypted", security.gossipKey);
    await untilObserved();

    agents[0]?.signal("SIGKILL");
    await workbench
      .row(/srv-1 failed/)
      .first()
      .waitFor();
    await workbench.page.evaluate(() => localStorage.removeItem("secrets.provider"));
    await workbench.reload();
    const page = await workbench.webview(".notice:has-text('is encrypted')");
    await workbench.screenshot("connect-reloaded");
    expect(await workbench.shownText()).not.toContain("Check that it runs");

    await page.getByRole("button", { name: "Observe Again" }).click();
    await enterSecret("is encrypted", Buffer.alloc(32, 1).toString("base64"));
    await enterSecret("None of the gossip keys fits", security.gossipKey);
    await workbench.webview(".drawing");
  });

  it("asks for the lost token too, although there is no leader", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, security.url(TYPED));
    await enterSecret("Without an ACL token", security.readingToken);

    workbench.setForMachine({ "workbench.hover.delay": 0 });
    const tooltip = workbench.page.locator(".monaco-hover", { hasText: `${security.url(TYPED)}: read from` });
    await workbench.until(tooltip, async () => {
      await workbench.page.mouse.move(0, 0);
      await workbench
        .row(/srv-1 failed|Quorum lost|No leader/)
        .first()
        .hover();
    });
  });
});

async function choose(row: string, picture: string): Promise<void> {
  await workbench.choice(row).waitFor();
  await workbench.screenshot(`connect-${picture}`);
  await workbench.choice(row).click();
}

async function chooseFile(title: string, name: string): Promise<void> {
  await workbench.quickInput.locator(".quick-input-title", { hasText: title }).waitFor();
  await workbench.choice(name).click();
}

async function enterSecret(question: string | RegExp, secret: string): Promise<void> {
  await workbench.quickInput.locator(".quick-input-message", { hasText: question }).waitFor();
  await workbench.quickInput.locator('input[type="password"]').fill(secret);
  await workbench.answer();
}

async function untilObserved(): Promise<void> {
  await workbench.row("2 alive").first().waitFor();
  await workbench.webview(".drawing");
}

async function detach(): Promise<void> {
  await workbench.run("Lanekeeper: Detach from Pool");
  await workbench.row("2 alive").first().waitFor({ state: "detached" });
  await workbench.run("View: Close All Editors");
}
