/** One address and one key of a real Consul federation, through a dead datacenter and a reload of the window. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { chromium, type Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { startDashboard } from "../support/dashboard.ts";
import { axeFindings } from "../support/vscode/accessibility.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { closeDrawer, expectCheck, members } from "../support/vscode/overview.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const key = randomBytes(32).toString("base64");
const folder = mkdtempSync(path.join(tmpdir(), "lk-federation-"));
const agents = new Map<string, RunningAgent>();
/** Lanekeeper's address. Agents log each connection with the address that it comes from. */
const HERE = `${LOOPBACK}.9.9`;
const [EAST, WEST] = [`${LOOPBACK}.1`, `${LOOPBACK}.2`];
/** So that a dead datacenter fails within seconds, not minutes. */
const extra = { gossip_wan: { probe_interval: "1s", probe_timeout: "500ms", suspicion_mult: 3 } };
const WITHOUT_TWO = /^4 alive · (1 unreachable · 1 has left|1 has left · 1 unreachable)$/;
let workbench: Workbench;
let page: Frame;

async function start(datacenter: string, subnet: string, servers: number, clients: number): Promise<void> {
  for (let at = 1; at <= servers + clients; at += 1) {
    const server = at <= servers;
    const name = server ? `${datacenter}-s${at}` : `${datacenter}-c${at - servers}`;
    const joins = at > 1 ? { join: `${subnet}.1` } : subnet === EAST ? {} : { joinWan: `${EAST}.1` };
    const options = { name, datacenter, server, key, extra, bootstrapExpect: servers, ...joins };
    agents.set(name, await startAgent("consul", { ...options, ip: `${subnet}.${at}` }));
  }
}

async function leader(): Promise<string> {
  return eventually("a leader", async () => {
    const peers = await agents
      .get("east-s1")
      ?.command("operator", "raft", "list-peers")
      .catch(() => "");
    return /^(\S+) .* leader /m.exec(peers ?? "")?.[1];
  });
}

function observeOnce(...words: string[]): Promise<{ code: number; text: string }> {
  const args = [
    "dist/lanekeeper.cjs",
    "observe",
    `${EAST}.1:8301`,
    "--key-file",
    path.join(folder, "key"),
    "--once",
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, [...args, ...words], (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), text: stdout + stderr }),
    );
  });
}

const isAsked = (name: string): boolean => agents.get(name)?.log().includes(`from=${HERE}`) === true;
async function expectSpareServer(where: Pick<Frame, "getByRole">): Promise<void> {
  await where.getByRole("button", { name: "east", exact: true }).click();
  await where.getByRole("complementary").getByText("can lose 1 server").waitFor();
  await where.getByRole("button", { name: "Close details" }).click();
}

const counted = (text: string | RegExp): Promise<void> => members(page, text).waitFor();
const topRows = () => workbench.page.locator('.monaco-list-row[aria-level="1"]', { hasText: "east" });

/** Every text that these elements have from now on, however briefly. */
async function textsOf(frame: Frame, selector: string): Promise<() => Promise<string[]>> {
  const texts = await frame.evaluateHandle((wanted) => {
    const seen = new Set<string>();
    const note = () =>
      seen.add([...document.querySelectorAll(wanted)].map((each) => each.textContent).join());
    new MutationObserver(note).observe(document.body, {
      subtree: true,
      childList: true,
      characterData: true,
    });
    return note();
  }, selector);
  return () => texts.evaluate((seen) => [...seen]);
}

async function clickMenu(title: string): Promise<void> {
  const item = workbench.page.locator(".context-view .action-label", { hasText: title });
  await item.waitFor();
  await eventually("the menu to take the click", async () => {
    await item.click({ timeout: 1_000 }).catch(() => undefined);
    return (await item.count()) === 0;
  });
}

beforeAll(async () => {
  if (isSkipped) return;
  writeFileSync(path.join(folder, "key"), key);
  await start("east", EAST, 3, 1);
  await start("west", WEST, 1, 0);
  await start("north", `${LOOPBACK}.3`, 1, 0);
  await eventually("the federation", async () => (await agents.get("east-s1")?.members(true))?.length === 5);
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  workbench.setForMachine({ "lanekeeper.observe.bindAddress": HERE });
}, 300_000);

afterAll(async () => {
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("a federation with a key", { timeout: 300_000 }, () => {
  it("is printed by `observe`, and with `--federation`, its WAN pool too", async () => {
    const elected = await leader();
    expect((await observeOnce()).text).toMatch(/WAN +north +1 server\s+west +1 server/);
    const { code, text } = await observeOnce("--federation");
    expect(text).toMatch(new RegExp(`east-c1.*west-s1\\.west.*3 of 3 servers.*leader.* ${elected}`, "s"));
    expect(code).toBe(0);
  });

  it("is shown by `dashboard --federation`, from a URL and a gossip address", async () => {
    const ways = [`http://${EAST}.2:8500`, `${EAST}.1:8301`, "--key-file", path.join(folder, "key")];
    const all = ["--federation", "--cidr", `${LOOPBACK}.0.0/16`];
    const { child, link } = await startDashboard([...ways, ...all], true);
    onTestFinished(() => void child.kill());

    const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
    onTestFinished(() => browser.close());
    const tab = await browser.newPage();
    tab.setDefaultTimeout(PATIENCE_MS);
    await tab.goto(link);
    await tab.locator("h1", { hasText: "east, north and west" }).waitFor();
    await members(tab, "6 alive").waitFor();
    await tab.getByRole("button", { name: "west-s1: leader" }).waitFor();
    await expectSpareServer(tab);
    await tab.screenshot({ path: ".vscode-test/screenshots/federation-browser.png" });
  });

  it("is one row and one picture after one address and one key, with its leader", async () => {
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${EAST}.1:8301`);
    await workbench.quickInput.locator('input[type="password"]').fill(key);
    await workbench.answer();
    page = await workbench.webview(".drawing");
    await page.locator(".headline h2", { hasText: "east is healthy" }).waitFor();
    await counted(/^6 alive[^·]*$/);
    await page.getByRole("button", { name: `${await leader()}: leader` }).waitFor();
    await expect
      .poll(() => topRows().allInnerTexts(), { timeout: PATIENCE_MS })
      .toEqual([expect.stringContaining("6 alive")]);
    await workbench.screenshot("federation-healthy");
  });

  it("contacts another datacenter only after one click", async () => {
    // Long enough to read each of the five servers once.
    await pause(26_000);
    expect(["east-s2", "west-s1", "north-s1"].filter(isAsked)).toEqual(["east-s2"]);
    const boxes = await textsOf(page, ".group-title");
    await page.getByRole("button", { name: new RegExp(`^Contact Members in .*${WEST}.0/24`) }).click();
    await eventually("a request to west", () => Promise.resolve(isAsked("west-s1")));
    await page.locator(".headline h2", { hasText: "east, north and west is healthy" }).waitFor();
    expect(await boxes()).toEqual(["east,north,west"]);
  });

  it("takes the voters from an API of the same cluster, in the same row", async () => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `http://${EAST}.2:8500`);
    await expectSpareServer(page);
    await expect
      .poll(() => topRows().allInnerTexts(), { timeout: PATIENCE_MS })
      .toEqual([expect.stringContaining("east, north and west")]);
    await workbench.screenshot("federation-api");
  });

  it("counts a dead datacenter in headline, numbers, findings, recent changes and Members", async () => {
    await agents.get("west-s1")?.stop();
    await page.locator(".headline.kind-broken", { hasText: "west" }).waitFor();
    await counted(/^5 alive · 1 unreachable$/);
    await page.getByRole("button", { name: /^Links.*broken/ }).click();
    await page.locator(".finding", { hasText: "west" }).first().waitFor();
    await closeDrawer(page);
    await page.locator(".recent li", { hasText: "west-s1" }).first().waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await workbench.screenshot("federation-west-dead");
    await page.getByRole("button", { name: /^west-s1: .*unreachable/ }).click();
    await page.locator(".selected .details", { hasText: "west-s1" }).waitFor();
    await page.getByRole("tab", { name: "Members" }).click();
    await page.getByRole("row", { name: /west-s1/, selected: true }).waitFor();
    await page.locator(".details", { hasText: "west-s1" }).waitFor();
    await workbench.screenshot("federation-members");
    await page.getByRole("tab", { name: "Overview" }).click();
  });

  it("charts each datacenter", async () => {
    await page.getByTitle("Advanced").click();
    await page.getByRole("button", { name: "Health Charts" }).click();
    const west = page.locator(".chart-group", { hasText: /^west: no answer/ });
    await west.getByRole("img", { name: /^Members by state.*alive unknown/ }).waitFor();
    await page
      .getByRole("img", { name: /^Round trips.*median \d/ })
      .first()
      .waitFor();
    expect(await page.locator(".chart-group > summary").allInnerTexts()).toEqual([
      "east",
      "north",
      "west: no answer",
      "west, servers only",
    ]);
    await workbench.screenshot("federation-charts");
    await page.getByRole("tab", { name: "Overview" }).click();
  });

  it("gives the force-leave command of one failed member, which works", async () => {
    await agents.get("east-c1")?.stop();
    // The API is read every five seconds, and a member that any source sees alive isn't cleaned up.
    await page
      .getByText(/^east-c1: failed (\d\d\ss|\d+\smin)/)
      .first()
      .waitFor({ state: "attached" });
    await workbench
      .row(/^east-c1failed/)
      .first()
      .click({ button: "right" });
    await clickMenu("Force-Leave");
    const sheet = (await workbench.webview(".command-group")).locator("dialog");
    await workbench.screenshot("federation-force-leave");
    await sheet.getByRole("button", { name: "Copy: " }).click();
    await sheet.getByRole("button", { name: "Close" }).click();
    await expect
      .poll(() => workbench.clipboard(), { timeout: PATIENCE_MS })
      .toBe("consul force-leave east-c1");
    await agents.get("east-s1")?.command("force-leave", "east-c1");
    await counted(WITHOUT_TWO);
  });

  it("is observed again after a reload, with its key, its ranges and its API", async () => {
    await workbench.reload();
    const bar = await textsOf(workbench.page.mainFrame(), ".statusbar-item[id*=lanekeeper]");
    await topRows().filter({ hasText: "west unreachable" }).waitFor();
    await topRows().click();
    page = await workbench.webview(".drawing");
    await counted(WITHOUT_TWO);
    await expectSpareServer(page);
    expect([
      await topRows().count(),
      await page.getByRole("button", { name: /^Contact Members in/ }).count(),
    ]).toEqual([1, 0]);
    expect((await bar()).filter((text) => text.trim().endsWith("alive"))).toEqual([]);
    await expectCheck(page, "Leader of east and north: passed");
    await workbench.screenshot("federation-reloaded");
  });

  it("gives firewall rules for the datacenters on the screen, and says that they end the federation", async () => {
    await workbench.run("Lanekeeper: Block Traffic…");
    await workbench.choice("end the federation").waitFor();
    await workbench.screenshot("federation-sides");
    await workbench.choice("Enter Sides…").click();
    await workbench.quickInput.getByPlaceholder("Side A").fill("north");
    await workbench.choice("end the federation").click();
    await workbench.choice("All other members").click();

    const preview = await workbench.webview("dialog .plain");
    await workbench.screenshot("federation-rules");
    expect(await preview.locator("dialog").innerText()).toContain("8302");
    await preview.locator("dialog").getByRole("button", { name: "Close" }).click();
  });

  it("has one dashboard with one name, also after those rules", async () => {
    const tabs = () => workbench.page.locator(".tab", { hasText: "east" }).allInnerTexts();
    const one = [expect.stringContaining("east, north and west")];
    await expect.poll(tabs, { timeout: PATIENCE_MS }).toEqual(one);

    await (await workbench.webview(".separate-page")).getByRole("tab", { name: "Overview" }).click();
    await workbench.webview(".drawing");
    await topRows().filter({ hasText: "north and west" }).click();
    page = await workbench.webview(".drawing");
    await expect.poll(tabs, { timeout: PATIENCE_MS }).toEqual(one);
  });

  it("is joined from its menu, and then still shows the leader and a suspicion", async () => {
    const client = await startAgent("consul", {
      name: "east-c9",
      ip: `${EAST}.99`,
      datacenter: "east",
      join: `${EAST}.1`,
      key,
    });
    agents.set("east-c9", client);
    await page.getByRole("button", { name: /^east-c9: / }).waitFor();

    const boxes = await textsOf(page, ".group-title");
    await topRows().filter({ hasText: "north and west" }).click({ button: "right" });
    await clickMenu("Join as Observer");
    await workbench.page.locator(".quick-input-message", { hasText: "will list this machine" }).waitFor();
    await workbench.answer();
    const dialog = workbench.page.locator(".monaco-dialog-box", {
      hasText: "the LAN pool of east",
    });
    await dialog.getByRole("button", { name: "Continue…" }).click();
    await workbench.page.locator(".quick-input-message", { hasText: "to join it now" }).waitFor();
    await workbench.quickInput.locator("input.input").first().fill("east");
    await workbench.answer();
    await page.getByText("live, as an observer").waitFor();
    await page.getByRole("button", { name: `${await leader()}: leader` }).waitFor();

    client.signal("SIGSTOP");
    await counted("1 suspect");
    await workbench.screenshot("federation-joined");
    client.signal("SIGCONT");
    expect(await boxes()).toEqual(["east,north,west"]);
  });

  it("pings while joined, and saves a report that doesn't ask for a gossip address", async () => {
    await page.getByRole("button", { name: /^east-s3: / }).click();
    await page.getByRole("button", { name: "Ping", exact: true }).click();
    await workbench.notice("east-s3 answered over TCP").waitFor();

    await workbench.run("Lanekeeper: Save Incident Report…");
    await workbench.choice("Redacted").click();
    await workbench.page.locator(".tab", { hasText: "incident.md" }).waitFor();
    const [saved = ""] = readdirSync(folder).filter((name) => name.startsWith("incident-"));
    const text = readFileSync(path.join(folder, saved, "incident.md"), "utf8");
    expect(text).toMatch(/Not checked: [^\n]*; run “Check Pool Health”.*‹dc \d› unreachable \(ongoing\)/s);
    expect(text).not.toMatch(/\b(east|north|west|quorum)\b/);
  });

  it("says after a reload that it is a guest again", async () => {
    await workbench.run("View: Close All Editors");
    await workbench.reload();
    await workbench.notice("now observes east, north and west as a guest").waitFor();
    await topRows().filter({ hasText: "west unreachable" }).click();
    page = await workbench.webview(".drawing");
    await page.getByRole("button", { name: "north-s1: leader" }).waitFor();
  });

  it("refuses to check a join without an address", async () => {
    await workbench.run("Lanekeeper: Check Join…");
    await workbench.quickInput.getByText("would join").waitFor();
    await workbench.answer();
    await workbench.quickInput.getByText("Enter an address.").waitFor();
    await workbench.answer("Escape");
  });

  it("asks for the new key after a rotation, and calls no server down for it", async () => {
    const next = randomBytes(32).toString("base64");
    await start("west", WEST, 1, 0);
    await page.getByRole("button", { name: /^west-s1: .*alive/ }).waitFor();
    for (const step of [`-install=${next}`, `-use=${next}`, `-remove=${key}`])
      await eventually("the keyring to change", async () =>
        agents
          .get("east-s1")
          ?.command("keyring", step)
          .catch(() => undefined),
      );

    await page.getByRole("group", { name: "north" }).getByText("unknown · 1 member").waitFor();
    await workbench.screenshot("federation-old-key");
    await page.getByRole("button", { name: "Set Gossip Key…" }).click();
    await workbench.quickInput.locator('input[type="password"]').fill(next);
    await workbench.answer();
    await page.getByRole("button", { name: "north-s1: leader, alive" }).waitFor();
    expect(await page.locator(".dot", { hasText: "observer" }).count()).toBe(0);
    await workbench.screenshot("federation-new-key");
  });
});
