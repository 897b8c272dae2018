/** A person joins a live Serf pool as an observer and leaves it, then observes it as a guest and sees a member fail. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const KEY = Buffer.alloc(32, 7).toString("base64");
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-workspace-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  for (const index of [1, 2, 3]) {
    agents.push(
      await startAgent("serf", {
        name: `web-${index}`,
        ip: `${LOOPBACK}.1.${index}`,
        tags: { dc: "dc1" },
        ...(index === 1 ? {} : { join: `${LOOPBACK}.1.1` }),
      }),
    );
  }
  agents.push(
    await startAgent("serf", { name: "safe-1", ip: `${LOOPBACK}.9.1`, tags: { dc: "safe" }, key: KEY }),
  );
  await eventually("three members", async () => (await agents[0]?.members())?.length === 3);
  const declared = { kind: "serf", seed: `${LOOPBACK}.1.1:7946`, cidrs: [`${LOOPBACK}.1.0/24`] };
  workbench = await Workbench.open({
    folder,
    extension: path.resolve("."),
    settings: {
      "lanekeeper.observe.interval": 1_000,
      "lanekeeper.pools": [
        { ...declared, name: "web stage", environment: "staging" },
        { ...declared, name: "web live", seed: `${LOOPBACK}.1.2:7946`, environment: "production" },
      ],
    },
  });
  await workbench.showViews();
});

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
});

/** Observes a pool from the settings: clicks its row, has no key for it, and confirms what watching costs. */
async function observe(name: string): Promise<void> {
  const { page } = workbench;
  // A click does nothing until VS Code knows that the workspace is trusted.
  const question = page.locator(".quick-input-message", { hasText: "Gossip key in base64" });
  await workbench.until(question, () => workbench.row(name).first().click());
  await workbench.answer();
  await page.locator(".quick-input-message", { hasText: "answered with 3 members" }).waitFor();
  await workbench.answer();
  await workbench.row(`${name}3 alive`).first().waitFor();
}

const startJoining = (): Promise<void> => workbench.run("Lanekeeper: Join as Observer…");

async function refusal(text: string): Promise<void> {
  const { page } = workbench;
  const toast = page.locator(".notification-toast", { hasText: text });
  await toast.waitFor();
  await workbench.screenshot(`join-refused-${text.slice(0, 12).replaceAll(" ", "-")}`);
  await toast.hover();
  await toast.locator('[aria-label^="Clear Notification"]').click();
}

const status = async (name: string): Promise<string | undefined> =>
  (await agents[0]?.members())?.find((member) => member.name === name)?.status;

describe.skipIf(isSkipped)("Join as Observer…", () => {
  it("is refused on a pool that is marked as production, with the reason", async () => {
    await observe("web live");
    await startJoining();
    await refusal("web live is marked as production");
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.row("web livenot observed").first().waitFor();
  });

  it("is refused where this machine forbids it", async () => {
    await observe("web stage");
    workbench.setForMachine({ "lanekeeper.observe.allowMember": false });
    const toast = workbench.page.locator(".notification-toast", { hasText: "turned off on this machine" });
    await workbench.until(toast, startJoining);
    await refusal("Joining pools is turned off");
    workbench.setForMachine({});
  });

  it("says what a crash leaves behind, and joins only when the pool's name is typed", async () => {
    const { page } = workbench;
    await workbench.until(
      page.locator(".quick-input-message", { hasText: "will list this machine" }),
      startJoining,
    );
    await workbench.quickInput.locator("input.input").first().fill("observer-1");
    await workbench.answer();
    const dialog = page.locator(".monaco-dialog-box");
    await dialog.waitFor();
    expect(await dialog.textContent()).toMatch(/who suspects whom.*link is bad.*list observer-1 as failed/);
    await workbench.screenshot("join-consent");
    await dialog.getByRole("button", { name: "Continue…" }).click();
    await page.locator(".quick-input-message", { hasText: "to join it now" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("web");
    await page.locator(".quick-input-message", { hasText: "To join, enter exactly" }).waitFor();
    await workbench.screenshot("join-typed");
    expect(await status("observer-1")).toBeUndefined();
    await workbench.quickInput.locator("input.input").first().fill("web stage");
    await workbench.answer();
    await workbench.row("3 alive · joined").first().waitFor();
    await workbench.screenshot("join-tree");
    await eventually("the agents to list it", async () => (await status("observer-1")) === "alive");
  });

  it("hears user events, suspicions and refutes as they spread", async () => {
    await workbench.run("Lanekeeper: Show Log");
    const log = workbench.page.locator(".part.panel .view-lines");
    await log.waitFor();
    await agents[0]?.command("event", "deploy", "v7");
    await log.getByText("userEvent (deploy, 2 bytes").first().waitFor();
    // On a busy machine it may have failed before it goes on.
    await workbench.until(log.getByText("memberRefuted web-3"), async () => {
      agents[2]?.signal("SIGSTOP");
      await workbench
        .row(/web-3 (suspect|failed)/)
        .first()
        .waitFor();
      agents[2]?.signal("SIGCONT");
      await workbench.row("3 alive").first().waitFor();
    });
    const told = ((await log.textContent()) ?? "").replace(/\s/g, " ");
    expect(told).toMatch(/memberSuspected web-3 \d+ by (web-1|web-2)/);
    await workbench.screenshot("join-log");
  });

  it("takes no join, and stays, though its address is outside the pool's ranges", async () => {
    const own = (await agents[0]?.members())?.find(({ name }) => name === "observer-1")?.address ?? "";
    await expect(agents[0]?.command("join", own)).rejects.toThrow();
    await agents[0]?.command("event", "after-join");
    await workbench.page
      .locator(".part.panel .view-lines")
      .getByText("userEvent (after-join")
      .first()
      .waitFor();
    expect(await workbench.row("A member of another pool").count()).toBe(0);
    await workbench.row("3 alive").first().waitFor();
  });

  it("leaves from the dashboard, and goes on as a guest without a row of its own", async () => {
    await workbench.run("View: Close All Editors");
    await workbench.run("Lanekeeper: Open Dashboard");
    const dashboard = await workbench.webview(".head");
    await dashboard.getByText("live, as an observer").waitFor();
    await workbench.screenshot("join-dashboard");
    await dashboard.getByRole("button", { name: "Leave", exact: true }).dblclick();
    await dashboard.getByText("live, as a guest").waitFor();
    await eventually("the agents to show it as left", async () => (await status("observer-1")) === "left");
    await workbench.notice("Leaving web stage").waitFor({ state: "hidden" });
    await workbench.screenshot("join-left");

    expect(agents.map((agent) => agent.log()).join("")).not.toMatch(/observer-1 has failed/);
    expect(await workbench.notice("force-leave").count()).toBe(0);
    expect(await workbench.row("observer-1").count()).toBe(0);
  });

  it("says why a join has failed, and the page goes on as a guest", async () => {
    const { page } = workbench;
    const dashboard = await workbench.webview(".head");
    await dashboard.getByRole("button", { name: "Join as Observer…" }).click();
    await page.locator(".quick-input-message", { hasText: "will list this machine" }).waitFor();
    await workbench.answer();

    const dialog = page.locator(".monaco-dialog-box");
    const [, host, port] = / at ([\d.]+):(\d+)/.exec((await dialog.textContent()) ?? "") ?? [];
    const occupier = createServer().listen(Number(port), host);
    onTestFinished(() => void occupier.close());
    await dialog.getByRole("button", { name: "Continue…" }).click();
    await page.locator(".quick-input-message", { hasText: "to join it now" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("web stage");
    await workbench.answer();

    await refusal("Cannot listen at");
    await dashboard.getByText("live, as a guest").waitFor();
  });

  it("joins from the dashboard, and gives the force-leave command if no member hears its leave", async () => {
    const { page } = workbench;
    const dashboard = await workbench.webview(".head");
    await dashboard.getByRole("button", { name: "Join as Observer…" }).click();
    await page.locator(".quick-input-message", { hasText: "will list this machine" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("observer-1");
    await workbench.answer();
    await page.locator(".monaco-dialog-box").getByRole("button", { name: "Continue…" }).click();
    await page.locator(".quick-input-message", { hasText: "to join it now" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("web stage");
    await workbench.answer();
    await dashboard.getByText("live, as an observer").waitFor();

    for (const agent of agents) agent.signal("SIGSTOP");
    await dashboard.locator(".age", { hasText: "last answer" }).waitFor();
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.notice("serf force-leave observer-1").waitFor();
    await workbench.screenshot("join-leave-failed");
    for (const agent of agents) agent.signal("SIGCONT");

    await workbench.row("web stagenot observed").first().waitFor();
    await workbench.run("View: Close All Editors");
    await workbench.run("Notifications: Clear All Notifications");
    await agents[0]?.command("force-leave", "observer-1");
    await eventually("the agents to show it as left", async () => (await status("observer-1")) === "left");
  });
});

describe.skipIf(isSkipped)("Observe Pool…", () => {
  it("is found by the name of a product, takes only an address, and shows the members", async () => {
    const { page } = workbench;
    await workbench.until(workbench.choice(OBSERVE), async () => {
      await page.keyboard.press("F1");
      await workbench.quickInput.locator("input.input").first().fill(">consul");
    });
    await workbench.choice(OBSERVE).click();
    await enterAddress(workbench, `${LOOPBACK}.1.3:7946`);
    await workbench.row("3 alive").first().waitFor();
    await workbench.screenshot("observe-tree");
  });

  it("shows the members in the dashboard, without a policy violation", async () => {
    await workbench.run("Lanekeeper: Open Dashboard");
    const dashboard = await workbench.webview(".age");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await dashboard.getByText("web-3").first().waitFor();
    await workbench.screenshot("dashboard-members");
    expect(workbench.violations).toEqual([]);
  });

  it("shows a killed member as failed, in the tree and the dashboard", async () => {
    agents[1]?.signal("SIGKILL");
    await workbench.row("web-2 failed").first().waitFor();
    await workbench.page.locator(".statusbar-item", { hasText: "web-2 failed" }).waitFor();
    const dashboard = await workbench.webview(".age");
    await dashboard
      .getByText(/failed/)
      .first()
      .waitFor();
    await workbench.screenshot("dashboard-failed");
  });

  it("detaches", async () => {
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.row("dc1 LANnot observed").first().waitFor();
    const names = (await agents[0]?.members())
      ?.map(({ name }) => name)
      .filter((name) => name !== "observer-1");
    expect(names?.sort()).toEqual(["web-1", "web-2", "web-3"]);
  });

  it("asks for the key once the pool has turned out to need one, and tries no second time without it", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${LOOPBACK}.9.1:7946`);
    await workbench.quickInput.getByText("is encrypted. Enter its gossip key").waitFor();
    await workbench.answer();
    await workbench.quickInput.getByText("Invalid gossip key").waitFor();
    await workbench.quickInput.locator('input[type="password"]').fill(KEY);
    await workbench.answer();
    await workbench.row("safe LAN1 alive").first().waitFor();
    expect(agents[3]?.log().match(/remote state is not encrypted/gi)).toHaveLength(1);
  });
});
