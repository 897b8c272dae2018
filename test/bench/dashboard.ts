/**
 * What 10,000 members cost the observer, the messages to the dashboard, and its
 * page. The page runs in a real VS Code in a headless Chromium without a graphics card. Run: npm run bench -- dashboard
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { openStage } from "../support/vscode/stage/stage.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";
import type { InPage, PageTimes } from "./dashboard/inPage.ts";
import { observerRows } from "./dashboard/observer.ts";
import { firstOverviewRow, taskRows } from "./dashboard/tasks.ts";
import { transportRows } from "./dashboard/transport.ts";
import type { WaitTimes } from "./dashboard/waits.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";

observerRows();
transportRows();
if (canBoot()) {
  await taskRows();
  for (const members of [10, 10_000]) await firstOverviewRow(members);
  await inVsCode();
}

async function inVsCode(): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-bench-"));
  const settings = { "lanekeeper.testCluster.addressRange": `${LOOPBACK}.0.0/16` };
  const workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
  try {
    const frame = await openStage(workbench, "test/bench/dashboard/inPage.ts");
    type Page = { inPage: InPage };
    waitRows(await frame.evaluate(() => (globalThis as unknown as Page).inPage.waits()));
    pageRows(await frame.evaluate(() => (globalThis as unknown as Page).inPage.measure()));
    const screenshot = process.env["BENCH_SCREENSHOT"];
    if (screenshot !== undefined) await workbench.page.screenshot({ path: screenshot });
  } finally {
    await workbench.close();
    rmSync(folder, { recursive: true });
  }
}

/** How long a user waits for the whole page. */
function waitRows({ firstPaint, grid, table, filter, longestTask, memoryMb }: WaitTimes): void {
  const [gridMs, tableMs, filterMs] = [median(grid), median(table), Math.max(...filter)];
  report({
    what: "show the overview of 10,000 members",
    measured: ms(firstPaint),
    beside: `then ${memoryMb.toFixed(0)} MB of heap`,
  });
  report({
    what: "update the overview, 500 of 10,000 changed",
    measured: ms(gridMs),
    beside:
      longestTask.ms === 0 ? "no long task" : `longest task: ${ms(longestTask.ms)} ${longestTask.during}`,
  });
  report({
    what: "update the table, 500 of 10,000 changed",
    measured: ms(tableMs),
    beside: "sorted and filtered anew",
  });
  report({
    what: "filter 10,000 members while typing",
    measured: ms(filterMs),
    beside: "the slowest of five",
  });
}

function pageRows({ update, sort, firstSort, filter }: PageTimes): void {
  const [updateMs, sortMs] = [median(update), median(sort)];
  report({
    what: "picture of 10,000, computed again",
    isDetail: true,
    measured: ms(updateMs),
    beside: "groups, headline and paths",
  });
  report({
    what: "sort 10,000 members",
    measured: ms(sortMs),
    beside: `by name the first time: ${ms(median(firstSort))}`,
  });
  report({
    what: "table of 10,000: filter by three conditions",
    isDetail: true,
    measured: ms(median(filter)),
    beside: "",
  });
}

function ms(value: number): string {
  return `${value.toFixed(2)} ms`;
}
