/**
 * Takes pictures of every page in four themes, with pools of any size, narrow panels, and 200 % zoom. People should look at
 * them in .vscode-test/screenshots; the test asserts only what a machine can check.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { ADVANCED_PAGES, PAGES, type Page } from "../../webview/protocol.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import type { Stage } from "../support/vscode/stage/inPage.ts";
import { openStage } from "../support/vscode/stage/stage.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const THEMES = {
  dark: "Default Dark Modern",
  light: "Default Light Modern",
  "high-contrast": "Default High Contrast",
  "high-contrast-light": "Default High Contrast Light",
} as const;
const POOLS = {
  empty: [0, true],
  "5": [5, true],
  "500": [500, true],
  "500-mixed": [500, false],
  "10000-mixed": [10_000, false],
} as const;
/** Widths of the window, px; the panel is 48 px narrower, with the side bar closed. 200 % zoom leaves half of 1,400 px. */
const WIDTHS = { "320px": 368, "200-percent": 700, "820px": 820 } as const;
const folder = mkdtempSync(path.join(tmpdir(), "lk-looks-"));

afterAll(() => rmSync(folder, { recursive: true }));

async function show(frame: Frame, [members, isWell]: readonly [number, boolean]): Promise<void> {
  await frame.evaluate(
    (pool) => (globalThis as unknown as { stage: Stage }).stage.show(pool.members, pool.isWell),
    { members, isWell },
  );
}

async function turnTo(frame: Frame, page: Page): Promise<void> {
  await frame.evaluate((name) => (globalThis as unknown as { stage: Stage }).stage.turnTo(name), page);
  await frame.locator(`.page-${page}`).waitFor();
  // After two frames the page is painted.
  await frame.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
}

/** The labels of the banner's buttons that have too little room. */
function cutButtons(frame: Frame): Promise<string[]> {
  return frame.locator(".banner-buttons :is(vscode-button, button.tool)").evaluateAll((buttons) =>
    buttons
      .filter((button) => {
        const label = button.shadowRoot?.querySelector(".content") ?? button;
        return label.scrollWidth > label.clientWidth;
      })
      .map((button) => button.textContent.trim()),
  );
}

describe.skipIf(isSkipped).each(Object.entries(THEMES))("in the %s theme", (name, theme) => {
  it("shows every page with any pool, at any width, and has nothing serious against it", async () => {
    const settings = { "workbench.colorTheme": theme };
    const workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
    try {
      const frame = await openStage(workbench, "test/support/vscode/stage/inPage.ts");
      await workbench.run("View: Toggle Primary Side Bar Visibility");
      const wrong: string[] = [];
      const look = async (page: Page, what: string): Promise<void> => {
        await turnTo(frame, page);
        await workbench.screenshot(`${name}-${page}-${what}`);
        const isTooWide = await frame.evaluate(() =>
          (globalThis as unknown as { stage: Stage }).stage.isTooWide(),
        );
        if (isTooWide) wrong.push(`${page}, ${what}: wider than the panel`);
        for (const label of await cutButtons(frame)) wrong.push(`${page}, ${what}: ${label} is cut short`);
      };
      for (const [what, pool] of Object.entries(POOLS)) {
        await show(frame, pool);
        for (const page of [...PAGES, ADVANCED_PAGES[0]]) {
          await look(page, what);
          if (what !== "500-mixed") continue;
          for (const finding of await seriousFindings(frame)) wrong.push(`${page}: ${finding}`);
        }
      }
      await show(frame, POOLS["500-mixed"]);
      for (const [what, width] of Object.entries(WIDTHS)) {
        await workbench.page.setViewportSize({ width, height: 700 });
        for (const page of PAGES) await look(page, what);
      }
      expect(wrong).toEqual([]);
      expect(workbench.violations).toEqual([]);
    } finally {
      await workbench.close();
    }
  }, 240_000);
});
