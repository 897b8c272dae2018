/** The options of `lanekeeper observe`. */
import { InvalidArgumentError, Option, type Command } from "commander";
import {
  acceptOption,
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
import { ALARM_FORMATS } from "./alarmFormats.ts";
import type { GivenOptions } from "./observe.ts";

export function addCommand(program: Command): void {
  const command = poolOptions(program.command("observe"))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are spares for each other`)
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
    .option("--once", "print the members and exit (exit code 3: pools have merged; 4: other trouble)")
    .addOption(
      new Option(
        "--alarm-on <what>",
        "merge: --webhook and --once heed only merges. If you type trouble, --once also exits with 5 if it can't tell (default: trouble)",
      ).choices(["merge", "trouble"]),
    )
    .option("--record <file>", "save a recording (*.lkrec) with pseudonyms for names, addresses and tags")
    .option("--no-redact", "record real names, addresses and tags")
    .option(
      "--metrics <ip:port>",
      "serve OpenMetrics at /metrics; a port without an address listens on 127.0.0.1",
    )
    .option("--metrics-members", "also export metrics for each member (many more series)")
    .option(
      "--webhook [url]",
      "send an alarm to this address for a merge, a lost quorum and other trouble (default: LANEKEEPER_WEBHOOK)",
    )
    .addOption(webhookFormatOption())
    .option(
      "--cluster-name <name>",
      "name of the cluster in alarms, such as prod-eu (default: an ID read from the cluster)",
    )
    .option("--webhook-test", "send a test message to the webhook and exit (exit code 1: not accepted)")
    .option("--verbose", "also print all findings with their evidence, and the groups of members")
    .addOption(formatOption())
    .action(async (addresses: string[], options: GivenOptions) => {
      const { runObserve } = await import("./observe.ts");
      const isService = options.webhookTest !== true && (options.webhook ?? options.metrics) !== undefined;
      if (isService) outlastOutput();
      process.exitCode = await untilStopped((stopped) => runObserve(addresses, options, stopped), {
        ignoresClosedOutput: options.once === true,
        isService,
      });
    });
  repeatable(command, "--http", "--rpc", "--kube", "--webhook");
}

function webhookFormatOption(): Option {
  const formats = Object.keys(ALARM_FORMATS);
  return new Option(
    "--webhook-format <format>",
    "kind of receiver, once for all addresses or once for each (default: json)",
  )
    .choices(formats)
    .argParser((format: string, before: readonly string[] | undefined) => {
      if (!formats.includes(format))
        throw new InvalidArgumentError(`Allowed choices are ${formats.join(", ")}.`);
      return [...(before ?? []), format];
    });
}
