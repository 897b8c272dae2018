/** What a user waits for, from the cause to the screen, in a real VS Code with real Consul. Needs a fresh `dist/`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { chromium, type Frame, type Page } from "playwright-core";
import { eventually } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { CHROMIUM, CHROMIUM_FLAGS, Workbench } from "../support/vscode/workbench.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const RUNS = 5;
const SERVERS = 3;
const NET = `${LOOPBACK}.1`;
const SEED = `${NET}.1:8301`;

/** When the first agent logged that a member had failed. */
const failedAtMs = new Map<string, number>();
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-waits-"));
cpSync("test/fixtures/workspace/accident", folder, { recursive: true });
const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
try {
  await startAgents();
  const checks = await repeat(checkPool);
  await workbench.openFile("west.hcl");
  const keystrokes = await repeat(keystroke);
  await workbench.run("View: Revert and Close Editor");
  await workbench.run(OBSERVE);
  await enterAddress(workbench, SEED);
  const dashboard = await workbench.webview(".drawing");
  const crashes = await repeat(() => crash(dashboard));
  reportTimes("from a crash to “failed” on the screen", crashes, "Consul's own log");
  reportTimes("`check-pool` to its first line", checks, "its end");
  reportTimes("from a keystroke to its finding", keystrokes, "the typed character");
} finally {
  await workbench.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
}
reportTimes("`npm start` to the demo's picture", await repeat(startDemo), "VS Code's window");

interface Times {
  readonly ms: number;
  /** Of what the figure is compared with, from the same start. */
  readonly besideMs: number;
}

async function startAgents(): Promise<void> {
  const onLine = (line: string): void => {
    const [, name] = /EventMemberFailed: (\S+)/.exec(line) ?? [];
    if (name !== undefined && !failedAtMs.has(name)) failedAtMs.set(name, performance.now());
  };
  for (let host = 1; host <= SERVERS + RUNS; host += 1) {
    const place = { name: `node-${host}`, ip: `${NET}.${host}`, datacenter: "dc1", join: `${NET}.1` };
    const agent = await startAgent("consul", { ...place, server: host <= SERVERS, bootstrapExpect: SERVERS });
    agent.onLine(onLine);
    agents.push(agent);
  }
  await eventually("all to join", async () => (await agents[0]?.members())?.length === agents.length);
}

/** `script` gives it a terminal: in a pipe, only the final answer is printed. */
async function checkPool(): Promise<Times> {
  const elapsed = stopwatch();
  const line = `"${process.execPath}" dist/lanekeeper.cjs check-pool ${SEED} --cidr ${NET}.0/24`;
  const command = spawn("script", ["-qc", line, "/dev/null"], { env: {} });
  const [ms, besideMs] = await Promise.all([
    once(command.stdout, "data").then(elapsed),
    once(command, "close").then(elapsed),
  ]);
  return { ms, besideMs };
}

/** Types the last digit of an address of the other datacenter. */
async function keystroke(): Promise<Times> {
  const { page } = workbench;
  await page.locator(".squiggly-error").waitFor();
  for (const key of ["Control+End", "ArrowUp", "End", "ArrowLeft", "ArrowLeft", "Backspace"])
    await page.keyboard.press(key);
  await page.locator(".squiggly-error").waitFor({ state: "detached" });
  await pause(1_000);
  const elapsed = stopwatch();
  const [ms, besideMs] = await Promise.all([
    shows(page, ".squiggly-error", "").then(elapsed),
    shows(page, ".view-line", "127.71.1.10").then(elapsed),
    page.keyboard.press("0"),
  ]);
  return { ms, besideMs };
}

async function crash(dashboard: Frame): Promise<Times> {
  const victim = agents.findLast(({ name }) => !failedAtMs.has(name));
  if (victim === undefined) throw new Error("no agent is left");
  const failed = `${failedAtMs.size + 1} failed`;
  // The extra reads for the last victim must be over.
  await pause(5_000 + 5_000 * Math.random());
  const startMs = performance.now();
  victim.signal("SIGKILL");
  await shows(dashboard, ".numbers", failed);
  return { ms: performance.now() - startMs, besideMs: (failedAtMs.get(victim.name) ?? NaN) - startMs };
}

/** With the packages and VS Code downloaded, and a browser that is open but has nothing in its cache. */
async function startDemo(): Promise<Times> {
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  const page = await browser.newPage();
  const elapsed = stopwatch();
  const start = spawn(process.execPath, ["test/buildScripts/start.mjs", "--browser"]);
  try {
    for await (const line of createInterface(start.stdout)) {
      if (!line.startsWith("http")) continue;
      await page.goto(line);
      break;
    }
    await shows(page, ".statusbar", "");
    const besideMs = elapsed();
    await page.frameLocator("iframe.webview").frameLocator("#active-frame").locator(".drawing").waitFor();
    return { ms: elapsed(), besideMs };
  } finally {
    await browser.close();
    if (start.kill("SIGINT")) await once(start, "exit");
  }
}

/** Looks at every frame that is drawn. Playwright's locators look only twice a second. */
async function shows(page: Page | Frame, selector: string, text: string): Promise<void> {
  await page.evaluate(
    async (wanted) => {
      const isShown = (): boolean =>
        Array.from(document.querySelectorAll(wanted.selector)).some(({ textContent }) =>
          textContent.includes(wanted.text),
        );
      const endMs = Date.now() + 60_000;
      while (!isShown()) {
        if (Date.now() > endMs) throw new Error(`no ${wanted.selector} shows "${wanted.text}"`);
        await new Promise(requestAnimationFrame);
      }
    },
    { selector, text },
  );
}

function stopwatch(): () => number {
  const startMs = performance.now();
  return () => performance.now() - startMs;
}

async function repeat(measure: () => Promise<Times>): Promise<Times[]> {
  const runs: Times[] = [];
  while (runs.length < RUNS) runs.push(await measure());
  return runs;
}

function reportTimes(what: string, runs: readonly Times[], beside: string): void {
  const seconds = (key: keyof Times): string => (median(runs.map((run) => run[key])) / 1_000).toFixed(2);
  report({ what, measured: `${seconds("ms")} s`, beside: `${beside}: ${seconds("besideMs")} s` });
}
