/**
 * Edits `clusters.yaml` under a running `dashboard --all`, while a server of fra is down. Prints what the receiver got after
 * each step, and what the history has at the end, as JSON in the last line.
 *
 *   node test/script.mjs test/histories/play/fileEdits.ts
 */
import { inVirtualTime } from "./clock.ts";

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { runDashboard } from "../../../engine/cli/commands/dashboard/dashboard.ts";
import { addCommand } from "../../../engine/cli/commands/dashboard/index.ts";
import { redirectedStreams } from "../../../engine/io/log.ts";
import { clustersFolder, storedNames } from "../../../engine/service/state/folderIndex.ts";
import { clients, HOME, servers, type Act } from "../acts.ts";
import { Api, TOKEN } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import { json } from "../model/reply.ts";
import { parsed, streamsTo, urlOf, WEBHOOK } from "./play.ts";
import { connectTo } from "./transport.ts";

export interface Played {
  /** By step: the texts that the receiver got. */
  readonly texts: Record<string, string[]>;
  /** The names under which the state folder has a history. */
  readonly stored: string[];
}

const STEP_S = 70;

async function play(folder: string): Promise<Played> {
  const model = new Federation(
    [...servers(HOME, 3), ...clients(HOME, 2), ...servers("ams", 3)],
    1,
    undefined,
  );
  model.advance(600);
  const api = new Api(model);
  const got: string[] = [];
  connectTo(({ url, headers, body = "{}" }) => {
    if (url.origin !== WEBHOOK) return api.answer(url, headers["x-consul-token"] === TOKEN);
    got.push((JSON.parse(body) as { text: string }).text);
    return json([]);
  });

  const file = path.join(folder, "clusters.yaml");
  const entry = (name: string, asked: string, token = "token") =>
    `${name}: { addresses: ["${urlOf({ asked })}"], token-file: ./${token} }\n`;
  const save = (...entries: string[]) => writeFileSync(file, entries.join(""));
  const perform = (kind: "crash" | "start", agent: string) =>
    model.perform({ kind, agents: [agent] } satisfies Act);

  const words = ["--all", `--clusters-file=${file}`, `--state-dir=${folder}`, `--webhook=${WEBHOOK}`];
  const start = () => {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const ended = runDashboard([], parsed(addCommand, words).opts(), promise);
    return () => (resolve(undefined), ended);
  };

  const texts: Played["texts"] = {};
  const step = async (name: string, act: () => unknown, lengthS = STEP_S): Promise<void> => {
    await act();
    for (let atS = 0; atS < lengthS; atS += 1) {
      await sleep(1_000);
      model.advance(1);
    }
    texts[name] = got.splice(0);
  };

  writeFileSync(path.join(folder, "token"), TOKEN);
  save(entry("prod", "fra-srv-1"));
  let stop = start();
  const restart = async (): Promise<void> => {
    await stop();
    stop = start();
  };

  await step("start", () => undefined, 20);
  await step("crash", () => perform("crash", "fra-srv-3"));
  await step("rename", () => save(entry("prod-eu", "fra-srv-1")));
  await step("repair", () => perform("start", "fra-srv-3"));
  await step("break", () => save("prod-eu: { addresses: ["));
  await step("restart with the broken file", restart);
  await step("crash with the broken file", () => perform("crash", "fra-srv-3"));
  await step(
    "mend, and add an entry before its token",
    () => save(entry("prod-eu", "fra-srv-1"), entry("shop", "ams-srv-1", "new")),
    50,
  );
  await step("write the token", () => writeFileSync(path.join(folder, "new"), TOKEN));
  await step("remove", () => save(entry("shop", "ams-srv-1", "new")));
  await step("change to a token that doesn't exist", () => save(entry("shop", "ams-srv-1", "none")), 150);
  await stop();
  return { texts, stored: storedNames(clustersFolder(folder)).toSorted() };
}

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-edits-"));
const played = await redirectedStreams.run(streamsTo(new PassThrough().resume()), () =>
  inVirtualTime(() => play(folder)),
);
rmSync(folder, { recursive: true });
console.log(JSON.stringify(played));
