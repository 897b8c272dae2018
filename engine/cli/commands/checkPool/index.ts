/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import { Option, type Command } from "commander";
import type { CheckPoolOptions } from "../../input/checkCluster.ts";
import {
  acceptOption,
  apiOptions,
  askServersOption,
  cidrOption,
  formatOption,
  keyFileOption,
  kubeOptions,
  labelOption,
  onePoolOption,
  POOL_FORMS,
  poolTypeOption,
  ringOption,
  viaOption,
} from "../../options.ts";
import { untilStopped } from "../../terminal.ts";

export function addCommand(program: Command): void {
  kubeOptions(apiOptions(program.command("check-pool")))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are read together`)
    .description(
      "find out whether a pool is all right: merges, servers that are down, blocked ports and splits. It doesn't join the pool, sends at most 50 requests a second, and ends within two minutes. Through an API, it reads Raft or the rings. With a gossip address and --cidr, it also pings the members and the WAN links.",
    )
    .addOption(
      cidrOption("IP ranges of members that may be contacted; without it, only the given members are"),
    )
    .addOption(askServersOption())
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(poolTypeOption())
    .addOption(ringOption())
    .addOption(onePoolOption())
    .addOption(acceptOption())
    .addOption(
      new Option(
        "--fail-on <level>",
        "exit with 1 if a row is at this level or worse, else with 2 if the members or the leader couldn't be read",
      ).choices(["error", "warning"]),
    )
    .option("--verbose", "also print all findings with their evidence, all pings, and the traffic")
    .addOption(formatOption())
    .action(async (addresses: string[], options: CheckPoolOptions) => {
      const { runCheckPool } = await import("./checkPool.ts");
      process.exitCode = await untilStopped((stopped) => runCheckPool(addresses, options, stopped), {
        ignoresClosedOutput: true,
      });
    });
}
