/** The way from a merge to two clean pools, where things go less well than in `tellingNames.full.test.ts`. */
import { afterAll, describe, expect, it } from "vitest";
import { closeDrawer, openStep } from "../support/vscode/overview.ts";
import { isSkipped, MergedSerf } from "./mergedSerf.ts";

const BLANK_NAMES = ["node-4", "node-1", "node-3", "node-5", "node-2"];

describe.skipIf(isSkipped)("two merged Serf pools whose names tell nothing", () => {
  const scene = new MergedSerf("lkf-blank", BLANK_NAMES);
  const { serf } = scene;
  afterAll(() => scene.end());

  it("show a member of the near side that dies during the block", async () => {
    await scene.start();
    await scene.takeRules();
    await scene.operator.followRunbook("Force-leave");

    serf.lab.signal(scene.nameOf("a3"), "SIGSTOP");
    const page = await scene.tab("Overview");
    await openStep(page, /own members failed.*node-3/);
    await closeDrawer(page);
    await page.getByText("node-3: failed").waitFor({ state: "attached" });
    await scene.headline(/Separating|node-3/);
    await scene.operator.workbench.screenshot("lkf-blank-near-failure");
    serf.lab.signal(scene.nameOf("a3"), "SIGCONT");
    await scene.headline(/Next: Force-leave/);
  }, 600_000);

  it("aren't green while only one side is clean", async () => {
    for (const host of ["b1", "b2"]) await serf.serf("a1", "force-leave", scene.nameOf(host));

    const page = await scene.headline(/Next: Force-leave/);
    await openStep(page, /still list node-1, node-3 and node-4|isn't known to be clean/);
    await scene.operator.workbench.screenshot("lkf-blank-one-side");
    expect(await page.locator(".headline").getAttribute("class")).not.toContain("kind-well");
  }, 240_000);

  it("end green, and stay apart", async () => {
    await scene.tab("Separate");
    await scene.finish();
  }, 600_000);
});

describe.skipIf(isSkipped)("two merged Serf pools, of which one can't be read from here", () => {
  const scene = new MergedSerf("lkf-unread", ["cache-1", "cache-2", "cache-3", "queue-1", "queue-2"]);
  afterAll(() => scene.end());

  it("are separated on the user's word for that side", async () => {
    await scene.start();
    for (const host of ["b1", "b2"]) await scene.serf.lab.dropForGood(host, "ip saddr 10.77.2.1");
    await scene.takeRules();

    scene.operator.buttons.push("I'll Check That Side Myself");
    await scene.finish();
    expect(scene.operator.steps.at(-1)).toContain("wasn't read from here");
  }, 900_000);
});

describe.skipIf(isSkipped)("two merged Serf pools, and a user who gives up half way", () => {
  const scene = new MergedSerf("lkf-tired", BLANK_NAMES);
  const { serf } = scene;
  afterAll(() => scene.end());

  it("are merged again, and shown so, after one side was called clean without a look", async () => {
    await scene.start();
    await scene.takeRules();
    await scene.operator.followRunbook("Force-leave");
    for (const host of ["b1", "b2"]) await serf.serf("a1", "force-leave", scene.nameOf(host));

    await scene.reload();
    await scene.headline(/Separating/);
    const { workbench } = scene.operator;
    await workbench.run("Lanekeeper: Remove Runbook…");
    await workbench.page.locator(".monaco-dialog-box").getByRole("button", { name: "Remove" }).click();
    const page = await scene.headline(/were merged/);
    await page.getByRole("button", { name: "I Checked: Both Sides Are Clean" }).click();
    await scene.headline(/is healthy/);

    for (const host of ["a1", "a2", "a3", "b1", "b2"]) await serf.lab.exec(host, "sh", ["undo.sh"]);
    await scene.headline(/have merged/);
  }, 600_000);
});

describe.skipIf(isSkipped)("two merged Serf pools, and a user who slips twice", () => {
  const scene = new MergedSerf("lkf-slips", BLANK_NAMES);
  const { serf } = scene;
  afterAll(() => scene.end());

  it("say why the runbook goes back, if one host lacks the rules", async () => {
    await scene.start();
    await scene.takeRules();
    await scene.operator.followRunbook("Wait until failed");
    await serf.lab.exec("a1", "sh", ["undo.sh"]);

    const page = await scene.tab("Separate");
    await page.locator(".now", { hasText: /Back at this step.*on every host/ }).waitFor({ timeout: 240_000 });
    await scene.operator.workbench.screenshot("lkf-slips-back");
    for (const action of ["apply", "confirm"]) await serf.lab.exec("a1", "sh", ["rules.sh", action]);
    await scene.operator.followRunbook("Force-leave");
  }, 900_000);

  it("ask before an early undo, and are finished by a second runbook", async () => {
    const { workbench } = scene.operator;
    const dialog = workbench.page.locator(".monaco-dialog-box");
    for (const host of ["b1", "b2"]) await serf.serf("a1", "force-leave", scene.nameOf(host));
    await workbench.run("Lanekeeper: Remove Runbook…");
    await dialog
      .filter({ hasText: "or the pools merge again" })
      .getByRole("button", { name: "Remove" })
      .click();
    await scene.headline(/were merged/);
    // In a browser, VS Code saves a workspace's state every five seconds.
    await workbench.page.waitForTimeout(12_000);
    await scene.reload();

    await scene.headline(/were merged/);
    await workbench.run("Lanekeeper: Copy Undo");
    await dialog
      .filter({ hasText: "aren't known to be clean" })
      .getByRole("button", { name: "Cancel" })
      .click();

    await (await scene.tab("Overview")).getByRole("button", { name: "Finish Separating…" }).click();
    await workbench.choice("Two pools have become one").click();
    await workbench.row("Separate 10.77.1.0/24 | 10.77.2.0/24").waitFor();
    await scene.finish();
  }, 900_000);
});
