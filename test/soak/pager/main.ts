/** `npm run soak:pager`: an hour on call for a secured Consul federation. See the README beside this file. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { Lab, labObstacle } from "../../netns/lab.ts";
import { findProgram } from "../../platforms/programs.ts";
import { isConsulFrom } from "../../support/agents/agents.ts";
import { Background } from "./background.ts";
import { Federation } from "./federation.ts";
import { Pager } from "./pager.ts";
import { MONITORING, Referee } from "./referee.ts";
import { WITHOUT_CHURN, SCENES } from "./scenes.ts";
import { Table } from "./table.ts";
import { Watcher } from "./watcher.ts";
import { Writer } from "./writer.ts";

const HOUR_MS = 3_600_000;

const {
  LK_SCENES,
  LK_CLI = "dist/lanekeeper.cjs",
  LK_RESULTS = `out/soak/pager-${Date.now()}`,
} = process.env;
const names = LK_SCENES?.split(",") ?? Object.keys(SCENES);

const obstacle = findObstacle();
if (obstacle !== undefined) {
  console.error(`Can't start: ${obstacle}.`);
  process.exit(2);
}

console.log(`The results go to ${LK_RESULTS}.\n`);
const lab = new Lab("lkpg");
const consul = new Federation(lab);
const background = new Background(consul);
const watcher = new Watcher(consul, path.resolve(LK_CLI));
const pager = new Pager(lab);
const writer = new Writer(consul);
const table = new Table(LK_RESULTS);
const referee = new Referee(consul, watcher, pager, writer, table);

const interrupted = new Promise((_, reject) => {
  for (const event of ["SIGINT", "SIGTERM", "uncaughtException"]) process.on(event, reject);
});
const hasPassed = await Promise.race([beOnCall(), interrupted]).catch(console.error);
saveLogs();
await lab.remove();
process.exit(hasPassed === true ? 0 : 1);

async function beOnCall(): Promise<boolean> {
  await consul.build();
  await background.build();
  await pager.start();
  watcher.give("keys", consul.gossipKey);
  watcher.give("token", consul.security.readingToken);
  watcher.start();

  const endMs = Date.now() + HOUR_MS;
  // A write that hangs must not delay the next one.
  setInterval(() => void writer.write(), 2_000);
  void background.run();
  void repeat(1_000, () => pager.look());
  void repeat(5_000, () => watcher.measure());

  await referee.operation("quiet start", () => Promise.resolve());
  for (const name of names) await play(name);
  if (LK_SCENES === undefined)
    await referee.operation("quiet end", () => pause(Math.max(0, endMs - Date.now())));

  table.close(watcher.longestUsage, watcher.leaks(pager.alerts));
  return table.misses === 0;
}

async function play(name: string): Promise<void> {
  const startMs = Date.now();
  const failures: string[] = [];
  const scene = async (): Promise<void> => SCENES[name]?.({ lab, consul, watcher, referee });
  try {
    await (WITHOUT_CHURN.includes(name) ? background.hold(scene) : scene());
  } catch (error) {
    failures.push(`the scene broke off: ${String(error).replace(/\s+/g, " ")}`);
    await consul.repair();
    if (!lab.runs("watcher")) watcher.start();
  }

  referee.closeScene(name, startMs, failures);
  saveLogs();
}

async function repeat(pauseMs: number, act: () => Promise<void>): Promise<never> {
  for (;;) {
    await pause(pauseMs);
    await act();
  }
}

function saveLogs(): void {
  for (const name of [...MONITORING, ...consul.agents])
    writeFileSync(path.join(table.folder, `${name}.log`), lab.log(name));
}

function findObstacle(): string | undefined {
  if (!names.every((name) => name in SCENES)) return `the scenes are ${Object.keys(SCENES).join(", ")}`;
  if (findProgram("prometheus") === undefined) return "prometheus is not installed";
  return (
    labObstacle(["consul", "alertmanager"], ["nft", "curl", "openssl", "prlimit"]) ??
    (isConsulFrom(1, 21) ? undefined : "CONSUL must name Consul 1.21 or later")
  );
}
