/** Checks each cluster that the user means, prints its report, and returns the exit code. */
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { jsonText } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { checkJson } from "../../../observe/check/checkJson.ts";
import { checkReportText, pingHints } from "../../../observe/check/reportText.ts";
import { idsIn } from "../../../view/pool/clusterIds.ts";
import type { Hints } from "../../../view/report/inputs.ts";
import { CHECK_CODES, toCheckVerdict } from "../../../view/report/verdicts.ts";
import type { Report } from "../../../view/report/report.ts";
import { PoolWords } from "../../input/accessArguments.ts";
import { checkCluster, type CheckedCluster, type CheckPoolOptions } from "../../input/checkCluster.ts";
import { hasOpenRunbook } from "../../input/openRunbook.ts";
import { usualApis, type UsualApi } from "../../input/poolArguments.ts";
import { exitWith, streams, terminalOf, warn } from "../../terminal.ts";

export async function runCheckPool(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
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
  const checked = await checkCluster(addresses, options, stopped);
  if (!checked.ok) {
    warn(checked.error);
    return undefined;
  }

  const { run, readings, answering = addresses } = checked.value;
  const isJson = options.format === "json";
  const hints = isJson ? {} : await hintsOf(checked.value, answering, options);
  const report = makeReport(readings, { ...hints, isOneLook: true });
  const layout = { terminal: terminalOf(streams().stdout), isVerbose: options.verbose === true };
  const ids = idsIn(readings.cluster?.pools.flatMap(({ view }) => view.raftAnswers ?? []));
  const text = isJson
    ? jsonText(checkJson(run, report, ids))
    : hideSecrets(checkReportText(run, report, layout));
  streams().stdout.write(`${text}\n`);
  return report;
}

async function hintsOf(
  { run, readings }: CheckedCluster,
  [address, ...others]: readonly string[],
  options: CheckPoolOptions,
): Promise<Hints> {
  const words = new PoolWords(address, options, others);
  const apiView = readings.examined === undefined ? readings.cluster?.own : undefined;
  const hints = {
    ...words.hints(readings.cluster),
    ...((await hasOpenRunbook()) && { openPorts: undefined }),
    onePool: `lanekeeper check-pool ${words.observing()} --one-pool`,
  };
  if (apiView === undefined)
    return {
      ...hints,
      ...pingHints(run),
      ...(Boolean(run.outside?.length) && { network: hints.network }),
      separate: run.sides && words.separating(run.sides, undefined, run.toAssign),
    };
  if (apiView.findings.length === 0 && apiView.census?.question === undefined) return hints;

  const { separation } = await import("../../poolOutput.ts");
  return { ...hints, ...separation(apiView, words) };
}
