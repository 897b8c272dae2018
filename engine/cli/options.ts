/** The options that several commands share. */
import { InvalidArgumentError, Option, type Command } from "commander";
import { parseCidr } from "../base/address.ts";
import { splitList } from "../base/shell.ts";
import { parseCondition, type Condition } from "../view/report/background.ts";

/** `--format`; the first of `formats` is the default. */
export function formatOption(formats: readonly string[] = ["text", "json"]): Option {
  return new Option("--format <format>", "output format").choices(formats).default(formats[0]);
}

/** An option whose value is stored as `field`, not under the name of its flag. */
export class RenamedOption extends Option {
  constructor(
    private readonly field: string,
    flags: string,
    description: string,
  ) {
    super(flags, description);
  }

  override attributeName(): string {
    return this.field;
  }
}

const DEFAULT_POOL = "(default: CONSUL_HTTP_ADDR, NOMAD_ADDR, SERF_RPC_ADDR, or the local agent)";
export const POOL_FORMS = `a named cluster, HOST:PORT of a member's gossip port, the URL of an HTTP API, or rpc://HOST:PORT of a Serf agent ${DEFAULT_POOL}`;
export const SAME_AS_FROM = `the same as --from ${DEFAULT_POOL}`;

export const LINT_FORMATS = ["stylish", "json", "sarif", "github", "junit"] as const;

export function keyFileOption(): Option {
  return new Option("--key-file <file>", "file with gossip keys in base64, one per line, primary key first");
}

export function labelOption(): Option {
  return new Option("--label <label>", "memberlist label of the pool");
}

export function viaOption(): Option {
  return new Option(
    "--via <url>",
    "connect through ssh://HOST, with your own ssh, or through socks5://HOST:PORT; sends no UDP",
  );
}

export function askServersOption(): Option {
  return new Option("--no-ask-servers", "don't ask the servers or peers that the agent lists");
}

/** For commands that read one list, and Raft from every server. */
export function serverOptions(command: Command): Command {
  return command
    .addOption(cidrOption("with a gossip address: further IP ranges of servers that may be asked about Raft"))
    .addOption(askServersOption());
}

export function planeOption(description = "which gossip pool uses that address"): Option {
  return new Option("--plane <plane>", description).choices(["lan", "wan"]).default("lan");
}

export function kubeOptions(command: Command): Command {
  return command
    .option(
      "--kube <namespace[/selector]>",
      "read the pools of a Kubernetes namespace with your own kubectl; the selector is a pool's name, a pod, or labels",
    )
    .option("--kube-context <name>", "context of kubectl for --kube (default: the current one)");
}

/** Options to reach a live pool, by gossip or through an API. */
export function poolOptions(command: Command): Command {
  return kubeOptions(apiOptions(command))
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(planeOption())
    .addOption(ringOption())
    .addOption(askServersOption())
    .addOption(
      cidrOption(
        "IP ranges of members that may be pinged and asked; without it, only the given member and the listed servers are",
      ),
    )
    .addOption(
      new Option("--environment <environment>", "environment of the pool; a production pool is never joined")
        .choices(["production", "staging", "development", "unknown"])
        .default("unknown"),
    );
}

const SECRET_FILES = {
  tokenFile:
    "file with the ACL token for an HTTP API (default: CONSUL_HTTP_TOKEN_FILE, CONSUL_HTTP_TOKEN or NOMAD_TOKEN)",
  authFile: "file with the auth key for --rpc (default: SERF_RPC_AUTH)",
};

/** Options to ask an agent's API instead of a gossip port. `help` says whose secrets they take. */
export function apiOptions(command: Command, help = SECRET_FILES): Command {
  return command
    .option(
      "--http [url]",
      "read the pool from the HTTP API of a Consul or Nomad agent (default: CONSUL_HTTP_ADDR or NOMAD_ADDR), or of Alertmanager, Loki, Tempo or Mimir",
    )
    .option("--token-file <file>", help.tokenFile)
    .option(
      "--ca-file <file>",
      "CA certificate for https addresses, PEM (default: CONSUL_CACERT or NOMAD_CACERT)",
    )
    .option(
      "--client-cert-file <file>",
      "client certificate, PEM (default: CONSUL_CLIENT_CERT or NOMAD_CLIENT_CERT)",
    )
    .option(
      "--client-key-file <file>",
      "key of the client certificate, PEM (default: CONSUL_CLIENT_KEY or NOMAD_CLIENT_KEY)",
    )
    .option(
      "--tls-server-name <name>",
      "server name in the agent's certificate (default: CONSUL_TLS_SERVER_NAME or NOMAD_TLS_SERVER_NAME)",
    )
    .option("--rpc [host:port]", "read the pool from the RPC port of a Serf agent (default: SERF_RPC_ADDR)")
    .option("--auth-file <file>", help.authFile);
}

/** Lets these options of the command be repeated. */
export function repeatable(command: Command, ...names: readonly string[]): Command {
  for (const option of command.options.filter(({ long = "" }) => names.includes(long))) {
    option.description += "; may be repeated";
    option.argParser((address, before: string[] | true | undefined) =>
      Array.isArray(before) ? [...before, address] : [address],
    );
  }
  return command;
}

/**
 * Rejects a repeated option that would lose a value. Commander keeps only the last one, which suits a setting such as
 * `--format` but would silently leave a pool unchecked. A bare `--http` also replaces the values collected so far.
 */
export function refuseLostValues(command: Command): void {
  for (const option of command.options) {
    const isSetting = option.argChoices !== undefined || option.defaultValue !== undefined;
    if (option.variadic || (isSetting && option.long !== "--plane")) continue;
    const isCollected = option.parseArg !== undefined && !isSetting;
    const values = new Set<string | null>();
    command.on(`option:${option.name()}`, (value: string | null) => {
      values.add(value);
      if (values.size === 1) return;
      if (!isCollected) command.error(`error: ${command.name()} takes one ${option.long}, but got several`);
      if (values.has(null)) command.error(`error: give each ${option.long} its address`);
    });
  }
  command.commands.forEach(refuseLostValues);
}

const FROM = "--from <source...>";
const SOURCES =
  "files with pasted member lists, - for standard input, or a live pool as NAME, HOST:PORT, URL or rpc://HOST:PORT";

export function ringOption(): Option {
  return new Option("--ring", "the pool belongs to Loki, Tempo or Mimir, which gossip over TCP only");
}

/** `more` names a further source that the command can read. */
export function rosterOptions(command: Command, more?: string): Command {
  return readingOptions(
    command.option(FROM, more === undefined ? SOURCES : SOURCES.replace(", or", `, ${more}, or`)),
  );
}

/** Like `rosterOptions`, for commands that run while firewall rules separate the sides. */
export function bothSidesOptions(command: Command): Command {
  return readingOptions(
    command.option(FROM, `${SOURCES}; when firewall rules separate the sides, give one member of each`),
  );
}

function readingOptions(command: Command): Command {
  return command
    .option(
      "--assign <name=side...>",
      "put a member on side a or b, or on neither: NAME=a, NAME=b, NAME=apart",
      [],
    )
    .addOption(clustersFileOption())
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(ringOption())
    .option(
      "--no-ring",
      "the pool belongs to Serf agents, although its hosts have names like those of Loki, Tempo or Mimir",
    )
    .addOption(
      new Option(
        "--plane <plane>",
        "which gossip pool uses HOST:PORT, or which lists of a file to read",
      ).choices(["lan", "wan"]),
    );
}

/** `--cidr`: ranges with commas between them. It may be repeated, but never takes the next argument too. */
export function cidrOption(description: string): Option {
  return new Option("--cidr <ranges>", `${description}; commas between them`)
    .default([], "none")
    .argParser((text: string, before: readonly string[]) => [...before, ...readRanges(text)]);
}

function readRanges(text: string): string[] {
  const ranges = splitList(text);
  for (const range of ranges) {
    const read = parseCidr(range);
    if (!read.ok) throw new InvalidArgumentError(read.error);
  }
  return ranges;
}

export function onePoolOption(): Option {
  return new Option(
    "--one-pool",
    "all addresses, and groups of members that look like two clusters, are meant to share this pool",
  );
}

export function acceptOption(): Option {
  return new Option(
    "--accept <condition>",
    "don't count a known condition: leftovers=N for up to N old failed clients, the NAME of an absent member, peer or datacenter, or a cut link DC:DC (repeatable)",
  ).argParser((text: string, before: readonly Condition[] | undefined) => [
    ...(before ?? []),
    ...text.split(",").map(readCondition),
  ]);
}

export function stateDirOption(): Option {
  return new Option(
    "--state-dir <folder>",
    "where watchers remember their clusters (default: lanekeeper in XDG_STATE_HOME, or in ~/.local/state)",
  );
}

export function clustersFileOption(): Option {
  return new Option(
    "--clusters-file <file>",
    "file with the named clusters (default: lanekeeper/clusters.yaml in XDG_CONFIG_HOME, or in ~/.config)",
  );
}

function readCondition(text: string): Condition {
  const condition = parseCondition(text.trim());
  if (!condition.ok) throw new InvalidArgumentError(condition.error);
  return condition.value;
}

export function federationOption(): Option {
  return new Option(
    "--federation",
    "also show the clients of Consul's other datacenters: through the URL of any agent, or by gossip as far as they are in --cidr",
  );
}
