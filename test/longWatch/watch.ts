/** Runs `observe --webhook` against a `LargePool` while a scene plays, in virtual time. */
import { inVirtualTime } from "../histories/play/clock.ts";

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { addCommand } from "../../engine/cli/commands/observe/index.ts";
import { runObserve } from "../../engine/cli/commands/observe/observe.ts";
import { redirectedStreams } from "../../engine/io/log.ts";
import { identify } from "../histories/acts.ts";
import { TOKEN } from "../histories/model/api.ts";
import { json } from "../histories/model/reply.ts";
import { parsed, streamsTo, WEBHOOK } from "../histories/play/play.ts";
import { connectTo } from "../histories/play/transport.ts";
import type { LargePool } from "./largePool.ts";

const TEMPORARY = tmpdir();

/** A call of the webhook. */
export interface Posted {
  readonly atMs: number;
  readonly text: string;
}

export interface Stage {
  readonly stateFolder: string;
  readonly posted: Posted[];
  /** Lets the pool and the watcher run. */
  readonly run: (seconds: number) => Promise<void>;
}

export async function watch<Result>(
  pool: LargePool,
  asked: string,
  scene: (stage: Stage) => Promise<Result>,
): Promise<Result> {
  const url = `http://${identify(asked).ip}:8500`;
  const stateFolder = mkdtempSync(path.join(TEMPORARY, "lanekeeper-watch-"));
  process.env = { CONSUL_HTTP_ADDR: url, CONSUL_HTTP_TOKEN: TOKEN, LANEKEEPER_NO_LOCAL_AGENT: "1" };

  const posted: Posted[] = [];
  connectTo((request) => {
    if (request.url.origin !== WEBHOOK) return pool.answer(request);
    posted.push({ atMs: Date.now(), text: (JSON.parse(request.body ?? "") as Posted).text });
    return json({});
  });

  const run = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      await sleep(1_000);
      pool.model.advance(1);
    }
  };

  const alarms = [`--webhook=${WEBHOOK}`, "--webhook-format=slack", "--alarm-on=trouble"];
  const command = parsed(addCommand, [...alarms, "--cluster-name=prod", `--state-dir=${stateFolder}`]);
  const result = await redirectedStreams.run(streamsTo(new PassThrough().resume()), () =>
    inVirtualTime(async () => {
      const played = scene({ stateFolder, posted, run });
      const stopped = played.then(() => undefined);
      await runObserve([url], command.opts(), stopped);
      return played;
    }),
  );
  rmSync(stateFolder, { recursive: true });
  return result;
}
