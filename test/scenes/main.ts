/** `npm run scenes`. Exits with 1 if an answer breaks a rule, and with 2 if a scene broke or none was judged. */
import { existsSync, readFileSync } from "node:fs";
import { constants, setPriority } from "node:os";
import path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { jsonText } from "../../engine/base/json.ts";
import { labObstacle } from "../netns/lab.ts";
import { describeAnswer, type Answer } from "./answer.ts";
import { ANSWERS_FILE, findCaptures, readCapture } from "./capture.ts";
import { Play } from "./play.ts";
import { PRODUCTS } from "./products.ts";
import { gather, replay, type Target } from "./replay.ts";
import { findFailures } from "./rules.ts";
import { describeScene, drawScene, type Scene } from "./scene.ts";
import { describeTruth, Unstable } from "./truth.ts";

interface Options {
  readonly seed: readonly number[];
  readonly count: number;
  readonly agents: number;
  readonly command: string;
  readonly out: string;
  readonly list?: true;
  readonly replay?: string;
  readonly recorded?: true;
  readonly all?: true;
  readonly gather?: string;
}

const program = new Command("npm run scenes --")
  .option(
    "--seed <numbers>",
    "seeds, with commas between them",
    (text) => text.split(",").map(wholeNumber),
    [1],
  )
  .option("--count <number>", "how many scenes to play from each seed on", wholeNumber, 1)
  .option("--agents <number>", "how many agents may run at a time", wholeNumber, 24)
  .option("--command <file>", "the build to ask", "dist/lanekeeper.cjs")
  .option("--out <folder>", "where captures go", "out/scenes")
  .option("--list", "only print the scenes")
  .option("--replay <folder>", "run a capture, or a folder of them, through today's code")
  .option("--recorded", "with --replay: judge the answers that were given at the time")
  .option("--all", "also print the answers that break no rule")
  // A scene calls this in its network namespace.
  .addOption(new Option("--gather <target>").hideHelp());
const options = program.parse().opts<Options>();
const scenes = options.seed.flatMap((first) =>
  Array.from({ length: options.count }, (_, index) => drawScene(first + index)),
);
const tally = { passed: 0, failed: 0, unstable: 0, broken: 0 };

if (options.gather !== undefined) console.log(jsonText(await gather(JSON.parse(options.gather) as Target)));
else if (options.list) console.log(scenes.map(describeScene).join("\n"));
else {
  await (options.replay === undefined ? playAll() : replayAll(options.replay));
  const counts = Object.entries(tally).map(([result, count]) => `${count} ${result}`);
  console.log(`Scenes: ${counts.join(", ")}.`);
  if (tally.failed > 0) process.exitCode = 1;
  if (tally.broken > 0 || tally.passed + tally.failed === 0) process.exitCode = 2;
}

async function replayAll(parent: string): Promise<void> {
  if (!existsSync(parent)) refuse(`${parent} doesn't exist.`);
  for (const folder of findCaptures(parent))
    report(folder, options.recorded ? recordedAnswers(folder) : await replay(folder));
}

async function playAll(): Promise<void> {
  const programs = scenes.map(({ product }) => PRODUCTS[product].program);
  const obstacle = labObstacle(programs, ["nft", "ss", "curl", "openssl"]);
  if (obstacle !== undefined) refuse(`Can't play scenes: ${obstacle}.`);
  if (!existsSync(options.command)) refuse(`${options.command} doesn't exist. Run \`npm run build\`.`);

  // Agents inherit it, so that other work on the machine starves them less.
  setPriority(constants.priority.PRIORITY_ABOVE_NORMAL);
  const running = new Map<Play, Promise<unknown>>();
  const agentCount = (): number => [...running.keys()].flatMap(({ cluster }) => cluster.agents).length;
  let isInterrupted = false;
  const interrupt = async (): Promise<void> => {
    isInterrupted = true;
    await Promise.all([...running.keys()].map(({ cluster }) => cluster.lab.remove()));
    process.exit(130);
  };
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => void interrupt());

  for (const scene of scenes) {
    while (running.size > 0 && agentCount() + scene.agents.length > options.agents)
      await Promise.race(running.values());
    if (isInterrupted) break;
    const folder = path.resolve(options.out, `seed-${scene.seed}`);
    const play = new Play(scene, path.resolve(options.command), folder);
    const ended = play
      .run()
      .then(() => report(folder, recordedAnswers(folder)))
      .catch((error: unknown) => reportUnjudged(scene, error as Error))
      .finally(() => running.delete(play));
    running.set(play, ended);
  }
  await Promise.all(running.values());
}

function report(folder: string, answers: readonly Answer[]): void {
  const truth = readCapture(folder);
  const failures = findFailures(truth, answers);
  tally[failures.length === 0 ? "passed" : "failed"] += 1;
  console.log(describeScene(truth.scene));
  printRow("truth", describeTruth(truth));
  for (const answer of answers) {
    const rule = failures.find((failure) => failure.answer === answer)?.rule;
    if (rule !== undefined || options.all) printRow(rule ?? "ok", describeAnswer(answer));
  }
}

function reportUnjudged(scene: Scene, error: Error): void {
  const result = error instanceof Unstable ? "unstable" : "broken";
  tally[result] += 1;
  console.log(describeScene(scene));
  printRow(result, error.message);
}

function printRow(label: string, text: string): void {
  console.log(`  ${label.padEnd(16)}${text}`);
}

function recordedAnswers(folder: string): Answer[] {
  return JSON.parse(readFileSync(path.join(folder, ANSWERS_FILE), "utf8")) as Answer[];
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("Give a whole number.");
  return Number(text);
}

function refuse(message: string): never {
  return program.error(message, { exitCode: 2 });
}
