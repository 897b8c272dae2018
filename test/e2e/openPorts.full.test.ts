/** Ports of a secured Consul federation are closed in turn, on hosts that drop by default. Only the screen's rules open them. */
import { appendFileSync, mkdirSync } from "node:fs";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { AllowFormat } from "../../engine/view/separation/commandSheet.ts";
import { closeHost, shell } from "../netns/closedHosts.ts";
import { Lab, labObstacle } from "../netns/lab.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent } from "../support/agents/start.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { OBSERVE } from "../support/vscode/observing.ts";
import { openChecks, openStep } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["consul"], ["nft", "iptables", "ufw"]);
const isSkipped =
  skip("vscode", canBoot(), "chromium is not installed") ||
  skip("netns", obstacle === undefined, obstacle ?? "");

const SERVERS = ["a1", "a2", "a3", "b1"];
const CLIENTS = ["a4", "a5"];
const firewallOf = (host: string): AllowFormat =>
  ({ a3: "ufw" as const, a5: "iptables" as const })[host] ?? "nftables";
const ADMIT_ALL = {
  nftables: "nft add rule inet host incoming ip saddr 10.77.0.0/16 accept",
  iptables: "iptables -I INPUT -s 10.77.0.0/16 -j ACCEPT",
  ufw: "ufw allow from 10.77.0.0/16",
  firewalld: "",
};
const PATIENCE = { timeout: 240_000 };

let lab: Lab;
let security: Security;
let workbench: Workbench;
let page: Frame;

const sheet = () => page.locator("dialog");
const headline = () => page.locator(".headline h2");

function optionsOf(host: string): AgentOptions {
  const isInFra = host.startsWith("a");
  return {
    ...lab.place(host),
    extra: { client_addr: "0.0.0.0" },
    datacenter: isInFra ? "fra" : "ams",
    join: isInFra ? ["a1", "a2"].map((each) => lab.ip(each)) : [],
    ...(SERVERS.includes(host) && { bootstrapExpect: isInFra ? 3 : 1, joinWan: lab.ip("a1") }),
  };
}

function note(text: string): void {
  const file = process.env["LK_TRANSCRIPT"];
  if (file !== undefined) appendFileSync(file, `${new Date().toISOString()} ${text}\n`);
}

/**
 * Waits for this headline, and clicks the button beside it. A person comes only after a while, when lists have changed.
 * If a firewall is only a guess, the button is in the advice.
 */
async function openRules(name: string, wanted: RegExp, afterMs = 0, { isGuess = false } = {}): Promise<void> {
  note(`== ${name}`);
  await workbench.page.waitForTimeout(afterMs);
  await headline().filter({ hasText: wanted }).waitFor(PATIENCE);
  await workbench.screenshot(`ports-${name}-1-headline`);
  if (isGuess) await openStep(page);
  await page
    .locator(isGuess ? ".next-step" : ".banner")
    .getByRole("button", { name: "Open Ports…" })
    .click();
  await sheet().locator("pre").first().waitFor();
  await sheet().getByRole("status").filter({ hasText: "Waiting until" }).waitFor();
}

/** Copies the script that the sheet has for this host, and runs it there. */
async function apply(host: string, format = firewallOf(host)) {
  await sheet().getByRole("combobox").selectOption(format);
  const group = sheet()
    .locator(".command-group", { hasText: `${host} (` })
    .first();
  await group
    .locator("pre")
    .first()
    .filter({
      hasText: { nftables: "ip saddr", iptables: "-I INPUT", ufw: "ufw prepend", firewalld: "" }[format],
    })
    .waitFor({ state: "attached" });
  if (!(await group.locator("pre").first().isVisible())) await group.locator("summary").first().click();
  await group.getByRole("button", { name: /^Copy Script: / }).click();

  const lines = (await group.locator(".script pre").textContent()) ?? "";
  await expect.poll(() => workbench.clipboard(), PATIENCE).toBe(lines);
  note(`on ${host}:\n${lines}`);
  return lab.exec(host, "bash", ["-c", lines]);
}

async function untilGreen(name: string): Promise<void> {
  await workbench.screenshot(`ports-${name}-2-rules`);
  await sheet().getByRole("status").filter({ hasText: "It has worked" }).waitFor(PATIENCE);
  await workbench.screenshot(`ports-${name}-3-worked`);
  await sheet().getByRole("button", { name: "Close" }).click();
  await headline()
    .filter({ hasText: /healthy/ })
    .waitFor(PATIENCE);
  await workbench.screenshot(`ports-${name}-4-green`);
}

describe.skipIf(isSkipped)("one click gives the rules for this problem", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    lab = new Lab("lkop");
    await lab.build([...SERVERS, ...CLIENTS]);
    await shell(lab, "rt", "ip link set lo up");
    for (const host of [...SERVERS, ...CLIENTS]) {
      await closeHost(lab, host, firewallOf(host));
      await shell(lab, host, ADMIT_ALL[firewallOf(host)]);
    }
    security = new Security({ product: "consul", folder: `${lab.folder}/tls`, datacenters: ["fra", "ams"] });
    const [first] = await startCluster(security, SERVERS.map(optionsOf), CLIENTS.map(optionsOf));
    await eventually("the federation", async () => (await first?.members(true))?.length === SERVERS.length);

    const folder = path.join(lab.folder, "rt", "work");
    mkdirSync(folder);
    const env = security.variables(lab.ip("a1"));
    workbench = await Workbench.open({
      folder,
      extension: path.resolve("."),
      namespace: lab.namespace("rt"),
      env,
    });
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await workbench.choice("CONSUL_HTTP_ADDR").click();
    page = await workbench.webview(".drawing");
    await page.getByRole("button", { name: "Add Gossip Address…" }).click();
    await workbench.choice("a1").click();
    await workbench.quickInput.locator('input[type="password"]').fill(security.gossipKey);
    await workbench.answer();
    page = await workbench.webview(".banner:has-text('Check Pool Health')");
    await page.getByRole("button", { name: "Contact Members in 10.77.2.0/24" }).click();
    await headline()
      .filter({ hasText: /healthy/ })
      .waitFor(PATIENCE);

    let last = "";
    setInterval(() => {
      void Promise.all([headline().allInnerTexts(), sheet().locator(".sheet-mark").allInnerTexts()]).then(
        (texts) => {
          if (texts.join(" | ") !== last) note((last = texts.join(" | ")));
        },
        () => undefined,
      );
    }, 1_000).unref();
  }, 600_000);

  afterAll(async () => {
    await workbench.screenshot("ports-end");
    await workbench.close();
    await lab.remove();
  });

  it("UDP on one client, after which only this machine is shut out", async () => {
    await shell(lab, "a4", "nft insert rule inet host incoming udp dport 8301 drop");
    await openRules("udp", /UDP is blocked at a4/);
    expect(await sheet().locator("h2").innerText()).toBe("Open UDP port 8301 on a4");
    expect(await sheet().locator(".command-group").count()).toBe(1);
    expect.soft(await seriousFindings(page)).toEqual([]);

    expect(await apply("a4")).toMatchObject({ code: 0 });
    await untilGreen("udp");

    await openChecks(page);
    await page.getByRole("button", { name: "Admit This Machine…" }).click();
    await sheet().getByText("This machine is admitted as 10.77.1.1").waitFor();
    expect(await apply("a4")).toMatchObject({ code: 0 });
    await untilGreen("this-machine");
  });

  it("one server's RPC port", async () => {
    await shell(
      lab,
      "a2",
      "nft insert rule inet host incoming tcp dport 8300 drop; nft insert rule inet host incoming tcp sport 8300 drop",
    );
    await openRules("rpc", /a2/);
    expect(await sheet().locator("h2").innerText()).toBe("Open TCP port 8300 on a2");
    expect(await apply("a2")).toMatchObject({ code: 0 });
    await untilGreen("rpc");
  });

  it("one WAN link", async () => {
    await shell(lab, "b1", "nft insert rule inet host incoming ip saddr 10.77.1.8/29 drop");
    await openRules("wan", /ams/, 120_000);
    expect(await sheet().locator("h2").innerText()).toMatch(/^Open ports 8300 and 8302 .*servers of ams/);
    expect(await apply("b1")).toMatchObject({ code: 0 });
    await untilGreen("wan");
  });

  it("all gossip of one client", async () => {
    await shell(
      lab,
      "a4",
      "nft insert rule inet host incoming th dport 8301 drop; nft insert rule inet host incoming tcp sport 8301 drop",
    );
    await openRules("gossip", /a4 .* is down/, 90_000, { isGuess: true });
    expect(await sheet().locator("h2").innerText()).toBe("Open port 8301 on a4");
    expect(await apply("a4")).toMatchObject({ code: 0 });
    await untilGreen("gossip");
  });

  it("a client that the members are shut out of, with iptables after a try with nftables", async () => {
    await shell(lab, "a5", "iptables -I INPUT -s 10.77.1.8/29 -j DROP");
    await openRules("iptables", /a5/, 60_000);
    const slip = await apply("a5", "nftables");
    expect([slip.code, slip.stderr]).toEqual([1, expect.stringContaining("these rules for iptables")]);
    expect(await apply("a5")).toMatchObject({ code: 0 });
    await untilGreen("iptables");
  });

  it("a server's RPC port with ufw, which the sheet then remembers", async () => {
    // ufw leaves open connections alone.
    await shell(lab, "a3", "ufw prepend deny 8300/tcp");
    await lab.stop("a3");
    await startAgent("consul", { ...optionsOf("a3"), server: true, security });
    await openRules("ufw", /a3.*follow/);
    expect(await sheet().getByRole("combobox").inputValue()).toBe("iptables");
    expect(await apply("a3")).toMatchObject({ code: 0 });
    await untilGreen("ufw");

    await workbench.run("Lanekeeper: Open Ports…");
    await sheet().getByText("Consul needs these ports open").waitFor();
    expect(await sheet().getByRole("combobox").inputValue()).toBe("ufw");
  });
});
