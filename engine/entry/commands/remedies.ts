/** The options of `firewall` and `force-leave`. */
import {
  apiOptions,
  bothSidesOptions,
  cidrOption,
  keyFileOption,
  labelOption,
  planeOption,
  rosterOptions,
} from "./options.ts";
import { Option, type Command } from "commander";
import { DIALECTS } from "../../firewall/dialects/index.ts";
import { LEAVE_STYLES } from "../../unmix/leaveStyles.ts";
import type { FirewallOptions } from "./firewall.ts";
import type { VerifyOptions } from "./unmixVerify.ts";
import { addUnmixRunbook } from "./runbookCommandLine.ts";
import type { ForceLeaveOptions } from "./forceLeave.ts";

export function addRemedyCommands(program: Command): void {
  const unmix = program
    .command("unmix")
    .description("separate two merged pools, step by step; prints commands and runs none");
  addUnmixRunbook(unmix);
  addUnmixVerify(unmix);
  addFirewall(program);
  addForceLeave(program);
}

function addFirewall(program: Command): void {
  apiOptions(rosterOptions(program.command("firewall"), "a folder of agent configs"))
    .description("write firewall rules that separate two sides of a pool; applies none")
    .requiredOption(
      "--a <side>",
      "side A: a datacenter, IP ranges such as 10.1.0.0/16, or names such as 'dev-*'",
    )
    .requiredOption("--b <side>", "side B, in the same way")
    .addOption(
      new Option("--format, --dialect <format>", "format of the rules")
        .choices(DIALECTS.map(({ id }) => id))
        .default("nftables"),
    )
    .addOption(
      new Option("--product <product>", "with a folder of configs: product whose agents to use").choices([
        "consul",
        "nomad",
        "serf",
        "memberlist",
      ]),
    )
    .option(
      "-o, --output <folder>",
      "folder for the whole rule set with its scripts (default: print the rules)",
    )
    .option("--wan", "in a LAN pool: block the servers' WAN gossip port too", false)
    .option("--server-rpc", "block the servers' RPC port too", false)
    .option(
      "--whole-addresses",
      "block all traffic between the two sides, including SSH, not only gossip",
      false,
    )
    .option(
      "--raft-is-apart",
      "confirm that you ran `raft list-peers` on every server and saw no server of the other side",
      false,
    )
    .option(
      "--widen <bits>",
      "allow wider IP ranges, which may include unknown hosts: shortest IPv4,IPv6 prefix, such as 24,64",
    )
    .option(
      "--confirm-within <seconds>",
      "seconds until applied rules are rolled back unless you confirm them on the host; 0 turns this off",
      "60",
    )
    .action(async (options: FirewallOptions) => {
      const { firewall } = await import("./firewall.ts");
      process.exitCode = await firewall(options);
    });
}

function addForceLeave(program: Command): void {
  apiOptions(bothSidesOptions(program.command("force-leave")))
    .description("write force-leave commands that remove each side's members from the other side; runs none")
    .option("--a <side>", "side A: a datacenter, IP ranges, or names such as 'dev-*'")
    .option("--b <side>", "side B, in the same way")
    .option(
      "--filter <filter>",
      "instead of naming sides: force-leave the members that match, such as 'state:failed dc:dc2'",
    )
    .addOption(
      new Option("--format, --style <format>", "format of the commands (default: fits the product)").choices([
        ...LEAVE_STYLES,
      ]),
    )
    .option("-o, --output <folder>", "folder for one script per side (default: print them)")
    .option("--batch-size <number>", "members to force-leave before each pause", "5")
    .option("--pause <seconds>", "length of each pause, in seconds", "10")
    .action(async (options: ForceLeaveOptions) => {
      const { forceLeave } = await import("./forceLeave.ts");
      process.exitCode = await forceLeave(options);
    });
}

function addUnmixVerify(unmix: Command): void {
  unmix
    .command("verify")
    .description(
      "check whether members of the two sides still reach each other; sends nothing without --send",
    )
    .requiredOption(
      "--from <host:port...>",
      "gossip address of one member; with --record, one of each side is better",
    )
    .option("--a <side>", "side A: a datacenter, IP ranges, or names; not needed with --record")
    .option("--b <side>", "side B, in the same way")
    .option(
      "--assign <name=side...>",
      "put a member on side a or b, or on neither: NAME=a, NAME=b, NAME=apart",
      [],
    )
    .addOption(cidrOption("IP ranges of members that may be contacted"))
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(planeOption())
    .option("--send", "send the pings; without it, only the plan is printed", false)
    .option(
      "--record <folder>",
      "check the members of the runbook in this folder, and save the result in its journal",
    )
    .option(
      "--confirmed",
      "confirm that the rules were confirmed on every host, so that no rollback timer runs",
      false,
    )
    .action(async (options: VerifyOptions) => {
      const { unmixVerify } = await import("./unmixVerify.ts");
      process.exitCode = await unmixVerify(options);
    });
}
