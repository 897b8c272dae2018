/** Plays a history with a stranger to `observe prod`, to the built extension, and to one `check-pool prod` a minute. */
import { inVirtualTime } from "../play/clock.ts";

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { runCheckPool } from "../../../engine/cli/commands/checkPool/checkPool.ts";
import { addCommand as addCheckPool } from "../../../engine/cli/commands/checkPool/index.ts";
import { addCommand as addObserve } from "../../../engine/cli/commands/observe/index.ts";
import { runObserve } from "../../../engine/cli/commands/observe/observe.ts";
import { redirectedStreams } from "../../../engine/io/log.ts";
import { poolId } from "../../../extension/pools/pool.ts";
import { Editor, Memento } from "../../support/vscode/editor.ts";
import { HOME, identify, within } from "../acts.ts";
import { Api, TOKEN } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import { LONG_AGO_S, parsed, secondsSoFar, streamsTo, urlOf, WEBHOOK } from "../play/play.ts";
import { Receiver, type Page } from "../play/receiver.ts";
import { runWorkersHere } from "../play/threads.ts";
import { connectTo } from "../play/transport.ts";
import { LENGTH_S, type StrangerHistory } from "./draw.ts";
import { Stranger } from "./stranger.ts";

/** What a check has printed, and what the editor's side bar showed when it ended. */
export interface Look {
  readonly fromS: number;
  readonly atS: number;
  readonly code: number;
  readonly check: string;
  readonly editor: string;
}

export interface StrangerCourse {
  /** When the stranger was sent prod's token. */
  readonly leaksAtS: readonly number[];
  readonly looks: readonly Look[];
  readonly pages: readonly Page[];
  /** All that `observe` has printed. */
  readonly observed: string;
}

const TEMPORARY = tmpdir();
const NO_MESH = { status: 500, body: "Connect must be enabled in order to use this endpoint" };

export async function playStranger(history: StrangerHistory): Promise<StrangerCourse> {
  const folder = mkdtempSync(path.join(TEMPORARY, "lanekeeper-stranger-"));
  mkdirSync(path.join(folder, "lanekeeper"));
  writeFileSync(path.join(folder, "lanekeeper", "token"), TOKEN);
  writeFileSync(path.join(folder, "lanekeeper", "clusters.yaml"), entryOf(history));
  process.env = { LANEKEEPER_NO_LOCAL_AGENT: "1", XDG_CONFIG_HOME: folder, XDG_STATE_HOME: folder };
  runWorkersHere();

  const stdout = new PassThrough();
  const observed = text(stdout);
  const course = await redirectedStreams.run(streamsTo(stdout), () =>
    inVirtualTime(() => run(history, folder)),
  );
  stdout.end();
  rmSync(folder, { recursive: true });
  return { ...course, observed: await observed };
}

function entryOf({ saved, entry, hasMesh, agents }: StrangerHistory): string {
  const peers = within(agents, HOME, "server").map((name) => identify(name).ip);
  return JSON.stringify({
    prod: {
      addresses: saved.map((asked) => urlOf({ asked })),
      "token-file": "token",
      ...(hasMesh && { "cluster-id": "5e1f0c3a-0000-4000-8000-000000000000" }),
      ...(entry === "current" && { datacenter: HOME, "raft-peers": peers }),
    },
  });
}

async function run(history: StrangerHistory, folder: string): Promise<Omit<StrangerCourse, "observed">> {
  const { kind, fromS, untilS } = history.stranger;
  const [first = ""] = history.saved;
  const model = new Federation(history.agents, history.seed);
  model.advance(LONG_AGO_S);
  const [api, stranger, receiver] = [new Api(model), new Stranger(kind, identify(first).ip), new Receiver()];

  const leaksAtS: number[] = [];
  connectTo(({ url, headers, body }) => {
    const nowS = secondsSoFar();
    if (url.origin === WEBHOOK) return receiver.answer(nowS, body);

    const hasToken = headers["x-consul-token"] === TOKEN;
    const isStranger = url.hostname === identify(first).ip && nowS >= fromS && nowS < untilS;
    if (isStranger && hasToken) leaksAtS.push(nowS);
    const reply = (isStranger ? stranger : api).answer(url, hasToken);
    return !history.hasMesh && reply.body.includes("TrustDomain") ? { ...reply, ...NO_MESH } : reply;
  });

  const url = urlOf({ asked: first });
  const place = { host: identify(first).ip, port: 8500, plane: "lan", label: "" } as const;
  const id = `named/prod/${poolId({ ...place, api: { kind: "consulHttp", url } })}`;
  let state = new Memento({ "lanekeeper.attachedPools": [id] });
  let editor: Editor | undefined;

  const looks: Promise<Look>[] = [];
  const playActs = async (): Promise<void> => {
    for (let atS = 0; atS < LENGTH_S; atS += 1) {
      for (const act of history.acts) if (act.atS === atS) model.perform(act);
      if (history.checksAtS.includes(atS)) looks.push(look(() => editor));
      await sleep(1_000);
      model.advance(1);
      stranger.model.advance(1);
    }
  };
  void playActs();

  for (const endS of [history.restartAtS ?? [], LENGTH_S].flat()) {
    const stopped = sleep(1_000 * (endS - secondsSoFar()));
    const workspace = Object.fromEntries(state.keys().map((key) => [key, state.get(key)]));
    editor = new Editor(folder, { workspace });
    state = editor.workspaceState;

    const alerts = [`--webhook=${WEBHOOK}`, "--webhook-format=alertmanager", "--alarm-on=trouble"];
    await Promise.all([stopped, runObserve(["prod"], parsed(addObserve, alerts).opts(), stopped)]);
    await editor.close();
  }
  return { leaksAtS, looks: await Promise.all(looks), pages: receiver.pages };
}

async function look(editor: () => Editor | undefined): Promise<Look> {
  const fromS = secondsSoFar();
  const output = new PassThrough();
  const code = await redirectedStreams.run({ ...streamsTo(output), stderr: output }, () =>
    runCheckPool(["prod"], parsed(addCheckPool, []).opts(), new Promise(() => undefined)),
  );
  const atS = secondsSoFar();
  const rows = (await editor()?.rows("lanekeeper.pools")) ?? [];
  return { fromS, atS, code, check: await text(output.end()), editor: rows.join("\n") };
}
