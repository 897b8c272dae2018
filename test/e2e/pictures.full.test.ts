/**
 * Takes the manual's pictures in the real editor and saves them in .vscode-test/screenshots as `readme-*.png`. Look at them,
 * then put them into extension/media with `pngquant --speed 1 --nofs 160`. Make Roboto or a similar font the default first.
 * `team.png` is the first page of `lanekeeper dashboard --all` at 1280 × 800 px, with six clusters, of which one has an outage.
 */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { observeSerf } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const CLI = "dist/lanekeeper.cjs";
const NAME = `pictures-${process.pid}`;
const SEED = `${LOOPBACK}.1.1:7946`;
const place = mkdtempSync(path.join(tmpdir(), "lk-pictures-"));
const folder = path.join(place, "agents");
let cluster: ChildProcess;
let workbench: Workbench;

async function openEditor(workspace: string): Promise<void> {
  const settings = {
    "editor.minimap.enabled": false,
    "window.commandCenter": false,
    "workbench.layoutControl.enabled": false,
    "lanekeeper.notifications.mixing": "badge",
  };
  workbench = await Workbench.open({ folder: workspace, extension: path.resolve("."), settings });
  await workbench.page.setViewportSize({ width: 1440, height: 660 });
  await workbench.showViews();
}

beforeAll(async () => {
  if (isSkipped) return;
  cpSync("test/fixtures/workspace", folder, { recursive: true });
  const range = `${LOOPBACK}.0.0/16`;
  const words = ["cluster", "start", "--name", NAME, "--product", "serf", "--range", range];
  cluster = spawn("node", [CLI, ...words, "--dc", "dc1=0+9,dc2=0+6"], { stdio: "ignore" });
  await openEditor(folder);
});

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  cluster.kill("SIGTERM");
  await once(cluster, "exit");
  rmSync(place, { recursive: true });
});

describe.skipIf(isSkipped)("a picture for the README", () => {
  it("of a finding and its fix", async () => {
    const { page } = workbench;
    await workbench.row("could merge with east").first().click();
    await page.locator(".squiggly-error").first().waitFor();
    await page.locator(".codelens-decoration", { hasText: "could merge with east" }).waitFor();
    await page.locator(".tab", { hasText: "west.hcl" }).click();
    await page.locator(".view-line span span", { hasText: "127.71.1.10" }).first().click();
    await workbench.showFix("over the WAN pool");
    // The rest of the window comes later than the editor.
    await workbench.row("not observed").first().waitFor();
    await page.locator('[id="status.problems"]', { hasText: "1" }).waitFor();
    await workbench.screenshot("readme-lint");
    await page.keyboard.press("Escape");
    await workbench.run("View: Close All Editors");
  });

  it("of two pools that became one, and of the rules that take them apart", async () => {
    await observeSerf(workbench, SEED, 9);

    spawnSync("node", [CLI, "cluster", "join", "dc1-client-7", "dc2-client-3", "--name", NAME]);
    await workbench.row(/^dc2.*merged with dc1/).waitFor();
    await workbench.row("15 alive").first().waitFor();
    await workbench.run("Lanekeeper: Open Dashboard");
    const dashboard = await workbench.webview(".age");
    await dashboard.locator(".headline", { hasText: "dc1 and dc2 have merged" }).waitFor();
    await workbench.screenshot("readme-dashboard");
    await dashboard.locator(".banner").getByText("Block Traffic…").click();
    await dashboard.locator("dialog .plain").waitFor();
    await workbench.screenshot("readme-rules");
  });

  it("of a federation with a broken link", async () => {
    await workbench.close();
    await openEditor(mkdtempSync(path.join(place, "empty-")));
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Custom…").click();
    await workbench.quickInput.getByText("NAME=SERVERS+CLIENTS").waitFor();
    await workbench.quickInput.locator("input.input").first().fill("fra=3+42,ams=3+24,nyc=3+18");
    await workbench.answer();
    await workbench.choice("Consul in simulated time").click();
    await workbench.choice("Encrypted with").click();
    await workbench.row("93 alive").first().waitFor();
    await workbench.page.setViewportSize({ width: 1440, height: 800 });

    await workbench.run("Lanekeeper: Inject Fault…");
    await workbench.quickInput.getByText("nyc", { exact: true }).first().click();
    await workbench.row(/nyc is cut off from \w+ and/).click();
    const dashboard = await workbench.webview(".drawing");
    await dashboard.locator(".link-label.kind-broken").first().waitFor();
    await dashboard.locator(".recent", { hasText: "nyc unreachable (ongoing)" }).waitFor();
    // At first, the two ends of a cut suspect each other.
    await dashboard.locator(".halo-open, .open-halos").first().waitFor({ state: "detached" });
    await dashboard.locator(".headline h2").click();
    await workbench.page.mouse.move(0, 0);
    await workbench.screenshot("readme-federation");
  });
});
