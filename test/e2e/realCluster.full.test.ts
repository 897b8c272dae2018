/** A person practices on real Consul in a real VS Code, and then on built-in members, before and after a reload. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, assert, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { openStep } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const consul = findAgent("consul");
const isSkipped = skip("vscode", canBoot() && consul !== undefined, "chromium or consul is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-real-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  const settings = {
    "terminal.integrated.gpuAcceleration": "off",
    "terminal.integrated.stickyScroll.enabled": false,
  };
  const env = { CONSUL_HTTP_SSL: "true", CONSUL_HTTP_TOKEN_FILE: "/no/such/token" };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings, env });
  workbench.setForMachine({ "lanekeeper.testCluster.consulPath": consul });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

const dashboard = () => workbench.webview(".cluster-bar");
const click = async (name: string) => (await dashboard()).getByRole("button", { name, exact: true }).click();
const headline = async (hasText: RegExp) => (await dashboard()).locator(".headline", { hasText }).waitFor();
const terminalShows = (hasText: string) => workbench.page.locator(".xterm-rows", { hasText }).waitFor();

async function type(lines: string, awaited: string): Promise<void> {
  await workbench.page.locator(".xterm-screen").click();
  await workbench.page.keyboard.type(`${lines}\n`);
  await terminalShows(awaited);
}

describe.skipIf(isSkipped)("a test cluster of real Consul", () => {
  it("is observed at once, and has a terminal", async () => {
    await workbench.showViews();
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Real Consul").click();
    await headline(/dc1 and dc2 are healthy/);

    await click("Open Terminal");
    await terminalShows("dc1-client-1");
    await type("consul kv put color green", "Success!");
    await workbench.screenshot("real-started");
  });

  it("has its servers restarted by the manual's loop", async () => {
    const [loop] =
      /^\(\n  for server.*?^\)$/ms.exec(readFileSync("extension/docs/test-clusters.md", "utf8")) ?? [];
    await type(`${loop}; echo "the loop ended with $?"`, "the loop ended with 0");
  });

  it("loses its quorum with one click, and recovers by the page's commands", async () => {
    await click("Lose the Quorum");
    await openStep(await dashboard(), "Show Recovery with peers.json");
    await workbench.screenshot("real-quorum-lost");
    await click("Show Recovery with peers.json");

    const page = await workbench.webview("pre code");
    const commands = (await page.locator("pre code").allInnerTexts()).join("");
    await workbench.screenshot("real-recovery");
    await type(`clear\n${commands}until consul kv get color; do sleep 1; done`, "green");

    await workbench.run("View: Close All Editors");
    await workbench.row(/with real Consul/).click();
    await headline(/healthy/);
    await workbench.screenshot("real-recovered");
  });

  it("gives the address of Consul's UI, which loads in a browser", async () => {
    await workbench.row(/with real Consul/).click({ button: "right" });
    await workbench.page.getByRole("menuitem", { name: /Consul.* UI/ }).click({ delay: 200 });
    const message = await workbench.page.locator(".notification-toast", { hasText: "/ui/" }).innerText();

    const tab = await workbench.page.context().browser()?.newPage();
    assert(tab);
    await tab.goto(/http:\S+/.exec(message)?.[0] ?? "");
    await tab.getByRole("link", { name: "Key/Value" }).waitFor();
    await tab.close();
  });

  it("opens an agent's log", async () => {
    await (await dashboard()).getByRole("button", { name: /^dc2-client-1/ }).click();
    await workbench.screenshot("real-member");
    await (await dashboard()).getByTitle("More actions for this member").click();
    await click("Open Log");
    await workbench.page.locator(".tab.active", { hasText: "dc2-client-1.log" }).waitFor();
    await workbench.run("View: Close All Editors");
  });
});

describe.skipIf(isSkipped)("a custom cluster of built-in members", () => {
  it("offers to cut one WAN link, and merges without a Serf cluster of its own", async () => {
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Custom…").click();
    await workbench.quickInput.getByText("NAME=SERVERS+CLIENTS").waitFor();
    await workbench.quickInput.locator("input.input").first().fill("fra=3+3,ams=3+3,nyc=3+3");
    await workbench.answer();
    await workbench.choice("Consul on loopback").click();
    await workbench.choice("Not encrypted").click();
    await headline(/healthy/);

    await workbench.run("Lanekeeper: Inject Fault…");
    await workbench.choice("ams").click();
    await workbench.choice("ams is cut off from nyc").waitFor();
    await workbench.screenshot("real-fault-menu");
    await workbench.choice("ams is cut off from nyc").click();
    await headline(/nyc (may be|is) cut off from ams/);
    const page = await dashboard();
    await page
      .locator(".link-label:not(.kind-well)")
      .getByRole("button", { name: /ams.*nyc/ })
      .waitFor();
    // The cluster has just started, so its other links may not have been tried yet.
    await page.locator(".link-label.kind-well").nth(1).waitFor();
    await workbench.screenshot("real-link-cut");
    expect(await page.locator(".link-label.kind-well").count()).toBe(2);

    await click("Merge the Pools");
    await headline(/merged/);
    await workbench.screenshot("real-merged");
  });
});

it.skipIf(isSkipped)("starts either kind again with one click after a reload", async () => {
  await workbench.reload();
  await workbench.row("loopbackstopped · test cluster").click();
  await workbench.row("loopback18 alive").waitFor();
  await workbench.row(/consul.*stopped · test cluster/).click();
  await workbench.row(/8 alive.*with real Consul/).waitFor();
  await workbench.screenshot("real-reloaded");
  expect(workbench.violations).toEqual([]);
});
