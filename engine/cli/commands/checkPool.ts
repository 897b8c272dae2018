/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import { Option, type Command } from "commander";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { t } from "../../base/message.ts";
import type { Hints } from "../../view/report/inputs.ts";
import {
  CHECK_CODES,
  outcomeOf,
  OUTCOMES,
  toCheckVerdict,
  verdictLine,
  type Outcome,
} from "../../view/report/released.ts";
import type { Report } from "../../view/report/report.ts";
import { PoolWords } from "../input/accessArguments.ts";
import type { CheckedCluster, CheckPoolOptions } from "../input/checkCluster.ts";
import { usualApis, type UsualApi } from "../input/poolArguments.ts";
import {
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
} from "../options.ts";
import { exitWith, streams, terminalOf, untilStopped, warn } from "../terminal.ts";

export function addCommand(program: Command): void {
  kubeOptions(apiOptions(program.command("check-pool")))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are read together`)
    .description(
      "find out whether a pool is all right: merges, servers that are down, blocked ports and splits",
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
    .addOption(
      new Option(
        "--fail-on <level>",
        "exit with 1 if a row is at this level or worse, else with 2 if the members or the leader couldn't be read",
      ).choices(["error", "warning"]),
    )
    .option("--verbose", "also print all findings with their evidence, all pings, and the traffic")
    .addOption(formatOption())
    .addHelpText(
      "after",
      "\nIt doesn't join the pool, sends at most 50 requests a second, and ends within two minutes.\nGiven a gossip address and --cidr, it pings the members, and asks the servers who leads.\nThrough an API or --kube it reads Raft or the rings.\nWith --cidr, Consul's servers also ping each other's datacenters.",
    )
    .action(async (addresses: string[], options: CheckPoolOptions) => {
      process.exitCode = await untilStopped((stopped) => runCheckPool(addresses, options, stopped), {
        ignoresClosedOutput: true,
      });
    });
}

export async function runCheckPool(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
  const usual = await usualApis(addresses, options);
  if (usual.length > 1 && options.tokenFile !== undefined)
    return exitWith(2, t`--token-file is for one cluster, but there are Consul and Nomad. Give its URL`);

  const reports: (Report | undefined)[] = [];
  if (usual.length === 0) reports.push(await printCheck(addresses, options, stopped));
  for (const api of usual) {
    announce(api, usual.length > 1 && options.output === "text");
    reports.push(await printCheck([], { ...options, ...api.flags }, stopped));
  }

  // One line for all, so that no script takes one cluster's verdict for both.
  const outcomes = reports.map((report): Outcome => (report === undefined ? "unknown" : outcomeOf(report)));
  const worst = OUTCOMES.find((outcome) => outcomes.includes(outcome)) ?? "unknown";
  if (options.output === "text" && streams().stdout.isTTY !== true && reports.some(Boolean))
    streams().stdout.write(`${verdictLine(worst)}\n`);

  const codes = reports.map(
    (report) => CHECK_CODES[report === undefined ? "unknown" : toCheckVerdict(report, options.failOn)],
  );
  return codes.includes(CHECK_CODES.problem) ? CHECK_CODES.problem : Math.max(...codes);
}

function announce({ name }: UsualApi, isHeading: boolean): void {
  if (isHeading) streams().stdout.write(`== ${name}\n`);
  else warn(`using ${name}`);
}

/** Undefined if the cluster couldn't be read. */
async function printCheck(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<Report | undefined> {
  const { checkCluster } = await import("../input/checkCluster.ts");
  const checked = await checkCluster(addresses, options, stopped);
  if (!checked.ok) {
    warn(checked.error);
    return undefined;
  }

  const { makeReport } = await import("../../judge/makeReport.ts");
  const { checkJson } = await import("../../observe/check/checkJson.ts");
  const { checkReportText } = await import("../../observe/check/reportText.ts");

  const { run, readings } = checked.value;
  const isJson = options.output === "json";
  const report = makeReport(readings, isJson ? {} : await hintsOf(checked.value, addresses, options));
  const layout = { terminal: terminalOf(streams().stdout), isVerbose: options.verbose === true };
  const text = isJson ? jsonText(checkJson(run, report)) : hideSecrets(checkReportText(run, report, layout));
  streams().stdout.write(`${text}\n`);
  return report;
}

async function hintsOf(
  { run, readings }: CheckedCluster,
  [address]: readonly string[],
  options: CheckPoolOptions,
): Promise<Hints> {
  const { pingHints } = await import("../../observe/check/reportText.ts");
  const { separation } = await import("../poolOutput.ts");

  const words = new PoolWords(address, options);
  const apiView = readings.examined === undefined ? readings.cluster?.own : undefined;
  return {
    ...words.hints(apiView),
    ...(apiView
      ? separation(apiView, words)
      : { ...pingHints(run), separate: run.sides && words.separating(run.sides) }),
    onePool: `lanekeeper check-pool ${words.observing()} --one-pool`,
  };
}
