/**
 * A newcomer goes from `npm start` to separated pools, and clicks only what the screen says.
 * The dark one also writes .vscode-test/screenshots/demo-animated.png, the animated picture of extension/media.
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import UPNG from "upng-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { openDemo } from "../support/vscode/demo.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";
import { walkDemo } from "./demoWalk.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const TEN_MINUTES = 600_000;
const ANIMATED = /suspected|failed|merged|rules|isolated|apart/;
const FRAME_MS = 3_500;

describe.skipIf(isSkipped)("the demo", { timeout: TEN_MINUTES }, () => {
  it.each([
    { look: "dark", theme: "Default Dark Modern", width: 1440 },
    { look: "light", theme: "Default Light Modern", width: 820 },
  ])("leads to separated pools in $look, at $width pixels", async ({ look, theme, width }) => {
    const size = { width, height: 900 };
    const workbench = await openDemo({ settings: { "workbench.colorTheme": theme }, viewport: size });
    const frames: Buffer[] = [];
    await walkDemo(workbench, async (name) => {
      const frame = await workbench.page.screenshot({
        path: `.vscode-test/screenshots/demo-${look}-${name}.png`,
      });
      if (ANIMATED.test(name)) frames.push(frame);
    });

    await workbench.run("Lanekeeper: Set Key or Token…");
    await workbench.notice("A test cluster doesn't need it").waitFor();
    await workbench.run("Lanekeeper: Delete Test Cluster");
    const leftOver = workbench.page.locator(".statusbar-item", { hasText: /Separating|alive/ });
    await expect.poll(() => leftOver.allInnerTexts(), { timeout: PATIENCE_MS }).toEqual([]);

    if (look !== "dark") return;
    const pixels = frames.flatMap((frame) => UPNG.toRGBA8(UPNG.decode(new Uint8Array(frame).buffer)));
    const animated = UPNG.encode(
      pixels,
      size.width,
      size.height,
      64,
      frames.map(() => FRAME_MS),
    );
    writeFileSync(".vscode-test/screenshots/demo-animated.png", new Uint8Array(animated));
  });

  it("goes on after detours, and starts again after a reload", async () => {
    const workbench = await openDemo();
    const { page } = workbench;
    const dashboard = await workbench.webview(".guide");
    const button = (name: string) => dashboard.getByRole("button", { name }).first();
    await page.locator(".view-line", { hasText: "8301" }).click();
    await page.keyboard.press("Control+Shift+K");
    await button("Pause east-client-2").click();
    await button("Stop west-client-3").click();
    await button("Force-Leave…").waitFor();
    // While a text editor has the focus, the command asks for the pool.
    await page.getByRole("tab", { name: /^demo — Lanekeeper/ }).click();
    await workbench.run("Lanekeeper: Force-Leave…");
    await dashboard
      .locator("dialog", { hasText: "consul force-leave west-client-3" })
      .getByText("Apply to Test Cluster")
      .click();
    await button("Restore the Config").click();
    await button("Deploy the Config").click();
    await button("Start Runbook…").click();
    await workbench.choice("nftables").click();
    await dashboard.locator(".now").getByText("serf-cache.json:7").waitFor();
    await workbench.screenshot("demo-detour");
    await button("and Save").click();
    await dashboard.getByText("you have done its first").waitFor();

    await dashboard.getByTitle("More actions for the demo").click();
    await button("Start the Demo Again").click();
    await button("Pause east-client-2").click();
    await button("Stop west-client-3").waitFor();
    await page.reload();
    await (await workbench.webview(".guide")).getByText("Each box is").waitFor();
    await page.locator(".squiggly-error").waitFor();
    expect(await page.locator(".tabs-container .tab").count()).toBe(2);
  });

  it("opens in a window of its own from any other workspace", async () => {
    const workbench = await Workbench.open({
      folder: path.resolve("syntaxes"),
      extension: path.resolve("."),
    });
    onTestFinished(() => workbench.close());
    const opening = workbench.page.context().waitForEvent("page", { timeout: PATIENCE_MS });
    await workbench.run("Lanekeeper: Open Demo");
    const demo = await opening;
    await demo.locator(".squiggly-error").waitFor({ timeout: PATIENCE_MS });
    await demo.getByRole("tab", { name: /demo — Lanekeeper/ }).waitFor({ timeout: PATIENCE_MS });
    expect(await workbench.page.locator(".tabs-container .tab").count()).toBe(0);
  });
});
