/** On a laptop that reaches only a bastion, a person observes a pool through ssh, which asks for a passphrase. */
import { mkdirSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { Bastion, bastionObstacle, PASSPHRASE } from "../netns/bastion.ts";
import { SerfLab } from "../netns/serfLab.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { confirmSerf, OBSERVE } from "../support/vscode/observing.ts";
import { openChecks } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const obstacle = bastionObstacle("serf");
const isSkipped =
  skip("vscode", canBoot(), "chromium is not installed") ||
  skip("netns", obstacle === undefined, obstacle ?? "");

it.skipIf(isSkipped)("logs in once, in a terminal if ssh must ask, and logs out with the pool", async () => {
  const pools = new SerfLab("lkbe");
  const { lab } = pools;
  onTestFinished(() => lab.remove());
  await pools.startPools(["a1", "a2", "b1", "b2"]);
  const bastion = new Bastion(lab);
  await bastion.build();
  const folder = path.join(lab.folder, "laptop", "work");
  mkdirSync(folder);
  // Without this, the terminal is a canvas.
  const settings = { "terminal.integrated.gpuAcceleration": "off" };
  const workbench = await Workbench.open({
    settings,
    folder,
    extension: path.resolve("."),
    namespace: lab.namespace("laptop"),
  });
  onTestFinished(() => workbench.close());
  const { page } = workbench;
  const input = workbench.quickInput.locator("input.input").first();
  const start = async (host: string, via: string): Promise<void> => {
    await workbench.run(OBSERVE);
    await page.locator(".quick-input-title", { hasText: "Observe Pool" }).waitFor();
    await input.fill(pools.address(host));
    await workbench.choice("Through SSH").click();
    await page.locator(".quick-input-message", { hasText: "bastion" }).waitFor();
    await input.fill(via);
    await workbench.answer();
    await workbench.choice("plain Serf agents, LAN timing").click();
  };
  const detach = async (): Promise<void> => {
    await workbench.run("Lanekeeper: Detach from Pool");
    await eventually("ssh to end", () =>
      Promise.resolve(
        !bastion
          .processes()
          .values()
          .some((command) => /^\S*ssh /.test(command)),
      ),
    );
  };
  await workbench.showViews();
  await bastion.strayPackets();

  await start("b1", "bastion");
  await confirmSerf(workbench, 2);
  await workbench.row("2 alive").first().click();
  const dashboard = await workbench.webview(".numbers");
  await openChecks(dashboard);
  await dashboard.getByText("UDP is off, because ssh://bastion").first().waitFor();
  expect(bastion.logins).toBe(1);
  await detach();

  await start("a1", "ssh://locked");
  await workbench.quickInput.locator('input[type="password"]').waitFor();
  await workbench.answer();
  await page.locator(".monaco-dialog-box").getByRole("button", { name: "Log In in a Terminal" }).click();
  await page.locator(".terminal-wrapper", { hasText: "Enter passphrase" }).click();
  await workbench.screenshot("bastion-terminal");
  await page.keyboard.type(`${PASSPHRASE}\n`);
  await page.locator(".quick-input-message", { hasText: "answered with 2 members" }).waitFor();
  await workbench.answer();
  await workbench.row("2 alive").first().waitFor();
  await workbench.screenshot("bastion-observed");
  expect([bastion.logins, await bastion.strayPackets()]).toEqual([2, 0]);
  await detach();
});
