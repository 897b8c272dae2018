/**
 * Runs the parts of a suite, and shows their progress. Each leaves in out/results its output (NAME.log), its exit
 * code (NAME.exit) and, if it has tests, Vitest's report (NAME.json).
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";

export const RESULTS = "out/results";
const PROGRESS_EVERY_MS = 30_000;
/** These wait for no timer, so the tests get the processor first. */
const LOW_PRIORITY = ["check", "imports", "components"];

const running = new Set();
setInterval(() => say(`running ${[...running].map(progressOf).join(", ")}`), PROGRESS_EVERY_MS).unref();

export function vitestCommand(name, { project = name, share } = {}) {
  const reporters = "--reporter=default --reporter=json --reporter=./test/runner/progressReporter.mjs";
  const shard = share === undefined ? "" : ` --shard=${share}`;
  return `node node_modules/vitest/vitest.mjs run --project=${project}${shard} ${reporters} --outputFile=${RESULTS}/${name}.json`;
}

/** Removes the results of an earlier run, so that a part that doesn't start can't count as passed. */
export function forgetParts(names) {
  mkdirSync(RESULTS, { recursive: true });
  for (const name of names)
    for (const ending of ["log", "exit", "json"]) rmSync(`${RESULTS}/${name}.${ending}`, { force: true });
}

/** Resolves to whether the command succeeded. */
export async function runPart(name, command) {
  const started = performance.now();
  const log = openSync(`${RESULTS}/${name}.log`, "a");
  const env = { ...process.env, npm_config_update_notifier: "false" };
  // On Windows npm is a script, which only a shell starts.
  const child = spawn(command, { stdio: ["ignore", log, log], env, shell: true });
  if (LOW_PRIORITY.includes(name))
    setPriority(child.pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  running.add(name);
  const code = await new Promise((resolve) => child.on("close", resolve));
  running.delete(name);
  closeSync(log);
  writeFileSync(`${RESULTS}/${name}.exit`, String(code));
  say(`${code === 0 ? "ok     " : "FAILED "} ${name} (${minutes(performance.now() - started)})`);
  return code === 0;
}

export function readPart(name) {
  const report = read(`${name}.json`);
  return {
    name,
    isFailed: !["", "0"].includes(read(`${name}.exit`)),
    log: read(`${name}.log`),
    files: report === "" ? [] : JSON.parse(report).testResults,
  };
}

function read(file) {
  return existsSync(`${RESULTS}/${file}`) ? readFileSync(`${RESULTS}/${file}`, "utf8") : "";
}

function progressOf(name) {
  const progress = read(`${name}.log`).match(/(?<=^progress: ).*/gm);
  return progress === null ? name : `${name} (${progress.at(-1)})`;
}

function say(text) {
  console.log(`${minutes(performance.now()).padStart(5)}  ${text}`);
}

function minutes(ms) {
  const seconds = Math.round(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
