/** The options of `lanekeeper cluster`. */
import { Argument, Option, type Command } from "commander";
import { jsonText } from "../../../base/json.ts";
import { textOf } from "../../../base/message.ts";
import { exportCluster } from "../../../simulate/testCluster/export.ts";
import { SCENARIOS } from "../../../simulate/testCluster/scenarios/index.ts";
import { runScenario } from "../../../simulate/testCluster/scenarios/scenario.ts";
import { warn } from "../../../io/log.ts";
import { exitWith, untilStopped } from "../../terminal.ts";
import { generatedFile } from "../../../io/files/generatedFiles.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import {
  REAL_DATACENTERS,
  type ClusterCommand,
  type FaultKind,
} from "../../../view/testCluster/testCluster.ts";
import { sendToCluster, statusOfCluster } from "../../../io/clusterControl.ts";
import { CLUSTER_VARIABLE, printEnv } from "./env.ts";
import { parseSeed, parseClusterSpec, startCluster, type StartOptions } from "./start.ts";
import { FAULT_KINDS, type FaultFlags, parseFault } from "./faultFlags.ts";
import { verbatim } from "../../secretGuard.ts";

export function addCommand(program: Command): void {
  const cluster = program
    .command("cluster")
    .description("run a test cluster of built-in members or of real Consul agents");
  addStart(cluster);
  addEnv(cluster);
  addFault(cluster);
  addControls(cluster);
  addScenario(cluster);
  addExport(cluster);
}

function addShapeOptions(command: Command): Command {
  return command
    .option("--dc <datacenters>", "datacenters, as NAME=SERVERS+CLIENTS", "dc1=3+12,dc2=3+12")
    .addOption(
      new Option("--product <product>", "product whose node names, ports and tags to use")
        .choices(["consul", "serf"])
        .default("consul"),
    )
    .option("--encrypt", "encrypt gossip", false)
    .option("--label <label>", "memberlist label", "");
}

function addStart(cluster: Command): void {
  addNameOption(addShapeOptions(cluster.command("start")))
    .description("start a test cluster; runs until Ctrl-C or `cluster stop`")
    .addOption(
      new Option("--real", "run the `consul` in your PATH, by default as dc1=3+1,dc2=3+1")
        .implies({
          dc: REAL_DATACENTERS.map(({ name, servers, clients }) => `${name}=${servers}+${clients}`).join(),
        })
        .conflicts(["simulate", "seed", "speed", "range", "label"]),
    )
    .option("--range <range>", "loopback range for the members' addresses", "127.77.0.0/16")
    .option("--simulate", "run in simulated time, without any network traffic", false)
    .option("--seed <number>", "random seed for simulated time", "1")
    .option("--speed <times>", "speed of simulated time, 0.1 to 1000", "1")
    .addOption(
      new Option("--format <format>", "format of the printed events")
        .choices(["text", "json"])
        .default("text"),
    )
    .action(async (options: StartOptions) => {
      process.exitCode = await untilStopped((stopped) => startCluster(options, stopped));
    });
}

function addEnv(cluster: Command): void {
  addNameOption(cluster.command("env"))
    .argument(
      "[target]",
      "name of the member or datacenter to ask (default: a client of the first datacenter)",
    )
    .description("print shell commands that point `consul` at a cluster of real agents")
    .action(async (target: string | undefined, { name }: { name: string }) => {
      process.exitCode = await printEnv(name, target);
    });
}

function addFault(cluster: Command): void {
  addNameOption(cluster.command("fault"))
    .description("cause a fault in the running cluster")
    .addArgument(new Argument("<kind>", "what").choices(FAULT_KINDS))
    .argument("<target...>", "names of members or datacenters, or `all`")
    .option("--for <time>", "end the fault after this time, such as 30s (default: until you undo it)")
    .option(
      "--to <target...>",
      "partition, loss, delay, duplicate, reorder: the other end (default: all members)",
    )
    .option("--one-way", "affect only traffic from the targets to --to", false)
    .option("--percent <number>", "loss, duplicate, reorder: percentage of packets", "20")
    .option("--delay <time>", "delay, reorder: how long packets are held back", "100ms")
    .option("--jitter <time>", "delay: random extra delay of up to this time", "0ms")
    .option("--stopped <time>", "slow, flap: how long the member stops each time (default: 3s, 15s)")
    .option("--rate <number>", "clockSlow: speed of the member's clock; 0.5 is half speed", "0.5")
    .option("--running <time>", "slow, flap: how long the member runs in between (default: 500ms, 10s)")
    .option("--bytes <number>", "dropLarge: size of the largest UDP packet that passes", "400")
    .action(async (kind: FaultKind, targets: string[], options: FaultFlags & { name: string }) => {
      const request = parseFault(kind, targets, options);
      process.exitCode = request.ok
        ? await sendAndPrint(options.name, { kind: "fault", request: request.value })
        : exitWith(2, request.error);
    });

  addNameOption(cluster.command("undo"))
    .argument("[fault]", "number of the fault (default: all)")
    .description("end a fault, or all of them")
    .action(async (id: string | undefined, { name }: { name: string }) => {
      const command: ClusterCommand =
        id === undefined ? { kind: "clearFaults" } : { kind: "undo", id: Number(id) };
      const isValid = id === undefined || /^\d+$/.test(id);
      process.exitCode = isValid
        ? await sendAndPrint(name, command)
        : exitWith(2, `"${id}" isn't the number of a fault; \`lanekeeper cluster status\` lists them`);
    });

  addNameOption(cluster.command("restart"))
    .argument("<target...>", "names of members or datacenters, or `all`")
    .description("start members again with their data, whether they run or were stopped")
    .action(async (targets: string[], { name }: { name: string }) => {
      process.exitCode = await sendAndPrint(name, { kind: "restart", targets });
    });
}

function addControls(cluster: Command): void {
  const plain = (verb: string, description: string, command: ClusterCommand): void => {
    addNameOption(cluster.command(verb))
      .description(description)
      .action(async ({ name }: { name: string }) => {
        process.exitCode = await sendAndPrint(name, command);
      });
  };

  plain("stop", "stop a running cluster, even one started in another terminal", { kind: "stop" });
  plain("pause", "pause simulated time", { kind: "pause", isPaused: true });
  plain("resume", "resume simulated time", { kind: "pause", isPaused: false });
  plain("step", "advance simulated time by one protocol period", { kind: "step" });

  addNameOption(cluster.command("status"))
    .description("print the members, pools and faults of the running cluster as JSON")
    .action(async ({ name }: { name: string }) => {
      const status = await statusOfCluster(name);
      if (status.ok) process.stdout.write(`${jsonText({ version: 1, ...status.value }, 2)}\n`);
      else process.exitCode = exitWith(1, status.error);
    });

  addNameOption(cluster.command("table"))
    .argument("<member>", "name of the member")
    .description("print how one member sees the others")
    .action(async (agent: string, { name }: { name: string }) => {
      process.exitCode = await sendAndPrint(name, { kind: "table", agent });
    });

  addNameOption(cluster.command("join"))
    .argument("<member>", "name of the member that joins")
    .argument("<through>", "name of a member of the other pool")
    .description(
      "make a member join another pool; Consul members refuse other datacenters, so use a cluster with --product serf",
    )
    .action(async (agent: string, through: string, { name }: { name: string }) => {
      process.exitCode = await sendAndPrint(name, { kind: "join", agent, through });
    });

  addNameOption(cluster.command("force-leave"))
    .argument("<member>", "name of the member that does it")
    .argument("<failed...>", "names of failed members")
    .description("have a member declare failed members as left")
    .option("--prune", "also remove them from the lists", false)
    .action(async (agent: string, members: string[], { name, prune }: { name: string; prune: boolean }) => {
      process.exitCode = await sendAndPrint(name, { kind: "forceLeave", agent, members, prune });
    });

  addNameOption(cluster.command("attach-agent"))
    .argument("<datacenter>", "datacenter whose LAN pool to join")
    .description("print commands that start a real agent in the running cluster")
    .action(async (datacenter: string, { name }: { name: string }) => {
      process.exitCode = await sendAndPrint(name, { kind: "attachAgent", datacenter });
    });
}

function addScenario(cluster: Command): void {
  cluster
    .command("scenario")
    .argument("[name]", "name of the scenario (default: list them)")
    .description("play a guided accident in simulated time, with a verdict")
    .option("--seed <number>", "random seed", "7")
    .option("--assert", "exit with 1 unless the verdict is: passed", false)
    .action((name: string | undefined, options: { seed: string; assert: boolean }) => {
      process.exitCode = playScenario(name, options);
    });
}

function playScenario(name: string | undefined, { seed, assert }: { seed: string; assert: boolean }): number {
  if (name === undefined) {
    for (const { id, title, teaches } of SCENARIOS)
      process.stdout.write(`${id}\n  ${textOf(title)}. ${textOf(teaches)}\n`);
    return 0;
  }
  const chosen = SCENARIOS.find(({ id }) => id === name);
  if (chosen === undefined)
    return exitWith(
      2,
      `no scenario is named ${name}; choose one of ${SCENARIOS.map(({ id }) => id).join(", ")}`,
    );
  const parsedSeed = parseSeed(seed);
  if (!parsedSeed.ok) return exitWith(2, parsedSeed.error);
  const { transcript, isPassed } = runScenario(chosen, parsedSeed.value);
  process.stdout.write(transcript);
  for (const rule of chosen.rules) warn(`which config causes this: lanekeeper rules ${rule}`);
  return assert && !isPassed ? 1 : 0;
}

type ExportOptions = Omit<StartOptions, "format"> & { format: "compose" | "kubernetes"; output?: string };

function addExport(cluster: Command): void {
  addShapeOptions(cluster.command("export"))
    .description("export the cluster as real Consul or Serf agents; starts none")
    .addOption(
      new Option("--format <format>", "output format")
        .choices(["compose", "kubernetes"])
        .makeOptionMandatory(),
    )
    .option("-o, --output <file>", "output file (default: print it)")
    .action((options: ExportOptions) => {
      process.exitCode = runExport(options);
    });
}

function runExport(options: ExportOptions): number {
  const spec = parseClusterSpec({
    ...options,
    name: "lanekeeper",
    simulate: false,
    seed: "1",
    range: "127.77.0.0/16",
  });
  if (!spec.ok) return exitWith(2, spec.error);
  const exported = exportCluster(spec.value, options.format);
  if (!exported.ok) return exitWith(2, exported.error);
  if (options.output === undefined) {
    process.stdout.write(verbatim(exported.value));
    return 0;
  }
  const written = writeFiles([generatedFile(options.output, exported.value)]);
  return written.ok ? 0 : exitWith(2, written.error.message);
}

function addNameOption(command: Command): Command {
  const name = new Option("--name <name>", "name of the cluster; needed if several are running");
  return command.addOption(name.default("test").env(CLUSTER_VARIABLE));
}

async function sendAndPrint(name: string, command: ClusterCommand): Promise<number> {
  const answer = await sendToCluster(name, command);
  if (!answer.ok) return exitWith(1, answer.error);
  if (!answer.value.isDone) return exitWith(1, answer.value.text);
  process.stdout.write(`${answer.value.text}\n`);

  const expected = command.kind === "fault" && answer.value.status.faults.at(-1)?.expected;
  if (expected) warn(expected);
  return 0;
}
