/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import { InvalidArgumentError, Option, type Command } from "commander";
import { parseGoDurationMs } from "../../../base/time.ts";
import {
  acceptOption,
  stateDirOption,
  apiOptions,
  askServersOption,
  cidrOption,
  clustersFileOption,
  formatOption,
  keyFileOption,
  kubeOptions,
  labelOption,
  onePoolOption,
  POOL_FORMS,
  planeOption,
  ringOption,
  viaOption,
} from "../../options.ts";
import { exitWith, untilStopped } from "../../terminal.ts";
import type { StopOptions } from "./okToStop.ts";

export function addCommand(program: Command): void {
  kubeOptions(apiOptions(program.command("check-pool")))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are read together`)
    .description(
      "find out whether a pool is all right: merges, servers that are down, blocked ports and splits. It doesn't join the pool, sends at most 500 requests a second, and ends within two minutes. Through an API, it reads Raft or the rings. With a gossip address and IP ranges, it also pings the members and the WAN links. If you type --cidr, it sends at most 50 a second, and so takes long enough to find members that pause.",
    )
    .addOption(
      cidrOption(
        "IP ranges of members that may be pinged and asked; without it, only the given members and the listed servers are",
      ),
    )
    .addOption(askServersOption())
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(planeOption())
    .addOption(ringOption())
    .addOption(onePoolOption())
    .addOption(acceptOption())
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .addOption(
      new Option("--all", "check every named cluster, and print one row for each, the worst first").conflicts(
        ["okToStop", "verbose"],
      ),
    )
    .option(
      "--federation",
      "also count the failed clients of Consul's other datacenters, for the exit code and leftovers=N",
    )
    .addOption(
      new Option(
        "--fail-on <level>",
        "exit with 1 if a row is at this level or worse, else with 2 if it can't tell",
      ).choices(["error", "warning"]),
    )
    .addOption(
      new Option(
        "--ok-to-stop",
        "ask whether the server at this URL can be stopped without costing the quorum; exit with 0 for yes, 1 for no, and 2 if that couldn't be read",
      ).conflicts(["failOn", "verbose", "federation"]),
    )
    .option(
      "--server <server>",
      "with --ok-to-stop and a named cluster: the server that you want to stop, by its name, its host or its URL",
    )
    .option(
      "--wait <duration>",
      "with --ok-to-stop: repeat it until it passes, at most this long, such as 5m",
      parseWait,
    )
    .option("--verbose", "also print all findings with their evidence, all pings, and the traffic")
    .addOption(formatOption())
    .action(checkPool);
}

async function checkPool(
  addresses: string[],
  options: StopOptions & { readonly okToStop?: boolean },
): Promise<void> {
  const stray = (["wait", "server"] as const).find((option) => options[option] !== undefined);
  if (stray !== undefined && options.okToStop !== true) {
    process.exitCode = exitWith(2, `--${stray} needs --ok-to-stop`);
    return;
  }

  const run =
    options.okToStop === true
      ? (await import("./okToStop.ts")).runOkToStop
      : (await import("./checkPool.ts")).runCheckPool;
  const isQuick = options.cidr.length === 0;
  process.exitCode = await untilStopped((stopped) => run(addresses, { ...options, isQuick }, stopped), {
    ignoresClosedOutput: true,
  });
}

/** In ms. A bare number is seconds, as with `unmix next --wait`. */
function parseWait(text: string): number {
  const waitMs = parseGoDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  if (waitMs === undefined || waitMs < 0)
    throw new InvalidArgumentError("Give a duration such as 90s or 5m.");
  return waitMs;
}
