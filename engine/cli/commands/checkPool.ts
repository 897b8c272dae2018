/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import type { Command } from "commander";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { t } from "../../base/message.ts";
import type { CheckReport } from "../../observe/check/report.ts";
import { hasTwoSides } from "../../view/findingKinds.ts";
import { OUTCOMES, type Outcome } from "../../view/verdict.ts";
import { fromPublicKind } from "../../view/publicNames.ts";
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
import type { CheckPoolOptions } from "../input/checkCluster.ts";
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
  if (options.output === "text" && reports.some(Boolean)) streams().stdout.write(`${verdictLine(worst)}\n`);

  const codes = reports.map((report) => EXIT_CODES[report?.verdict ?? "unknown"]);
  return codes.includes(EXIT_CODES.problem) ? EXIT_CODES.problem : Math.max(...codes);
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
  const report = await checkCluster(addresses, options, stopped);
  if (!report.ok) {
    warn(report.error);
    return undefined;
  }

  streams().stdout.write(
    options.output === "json"
      ? `${jsonText({ version: 1, ...report.value })}\n`
      : await reportText(report.value, new PoolWords(addresses[0], options)),
  );
  return report.value;
}

async function reportText(report: CheckReport, words: PoolWords): Promise<string> {
  const { checkReportText } = await import("../../observe/check/reportText.ts");
  const { outcome } = report.assessment;
  const hasRunbook = report.findings.some(({ kind }) => hasTwoSides({ kind: fromPublicKind(kind) }));
  const next = t`After the first step, run \`lanekeeper observe ${words.observing()} --once\` to see how to separate the pools.`;
  const scope = outcome === "merged" && hasRunbook ? [...report.scope, next] : report.scope;
  const text = checkReportText({ ...report, scope }, terminalOf(streams().stdout));
  return `${hideSecrets(text)}\n`;
}
