/** `lanekeeper dashboard` as a team's service: real agents, Alertmanager, a real browser, and the manual's nginx. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { chromium, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { findProgram } from "../platforms/programs.ts";
import { killed } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { startDashboard, type RunningDashboard } from "../support/dashboard.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../support/vscode/workbench.ts";

const isThere = (["consul", "serf", "alertmanager"] as const).every((name) => findAgent(name) !== undefined);
const isSkipped = skip("vscode", canBoot() && isThere, "chromium or an agent is not installed");
const [PROD, STAGING, HERE] = [`${LOOPBACK}.1`, `${LOOPBACK}.2`, `${LOOPBACK}.9.1`];
const DIRECT = `http://${HERE}:9460/`;
const PUBLIC = "https://lanekeeper.example.com:8443/lanes/";

const folder = mkdtempSync(path.join(tmpdir(), "lk-service-"));
const clustersFile = path.join(folder, "clusters.yaml");
const agents = new Map<string, RunningAgent>();
/** The page's errors, and each request that the process has refused. */
const complaints: string[] = [];
let service: RunningDashboard;
let browser: Browser;
let page: Page;

function start(): Promise<RunningDashboard> {
  return startDashboard([
    ...["--all", "--clusters-file", clustersFile, "--state-dir", path.join(folder, "state")],
    ...["--listen", `${HERE}:9460`, "--public-url", PUBLIC],
    ...["--webhook", agents.get("am")?.http ?? "", "--webhook-format", "alertmanager"],
  ]);
}

async function startAgents(): Promise<void> {
  const security = new Security({ product: "consul", folder });
  const web = { name: "web-2", ip: `${PROD}.9` };
  const prod = await startCluster(security, serversAt(PROD, 3), [web]);
  for (const [at, name] of ["srv-1", "srv-2", "srv-3", "web-2"].entries())
    agents.set(name, prod[at] as RunningAgent);
  for (const [name, ip] of [
    ["app-1", `${STAGING}.1`],
    ["app-2", `${STAGING}.2`],
  ] as const)
    agents.set(
      name,
      await startAgent("serf", { name, ip, tags: { dc: "ams", role: "node" }, join: `${STAGING}.1` }),
    );
  agents.set("am", await startAgent("alertmanager", { name: "am", ip: `${LOOPBACK}.3.1` }));

  writeFileSync(path.join(folder, "key.txt"), security.gossipKey);
  writeFileSync(path.join(folder, "token.txt"), security.readingToken);
  writeFileSync(
    clustersFile,
    `prod:
  addresses: ["${security.url(`${PROD}.1`)}", "${PROD}.1:8301"]
  cidr: [${PROD}.0/24]
  key-file: key.txt
  token-file: token.txt
  ca-file: ca.pem
  client-cert-file: client.pem
  client-key-file: client.key
  tls-server-name: ${security.serverName}
staging:
  addresses: ["${STAGING}.1:7946"]
  cidr: [${STAGING}.0/24]
logs:
  adresses: ["${LOOPBACK}.3.1:9094"]
`,
  );
}

async function newPage(options: BrowserContextOptions = {}): Promise<Page> {
  const tab = await browser.newPage({ viewport: { width: 1200, height: 760 }, ...options });
  tab.setDefaultTimeout(PATIENCE_MS);
  tab.on("pageerror", ({ message }) => complaints.push(message));
  tab.on("response", async (response) => {
    const text = response.url().endsWith("/messages") ? await response.text().catch(() => "") : "";
    if (text.startsWith('{"kind":"error"')) complaints.push(text);
  });
  return tab;
}

/** Also at 400 px, where nothing may stick out. */
async function look(name: string, tab = page): Promise<void> {
  mkdirSync(".vscode-test/screenshots", { recursive: true });
  for (const width of [400, 1200]) {
    await tab.setViewportSize({ width, height: 760 });
    await tab.screenshot({ path: `.vscode-test/screenshots/service-${name}-${width}.png` });
    const overflows = await tab.evaluate(() =>
      [...document.querySelectorAll("html, main, dialog")].some(
        (each) => each.scrollWidth > each.clientWidth,
      ),
    );
    expect(overflows, `${name} at ${width} px`).toBe(false);
  }
  expect(await seriousFindings(tab.mainFrame())).toEqual([]);
}

interface Alert {
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
  readonly generatorURL: string;
}

async function alerts(): Promise<Alert[]> {
  return (await agents.get("am")?.read("/api/v2/alerts")) as Alert[];
}

function alertOf(cluster: string, words: RegExp): Promise<Alert> {
  return eventually(`an alert of ${cluster}`, async () =>
    (await alerts()).find(
      ({ labels, annotations }) => labels["cluster"] === cluster && words.test(annotations["summary"] ?? ""),
    ),
  );
}

/** Clicks each button and menu item that a click has uncovered, on each page. Returns their labels. */
async function clickEverything(): Promise<string[]> {
  const clicked = await page.evaluate(async () => {
    const seen = new Set<string>();
    const labelOf = (each: HTMLElement): string =>
      (each.getAttribute("aria-label") ?? each.innerText).trim().replaceAll(/[\d:.]{4,}/g, "");
    const rankOf = (each: HTMLElement): number => {
      if (each.matches("[role=tab], .bar .menu-item")) return 3;
      return /^(?:Close|Show (?:Members|Timeline)|How to Separate)/.test(labelOf(each))
        ? 2
        : Number(!each.closest(".menu-panel, .drawer"));
    };
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, 250));
      const dialog = document.querySelector("dialog");
      const all = [
        ...(dialog ?? document).querySelectorAll<HTMLElement>("button, vscode-button, summary, [role=row]"),
      ];
      const [next] = all
        .filter((each) => each.checkVisibility() && !each.closest("form") && !seen.has(labelOf(each)))
        .sort((a, b) => rankOf(a) - rankOf(b));
      const menu = document.querySelector<HTMLElement>(".bar summary");
      if (next !== undefined) seen.add(labelOf(next));
      else if (dialog !== null) dialog.close();
      else if (seen.has("Keyboard Shortcuts")) return [...seen];
      (next ?? (dialog ? undefined : menu))?.click();
    }
  });
  expect(complaints).toEqual([]);
  return clicked;
}

async function startNginx(): Promise<ChildProcess> {
  const manual = /```nginx\n([^`]+)```/.exec(readFileSync("extension/docs/service.md", "utf8"))?.[1] ?? "";
  const server = manual
    .replace("listen 443", `listen ${HERE}:8443`)
    // A path below the host is the harder case.
    .replace("location /", "location /lanes/")
    .replace("127.0.0.1", HERE)
    .replace("/etc/nginx/lanekeeper.pem", `${folder}/server.pem`)
    .replace("/etc/nginx/lanekeeper.key", `${folder}/server.key`)
    .replace("/etc/nginx", folder);
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (each) => `${each}_temp_path ${each};`,
  );
  const config = `daemon off; master_process off; pid nginx.pid; events {} http { access_log access.log; ${temporary.join(" ")} ${server} }`;
  writeFileSync(path.join(folder, "nginx.conf"), config);
  writeFileSync(path.join(folder, "team.htpasswd"), "kim:{PLAIN}on-call\n");
  chmodSync(folder, 0o755);

  const words = ["-p", folder, "-c", "nginx.conf", "-e", "error.log"];
  const nginx = spawn(findProgram("nginx") ?? "", words, { stdio: "inherit" });
  await eventually("nginx", () =>
    Promise.resolve(spawnSync("curl", ["-sk", `https://${HERE}:8443/`]).status === 0),
  );
  return nginx;
}

describe.skipIf(isSkipped)("the dashboard as a service", () => {
  const row = (name: string, tab = page) =>
    tab.getByRole("listitem").filter({ has: tab.getByRole("heading", { name, exact: true }) });

  beforeAll(async () => {
    await startAgents();
    service = await start();
    const names = `--host-resolver-rules=MAP lanekeeper.example.com ${HERE}`;
    browser = await chromium.launch({ executablePath: CHROMIUM, args: [...CHROMIUM_FLAGS, names] });
    page = await newPage();
  }, 240_000);

  afterAll(async () => {
    await Promise.all([browser.close(), killed(service.child), stopAll(agents.values())]);
    rmSync(folder, { recursive: true });
  });

  it("shows nothing before the login, and then each cluster, the worst first", async () => {
    await page.goto(DIRECT);
    await page.getByLabel("Secret").fill("a guess");
    await page.keyboard.press("Enter");
    await page.getByText("This isn't the current secret.").waitFor();
    await look("login");
    expect(await page.content()).not.toContain("staging");

    await page.getByLabel("Secret").fill(` ${service.secret} `);
    await page.keyboard.press("Enter");
    await row("prod").getByText("is healthy").waitFor();
    await row("staging").getByText("2 members").waitFor();
    expect(await page.getByRole("listitem").first().innerText()).toMatch(/logs[^]*line 14.*addresses/);
    expect(await page.context().cookies()).toEqual([]);
    expect(service.output()).not.toContain(service.secret);
    await look("first");
  });

  it("pages for a bad entry, and reads it once it is mended", async () => {
    await alertOf("logs", /line 14/);
    writeFileSync(clustersFile, readFileSync(clustersFile, "utf8").replace(" adresses", " addresses"));
    await row("logs").getByText("1 member").waitFor();
  });

  it("says when the process is gone, and comes back by itself", async () => {
    await killed(service.child);
    await page.getByText(/This picture is \d+ s old/).waitFor();
    expect(await page.locator(".cluster.is-healthy").count()).toBe(0);
    await look("gone");

    service = await start();
    await row("prod").and(page.locator(".is-healthy")).waitFor();
    await row("prod").click();
    await page.getByRole("heading", { name: "is healthy" }).waitFor();
    service.child.kill("SIGSTOP");
    await page.getByText(/This picture is \d+ s old/).waitFor();
    await page.getByRole("heading", { name: "Can't tell" }).waitFor();
    expect(await page.getByLabel("State of the cluster").innerText()).toMatch(
      /^(?![^]*No member)[^]*Lanekeeper has stopped/,
    );
    await look("hung");
    service.child.kill("SIGCONT");
    await page.getByRole("heading", { name: "is healthy" }).waitFor();
  });

  it("checks the pool's health in the process", async () => {
    await page.getByRole("button", { name: "Check Pool Health…" }).first().click();
    await page
      .getByRole("region", { name: /Health check at/ })
      .getByRole("cell", { name: "web-2" })
      .waitFor();
    await look("check");
  });

  it.skipIf(skip("platforms", findProgram("nginx") !== undefined, "nginx is not installed"))(
    "opens an alarm's link behind nginx, and tells the receivers what was accepted there",
    async () => {
      const nginx = await startNginx();
      onTestFinished(() => killed(nginx));
      agents.get("srv-3")?.signal("SIGKILL");
      const { generatorURL } = await alertOf("prod", /srv-3/);
      expect(generatorURL).toMatch(`${PUBLIC}?cluster=prod&incident=`);

      const httpCredentials = { username: "kim", password: "on-call" };
      const tab = await newPage({ ignoreHTTPSErrors: true, httpCredentials, colorScheme: "dark" });
      await tab.goto(`${PUBLIC.slice(0, -1)}#login=${service.secret}`);
      await row("prod", tab).getByText("srv-3").first().waitFor();
      expect(tab.url()).toBe(PUBLIC);
      await look("trouble", tab);

      await tab.goto(generatorURL);
      await tab.getByRole("heading", { name: /srv-3/ }).waitFor();
      await look("incident", tab);
      await tab.getByRole("button", { name: "Show Overview" }).click();
      await tab.getByRole("button", { name: "What to Do" }).click();
      await tab.getByRole("button", { name: "Accept as Known" }).click();
      await tab.getByLabel("Reason").fill("disk swap");
      await look("accept", tab);
      await tab.getByRole("button", { name: "Accept", exact: true }).click();

      await tab.getByText(/srv-3.*by kim from .*disk swap/).waitFor();
      await alertOf("prod", /Accepted.*by kim from .*srv-3.*disk swap/);
      await tab.getByRole("button", { name: "Stop Accepting" }).click();
      await tab.getByRole("heading", { name: "srv-3" }).waitFor();
      expect(
        `${readFileSync(path.join(folder, "access.log"), "utf8")}${JSON.stringify(await alerts())}`,
      ).not.toContain(service.secret);
      await tab.close();
    },
  );

  it("has only buttons that work, in an outage and in a merge", async () => {
    for (const name of ["srv-2", "srv-3", "web-2"]) agents.get(name)?.signal("SIGKILL");
    await page.goto(`${DIRECT}?cluster=prod`);
    await page.getByRole("heading", { name: "quorum" }).waitFor();
    await page.getByRole("button", { name: "What to Do" }).click();
    await page.getByText(/lanekeeper peers-json prod\b/).waitFor();
    await look("outage");
    expect(await clickEverything()).toEqual(expect.arrayContaining(["Open Ports…", "List Keys"]));
    // Those clicks may leave the Timeline before they get to its events.
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.goto(`${DIRECT}?cluster=prod&tab=timeline`);
    await page.locator(".events > summary").click();
    await page.getByRole("button", { name: "Copy Events" }).click();
    await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain("srv-2");

    for (const at of [7, 8]) {
      const options = {
        name: `db-${at}`,
        ip: `${STAGING}.${at}`,
        tags: { dc: "fra", role: "node" },
        join: `${STAGING}.1`,
      };
      agents.set(options.name, await startAgent("serf", options));
    }
    await page.goto(`${DIRECT}?cluster=staging`);
    await page.getByRole("heading", { name: "merged" }).waitFor();
    await page.getByRole("button", { name: "What to Do" }).click();
    await page.getByText(/lanekeeper unmix plan/).waitFor();
    await look("merge");
    expect(await clickEverything()).toContain("Separate");
  });

  it("ends all logins when the secret's file is deleted", async () => {
    rmSync(service.secretFile);
    await page.getByText("This login has ended.").waitFor();
    await page.reload();
    await page.getByRole("heading", { name: "Log in" }).waitFor();
    expect(await page.content()).not.toContain("staging");
    expect(complaints).toEqual([]);
  });
});
