/** Gives one cluster's readings to every output. No other file of this folder calls code that judges or shows. */
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { vi } from "vitest";
import { jsonText } from "../../engine/base/json.ts";
import { textOf } from "../../engine/base/message.ts";
import { ok } from "../../engine/base/result.ts";
import { runCheckPool } from "../../engine/cli/commands/checkPool.ts";
import { exitCodeOf } from "../../engine/cli/commands/observe/observation.ts";
import { PoolComparison } from "../../engine/cli/commands/observe/poolComparison.ts";
import * as checking from "../../engine/cli/input/checkCluster.ts";
import { clusterJson, poolJson } from "../../engine/cli/poolOutput.ts";
import { redirectedStreams } from "../../engine/cli/terminal.ts";
import { areOnePool } from "../../engine/diagnose/detectors/onePool.ts";
import { apiReport } from "../../engine/observe/check/apiReport.ts";
import { poolFamilies } from "../../engine/observe/metrics/poolFamilies.ts";
import { PoolMeter } from "../../engine/observe/metrics/poolMeter.ts";
import { poolStatus } from "../../engine/view/poolStatus.ts";
import type { PoolView } from "../../engine/view/view.ts";
import { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { barSummary } from "../../extension/statusSummary.ts";
import { poolRow } from "../../extension/trees/poolRows.ts";
import { pictureOf } from "../../webview/overview/picture.ts";
import { pageReport } from "../../webview/overview/report.ts";
import { KNOWN_POOL } from "../extension/samplePool.ts";
import type { Readings } from "./case.ts";
import type { CheckOutput, Outputs, VerdictJson } from "./said.ts";

const OPTIONS = { poolType: "lan", cidr: [], output: "text" } as const;

export async function outputsOf(readings: Readings): Promise<Outputs> {
  const { own, others, second } = readings;
  const parts = others.map((view) => ({ view }));
  const whole = new WholeCluster({ view: own }, parts);

  // Only the editor tells a cluster that another address is the same pool.
  const isSame = second !== undefined && areOnePool(named(own), named(second));
  const inEditor = isSame ? new WholeCluster({ view: own, sameAs: [named(second)] }, parts) : whole;

  return {
    check: second === undefined ? await checkPool(whole) : undefined,
    observe: observeCodes(whole, second),
    json: observeJson(whole),
    metrics: metrics(readings),
    ...page(inEditor),
    ...bars(inEditor),
  };
}

/** A capture's own name has the port that happened to be free. */
function named(view: PoolView): { name: string; view: PoolView } {
  const { name } = view.info;
  return { name: name.includes(":") ? "pool" : name.replace(" LAN", ""), view };
}

function printed(value: unknown): unknown {
  return JSON.parse(jsonText(value));
}

/** Runs the command itself, with the readings in place of the network. */
async function checkPool(whole: WholeCluster): Promise<CheckOutput> {
  const report = apiReport(whole, 0);
  const reading = vi.spyOn(checking, "checkCluster").mockResolvedValue(ok({ report, view: whole.own }));
  try {
    const plain = await runCheck(OPTIONS);
    const failOnError = await runCheck({ ...OPTIONS, failOn: "error", output: "json" });
    return {
      ...plain,
      verdictLine: /^Verdict: .*/m.exec(plain.text)?.[0] ?? "",
      failOnErrorCode: failOnError.code,
      json: JSON.parse(failOnError.text) as CheckOutput["json"],
    };
  } finally {
    reading.mockRestore();
  }
}

async function runCheck(options: checking.CheckPoolOptions): Promise<{ code: number; text: string }> {
  const stdout = new PassThrough();
  const streams = { stdin: new PassThrough(), stdout, stderr: process.stderr };
  const code = await redirectedStreams.run(streams, () =>
    runCheckPool(["http://127.77.1.1:8500"], options, Promise.resolve()),
  );
  return { code, text: await text(stdout.end()) };
}

function observeCodes(whole: WholeCluster, second: PoolView | undefined): Outputs["observe"] {
  const comparison = new PoolComparison();
  if (second !== undefined) comparison.update(named(second));
  const compared = comparison.update(named(whole.own));
  return {
    code: exitCodeOf(whole, compared, OPTIONS),
    alarmOnTroubleCode: exitCodeOf(whole, compared, { ...OPTIONS, alarmOn: "trouble" }),
  };
}

function observeJson(whole: WholeCluster): Outputs["json"] {
  const lines = whole.pools.map(
    ({ view, verdict }) => [named(view).name, printed(poolJson(view, verdict)) as VerdictJson] as const,
  );
  const only = lines.length === 1 ? lines[0]?.[1] : undefined;
  const cluster = only ?? (printed(clusterJson(whole)) as { cluster: VerdictJson }).cluster;
  return { cluster, pools: Object.fromEntries(lines) };
}

function metrics({ own, others, second }: Readings): Outputs["metrics"] {
  const pools = [own, ...others, ...(second === undefined ? [] : [second])].map(named);
  const families = poolFamilies(pools.map((pool) => ({ ...pool, id: pool.name, counters: new PoolMeter() })));
  const samplesOf = (family: string) => families.find(({ name }) => name === family)?.samples ?? [];

  return samplesOf("lanekeeper_verdict")
    .filter(({ value }) => value === 1)
    .map(({ labels: { pool = "", verdict = "" } }) => {
      const mixed = samplesOf("lanekeeper_mixed").find(({ labels }) => labels["pool"] === pool);
      return { pool, verdict, mixed: String(mixed?.value ?? "absent") };
    });
}

function page(whole: WholeCluster): Pick<Outputs, "page" | "boxes" | "links"> {
  const picture = pictureOf(whole);
  const { headline, tone } = pageReport(picture);
  return {
    page: { text: textOf(headline), mark: tone },
    boxes: picture.cards.map(({ datacenter, hasOutage, isDown, warnings }) => ({
      datacenter,
      isRed: hasOutage || isDown,
      hasWarnings: warnings.size > 0,
    })),
    links: picture.links.map(({ from, to, kind }) => ({
      ends: [from.datacenter, to.datacenter],
      mark: kind,
    })),
  };
}

function bars(whole: WholeCluster): Pick<Outputs, "clusterRow" | "datacenterRows" | "wanRow" | "statusBar"> {
  // The title names no datacenter, so that any name in a text is one that it blames.
  const status = poolStatus({ ...whole.own.info, name: "cluster", address: "" }, whole);
  const about = (view: PoolView) => ({
    pool: { ...KNOWN_POOL, id: view.info.id },
    view,
    problem: undefined,
    status: undefined,
  });
  const parts = whole.pools.slice(1).map(({ view }) => about(view));
  const top = poolRow({ ...about(whole.own), status, whole, parts });
  const rows = top.below?.() ?? [];
  const wan = rows.find(({ label }) => label === "WAN");
  const bar = barSummary([status], () => whole.view, true);

  return {
    clusterRow: { text: top.description, mark: top.icon },
    datacenterRows: rows
      .filter(({ id }) => id.includes("/dc/"))
      .map(({ label, icon }) => ({ datacenter: label, mark: icon })),
    wanRow: wan && { text: wan.description, mark: wan.icon },
    // As `looksOf` of statusBar.ts, which can't be loaded without VS Code.
    statusBar: { text: bar.text, mark: bar.reason?.isOutage === true ? "outage" : bar.outcome },
  };
}
