/**
 * `lanekeeper firewall`: writes a rule set for two sides of a pool, or with `--allow` the ports that a cluster needs.
 * Exit codes: 0 written, 1 refused or beyond the platform's limits, 2 wrong use.
 */
import { stat } from "node:fs/promises";
import { fail, type Result } from "../../base/result.ts";
import { utcText } from "../../base/time.ts";
import { t } from "../../base/message.ts";
import type { Widening } from "../../remediate/firewall/cidrs.ts";
import { generatedFilesIn } from "../../io/files/generatedFiles.ts";
import { writeFiles } from "../../io/files/writeFiles.ts";
import { FIREWALL_FORMATS, firewallFormatOf } from "../../remediate/firewall/formats/index.ts";
import { buildPolicy, CAREFUL } from "../../remediate/firewall/buildPolicy.ts";
import { setReadme } from "../../remediate/runbook/commands/ruleSet.ts";
import type { Policy } from "../../remediate/firewall/policy.ts";
import type { PolicyRefusal } from "../../remediate/firewall/refusal.ts";
import {
  readRoster,
  readSides,
  sourcesOf,
  suggestionText,
  withNamedSource,
  withSources,
  type RosterOptions,
  type SideOptions,
} from "../input/rosterSource.ts";
import type { GossipProduct } from "../../lint/model/agent.ts";
import { VERSION } from "../../base/version.ts";
import { warn } from "../../io/log.ts";
import { exitWith, type CommandProblem } from "../terminal.ts";
import { Option, type Command } from "commander";
import {
  apiOptions,
  kubeOptions,
  onePoolOption,
  RenamedOption,
  rosterOptions,
  SAME_AS_FROM,
  serverOptions,
} from "../options.ts";
import { verbatim } from "../secretGuard.ts";

export interface FirewallOptions extends RosterOptions, SideOptions {
  /** Product whose agents count, if `from` is a folder of agent configs. */
  readonly product?: GossipProduct;
  readonly firewallFormat: string;
  readonly output?: string;
  readonly wan: boolean;
  readonly serverRpc: boolean;
  readonly wholeAddresses: boolean;
  readonly raftIsApart: boolean;
  /** `24,64`: how short the prefixes of widened ranges may become, for IPv4 and IPv6. */
  readonly widen?: string;
  readonly confirmWithin: string;
}

type GivenOptions = Omit<FirewallOptions, "a" | "b"> & Partial<SideOptions> & { readonly allow?: boolean };

const ONLY_FOR_SIDES = [
  "a",
  "b",
  "assign",
  "wan",
  "serverRpc",
  "wholeAddresses",
  "raftIsApart",
  "widen",
  "confirmWithin",
];

export function addCommand(program: Command): void {
  const firewallCommand = allowOptions(program.command("firewall"));
  kubeOptions(apiOptions(rosterOptions(serverOptions(firewallCommand), "a folder of agent configs")))
    .description("write firewall rules that open a cluster's ports, or separate two sides; applies none")
    .argument("[source...]", SAME_AS_FROM)
    .option("--a <side>", "side A: a datacenter, IP ranges such as 10.1.0.0/16, or names such as 'dev-*'")
    .option("--b <side>", "side B, in the same way")
    .addOption(
      new RenamedOption("firewallFormat", "--format <format>", "format of the rules")
        .choices(FIREWALL_FORMATS.map(({ id }) => id))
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
    .option(
      "--wan",
      "in a LAN pool: block the servers' WAN gossip port even between two datacenter names",
      false,
    )
    .option("--server-rpc", "block the servers' RPC port too", false)
    .option(
      "--whole-addresses",
      "block all traffic between the two sides, including SSH, not only gossip",
      false,
    )
    .option(
      "--raft-is-apart",
      "confirm that `raft list-peers -stale` on every server shows no server of the other side; or, with every server's list in --from, the same leaders and voters two minutes later",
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
    .action(async (sources: string[], given: GivenOptions, command: Command) => {
      const hasFormat = command.getOptionValueSource("firewallFormat") !== "default";
      process.exitCode = await withNamedSource(await withSources(sources, given), (options) =>
        runFirewall(options, hasFormat),
      );
    });

  for (const option of firewallCommand.options)
    if (ONLY_FOR_SIDES.includes(option.attributeName())) option.helpGroup("Options: separating two sides");
}

function allowOptions(command: Command): Command {
  return command
    .addOption(
      new Option(
        "--allow",
        "print the ports that the cluster needs; with --format, the rules that open them",
      ).conflicts(ONLY_FOR_SIDES),
    )
    .addOption(
      new Option(
        "--allow-from <dc=ranges>",
        "admit a datacenter from these IP ranges (default: its living members), a failed member by its name, watcher=RANGE, or this-machine; may be repeated",
      )
        .argParser((value: string, before: readonly string[] | undefined) => [...(before ?? []), value])
        .implies({ allow: true }),
    )
    .addOption(
      new Option(
        "--only <traffic:ends>",
        "open one path only, as check-pool prints it: udp:web-2, rpc:srv-1, or wan:ams:nyc",
      ).implies({ allow: true }),
    )
    .addOption(onePoolOption());
}

async function runFirewall({ a, b, allow, ...options }: GivenOptions, hasFormat: boolean): Promise<number> {
  if (allow === true) {
    const { firewallAllow } = await import("./firewallAllow.ts");
    return firewallAllow({ ...options, firewallFormat: hasFormat ? options.firewallFormat : undefined });
  }
  return a === undefined || b === undefined ? askForSides(options) : firewall({ ...options, a, b });
}

async function askForSides(options: RosterOptions): Promise<number> {
  const source = await readRoster(options);
  const found = source.ok ? suggestionText(source.value.roster) : "";
  return exitWith(
    2,
    `name the two sides with --a and --b: a datacenter, IP ranges, or names such as 'dev-*'. To open ports instead, use --allow. ${found}`.trimEnd(),
  );
}

export async function firewall(options: FirewallOptions): Promise<number> {
  const format = firewallFormatOf(options.firewallFormat);
  if (format === undefined)
    return exitWith(
      2,
      `"${options.firewallFormat}" isn't a firewall format; choose one of ${FIREWALL_FORMATS.map(({ id }) => id).join(", ")}`,
    );

  const policy = await readPolicy(options);
  if (!policy.ok) return exitWith(policy.error.code, policy.error.text);
  for (const warning of policy.value.warnings) warn(`note: ${warning}`);

  const files = format.render(policy.value);
  if (options.output === undefined) process.stdout.write(verbatim(files[0]?.text ?? ""));
  else {
    if (["json", "yaml"].includes(options.output) || firewallFormatOf(options.output) !== undefined)
      warn(`note: -o names a folder. These rules are for ${format.id}; --format chooses another kind`);
    const readme = { name: "README.md", text: setReadme(policy.value, format) };
    const outputs = generatedFilesIn(options.output, [...files, readme]);
    const written = writeFiles(outputs, { createFolders: true });
    if (!written.ok) return exitWith(2, written.error.message);
    warn(`wrote ${outputs.map(({ path }) => path).join(", ")}`);
  }

  // A shortcoming doesn't stop the output: the quota may be higher, and the rules still keep separate pools apart.
  const shortcoming = format.shortcoming?.(policy.value);
  return shortcoming === undefined ? 0 : exitWith(1, shortcoming);
}

async function readPolicy(options: FirewallOptions): Promise<Result<Policy, CommandProblem>> {
  const wrong = (text: string): Result<never, CommandProblem> => fail({ code: 2, text });
  const widening = options.widen === undefined ? CAREFUL.widening : readWidening(options.widen);
  if (widening === undefined)
    return wrong(`--widen needs two prefix lengths such as 24,64, not "${options.widen ?? ""}"`);
  if (!/^\d{1,5}$/.test(options.confirmWithin))
    return wrong("--confirm-within needs a number of seconds; 0 turns the rollback off");

  const [from, ...others] = sourcesOf(options);
  const isConfigs = from !== undefined && others.length === 0 && (await isFolder(from));
  const source = await (isConfigs
    ? (await import("../input/configSource.ts")).readConfigRoster({ ...options, from })
    : readRoster(options));
  if (!source.ok) return wrong(source.error);

  const { roster, observerIps } = source.value;
  const sides = readSides(roster, options);
  if (!sides.ok) return sides;

  const policy = buildPolicy(roster, sides.value, {
    ports: { wan: options.wan, serverRpc: options.serverRpc, everything: options.wholeAddresses },
    widening,
    observerIps,
    confirmWithinSeconds: Number(options.confirmWithin),
    isRaftChecked: options.raftIsApart,
    written: `${utcText(Date.now())} by Lanekeeper ${VERSION}`,
  });
  if (policy.ok) return policy;

  const { message, advice } = policy.error;
  return fail({ code: 1, text: t`${message} ${advice}${howToAnswer(policy.error)}` });
}

function howToAnswer({ kind, members }: PolicyRefusal): string {
  if (kind === "raftUnread")
    return " If none has, give the lists of both sides with the members (--from members.txt peers-a.txt peers-b.txt), or add --raft-is-apart. With a gossip address and --cidr, Lanekeeper asks the servers itself.";
  if (kind === "raftListsBoth")
    return " Give all those lists with the members: --from members.txt peers-*.txt.";
  if (kind === "raftReadOnce") return " If so, add --raft-is-apart.";
  if (members.length === 0) return "";
  return kind === "noAddress"
    ? " To leave a member out, use --assign NAME=apart."
    : " For each, add --assign NAME=a, NAME=b or NAME=apart.";
}

async function isFolder(file: string): Promise<boolean> {
  return stat(file).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

function readWidening(text: string): Widening | undefined {
  const match = /^(\d{1,2}),(\d{1,3})$/.exec(text);
  const widening = { prefixBitsV4: Number(match?.[1]), prefixBitsV6: Number(match?.[2]) };
  const isSane =
    widening.prefixBitsV4 >= 8 &&
    widening.prefixBitsV4 <= 32 &&
    widening.prefixBitsV6 >= 16 &&
    widening.prefixBitsV6 <= 128;
  return isSane ? widening : undefined;
}
