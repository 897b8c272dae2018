/**
 * The tasks of the dashboard's page, from a trace of the browser: the longest up to the first picture, and how the work
 * grows from 10,000 to 50,000 members. Times are those of the page's thread on the processor, so a busy machine adds little.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { build } from "esbuild";
import { chromium, type Browser, type Page } from "playwright-core";
import { CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../../support/vscode/workbench.ts";
import { report } from "../rows.ts";
import { median } from "../statistics.ts";
import type { BenchHost } from "./host.ts";

const ROUNDS = 5;
/** Nothing is served: the browser gets the file from here, and compiles it while it loads, as in VS Code. */
const SCRIPT = "http://127.0.0.1/dashboard.js";

interface TraceEvent {
  readonly name: string;
  readonly tid: number;
  /** µs that the thread ran. */
  readonly tdur?: number;
}

interface Host {
  readonly host: BenchHost;
}

/** What a user does after the page has loaded, and what is there when it is done. */
const ACTS = {
  table: (page: Page) => turnTo(page, "members", ".table-body [role=row]"),
  filter: (page: Page) =>
    page.evaluate(() => {
      const field = document.querySelector(".filter");
      Object.assign(field ?? {}, { value: "state:alive name:web-1 rtt>1ms" });
      field?.dispatchEvent(new Event("input"));
    }),
  overview: (page: Page) => turnTo(page, "overview", ".crowd svg"),
  changes: (page: Page) =>
    page.evaluate(async () => {
      for (let round = 1; round <= 20; round += 1) {
        (globalThis as unknown as Host).host.change(round);
        for (let frames = 0; frames < 3; frames += 1) await new Promise(requestAnimationFrame);
      }
    }),
};
type Tasks = Record<keyof typeof ACTS | "first", number[]>;

export async function taskRows(): Promise<void> {
  const host = await hostIn(".");
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  const [small, large]: [Tasks[], Tasks[]] = [[], []];
  try {
    for (let round = 0; round < ROUNDS; round += 1) {
      small.push(await visit(browser, host, 10_000));
      large.push(await visit(browser, host, 50_000));
    }
  } finally {
    await browser.close();
  }
  const sum = (runs: readonly Tasks[], part: keyof Tasks): number =>
    median(runs.map((run) => run[part].reduce((all, ms) => all + ms, 0)));
  const longest = median(small.map(({ first }) => Math.max(...first)));
  report({
    what: "longest task while 10,000 members load",
    measured: `${longest.toFixed(0)} ms`,
    beside: `all tasks: ${sum(small, "first").toFixed(0)} ms`,
  });
  const changing = median(small.map(({ overview, changes }) => Math.max(...overview, ...changes)));
  report({
    what: "longest task while 10,000 members change",
    measured: `${changing.toFixed(0)} ms`,
    beside: `all tasks of one change: ${(sum(small, "changes") / 20).toFixed(0)} ms`,
  });
  for (const part of ["table", "filter", "overview"] as const) {
    const [few, many] = [sum(small, part), sum(large, part)];
    report({
      what: `${part} with 50,000 members`,
      measured: `${many.toFixed(0)} ms`,
      beside: `${(many / few).toFixed(1)} times that of 10,000, ${few.toFixed(0)} ms`,
    });
  }
}

/** With BENCH_BEFORE, the `dist` folder in the checkout of an earlier release. The sample pool is a merged one. */
export async function firstOverviewRow(members: number): Promise<void> {
  const earlier = process.env["BENCH_BEFORE"];
  if (earlier === undefined) return;

  const builds = await Promise.all(
    ["dist", earlier].map(async (dist) => ({
      dist,
      host: await hostIn(path.dirname(dist)),
      times: [] as number[],
    })),
  );
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  try {
    for (let round = 0; round < ROUNDS; round += 1)
      for (const { dist, host, times } of round % 2 === 0 ? builds : builds.toReversed()) {
        const { page, first } = await load(browser, host, members, dist);
        times.push(first.reduce((all, ms) => all + ms, 0));
        await page.close();
      }
  } finally {
    await browser.close();
  }

  const [now = NaN, before = NaN] = builds.map(({ times }) => median(times));
  report({
    what: `first overview of a merged pool of ${members.toLocaleString("en")}`,
    measured: `${now.toFixed(0)} ms`,
    beside: `${(now / before).toFixed(2)} × the release before, ${before.toFixed(0)} ms`,
  });
}

async function hostIn(checkout: string): Promise<string> {
  const entryPoints = [path.join(checkout, "test/bench/dashboard/host.ts")];
  const built = await build({ entryPoints, bundle: true, format: "iife", write: false, logLevel: "error" });
  return built.outputFiles[0]?.text ?? "";
}

async function visit(browser: Browser, host: string, members: number): Promise<Tasks> {
  const { page, first, traced } = await load(browser, host, members, "dist");
  const tasks = {
    first,
    table: await traced(ACTS.table),
    filter: await traced(ACTS.filter),
    overview: await traced(ACTS.overview),
    changes: await traced(ACTS.changes),
  };
  await page.close();
  return tasks;
}

/** Opens the page. `traced` gives the tasks of an act, and `first` has those up to the first picture. */
async function load(browser: Browser, host: string, members: number, dist: string) {
  const page = await browser.newPage({ viewport: { width: 1050, height: 800 } });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.setContent(
    '<!DOCTYPE html><html lang="en"><body class="vscode-dark"><div id="app"></div></body></html>',
  );
  for (const name of ["browser", "dashboard"])
    await page.addStyleTag({ path: `${dist}/webview/${name}.css` });
  // Svelte makes one Error while it loads. That takes 0.1 ms, but 55 ms with a debugger attached, as here.
  const body = readFileSync(`${dist}/webview/dashboard.js`, "utf8").replace(
    "new class extends Error",
    "new class",
  );
  await page.route(SCRIPT, (route) => route.fulfill({ contentType: "text/javascript; charset=utf-8", body }));
  await page.addScriptTag({ content: host });
  await page.evaluate((count) => (globalThis as unknown as Host).host.prepare(count), members);
  const traced = async (act: (page: Page) => Promise<unknown>): Promise<number[]> => {
    await browser.startTracing(page, { categories: ["toplevel", "blink.user_timing"] });
    await act(page);
    // Parts of a page are drawn in tasks of their own, a few frames later.
    await page.evaluate(async () => {
      for (let frames = 0; frames < 12; frames += 1) await new Promise(requestAnimationFrame);
      performance.mark("drawn");
    });
    const { traceEvents } = JSON.parse((await browser.stopTracing()).toString()) as {
      traceEvents: TraceEvent[];
    };
    const thread = traceEvents.find(({ name }) => name === "drawn")?.tid;
    return traceEvents.flatMap(({ name, tid, tdur = 0 }) =>
      tid === thread && name.endsWith("::RunTask") ? [tdur / 1_000] : [],
    );
  };
  const first = await traced(async () => {
    await page.addScriptTag({ url: SCRIPT });
    await shown(page, members > 100 ? ".crowd svg" : ".dot");
  });
  return { page, first, traced };
}

async function turnTo(page: Page, name: "members" | "overview", selector: string): Promise<void> {
  await page.evaluate((to) => (globalThis as unknown as Host).host.post({ kind: "page", page: to }), name);
  await shown(page, selector);
}

/** Without a locator, whose own script would be traced too. */
function shown(page: Page, selector: string): Promise<void> {
  return page.evaluate(async (wanted) => {
    while (document.querySelector(wanted) === null) await new Promise(requestAnimationFrame);
  }, selector);
}
