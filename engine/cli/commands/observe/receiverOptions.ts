/** The options for webhooks and metrics, which `observe` and `dashboard` share. */
import { InvalidArgumentError, Option, type Command } from "commander";
import { repeatable } from "../../options.ts";
import { ALERT_FORMATS } from "../../../service/alerts/formats.ts";

/** `alarmOn` describes `--alarm-on`. */
export function receiverOptions(command: Command, alarmOn: string): Command {
  command
    .option(
      "--metrics <ip:port>",
      "serve OpenMetrics at /metrics; a port without an address listens on 127.0.0.1",
    )
    .option("--metrics-members", "also export metrics for each member (many more series)")
    .option(
      "--webhook [url]",
      "send an alert to this address for a merge, a lost quorum and other trouble (default: LANEKEEPER_WEBHOOK)",
    )
    .addOption(webhookFormatOption())
    .option("--pagerduty-warnings", "send warnings to PagerDuty too (default: only critical alerts)")
    .option(
      "--cluster-name <name>",
      "name of the cluster in alerts, such as prod-eu (default: an ID read from the cluster)",
    )
    .option(
      "--heartbeat [url]",
      "call this dead man's switch each minute while clusters are judged and alerts are delivered (default: LANEKEEPER_HEARTBEAT)",
    )
    .option("--webhook-test", "send a test message to the webhook and exit (exit code 1: not accepted)")
    .addOption(
      new Option("--alarm-on <what>", `${alarmOn} (default: trouble)`).choices(["merge", "trouble"]),
    );
  return repeatable(command, "--webhook");
}

function webhookFormatOption(): Option {
  const formats = Object.keys(ALERT_FORMATS);
  return new Option(
    "--webhook-format <format>",
    "kind of receiver, once for all addresses or once for each (default: slack and pagerduty for their own hosts, else json)",
  )
    .choices(formats)
    .argParser((format: string, before: readonly string[] | undefined) => {
      if (!formats.includes(format))
        throw new InvalidArgumentError(`Allowed choices are ${formats.join(", ")}.`);
      return [...(before ?? []), format];
    });
}
