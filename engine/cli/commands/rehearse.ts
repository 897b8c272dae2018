/**
 * `lanekeeper rehearse DIR…`: simulates a deployment of config files. Exit codes: 0 no pool contacts another;
 * 1 pools would merge, or only a barrier such as a key would keep them apart; 2 can't tell, wrong use, or
 * unreadable input.
 */
import { jsonText } from "../../base/json.ts";
import type { Writable } from "node:stream";
import { rehearsalJson, rehearsalText } from "../../simulate/rehearse/report.ts";
import { isConclusive, rehearseWithFixes } from "../../simulate/rehearse/rehearse.ts";
import { prepareReading, unreadPathsText } from "./lint/prepareRun.ts";
import type { Command } from "commander";
import { formatOption } from "../options.ts";

export interface RehearseOptions {
  readonly config?: string;
  readonly format: "json" | "text";
}

export function addCommand(program: Command): void {
  program
    .command("rehearse")
    .argument("[places...]", "folders and files with agent configs, or - for standard input", ["."])
    .description("simulate a deployment of agent configs and report pools that would merge")
    .option("--config <file>", "lanekeeper.yaml to use (default: the nearest one)")
    .addOption(formatOption())
    .action(async (places: string[], options: RehearseOptions) => {
      process.exitCode = await runRehearse(places, options);
    });
}

/** Runs the command and gives its exit code. */
export async function runRehearse(
  places: readonly string[],
  { config, format }: RehearseOptions,
  { stdout, stderr }: { readonly stdout: Writable; readonly stderr: Writable } = process,
): Promise<number> {
  const run = await prepareReading(places, config);
  if (!run.ok) {
    stderr.write(`lanekeeper rehearse: ${run.error}\n`);
    return 2;
  }
  const { workspace, options, refine } = run.value;
  const { asIs, fixed } = rehearseWithFixes(workspace.texts, options, refine);
  const unreadable = workspace.unreadable.map(({ path, reason }) => ({ place: path, why: reason }));
  const rehearsal = { asIs: { ...asIs, unread: [...unreadable, ...asIs.unread] }, fixed };
  stdout.write(format === "json" ? `${jsonText(rehearsalJson(rehearsal))}\n` : rehearsalText(rehearsal));
  stderr.write(unreadPathsText(workspace));
  if (workspace.unreadable.length > 0) return 2;
  if (asIs.crossings.length > 0) return 1;
  return isConclusive(asIs) ? 0 : 2;
}
