/** The story that the product exists for, by mouse: two real Serf pools merge, are blocked, cleaned, and unblocked. */
import { afterAll, describe, expect, it } from "vitest";
import { isSkipped, MergedSerf } from "./mergedSerf.ts";

describe.skipIf(isSkipped)("two merged Serf pools with telling names", () => {
  const scene = new MergedSerf("lk-clean", ["cache-1", "cache-2", "cache-3", "queue-1", "queue-2"]);
  afterAll(() => scene.end());

  it("get their rules in one click, and saved rules aren't taken for applied ones", async () => {
    await scene.start();
    await scene.takeRules();

    const page = await scene.headline(/Separating cache and queue. Next: Isolate/);
    await page.getByRole("button", { name: "Show the Step" }).click();
    expect(await page.locator(".now").innerText()).not.toContain("has worked");
  });

  it("are still known as merged behind the block, also after a reload", async () => {
    await scene.operator.followRunbook("Force-leave");
    await scene.headline(/Next: Force-leave/);

    await scene.reload();
    const page = await scene.headline(/Separating cache and queue/);
    await page.getByRole("group", { name: "queue", exact: true }).waitFor();

    await page.getByRole("button", { name: "Join as Observer…" }).click();
    await scene.operator.workbench.notice("can't be joined until it is separated").waitFor();
  }, 360_000);

  it("are cleaned on both sides, end green, and stay apart after the undo", async () => {
    await scene.tab("Separate");
    await scene.finish();
  }, 600_000);
});
