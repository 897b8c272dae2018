/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import { Option, type Command } from "commander";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { t } from "../../base/message.ts";
import type { CheckReport } from "../../observe/check/report.ts";
import { OUTCOMES, type Outcome } from "../../view/verdict.ts";
import { reportOf } from "../../view/report/report.ts";
import {
  apiOptions,
  askServersOption,
  cidrOption,
  formatOption,
  keyFileOption,
  kubeOptions,
  labelOption,
  POOL_FORMS,
  poolTypeOption,
  ringOption,
  viaOption,
} from "../options.ts";
import { exitWith, terminalOf, untilStopped, warn, streams, verdictLine } from "../terminal.ts";
import { PoolWords } from "../input/accessArguments.ts";
import type { CheckedCluster, CheckPoolOptions } from "../input/checkCluster.ts";
import { usualApis, type UsualApi } from "../input/poolArguments.ts";

const EXIT_CODES = { healthy: 0, problem: 1, unknown: 2 } as const;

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
    .option("--one-pool", "the groups of members that look like two clusters are meant to share this pool")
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
      "\nIt doesn't join the pool, sends at most 50 requests a second, and ends within two minutes.\nGiven a gossip address and --cidr, it pings the members, and asks the servers who leads.\nThrough an API or --kube it pings no member, but reads Raft or the rings.",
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

  const reports: (CheckReport | undefined)[] = [];
  if (usual.length === 0) reports.push(await printCheck(addresses, options, stopped));
  for (const api of usual) {
    announce(api, usual.length > 1 && options.output === "text");
    reports.push(await printCheck([], { ...options, ...api.flags }, stopped));
  }

  // One line for all, so that no script takes one cluster's verdict for both.
  const outcomes = reports.map((report): Outcome => report?.assessment.outcome ?? "unknown");
  const worst = OUTCOMES.find((outcome) => outcomes.includes(outcome)) ?? "unknown";
  if (options.output === "text" && streams().stdout.isTTY !== true && reports.some(Boolean))
    streams().stdout.write(`${verdictLine(worst)}\n`);

  const codes = reports.map(
    (report) => EXIT_CODES[report === undefined ? "unknown" : resultOf(report, options)],
  );
  return codes.includes(EXIT_CODES.problem) ? EXIT_CODES.problem : Math.max(...codes);
}

function resultOf({ verdict, judged }: CheckReport, { failOn }: CheckPoolOptions): keyof typeof EXIT_CODES {
  if (failOn === undefined) return verdict;

  const { status, isRead } = reportOf(judged);
  if (status === "error" || status === failOn) return "problem";
  return isRead ? "healthy" : "unknown";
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
): Promise<CheckReport | undefined> {
  const { checkCluster } = await import("../input/checkCluster.ts");
  const { checkJson } = await import("../../observe/check/report.ts");
  const checked = await checkCluster(addresses, options, stopped);
  if (!checked.ok) {
    warn(checked.error);
    return undefined;
  }

  const { report } = checked.value;
  const text =
    options.output === "json"
      ? jsonText(checkJson(report))
      : await reportText(checked.value, addresses, options);
  streams().stdout.write(`${text}\n`);
  return report;
}

async function reportText(
  { report, view }: CheckedCluster,
  [address]: readonly string[],
  options: CheckPoolOptions,
): Promise<string> {
  const { checkReportText } = await import("../../observe/check/reportText.ts");
  const { separation } = await import("../poolOutput.ts");

  const words = new PoolWords(address, options);
  const hints = {
    ...words.hints(view),
    ...(view ? separation(view, words) : { separate: report.sides && words.separating(report.sides) }),
    onePool: `lanekeeper check-pool ${words.observing()} --one-pool`,
  };
  const terminal = terminalOf(streams().stdout);
  return hideSecrets(checkReportText(report, { terminal, isVerbose: options.verbose === true, hints }));
}
