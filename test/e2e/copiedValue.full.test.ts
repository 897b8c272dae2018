/** A person types production's name into staging's variables in a real VS Code, sees the warning, and undoes it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { commit, STAGING, TERRAFORM } from "../support/lint/repository.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

it.skipIf(skip("vscode", canBoot(), "chromium is not installed"))(
  "a copied value is marked while it is typed",
  async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "lk-copied-"));
    commit(folder, TERRAFORM);
    const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
    onTestFinished(async () => {
      await workbench.screenshot("lint-copied-value-end");
      await workbench.close();
      rmSync(folder, { recursive: true });
    });
    const { page } = workbench;
    // Its key binding is loaded a moment after the window.
    await workbench.until(page.locator(".markers-panel"), () => workbench.run("Lanekeeper: Lint Workspace"));
    // A second run leaves the panel open.
    await workbench.run("Lanekeeper: Lint Workspace");
    await workbench.openFile(STAGING);
    await page.locator(".view-line", { hasText: "shop-staging" }).click();
    for (const key of ["Control+Home", "End", "ArrowLeft", "Control+Backspace"])
      await page.keyboard.press(key);
    await page.keyboard.type("prod");
    await workbench
      .row(/'fleet' now says what envs\/prod/)
      .first()
      .waitFor();
    await workbench
      .row(/goes into 'seed_tag'/)
      .first()
      .waitFor();
    await workbench.showFix("Restore the committed value");
    await workbench.screenshot("lint-copied-value-dark");
    await page.keyboard.press("Enter");
    await page.locator(".view-line", { hasText: "shop-staging" }).waitFor();
    await page.locator(".squiggly-warning").waitFor({ state: "detached" });
  },
);
