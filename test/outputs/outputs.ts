/** Gives one cluster's readings to every output. No other file of this folder calls code that judges or shows. */
import assert from "node:assert";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { vi } from "vitest";
import { jsonText } from "../../engine/base/json.ts";
import { textOf } from "../../engine/base/message.ts";
import { ok } from "../../engine/base/result.ts";
import { runCheckPool } from "../../engine/cli/commands/checkPool/checkPool.ts";
import type { Alert } from "../../engine/service/alerts/alert.ts";
import { Notifier } from "../../engine/service/alerts/notifier.ts";
import { clusterJson, poolJson } from "../../engine/cli/poolOutput.ts";
import { redirectedStreams } from "../../engine/io/log.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { apiRun } from "../../engine/observe/check/checkRun.ts";
import { PoolComparison } from "../../engine/observe/cluster/poolComparison.ts";
import { twoHalves } from "../../engine/observe/cluster/twoHalves.ts";
import { poolFamilies } from "../../engine/observe/metrics/poolFamilies.ts";
import { PoolMeter } from "../../engine/observe/metrics/poolMeter.ts";
import { poolStatus } from "../../engine/incidents/poolStatus.ts";
import type { LiveReadings } from "../../engine/view/report/inputs.ts";
import { toObserveCode } from "../../engine/view/report/verdicts.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { memberName, stateOf, type PoolView } from "../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { interruptionFor, outageText } from "../../extension/status/interruptions.ts";
import { barSummary } from "../../extension/status/statusSummary.ts";
import { poolRow } from "../../extension/trees/poolRows.ts";
import type { TreeRow } from "../../extension/trees/treeRow.ts";
import { members } from "../../webview/overview/report/numbers.ts";
import { kindOf } from "../../webview/overview/report/checkMarks.ts";
import { ALIVE_MARK } from "../../webview/overview/picture/dots.ts";
import { pageHints } from "../../webview/overview/hints.ts";
import { countsText, pictureOf } from "../../webview/overview/picture/picture.ts";
import { Playback } from "../engine/incidents/playback.ts";
import { reportOn } from "../engine/view/judged.ts";
import { KNOWN_POOL } from "../extension/samplePool.ts";
import type { Readings } from "./case.ts";
import type { CheckOutput, Outputs, VerdictJson } from "./said.ts";
import * as checking from "../../engine/cli/input/checkCluster.ts";
import { readAll } from "./watch.ts";

const OPTIONS = { plane: "lan", cidr: [], format: "text" } as const;

export async function outputsOf(readings: Readings): Promise<Outputs> {
  const { own, others, second } = readings;
  const [compared = []] = new PoolComparison(twoHalves).update(
    [own, second ?? []].flat().map(named),
    own.atMs,
  );
  const live = readAll(readings, compared);
  const whole = live.cluster;
  assert(whole);
  const report = makeReport(live);

  const pools = [own, ...others].map((view) => ({ view, report }));
  if (second !== undefined) pools.push({ view: second, report: reportOn({ view: second, compared }) });

  return {
    check: second === undefined ? await checkPool(whole, live) : undefined,
    observe: {
      code: toObserveCode(report),
      alarmOnTroubleCode: toObserveCode(report, { alarmOn: "trouble" }),
    },
    json: observeJson(whole, report),
    metrics: metrics(pools),
    alarms: await alarms(report),
    ...page(whole, makeReport(live, pageHints(whole))),
    ...bars(whole, report),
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
async function checkPool(whole: WholeCluster, readings: LiveReadings): Promise<CheckOutput> {
  const checked = { run: apiRun(whole, 0), readings };
  const reading = vi.spyOn(checking, "checkCluster").mockResolvedValue(ok(checked));
  try {
    const plain = await runCheck(OPTIONS);
    const failOnError = await runCheck({ ...OPTIONS, failOn: "error", format: "json" });
    return {
      ...plain,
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

function observeJson(whole: WholeCluster, report: Report): Outputs["json"] {
  const lines = whole.pools.map(
    ({ view }) => [named(view).name, printed(poolJson(view, report)) as VerdictJson] as const,
  );
  const only = lines.length === 1 ? lines[0]?.[1] : undefined;
  const cluster = only ?? (printed(clusterJson(whole, report)) as { cluster: VerdictJson }).cluster;
  return { cluster, pools: Object.fromEntries(lines) };
}

function metrics(reported: readonly { view: PoolView; report: Report }[]): Outputs["metrics"] {
  const pools = reported.map(({ view, report }) => ({ ...named(view), report }));
  const families = poolFamilies(pools.map((pool) => ({ ...pool, id: pool.name, counters: new PoolMeter() })));
  const samplesOf = (family: string) => families.find(({ name }) => name === family)?.samples ?? [];

  return samplesOf("lanekeeper_verdict")
    .filter(({ value }) => value === 1)
    .map(({ labels: { pool = "", verdict = "" } }) => {
      const mixed = samplesOf("lanekeeper_mixed").find(({ labels }) => labels["pool"] === pool);
      const places = samplesOf("lanekeeper_problem").flatMap(({ labels }) =>
        labels["pool"] === pool ? (labels["dc"] ?? []) : [],
      );
      return { pool, verdict, places, mixed: String(mixed?.value ?? "absent") };
    });
}

/** What is sent when the report lasts for half a minute. */
async function alarms(report: Report): Promise<Outputs["alarms"]> {
  const events = new Playback().see(report, 30);
  const pages = async (wantsTrouble: boolean): Promise<Alert[]> => {
    const sent: Alert[] = [];
    const send = (alarm: Alert) => Promise.resolve(ok(void sent.push(alarm)));
    const pager = new Notifier(
      { name: "", kind: "chat", wantsTrouble, send },
      { warn: () => undefined, clock: { now: () => 0, dateMs: () => 0 } },
    );
    for (const event of events)
      pager.handle(event, report, { pool: "pool", owner: { label: "", marks: [] }, atMs: 0 });
    await pager.flush();
    return sent;
  };

  const notifications = events.flatMap((event) => {
    const kind = interruptionFor(event);
    if (kind === undefined || !("problem" in event)) return [];
    return kind === "outage" ? outageText(event.problem, "cluster", 0) : textOf(event.problem.sentence);
  });
  return { onMerge: await pages(false), onTrouble: await pages(true), notifications };
}

function page(
  whole: WholeCluster,
  report: Report,
): Pick<Outputs, "page" | "boxes" | "dots" | "links" | "counts"> {
  const { cards, links } = pictureOf(whole, report);
  const { value, detail } = members(whole, report);
  return {
    page: { text: textOf(report.headline), mark: kindOf(report) },
    boxes: cards.map((card) => ({ datacenter: card.datacenter, mark: card.tone, text: countsText(card) })),
    dots: cards.flatMap(({ view, ids, datacenter, marks, wan }) =>
      ids.map((id) => {
        const row = whole.rowOf({ view, id });
        const { look, word } = marks.get(id) ?? ALIVE_MARK;
        const state = stateOf(whole.view.columns.state[row ?? -1]);
        return {
          row,
          state,
          name: memberName(view, id),
          datacenter,
          mark: look,
          word,
          frame: wan.get(id) ?? "unknown",
        };
      }),
    ),
    links: links.map(({ from, to, kind }) => ({
      ends: [from.datacenter, to.datacenter],
      mark: kind,
      isWan: to.view.info.plane === "wan",
    })),
    counts: whole.isOld ? undefined : `${value} ${detail}`,
  };
}

function withAllBelow(row: TreeRow): TreeRow[] {
  return [row, ...(row.below?.() ?? []).flatMap(withAllBelow)];
}

function bars(
  whole: WholeCluster,
  report: Report,
): Pick<Outputs, "clusterRow" | "datacenterRows" | "linkRows" | "memberRows" | "statusBar"> {
  // The title names no datacenter, so that any name in a text is one that it blames.
  const status = poolStatus({ ...whole.own.info, name: "cluster", address: "" }, whole, report);
  const about = (view: PoolView) => ({
    pool: { ...KNOWN_POOL, id: view.info.id },
    view,
    problem: undefined,
    status: undefined,
  });
  const parts = whole.pools.slice(1).map(({ view }) => about(view));
  const top = poolRow({ ...about(whole.own), status, whole, parts }, report);
  const rows = top.below?.() ?? [];
  const bar = barSummary([status], true);

  return {
    clusterRow: { text: top.description, mark: top.icon },
    datacenterRows: rows
      .filter(({ id }) => id.includes("/dc/"))
      .map(({ label, icon, description }) => ({ datacenter: label, mark: icon, text: description })),
    linkRows: rows
      .filter(({ id }) => id.includes("/link/"))
      .map(({ label, icon }) => ({ text: label, mark: icon })),
    memberRows: withAllBelow(top).flatMap(({ poolId, member: id, icon, description }) => {
      const view = whole.pools.find((pool) => pool.view.info.id === poolId)?.view;
      return view === undefined || id === undefined
        ? []
        : { row: whole.rowOf({ view, id }), mark: icon, text: description };
    }),
    statusBar: { text: bar.text, mark: bar.tone },
  };
}
