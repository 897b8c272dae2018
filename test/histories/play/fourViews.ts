/**
 * Plays one history to two watchers, of which one is restarted at random. Prints the same range of the past in each way that
 * Lanekeeper shows it, as JSON in the last line.
 *
 *   node test/script.mjs test/histories/play/fourViews.ts SEED
 */
import { inVirtualTime } from "./clock.ts";

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { textOf } from "../../../engine/base/message.ts";
import { addCommand as addObserve } from "../../../engine/cli/commands/observe/index.ts";
import { runObserve } from "../../../engine/cli/commands/observe/observe.ts";
import { EMPTY_LOG, type JournalLog, type TimeWindow } from "../../../engine/incidents/past/journalLog.ts";
import { withNews } from "../../../engine/incidents/past/logNews.ts";
import { pastEventText, phaseText } from "../../../engine/incidents/past/pastWords.ts";
import { readJournal } from "../../../engine/incidents/past/readJournal.ts";
import { redirectedStreams } from "../../../engine/io/log.ts";
import { RecordingIndex } from "../../../engine/observe/recording/recordingIndex.ts";
import { clustersFolder, findStoredCluster } from "../../../engine/service/state/folderIndex.ts";
import { readWatchersLog } from "../../../engine/service/state/historyFolder.ts";
import { WatchedCluster } from "../../../engine/service/watch/watchedCluster.ts";
import { PageFeed } from "../../../webview/feeds/pageFeed.ts";
import { drawHistory } from "../draw.ts";
import { Api, TOKEN } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import { json } from "../model/reply.ts";
import { LONG_AGO_S, parsed, secondsSoFar, streamsTo, urlOf, WEBHOOK } from "./play.ts";
import { connectTo } from "./transport.ts";

/** Times are seconds from the start of the watch. */
export interface ShownView {
  readonly incidents: readonly {
    text: string;
    members: readonly string[];
    fromS: number;
    toS?: number | undefined;
    alerts: number;
  }[];
  readonly notes: readonly { text: string; atS: number }[];
  readonly events: readonly { text: string; change: string; atS: number }[];
  readonly unwatched: readonly { fromS: number; toS: number }[];
}

export interface FourViews {
  /** A page that stayed open. */
  readonly live: ShownView;
  readonly history: ShownView;
  readonly replay: ShownView;
  /** The page and `history` of the watcher that was restarted. */
  readonly restarted: ShownView;
  readonly restartedHistory: ShownView;
  /** When it didn't run. */
  readonly stops: readonly { atS: number; downS: number }[];
}

/** The journal of a page for each state folder. It gets only what `PageFeed` sends after each round. */
function openPages(): Map<string | undefined, JournalLog> {
  const pages = new Map<string | undefined, JournalLog>();
  const feeds = new WeakMap<WatchedCluster, PageFeed>();
  const { prototype } = WatchedCluster;
  const save = prototype["save"];
  prototype.save = function (this: WatchedCluster, clusters) {
    save.call(this, clusters);
    const feed = feeds.get(this) ?? new PageFeed();
    feeds.set(this, feed);
    const [cluster] = this.reader.clusters();
    const push = structuredClone(cluster && feed.journal(this.monitor.logOf(cluster)));
    const folder = this.state?.store.folder;
    if (push?.kind === "journal") pages.set(folder, push.log);
    if (push?.kind === "journalNews") pages.set(folder, withNews(pages.get(folder) ?? EMPTY_LOG, push.news));
  };
  return pages;
}

async function play(seed: number, folder: string): Promise<FourViews> {
  const history = drawHistory(seed);
  const startMs = Date.now();
  const url = urlOf(history.source);
  const model = new Federation(history.agents, history.seed, history.expected);
  model.perform({ kind: "crash", agents: history.longDead });
  model.advance(LONG_AGO_S);
  const api = new Api(model);
  connectTo(({ url: target, headers }) =>
    target.origin === WEBHOOK ? json([]) : api.answer(target, headers["x-consul-token"] === TOKEN),
  );
  process.env = { CONSUL_HTTP_ADDR: url, CONSUL_HTTP_TOKEN: TOKEN, LANEKEEPER_NO_LOCAL_AGENT: "1" };

  const pages = openPages();
  const file = path.join(folder, "steady.lkrec");
  const watch = (name: string, stopped: Promise<void>, ...more: string[]) => {
    const words = [
      "--federation",
      `--state-dir=${folder}`,
      `--cluster-name=${name}`,
      `--webhook=${WEBHOOK}`,
      "--alarm-on=trouble",
    ];
    return runObserve([url], parsed(addObserve, [...words, ...more]).opts(), stopped);
  };
  const playActs = async (): Promise<void> => {
    for (let atS = 0; atS < history.lengthS; atS += 1) {
      for (const act of history.episodes.flat()) if (act.atS === atS) model.perform(act);
      await sleep(1_000);
      model.advance(1);
    }
  };
  const steady = watch("steady", playActs(), `--record=${file}`, "--no-redact");
  const stops = (history.restarts ?? []).filter(({ atS, downS }) => atS + downS < history.lengthS);
  for (const { atS, downS } of [...stops, { atS: history.lengthS, downS: 0 }]) {
    await watch("restarted", sleep(1_000 * (atS - secondsSoFar())));
    await sleep(1_000 * downS);
  }
  await steady;

  // A recording begins a moment before the first round.
  const beginnings = [...pages.values()].map(({ fromMs = startMs }) => fromMs);
  const range = { fromMs: Math.min(...beginnings) + 1_000, toMs: startMs + 1_000 * history.lengthS };
  const shown = (log: JournalLog | undefined) => viewOf(log ?? EMPTY_LOG, range, startMs);
  const [live, stored, restarted, restartedHistory] = ["steady", "restarted"].flatMap((name) => {
    const own = findStoredCluster(clustersFolder(folder), name, []).folder;
    const read = readWatchersLog(own);
    return [shown(pages.get(own)), shown(read.ok ? read.value : undefined)];
  }) as [ShownView, ShownView, ShownView, ShownView];
  return { live, history: stored, replay: shown(replayed(file)), restarted, restartedHistory, stops };
}

function replayed(file: string): JournalLog {
  const lines = readFileSync(file, "utf8").split("\n");
  const source = { offset: 0, next: () => lines[(source.offset += 1) - 1], moveTo: () => undefined };
  const index = new RecordingIndex(source, Infinity);
  index.readSome(Infinity);
  if (index.report !== undefined) throw new Error(index.report);
  return index.log;
}

function viewOf(log: JournalLog, range: TimeWindow, startMs: number): ShownView {
  const { incidents, notes, events, unwatched } = readJournal(log, range);
  const second = (atMs: number): number => Math.round((atMs - startMs) / 1_000);
  return {
    incidents: incidents.map(({ level, phases, members, fromMs, toMs, alerts }) => ({
      text: `${level}: ${phases.map((phase) => textOf(phaseText(phase))).join("; ")}`,
      members,
      fromS: second(fromMs),
      toS: toMs && second(toMs),
      alerts: alerts.length,
    })),
    notes: notes.map(({ label, fromMs }) => ({ text: textOf(label), atS: second(fromMs) })),
    events: events.map((event) => ({
      text: pastEventText(event),
      change: `${event.member} ${event.kind}`,
      atS: second(event.atMs),
    })),
    unwatched: unwatched.map(({ fromMs, toMs }) => ({ fromS: second(fromMs), toS: second(toMs) })),
  };
}

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-views-"));
const views = await redirectedStreams.run(streamsTo(new PassThrough().resume()), () =>
  inVirtualTime(() => play(Number(process.argv[2]), folder)),
);
rmSync(folder, { recursive: true });
console.log(JSON.stringify(views));
