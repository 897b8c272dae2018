/** Looks at the Overview: its banner, its numbers, and what they open. */
import type { Frame, Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { PATIENCE_MS, type Workbench } from "./workbench.ts";

/** What blames the network for our own cure, or would undo it. */
const WRONG_ADVICE = /Network down|Check the zone|Check routes|split in two|Don't force-leave the failed/;

/** The number of members, such as `5 alive · 1 failed`, once it has this text. */
export function members(page: Frame | Page, hasText: string | RegExp = ""): Locator {
  return page.locator(".tile:first-child > :last-child", { hasText });
}

/** Opens the banner's advice, and waits until it has this text. */
export async function openStep(page: Frame, hasText: string | RegExp = ""): Promise<void> {
  await page.getByRole("button", { name: "What to Do", expanded: false }).click();
  await page.locator(".next-step", { hasText }).waitFor();
}

export async function openChecks(page: Frame | Page): Promise<void> {
  await page.locator(".tile[aria-expanded=false]").first().click();
}

export async function closeDrawer(page: Frame): Promise<void> {
  await page.locator(".drawer").press("Escape");
}

/** Waits for the outcome of a check, such as `Leader: passed`. */
export async function expectCheck(page: Frame, name: string | RegExp): Promise<void> {
  await openChecks(page);
  await page.getByRole("heading", { name }).first().waitFor();
  await closeDrawer(page);
}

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

/** No line of the banner's warning, if it has one, is cut off. */
export async function expectWholeWarning(page: Frame | Page): Promise<void> {
  expect(await page.locator(".banner .is-caution").evaluateAll(linesCutOff)).toBe(0);
}

/** How many lines of the banner's warning lie below the part of it that is shown. */
function linesCutOff([caution]: readonly Element[]): number {
  if (!caution?.parentElement) return 0;

  const text = document.createRange();
  text.selectNodeContents(caution);
  const end = Math.min(
    ...[caution, caution.parentElement].map((each) => each.getBoundingClientRect().bottom),
  );
  return [...text.getClientRects()].filter(({ top, height }) => top + height / 2 > end).length;
}
