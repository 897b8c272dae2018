/** The subcommands of `lanekeeper unmix`, and their options. */
import {
  apiOptions,
  askServersOption,
  cidrOption,
  formatOption,
  keyFileOption,
  kubeOptions,
  labelOption,
  planeOption,
  RenamedOption,
  repeatable,
  rosterOptions,
  SAME_AS_FROM,
  serverOptions,
  viaOption,
} from "../../options.ts";
import { Argument, InvalidArgumentError, Option, type Command } from "commander";
import { FIREWALL_FORMATS } from "../../../remediate/firewall/formats/index.ts";
import { ACTS } from "../../../simulate/rehearse/unmix/selection.ts";
import type { RunbookAnswer } from "../../../view/separation/runbookPage.ts";
import type { PlanOptions } from "./plan.ts";
import type { NextOptions, ReadOptions, SayOptions } from "./runbook.ts";
import type { RehearseUnmixOptions } from "./rehearse.ts";
import type { VerifyOptions } from "./verify.ts";
import { MERGE_KINDS } from "../../../view/kinds/findingKinds.ts";

export function addCommand(program: Command): void {
  const unmix = program
    .command("unmix")
    .description("separate two merged pools, step by step; prints commands and runs none");
  addRehearse(unmix);
  addRunbook(unmix);
  addVerify(unmix);
}

function addRunbook(unmix: Command): void {
  kubeOptions(apiOptions(rosterOptions(serverOptions(unmix.command("plan")))))
    .description("start a runbook in a folder, with its steps, journal and firewall rules")
    .requiredOption(
      "--a <side>",
      "side A: a datacenter, IP ranges such as 10.1.0.0/16, or names such as 'dev-*'",
    )
    .requiredOption("--b <side>", "side B, in the same way")
    .requiredOption("-o, --output <folder>", "folder of the runbook")
    .addOption(firewallFormatOption())
    .addOption(kindOption())
    .argument("[source...]", SAME_AS_FROM)
    .action(async (sources: string[], options: PlanOptions) => {
      const { withSources } = await import("../../input/rosterSource.ts");
      const { unmixPlan } = await import("./plan.ts");
      process.exitCode = await unmixPlan(await withSources(sources, options));
    });

  readOptions(unmix.command("next"))
    .description("read the pool again and show the current step with its commands")
    .option("--done <step>", "first confirm that you did the step with this number", parseWholeNumber)
    .addOption(
      new Option("--wait [seconds]", "keep reading until there is something for you to do, at most this long")
        .preset("1800")
        .argParser(parseWholeNumber),
    )
    .action(async (folder: string, options: NextOptions) => {
      const { unmixNext } = await import("./runbook.ts");
      process.exitCode = await unmixNext(folder, options);
    });

  readOptions(unmix.command("status"))
    .description("read the pool again and show the progress of the runbook, without commands")
    .action(async (folder: string, options: ReadOptions) => {
      const { unmixStatus } = await import("./runbook.ts");
      process.exitCode = await unmixStatus(folder, options);
    });

  unmix
    .command("say")
    .description("record something that Lanekeeper can't see, such as that the current step is done")
    .argument("<folder>", "folder of the runbook")
    .addArgument(
      new Argument(
        "<what>",
        "done: the step is done; kept: the firewall rules stay; down: a member is stopped for good; firewall: separate a shared Raft with a firewall instead; unwanted: remove a stray server without saving its data; a, b: a new agent or another datacenter belongs to that side",
      ).choices(["done", "kept", "down", "firewall", "unwanted", "a", "b"]),
    )
    .option(
      "--member <name>",
      "with down: name of the member; with a or b: of the new agent, of the datacenter, or of one of its servers",
    )
    .action(async (folder: string, what: RunbookAnswer | "down" | "a" | "b", options: SayOptions) => {
      const { unmixSay } = await import("./runbook.ts");
      process.exitCode = await unmixSay(folder, what, options);
    });
}

function firewallFormatOption(): Option {
  return new RenamedOption("firewallFormat", "--firewall <format>", "format of the firewall rules")
    .choices(FIREWALL_FORMATS.map(({ id }) => id))
    .default("nftables");
}

function kindOption(): Option {
  return new Option(
    "--kind <kind>",
    "what has merged, if you know better: pools (but not Raft), raft (too), federation (unwanted), lan-wan (a LAN and a WAN pool), one-sided (only one side lists the other), or bridge (one agent is in two pools)",
  ).argParser((word) => {
    const kind = MERGE_KINDS.find((name) => name === word);
    if (kind === undefined) throw new InvalidArgumentError(`Choose one of ${MERGE_KINDS.join(", ")}.`);
    return kind;
  });
}

function addRehearse(unmix: Command): void {
  rosterOptions(unmix.command("rehearse"))
    .description("try the runbook on a simulated copy of the pool; sends nothing")
    .argument("[folder]", "folder of the runbook; or give --from, --a and --b")
    .option("--a <side>", "side A: a datacenter, IP ranges such as 10.1.0.0/16, or names such as 'dev-*'")
    .option("--b <side>", "side B, in the same way")
    .addOption(firewallFormatOption())
    .addOption(kindOption())
    .option(
      "--configs <dir...>",
      "folders with agent configs; simulates the join entries that name the other side",
      [],
    )
    .option(
      "--forget <name...>",
      "simulate that the rules are missing on these hosts (merged LAN and WAN pools: that the agent isn't stopped)",
      [],
    )
    .addOption(
      new Option("--only-side <side>", "simulate that the rules are applied on this side only").choices([
        "a",
        "b",
      ]),
    )
    .addOption(
      new Option("--drop-only <protocol>", "simulate that the rules drop this protocol only").choices([
        "tcp",
        "udp",
      ]),
    )
    .option("--retry-join <from=to...>", "simulate that an agent keeps trying to join that member", [])
    .option(
      "--returner <name...>",
      "simulate that an agent is stopped and starts again after the rules are removed",
      [],
    )
    .option("--order <acts>", `play these steps in this order instead, with commas: ${ACTS.join(", ")}`)
    .option("--seed <number>", "random seed; the same one gives the same run", "1")
    .addOption(formatOption())
    .action(async (folder: string | undefined, options: RehearseUnmixOptions) => {
      const { unmixRehearse } = await import("./rehearse.ts");
      process.exitCode = await unmixRehearse(folder, options);
    });
}

function parseWholeNumber(text: string): number {
  if (!/^\d{1,5}$/.test(text)) throw new InvalidArgumentError("Give a whole number.");
  return Number(text);
}

function readOptions(command: Command): Command {
  const ofSideA = {
    tokenFile: "file with the ACL token for the agents of side A, or for the first --kube",
    authFile: "file with the auth key for the Serf agents of side A",
  };
  // Each server has a Raft configuration of its own, so a runbook asks several APIs.
  return repeatable(kubeOptions(apiOptions(command, ofSideA)), "--http", "--rpc", "--kube")
    .argument("<folder>", "folder of the runbook")
    .option(
      "--from <source...>",
      "what to read: a URL, HOST:PORT of a live member or AGENT=HOST:PORT of a tunnel to it (remembered), a folder with one AGENT.txt per agent, AGENT=FILE, or AGENT=- for standard input",
      [],
    )
    .option(
      "--token-file-b <file>",
      "file with the ACL token for the agents of side B, or for the second --kube",
    )
    .option("--auth-file-b <file>", "file with the auth key for the Serf agents of side B")
    .option(
      "--assign <address=side...>",
      "say whose an API is, if nothing else shows it: URL=a or URL=b (remembered)",
      [],
    )
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(cidrOption("with a live pool: IP ranges of members that may be contacted too"))
    .addOption(askServersOption())
    .option("--read-for <seconds>", "with a live pool: maximum time to read all agents, in seconds", "60")
    .option("--why", "also show the reasons for the step, how to undo it, and optional commands");
}

function addVerify(unmix: Command): void {
  unmix
    .command("verify")
    .description(
      "check whether members of the two sides still reach each other; sends nothing without --send",
    )
    .option(
      "--from <host:port...>",
      "gossip address of one member; not needed if the runbook remembers one",
      [],
    )
    .option("--a <side>", "side A: a datacenter, IP ranges, or names; not needed with --record")
    .option("--b <side>", "side B, in the same way")
    .option(
      "--assign <name=side...>",
      "put a member on side a or b, or on neither: NAME=a, NAME=b, NAME=apart",
      [],
    )
    .addOption(cidrOption("IP ranges of members that may be contacted"))
    .addOption(viaOption())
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
      const { unmixVerify } = await import("./verify.ts");
      process.exitCode = await unmixVerify(options);
    });
}
