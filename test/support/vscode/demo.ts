/** VS Code as `npm start` opens it: a copy of the demo's configs, which the extension is told of. */
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import { Workbench, type WorkbenchOptions } from "./workbench.ts";

/** Closes it when the test has finished. */
export async function openDemo(
  options: Pick<WorkbenchOptions, "settings" | "viewport"> = {},
): Promise<Workbench> {
  const place = realpathSync(mkdtempSync(path.join(tmpdir(), "lk-demo-")));
  const folder = path.join(place, "lanekeeper-demo");
  cpSync("extension/demo", folder, { recursive: true });
  const env = { LANEKEEPER_DEMO: folder };
  const workbench = await Workbench.open({ ...options, folder, extension: path.resolve("."), env });
  onTestFinished(async () => {
    await workbench.screenshot("demo-end");
    await workbench.close();
    rmSync(place, { recursive: true });
  });
  return workbench;
}
