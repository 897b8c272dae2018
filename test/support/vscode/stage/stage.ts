/**
 * The dashboard in a real VS Code, with sample pools of any size that are made in its own page. Nothing else changes the
 * page, because the pool for which it was opened is gone.
 */
import { build } from "esbuild";
import type { Frame } from "playwright-core";
import type { Workbench } from "../workbench.ts";

/** Opens the dashboard and runs the script in its page. */
export async function openStage(workbench: Workbench, script: string): Promise<Frame> {
  await workbench.showViews();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await workbench.choice("Custom…").click();
  await workbench.row("Three members, loopback").click();
  const frame = await workbench.webview(".age");
  await frame.getByText("3 alive").first().waitFor();
  await workbench.run("Lanekeeper: Delete Test Cluster");
  await frame.locator(".banner.kind-stopped").waitFor();
  const options = { bundle: true, format: "iife", write: false, logLevel: "error" } as const;
  const { outputFiles } = await build({ ...options, entryPoints: [script] });
  await frame.evaluate(outputFiles[0]?.text ?? "");
  return frame;
}
