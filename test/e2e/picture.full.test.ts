/**
 * The first page with real agents, in five situations that a stranger should read from one screenshot. People should look at
 * `picture-*.png` in .vscode-test/screenshots; the test asserts the words, the marks, and that axe finds nothing.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Frame } from "playwright-core";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { labObstacle } from "../netns/lab.ts";
import { SerfLab } from "../netns/serfLab.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { axeFindings } from "../support/vscode/accessibility.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { closeDrawer, openStep } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const obstacle = labObstacle(["serf"], []);
const THEMES = {
  light: "Default Light Modern",
  "high-contrast": "Default High Contrast",
  dark: "Default Dark Modern",
};
const WINDOW = { width: 1280, height: 800 };
const TIMEOUT_MS = 600_000;
const folder = mkdtempSync(path.join(tmpdir(), "lk-picture-"));
const agents = new Map<string, RunningAgent>();
let workbench: Workbench;

afterEach(async () => {
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  agents.clear();
  await workbench.screenshot("picture-end");
  await workbench.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Starts `NAME-s1`… and `NAME-c1`… in a /24 of their own, and returns the first server's address. */
async function startCluster(
  name: string,
  datacenter: string,
  subnet: number,
  servers: number,
  clients: number,
) {
  const first = `${LOOPBACK}.${subnet}.1`;
  for (let at = 1; at <= servers + clients; at += 1) {
    const server = at <= servers;
    const options = { datacenter, server, bootstrapExpect: servers, ...(at === 1 ? {} : { join: first }) };
    const member = server ? `${name}-s${at}` : `${name}-c${at - servers}`;
    agents.set(
      member,
      await startAgent("consul", { ...options, name: member, ip: `${LOOPBACK}.${subnet}.${at}` }),
    );
  }
  await eventually(
    name,
    async () => (await agents.get(`${name}-s1`)?.members())?.length === servers + clients,
  );
  return first;
}

async function observe(address: string, place: { namespace?: string } = {}): Promise<Frame> {
  const settings = { "lanekeeper.notifications.mixing": "badge", "lanekeeper.observe.interval": 1_000 };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings, ...place });
  await workbench.page.setViewportSize(WINDOW);
  await workbench.showViews();
  await workbench.run(OBSERVE);
  await enterAddress(workbench, address);
  return workbench.webview(".drawing");
}

function headline(page: Frame, text: string | RegExp): Promise<void> {
  return page.locator(".headline h2", { hasText: text }).waitFor();
}

/** In three themes, and then at 820 px. */
async function look(page: Frame, name: string): Promise<void> {
  for (const [kind, theme] of Object.entries(THEMES)) {
    workbench.setForMachine({ "workbench.colorTheme": theme });
    await page.locator(`body.vscode-${kind}`).waitFor();
    expect.soft(await axeFindings(page), `${name}, ${kind}`).toEqual([]);
    await workbench.screenshot(`picture-${name}-${kind}`);
  }
  await workbench.page.setViewportSize({ ...WINDOW, width: 820 });
  await page.waitForFunction(() => window.innerWidth < 820);
  expect.soft(await axeFindings(page), `${name}, 820 px`).toEqual([]);
  expect(await page.locator(".page").evaluate((each) => each.scrollWidth - each.clientWidth)).toBe(0);
  await workbench.screenshot(`picture-${name}-820`);
  await workbench.page.setViewportSize(WINDOW);
  expect(workbench.violations).toEqual([]);
}

describe.skipIf(isSkipped)("the first page shows", { timeout: TIMEOUT_MS }, () => {
  it("a healthy federation, then a datacenter out of reach, then a flapping member", async () => {
    const east = await startCluster("east", "east", 1, 3, 3);
    await agents.get("east-s1")?.command("join", "-wan", await startCluster("west", "west", 2, 1, 0));
    const page = await observe(`${east}:8301`);
    await headline(page, "east is healthy");
    // Nothing is sent to another subnet until the user allows it.
    await page.getByRole("button", { name: `Contact Members in ${LOOPBACK}.2.0/24` }).click();
    await headline(page, "east and west is healthy");
    await page.locator(".link-label.kind-well").waitFor();
    await look(page, "federation");

    agents.get("west-s1")?.signal("SIGSTOP");
    await page.locator(".headline.kind-broken", { hasText: "west" }).waitFor();
    await page.locator(".line.kind-broken").waitFor({ state: "attached" });
    await look(page, "unreachable");
    agents.get("west-s1")?.signal("SIGCONT");

    const flapping = page.locator(".headline h2", { hasText: /(Flapping|Slow member) in east: east-c2/ });
    for (let round = 0; round < 6 && (await flapping.count()) === 0; round += 1) {
      agents.get("east-c2")?.signal("SIGSTOP");
      await page
        .getByRole("button", { name: /^east-c2: (suspect|failed)/ })
        .or(flapping)
        .waitFor();
      await workbench.screenshot("picture-suspicion");
      await page
        .getByRole("button", { name: /^east-c2: failed/ })
        .or(flapping)
        .waitFor();
      agents.get("east-c2")?.signal("SIGCONT");
      await page.getByRole("button", { name: /^east-c2: (?!failed)/ }).waitFor();
      await pause(5_000);
    }
    await flapping.waitFor();
    await page.locator(".dot.is-warned", { hasText: "east-c2" }).waitFor();
    await look(page, "flapping");

    await page.getByRole("button", { name: /^east-s1: / }).focus();
    for (const key of ["ArrowRight", "Enter"]) await workbench.page.keyboard.press(key);
    await page.locator(".details", { hasText: "east-s2" }).waitFor();
  });

  it("two merged clusters that are both named dc1, and the first step instead of firewall rules", async () => {
    const prod = await startCluster("prod", "dc1", 3, 3, 2);
    await agents.get("prod-c1")?.command("join", await startCluster("stage", "dc1", 4, 3, 1));
    await eventually("the merge", async () => (await agents.get("prod-s1")?.members())?.length === 9);
    const page = await observe(`${prod}:8301`);
    await headline(page, /^Pools .* merged/);
    await page.locator(".banner", { hasText: "Copy Raft's folder" }).waitFor();
    await page.locator(".link-label", { hasText: "before observing began" }).waitFor();
    const names = (side: number) =>
      page
        .locator(".group")
        .nth(side)
        .locator(".dot")
        .evaluateAll((dots) => dots.map((dot) => dot.getAttribute("data-member")));
    expect(await names(0)).toEqual(["prod-s1", "prod-s2", "prod-s3", "prod-c1", "prod-c2"]);
    expect(await names(1)).toEqual(["stage-s1", "stage-s2", "stage-s3", "stage-c1"]);
    await look(page, "merged");

    await page.locator(".link-label.kind-merge").click();
    await page.getByRole("complementary").getByText("How to Separate").click();
    await page.getByRole("tab", { name: "Separate", selected: true }).waitFor();
    await page.locator(".finding", { hasText: "First step: Copy Raft's folder" }).first().waitFor();
    await look(page, "separate");
    await page.getByRole("tab", { name: "Overview" }).click();
    await page.getByRole("button", { name: "Show as Table" }).click();
    await page.getByRole("row", { name: /↔.*merged/ }).waitFor();
    await look(page, "table");
  });

  it.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
    "a pool whose two subnets lost their route",
    async () => {
      const hosts = ["a1", "a2", "a3", "b1", "b2"];
      const serf = new SerfLab("lkf-picture");
      try {
        await serf.startPools(hosts, { args: ["-tag", "dc=east"] });
        await serf.mix(hosts);
        await serf.lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
        // VS Code runs on the router, which still reaches both subnets.
        const page = await observe(serf.address("a1"), { namespace: serf.lab.namespace("rt") });
        await page.getByRole("button", { name: /^Contact Members in/ }).click();
        await serf.lab.exec("rt", "sysctl", ["-qw", "net.ipv4.ip_forward=0"]);
        await headline(page, "east is split in two");
        await page
          .locator(".group", { hasText: /2 members.*b1: (alive|split off).*b2: (alive|split off)/s })
          .waitFor();
        await openStep(page, "between the two sides");
        await closeDrawer(page);
        await look(page, "split");
      } finally {
        await serf.lab.remove();
      }
    },
  );
});
