/** The Overview while the rules go on. Unlike in `twoCleanPools.test.ts`, both sides are read, and the user is slow. */
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  BLANK_NAMES,
  BlockedByHand,
  falseFailures,
  HOSTS,
  OUTAGE,
  SIDE_A,
  SIDE_B,
  TELLING_NAMES,
} from "../netns/blockedByHand.ts";
import { eventually } from "../support/agents/agents.ts";
import { Operator } from "../support/vscode/operator.ts";
import { expectHeadline, members, openTab } from "../support/vscode/overview.ts";
import { Samples } from "../support/vscode/samples.ts";
import { isSkipped } from "./mergedSerf.ts";

/** Longer than any wait before an outage is announced. */
const QUIET_MS = 30_000;
const BETWEEN_SIDES_MS = 5_000;

/** Watches the pools merge, and takes the rules. Nothing is marked as done. */
async function withRules(name: string, names: readonly string[]) {
  const scene = new BlockedByHand(name, names);
  onTestFinished(() => scene.serf.lab.remove());
  await scene.start();
  const operator = await Operator.open(scene.serf.driven(HOSTS), name);
  onTestFinished(() => operator.close());
  const { workbench } = operator;
  const headline = (step: string, wanted: RegExp) => expectHeadline(workbench, `${name}-${step}`, wanted);

  await operator.observe(scene.serf.address("a1"));
  // A notification hides after some seconds.
  const [notice] = await Promise.all([workbench.notice("of another pool").innerText(), scene.merge()]);
  expect(notice).toContain("4 members of another pool joined this pool of 4");
  const page = await headline("merged", /have merged/);
  const since = await page.getByText(/^since \d/).innerText();

  await operator.click(page.locator(".banner").getByRole("button", { name: "Block Traffic…" }));
  await page.locator("dialog").getByLabel("Firewall").selectOption("iptables");
  await page.locator("dialog .plain", { hasText: "*raw" }).waitFor();
  const title = await page.locator("dialog h2").innerText();
  await operator.click(page.getByRole("button", { name: "Copy rules.sh" }));
  const script = await eventually("the script", async () => /^#![^]*/.exec(await workbench.clipboard())?.[0]);
  await page.locator(".now h2", { hasText: "Step 1" }).waitFor();
  await openTab(workbench, "Overview");

  const samples = new Samples(workbench);
  const expectCalm = async (): Promise<string[]> => {
    const texts = await samples.stop();
    expect(samples.count).toBeGreaterThan(30);
    expect(texts.filter((text) => OUTAGE.test(text))).toEqual([]);
    expect(falseFailures(texts, names, scene.neverFailed())).toEqual([]);
    expect(texts.filter((text) => /(?<!4 members) of another pool|pool of [^4]/.test(text))).toEqual([]);
    return texts;
  };
  return { scene, workbench, headline, page, since, title, script, expectCalm };
}

describe.skipIf(isSkipped)("two merged Serf pools in one subnet", { timeout: 600_000 }, () => {
  it("part without an outage, and then show a failure within the other side", async () => {
    const { scene, headline, page, script, expectCalm } = await withRules("lkh-told", TELLING_NAMES);
    await scene.apply(script, HOSTS);
    await page.getByText("no longer gossip").waitFor();
    await pause(QUIET_MS);
    await headline("apart", /^⇄?.*Separating web and cache/s);
    await members(page, /^8\s*alive$/).waitFor();
    await expectCalm();

    await scene.serf.lab.stop("cache-3");
    await members(page, /^7\s*alive · 1 failed$/).waitFor();
    await page.getByRole("button", { name: "1 more problem" }).waitFor();
    await headline("failure", /Separating|cache-3/);
  });

  it("have merged again after an early undo, and part for good with force-leaves that are seconds apart", async () => {
    const { scene, workbench, headline, page, script, expectCalm } = await withRules(
      "lkh-undo",
      TELLING_NAMES,
    );
    const step = (title: string) => page.locator(".now h2", { hasText: title }).waitFor({ timeout: 240_000 });
    const press = (name: string) => page.locator(".now").getByRole("button", { name }).click();

    await scene.apply(script, HOSTS);
    await page.getByText("no longer gossip").waitFor();
    await scene.undo();
    await headline("again", /have merged again/);
    const merged = new Samples(workbench);
    await pause(QUIET_MS / 2);
    expect((await merged.stop()).filter((text) => /^[^:]*partly apart/.test(text))).toEqual([]);
    await openTab(workbench, "Separate");
    await page.locator(".now", { hasText: /merged again.*confirm wasn't run/s }).waitFor();

    await scene.apply(script, HOSTS);
    await press("Mark as Done");
    await workbench.row(/Rules.*applied/).waitFor();
    await step("Force-leave");
    await page.locator(".instruction", { hasText: "Keep the rules until both sides are clean" }).waitFor();

    await openTab(workbench, "Overview");
    await scene.forceLeave(SIDE_A);
    await pause(BETWEEN_SIDES_MS);
    expect(await page.getByText("no longer gossip").count()).toBe(1);
    await scene.forceLeave(SIDE_B);
    await headline("clean", /Next: Remove what rejoins/);

    await openTab(workbench, "Separate");
    await press("Mark as Done");
    await step("Fix the cause");
    await press("Mark as Done");
    await press("Show Commands: Remove the rules");
    await page.locator(".now .commands").waitFor();
    await press("Keep the Rules Permanently");
    await workbench.row(/Rules.*kept/).waitFor();
    await headline("green", /is healthy/);

    const texts = await expectCalm();
    expect(texts.filter((text) => /^Rules.*removed/.test(text))).toEqual([]);
  }, 900_000);

  it("name the host without rules, whatever the members are called", async () => {
    const { scene, workbench, headline, page, title, script, expectCalm } = await withRules(
      "lkh-blank",
      BLANK_NAMES,
    );
    expect(title).toMatch(/^Block traffic between side [AB] and side [AB]$/);

    await scene.apply(
      script,
      HOSTS.filter((host) => host !== "a5"),
    );
    await headline("forgotten", /i-52e8b1 lacks the rules that separate side [AB] and side [AB]$/);
    await workbench.row(/i-52e8b1.*without rules/).waitFor();
    await pause(QUIET_MS);

    await scene.apply(script, ["a5"]);
    await page.getByText("no longer gossip").waitFor();
    await headline("apart", /Separating side [AB] and side [AB]\. Next: Isolate/);
    const texts = await expectCalm();
    expect(texts.filter((text) => /lacks? the rules/.test(text) && !text.includes("i-52e8b1"))).toEqual([]);
  });

  it("keep the merge's time and sizes across a reload", async () => {
    const { workbench, headline, since, expectCalm } = await withRules("lkh-reload", BLANK_NAMES);
    // In a browser, VS Code saves a workspace's state every five seconds.
    await pause(QUIET_MS);
    await expectCalm();
    await workbench.reload();
    await workbench.row("Serf at").first().click();

    const page = await headline("reloaded", /Separating/);
    await page.getByText(since).waitFor();
    expect(await page.locator(".banner-why").getAttribute("title")).toContain(
      "4 members of another pool joined this pool of 4",
    );
  });
});
