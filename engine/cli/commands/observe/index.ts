/** The options of `lanekeeper observe`. */
import { Option, type Command } from "commander";
import {
  acceptOption,
  clustersFileOption,
  stateDirOption,
  federationOption,
  formatOption,
  onePoolOption,
  POOL_FORMS,
  poolOptions,
  repeatable,
} from "../../options.ts";
import { outlastOutput } from "../../outputStreams.ts";
import { untilStopped } from "../../terminal.ts";
import type { GivenOptions } from "./givenClusters.ts";
import { receiverOptions } from "./receiverOptions.ts";

export function addCommand(program: Command): void {
  const command = poolOptions(program.command("observe"))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are fallback addresses`)
    .description("show the members of one or more pools without joining them")
    .addOption(
      new Option("--attach <how>", "observe as a guest (shadow), or join as a member that the pool lists")
        .choices(["shadow", "member"])
        .default("shadow"),
    )
    .option(
      "--yes-join <name>",
      "with --attach member: name to join under; without it, nothing joins and the effects are explained",
    )
    .option("--bind <ip:port>", "with --attach member: address to listen on (default: chosen automatically)")
    .addOption(federationOption())
    .addOption(onePoolOption())
    .addOption(acceptOption())
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .option("--once", "print the members and exit (exit code 3: pools have merged; 4: other trouble)")
    .option("--record <file>", "save a recording (*.lkrec) with pseudonyms for names, addresses and tags")
    .option("--no-redact", "record real names, addresses and tags")
    .option("--verbose", "also print all findings with their evidence, and the groups of members")
    .addOption(formatOption());
  receiverOptions(
    command,
    "merge: --webhook and --once heed only merges. If you type trouble, --once also exits with 5 if it can't tell",
  ).action(async (addresses: string[], options: GivenOptions) => {
    const { runObserve } = await import("./observe.ts");
    const isService =
      options.webhookTest !== true && (options.webhook ?? options.metrics ?? options.heartbeat) !== undefined;
    if (isService) outlastOutput();
    process.exitCode = await untilStopped((stopped) => runObserve(addresses, options, stopped), {
      ignoresClosedOutput: options.once === true,
      isService,
    });
  });
  repeatable(command, "--http", "--rpc", "--kube");
}
