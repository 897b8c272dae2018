/** Looks at the Overview while a runbook separates two pools. */
import type { Frame } from "playwright-core";
import { expect } from "vitest";
import { PATIENCE_MS, type Workbench } from "./workbench.ts";

/** What blames the network for our own cure, or would undo it. */
const WRONG_ADVICE = /Network down|Check the zone|Check routes|split in two|Don't force-leave the failed/;

export async function openTab(workbench: Workbench, name: "Overview" | "Separate"): Promise<Frame> {
  const page = await workbench.webview(".overview-page, .separate-page");
  await page.getByRole("tab", { name }).click();
  return page;
}

/** Opens the Overview, and waits for this headline. Neither the page nor the window around it may mislead. */
export async function expectHeadline(
  workbench: Workbench,
  screenshot: string,
  wanted: RegExp,
): Promise<Frame> {
  const page = await openTab(workbench, "Overview");
  await expect.poll(() => page.locator(".headline").innerText(), { timeout: PATIENCE_MS }).toMatch(wanted);
  await workbench.screenshot(screenshot);

  const shown = await Promise.all([
    page.locator("body").innerText(),
    workbench.page.locator("body").innerText(),
  ]);
  expect(shown.join("\n")).not.toMatch(WRONG_ADVICE);
  return page;
}
