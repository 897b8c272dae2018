/**
 * `lanekeeper replay FILE`: prints the events of a recording, and checks statements about it. Exit codes: 0
 * shown, 1 a statement is false, 2 wrong use, an unreadable file, or statements about a truncated recording.
 */
import { setTimeout as pause } from "node:timers/promises";
import { jsonText } from "../../base/json.ts";
import { textOf } from "../../base/message.ts";
import { openRecording } from "../../io/files/recordings.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { parseAssertion, type Assertion } from "../../observe/recording/assertion.ts";
import { Replay } from "../../observe/recording/replay.ts";
import { verdictJson } from "../../view/report/verdicts.ts";
import { countStates } from "../../view/pool/poolView.ts";
import { formatOption } from "../options.ts";
import { eventText } from "../poolOutput.ts";
import { warn } from "../../io/log.ts";
import { exitWith, untilStopped } from "../terminal.ts";
import type { Command } from "commander";

export interface ReplayOptions {
  /** A multiple of real time; "max" never waits. */
  readonly speed?: string;
  readonly assert: readonly string[];
  /** Checks statements even if the recording is truncated. */
  readonly allowCut?: boolean;
  readonly format: "json" | "text";
}

export function addCommand(program: Command): void {
  program
    .command("replay")
    .argument("<file>", "recording to read (*.lkrec)")
    .description("play a recording, and check assertions about it")
    .option("--speed <times>", "playback speed, such as 10, or max (default: 1; with --assert: max)")
    .option(
      "--assert <statement>",
      'assertion to check, such as "finally state:failed = 0", "ever state:suspect >= 3" or "events memberRefuted > 0"; repeatable',
      (statement: string, statements: readonly string[]) => [...statements, statement],
      [],
    )
    .option("--allow-cut", "evaluate --assert even if the recording is incomplete")
    .addOption(formatOption())
    .action(async (file: string, options: ReplayOptions) => {
      process.exitCode = await untilStopped((stopped) => runReplay(file, options, stopped));
    });
}

export async function runReplay(
  path: string,
  options: ReplayOptions,
  stopped: Promise<void>,
): Promise<number> {
  const speed = speedOf(options);
  if (speed === undefined)
    return exitWith(2, `--speed needs a number above 0, or max, not "${options.speed ?? ""}"`);

  const assertions: Assertion[] = [];
  for (const text of options.assert) {
    const assertion = parseAssertion(text);
    if (!assertion.ok) return exitWith(2, `--assert: ${assertion.error}`);
    assertions.push(assertion.value);
  }

  const recording = openRecording(path);
  if (!recording.ok) return exitWith(2, recording.error);

  const { first, rest, report, close } = recording.value;
  const replay = new Replay(first, rest);
  const isWhole = await play(replay, speed, options.format, assertions, stopped);
  close();
  if (!isWhole) return 0;

  const problem = report();
  if (problem !== undefined) warn(`${path}: ${problem}`);
  print(countsLine(replay, options.format));
  for (const assertion of assertions) warn(assertion.verdict);

  if (!assertions.every(({ isTrue }) => isTrue)) return 1;
  if (problem === undefined || assertions.length === 0 || options.allowCut === true) return 0;
  return exitWith(
    2,
    "the recording is incomplete, so this proves nothing; to judge by what is there, add --allow-cut",
  );
}

/** Statements are checked at full speed unless `--speed` is given. */
function speedOf({ speed, assert }: ReplayOptions): number | undefined {
  const text = speed ?? (assert.length > 0 ? "max" : "1");
  if (text === "max") return Infinity;
  const number = Number(text);
  return number > 0 && Number.isFinite(number) ? number : undefined;
}

const STEPS_AT_ONCE = 1_000;

/** Shows everything until the end or until stopped; returns whether the end was reached. */
async function play(
  replay: Replay,
  speed: number,
  format: ReplayOptions["format"],
  assertions: readonly Assertion[],
  stopped: Promise<void>,
): Promise<boolean> {
  const stop = new AbortController();
  void stopped.then(() => stop.abort());

  let shownMs = replay.atMs;
  let steps = 0;
  for (const assertion of assertions) assertion.handleView(replay.snapshot());

  for (let nextMs = replay.nextMs; nextMs !== undefined; nextMs = replay.nextMs) {
    steps += 1;
    const waitMs = Math.max(0, nextMs - shownMs) / speed;
    // Yield now and then even at full speed, so that Ctrl-C is noticed.
    if (waitMs > 0 || steps % STEPS_AT_ONCE === 0)
      await pause(waitMs, undefined, { signal: stop.signal }).catch(() => undefined);
    if (stop.signal.aborted) return false;

    shownMs = Math.max(shownMs, nextMs);
    const events = replay.moveTo(shownMs);
    for (const event of events) print(eventText(event, format));

    if (assertions.length === 0) continue;
    const view = replay.snapshot();
    for (const assertion of assertions) {
      assertion.handleEvents(events);
      assertion.handleView(view);
    }
  }

  return true;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** The end of a recording in one line: the number of members in each state, and what is wrong. */
function countsLine(replay: Replay, format: "json" | "text"): string {
  const readings = replay.readings();
  const { view } = readings.cluster;
  const report = makeReport(readings);
  const counts = Object.entries(countStates(view)).filter(([, members]) => members > 0);
  const time = new Date(replay.atMs).toISOString();
  if (format === "json") {
    const states = Object.fromEntries(counts);
    return jsonText({
      version: 1,
      end: {
        time,
        states,
        findings: view.findings.length,
        ...verdictJson(report),
      },
    });
  }
  const members = counts.map(([state, count]) => `${count} ${state}`).join(", ");
  return `${time}  end  ${members}${report.problems.length === 0 ? "" : `  ${textOf(report.headline)}`}`;
}
