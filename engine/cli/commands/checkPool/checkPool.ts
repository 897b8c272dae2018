/** Checks each cluster that the user means, prints its report, and returns the exit code. */
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { jsonText } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { checkReportText, pingHints } from "../../../observe/check/reportText.ts";
import type { Hints } from "../../../view/report/inputs.ts";
import { CHECK_CODES, toCheckVerdict, worstCheckCode } from "../../../view/report/verdicts.ts";
import type { Report } from "../../../view/report/report.ts";
import { PoolWords } from "../../../service/advice/accessArguments.ts";
import {
  checkCluster,
  reportJson,
  type CheckedCluster,
  type CheckPoolOptions,
} from "../../input/checkCluster.ts";
import { namedClusters } from "../../../service/watch/namedClusters.ts";
import { runbookHints } from "../../../service/advice/openRunbook.ts";
import { usualApis, type UsualApi } from "../../input/poolArguments.ts";
import { streams, warn } from "../../../io/log.ts";
import { exitWith, terminalOf } from "../../terminal.ts";

export async function runCheckPool(
  words: readonly string[],
  typed: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
  const named = await namedClusters(words, typed);
  if (!named.ok) return exitWith(2, named.error);
  const [first, another] = named.value;
  if (typed.all === true || another !== undefined)
    return (await import("./checkNames.ts")).checkNames(named.value, typed, stopped);
  if (first?.given.ok === false) return exitWith(2, first.given.error);

  const { addresses, options } = first?.given.value ?? { addresses: words, options: typed };
  if (new Set(addresses).size < addresses.length)
    warn(t`the same address is given twice, so a peer that you meant may go unchecked`);

  const usual = await usualApis(addresses, options);
  if (usual.length > 1 && options.tokenFile !== undefined)
    return exitWith(2, t`--token-file is for one cluster, but there are Consul and Nomad. Give its URL`);

  const reports: (Report | undefined)[] = [];
  if (usual.length === 0) reports.push(await printCheck(addresses, options, stopped));
  for (const api of usual) {
    announce(api, usual.length > 1 && options.format === "text");
    reports.push(await printCheck([], { ...options, ...api.flags }, stopped));
  }

  const codes = reports.map(
    (report) => CHECK_CODES[report === undefined ? "unknown" : toCheckVerdict(report, options.failOn)],
  );
  return worstCheckCode(codes);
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
  const checked = await checkCluster(addresses, options, stopped);
  if (!checked.ok) {
    warn(checked.error);
    return undefined;
  }

  const { run, readings, acceptCommand, answering = addresses } = checked.value;
  const isJson = options.format === "json";
  const hints = isJson
    ? {}
    : {
        ...(await hintsOf(checked.value, answering, options)),
        ...(await runbookHints())(readings.cluster?.own),
      };
  const report = makeReport(readings, { ...hints, acceptCommand, isOneLook: true });
  const layout = { terminal: terminalOf(streams().stdout), isVerbose: options.verbose === true };
  const text = isJson
    ? jsonText(reportJson(checked.value, report))
    : hideSecrets(checkReportText(run, report, layout));
  streams().stdout.write(`${text}\n`);
  return report;
}

async function hintsOf(
  { run, readings, sessions = [] }: CheckedCluster,
  [address, ...others]: readonly string[],
  options: CheckPoolOptions,
): Promise<Hints> {
  const words = new PoolWords(address, options, others);
  const apiView = readings.examined === undefined ? readings.cluster?.own : undefined;
  const hints = {
    ...words.hints(readings.cluster),
    source: words.answering(sessions),
    onePool: `lanekeeper check-pool ${words.observing()} --one-pool`,
  };
  if (apiView === undefined)
    return {
      ...hints,
      ...pingHints(run, options.cidr),
      ...(Boolean(run.outside?.length) && { network: hints.network }),
      separate: run.sides && words.separating(run.sides, undefined, run.toAssign),
    };
  if (apiView.findings.length === 0 && apiView.census?.question === undefined) return hints;

  const { separation } = await import("../../../service/advice/separation.ts");
  return { ...hints, ...separation(apiView, words) };
}
