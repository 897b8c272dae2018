/** Runs `observe` and `check-pool` against the model while it plays a history. Only the clock and the transport are replaced. */
import { inVirtualTime } from "./clock.ts";

import { Command } from "commander";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { runCheckPool } from "../../../engine/cli/commands/checkPool/checkPool.ts";
import { addCommand as addCheckPool } from "../../../engine/cli/commands/checkPool/index.ts";
import { addCommand as addObserve } from "../../../engine/cli/commands/observe/index.ts";
import { runObserve } from "../../../engine/cli/commands/observe/observe.ts";
import { redirectedStreams, type StandardStreams } from "../../../engine/io/log.ts";
import { assess, type Assessment } from "../../scenes/answer.ts";
import { ROUTING_KEY } from "../../support/pagerDuty.ts";
import { identify } from "../acts.ts";
import { isDownAt, type History, type Source } from "../draw.ts";
import { Api, TOKEN } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import type { Reply } from "../model/reply.ts";
import { Truth, type Moment } from "../truth.ts";
import { Receiver, type Page } from "./receiver.ts";
import { connectTo, type Request } from "./transport.ts";

export interface Check {
  readonly fromS: number;
  readonly atS: number;
  /** With `--fail-on error`. */
  readonly code: number;
  readonly said: Assessment;
  /** Its findings, with the members that they name. */
  readonly findings?: readonly { readonly kind: string; readonly members: readonly string[] }[];
}

/** What happened, and what we said. Times count from the start of the watch. */
export interface Course {
  /** One for each second, at the agent that the watcher reads. */
  readonly moments: readonly Moment[];
  /** The same at the URL. Single checks stay there when the watcher moves on. */
  readonly momentsAtUrl?: readonly Moment[];
  readonly moves?: readonly { readonly atS: number; readonly to: string }[];
  readonly restarts?: History["restarts"];
  readonly pages: readonly Page[];
  readonly checks: readonly Check[];
}

export const WEBHOOK = "http://127.77.99.1:9093";
const TEMPORARY = tmpdir();
export const LONG_AGO_S = 300;
const REACH = { url: [], federation: ["--federation"], cidr: ["--cidr=127.77.0.0/16"] };

/** Stands in for further receivers, or for the usual one. It answers undefined to a request that isn't for them. */
export type Receivers = (request: Request) => Reply | undefined;

/** With `forgets`, the state folder is emptied at each restart. `options` are further ones for `observe`. */
export function play(
  history: History,
  forgets = false,
  options: readonly string[] = [],
  receivers?: Receivers,
): Promise<Course> {
  // Virtual timers fire in this context, so it takes all that the watcher prints.
  const stderr = new PassThrough();
  return redirectedStreams.run({ ...streamsTo(new PassThrough().resume()), stderr }, () =>
    inVirtualTime(() => run(history, forgets, options, stderr, receivers)),
  );
}

async function run(
  history: History,
  forgets: boolean,
  options: readonly string[],
  stderr: PassThrough,
  receivers: Receivers | undefined,
): Promise<Course> {
  const { source } = history;
  const model = new Federation(history.agents, history.seed, history.expected);
  model.datacenterOf(model.network.host(source.asked)).autopilot = history.autopilot ?? "consul";
  model.perform({ kind: "crash", agents: history.longDead });
  model.advance(LONG_AGO_S);

  const api = new Api(model);
  const [truth, truthAtUrl] = [new Truth(model, source), new Truth(model, source)];
  const moves = followMoves(stderr, model, truth);
  const receiver = new Receiver();
  connectTo(
    ({ url, headers, body }) =>
      receivers?.({ url, headers, body }) ??
      (url.origin === WEBHOOK
        ? receiver.answer(secondsSoFar(), body)
        : api.answer(url, headers["x-consul-token"] === TOKEN)),
  );
  const state = mkdtempSync(path.join(TEMPORARY, "lanekeeper-history-"));
  process.env = {
    CONSUL_HTTP_ADDR: urlOf(source),
    CONSUL_HTTP_TOKEN: TOKEN,
    LANEKEEPER_NO_LOCAL_AGENT: "1",
    LANEKEEPER_PAGERDUTY_KEY: ROUTING_KEY,
    XDG_STATE_HOME: state,
  };

  const restarts = (history.restarts ?? []).filter(({ atS, downS }) => atS + downS < history.lengthS);
  const moments: Moment[] = [];
  const momentsAtUrl: Moment[] = [];
  const checks: Promise<Check>[] = [];
  const playActs = async (): Promise<void> => {
    const acts = history.episodes.flat();
    for (let atS = 0; atS < history.lengthS; atS += 1) {
      for (const act of acts) if (act.atS === atS) model.perform(act);
      moments.push(truth.look(!isDownAt(restarts, atS)));
      momentsAtUrl.push(truthAtUrl.look(!isDownAt(restarts, atS)));
      if (history.checksAtS.includes(atS)) checks.push(check(source));
      await sleep(1_000);
      model.advance(1);
    }
  };

  const acts = playActs();
  for (const { atS, downS } of [...restarts, { atS: history.lengthS, downS: 0 }]) {
    truth.asked = truthAtUrl.asked;
    const code = await watch(source, options, downS === 0 ? acts : sleep(1_000 * (atS - secondsSoFar())));
    if (moments.length < atS) throw new Error(`observe ended with ${code} in seed ${history.seed}`);
    if (forgets && downS > 0) rmSync(state, { recursive: true, force: true });
    await sleep(1_000 * downS);
  }

  const said = { pages: receiver.pages, checks: await Promise.all(checks) };
  rmSync(state, { recursive: true, force: true });
  return { moments, momentsAtUrl, moves, restarts, ...said };
}

/** When the watcher says that it reads another server, it owes what that one shows. */
function followMoves(
  stderr: PassThrough,
  { network }: Federation,
  truth: Truth,
): NonNullable<Course["moves"]> {
  const moves: { atS: number; to: string }[] = [];
  stderr.on("data", (printed: Buffer) => {
    const [, url] = /doesn't answer, so .* reads (\S+)/.exec(String(printed)) ?? [];
    const host = network.hosts.values().find(({ name }) => urlOf({ asked: name }) === url);
    if (host === undefined) return;
    truth.asked = host;
    moves.push({ atS: secondsSoFar(), to: host.name });
  });
  return moves;
}

function watch(source: Source, options: readonly string[], stopped: Promise<void>): Promise<number> {
  const alarms = [
    `--webhook=${WEBHOOK}`,
    "--webhook-format=alertmanager",
    "--alarm-on=trouble",
    "--cluster-name=prod",
  ];
  const command = parsed(addObserve, [...alarms, ...options, ...REACH[source.reach], ...acceptances(source)]);
  return runObserve([urlOf(source)], command.opts(), stopped);
}

async function check(source: Source): Promise<Check> {
  const fromS = secondsSoFar();
  const command = parsed(addCheckPool, ["--format=json", "--fail-on=error", ...acceptances(source)]);
  const stdout = new PassThrough();
  const code = await redirectedStreams.run(streamsTo(stdout), () =>
    runCheckPool([urlOf(source)], command.opts(), new Promise(() => undefined)),
  );
  const atS = secondsSoFar();
  const json = await text(stdout.end());
  const { findings = [] } = JSON.parse(json || "{}") as Partial<Check>;
  return { fromS, atS, code, said: assess({ sources: ["url"], json }), findings };
}

/** Leaves out the command's action, which would take the signals and the exit code of this process. */
export function parsed(addCommand: (program: Command) => void, words: readonly string[]): Command {
  const program = new Command();
  addCommand(program);
  return (program.commands[0] as Command).action(() => undefined).parse(words, { from: "user" });
}

function acceptances({ acceptedLeftovers, acceptedDatacenter }: Source): string[] {
  return [
    ...(acceptedLeftovers > 0 ? [`--accept=leftovers=${acceptedLeftovers}`] : []),
    ...(acceptedDatacenter === undefined ? [] : [`--accept=${acceptedDatacenter}`]),
  ];
}

export function urlOf({ asked }: Pick<Source, "asked">): string {
  return `http://${identify(asked).ip}:8500`;
}

export function streamsTo(stdout: PassThrough): StandardStreams {
  return { stdin: new PassThrough(), stdout, stderr: new PassThrough().resume() };
}

export function secondsSoFar(): number {
  return Math.floor(performance.now() / 1_000);
}
