/**
 * Plays one history to `observe`, `dashboard` and the built extension side by side, and restarts them together. Prints the
 * incidents that each has stored, as JSON in the last line.
 *
 *   node test/script.mjs test/histories/play/hosts.ts SEED-OR-SCENE
 */
import { inVirtualTime } from "./clock.ts";

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { textOf } from "../../../engine/base/message.ts";
import { runDashboard } from "../../../engine/cli/commands/dashboard/dashboard.ts";
import { addCommand as addDashboard } from "../../../engine/cli/commands/dashboard/index.ts";
import { addCommand as addObserve } from "../../../engine/cli/commands/observe/index.ts";
import { runObserve } from "../../../engine/cli/commands/observe/observe.ts";
import { clustersFolder, findStoredCluster } from "../../../engine/service/state/folderIndex.ts";
import { redirectedStreams } from "../../../engine/io/log.ts";
import { FolderStore } from "../../../engine/io/files/stateFolder.ts";
import type { Store, StoredParts } from "../../../engine/observe/monitor/store.ts";
import { poolId } from "../../../extension/pools/pool.ts";
import { WorkspaceStore } from "../../../extension/pools/workspaceStore.ts";
import { Editor, Memento } from "../../support/vscode/editor.ts";
import { hostScene, type HostScene } from "../hostScenes.ts";
import { Api, TOKEN } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import { json } from "../model/reply.ts";
import { LONG_AGO_S, parsed, secondsSoFar, streamsTo, urlOf, WEBHOOK } from "./play.ts";
import { runWorkersHere } from "./threads.ts";
import { connectTo } from "./transport.ts";

/** Times count from the start of the watch. */
export interface Told {
  /** Entries with the same number are phases of one incident. */
  readonly incident: number;
  readonly label: string;
  readonly state: string;
  readonly fromS: number;
  readonly toS?: number | undefined;
}

export type ToldByHosts = Record<"observe" | "dashboard" | "editor", Told[]>;

interface Host {
  /** Goes on from what the last call has stored. */
  watch(stopped: Promise<void>): Promise<unknown>;
  store(): Store;
}

async function play({ history, asked, before = [] }: HostScene, folder: string): Promise<ToldByHosts> {
  const startMs = Date.now();
  const urls = asked.map((each) => urlOf({ ...history.source, asked: each }));
  const [url = ""] = urls;
  const model = new Federation(history.agents, history.seed, history.expected);
  model.perform({ kind: "crash", agents: history.longDead });
  model.advance(LONG_AGO_S);
  for (const act of before) model.perform(act);
  if (before.length > 0) model.advance(60);

  const api = new Api(model);
  connectTo(({ url: target, headers }) =>
    target.origin === WEBHOOK ? json([]) : api.answer(target, headers["x-consul-token"] === TOKEN),
  );
  runWorkersHere();
  process.env = { CONSUL_HTTP_ADDR: url, CONSUL_HTTP_TOKEN: TOKEN, LANEKEEPER_NO_LOCAL_AGENT: "1" };

  const observe = command(url, path.join(folder, "observe"), (words, stopped) =>
    runObserve(urls, parsed(addObserve, [...words, `--webhook=${WEBHOOK}`]).opts(), stopped),
  );
  const dashboard = command(url, path.join(folder, "dashboard"), (words, stopped) =>
    runDashboard(urls, parsed(addDashboard, words).opts(), stopped),
  );
  const editor = extension(urls, folder);

  const playActs = async (): Promise<void> => {
    for (let atS = 0; atS < history.lengthS; atS += 1) {
      for (const act of history.episodes.flat()) if (act.atS === atS) model.perform(act);
      await sleep(1_000);
      model.advance(1);
    }
  };
  void playActs();

  const restarts = (history.restarts ?? []).filter(({ atS, downS }) => atS + downS < history.lengthS);
  for (const { atS, downS } of [...restarts, { atS: history.lengthS, downS: 0 }]) {
    const stopped = sleep(1_000 * (atS - secondsSoFar()));
    await Promise.all([stopped, ...[observe, dashboard, editor].map((host) => host.watch(stopped))]);
    await sleep(1_000 * downS);
  }
  return {
    observe: toldBy(observe, startMs),
    dashboard: toldBy(dashboard, startMs),
    editor: toldBy(editor, startMs),
  };
}

function command(
  url: string,
  stateDir: string,
  run: (words: string[], stopped: Promise<void>) => Promise<number>,
): Host {
  const readOnly = { mayWrite: () => false, warn: console.error };
  return {
    // The editor always reads the other datacenters.
    watch: (stopped) => run(["--federation", `--state-dir=${stateDir}`], stopped),
    store: () =>
      new FolderStore<StoredParts>(
        findStoredCluster(clustersFolder(stateDir), undefined, [url]).folder,
        readOnly,
      ),
  };
}

function extension(urls: readonly string[], folder: string): Host {
  const pools = urls.map((url) => {
    const api = { kind: "consulHttp", url } as const;
    const place = { host: new URL(url).hostname, port: 8500, plane: "lan", label: "", api } as const;
    return { ...place, id: poolId(place), name: "fra LAN", kind: "consul", confirmedCidrs: [] };
  });
  let state = new Memento({
    "lanekeeper.knownPools": pools,
    "lanekeeper.attachedPools": pools.map(({ id }) => id),
  });
  const secrets = Object.fromEntries(pools.map(({ id }) => [`lanekeeper.token.${id}`, TOKEN]));

  return {
    async watch(stopped) {
      const editor = new Editor(folder, {
        workspace: Object.fromEntries(state.keys().map((key) => [key, state.get(key)])),
        secrets,
      });
      state = editor.workspaceState;
      await stopped;
      await editor.close();
    },
    store: () => new WorkspaceStore(state),
  };
}

function toldBy(host: Host, startMs: number): Told[] {
  const stories = Object.values(host.store().read("stories") ?? {});
  const entries = stories.flatMap((story) => story.entries).filter((entry) => entry.kind === "incident");
  const ids = [...new Set(entries.map(({ incident }) => incident))];
  const secondsAt = (atMs: number): number => Math.round((atMs - startMs) / 1_000);
  return entries.map(({ incident, label, state, fromMs, toMs }) => ({
    incident: ids.indexOf(incident) + 1,
    label: textOf(label),
    state,
    fromS: secondsAt(fromMs),
    toS: state === "over" && toMs !== undefined ? secondsAt(toMs) : undefined,
  }));
}

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-hosts-"));
const told = await redirectedStreams.run(streamsTo(new PassThrough().resume()), () =>
  inVirtualTime(() => play(hostScene(process.argv[2] ?? ""), folder)),
);
rmSync(folder, { recursive: true });
console.log(JSON.stringify(told));
