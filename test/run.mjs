/**
 * `npm test`: installs what is missing, builds, checks, and runs each project of `vitest.config.ts`.
 * Needs nothing but Node. REQUIRE=interop,netns,vscode turns a skip of those tests into a failure.
 *
 *   node test/run.mjs [--full] [PART …]
 */
import { spawn } from "node:child_process";
import { existsSync, lstatSync, readFileSync, rmSync, statSync } from "node:fs";
import { constants, setPriority } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";

const full = process.argv.includes("--full");
const chosen = process.argv.slice(2).filter((word) => !word.startsWith("--"));
const env = { ...process.env, npm_config_update_notifier: "false", LK_FULL: full ? "1" : "0" };

/**
 * Real agents and browsers have random timing, so a file of these projects that fails runs once more at the
 * end: the whole file, because each test continues with the pool of the one before.
 */
const RETRIED_PROJECTS = ["netns", "interop", "e2e"];
const RETRIED_FILES_MAX = 2;

const PARTS = {
  install: () => isInstalled() || run("install", "npm ci --ignore-scripts --no-audit --no-fund"),
  agents: () => run("agents", `node test/support/agents/install.mjs${full ? " --full" : ""}`),
  vscode: () => process.platform !== "linux" || run("vscode", "node test/support/vscode/install.mjs"),
  build: () => run("build", "node esbuild.mjs --notices"),
  // No check waits for a timer, so the tests get the processor first.
  check: () => run("check", "node test/buildScripts/check.mjs", { priority: constants.priority.PRIORITY_BELOW_NORMAL }),
  unit: runProject,
  netns: runProject,
  interop: runProject,
  e2e: runProject,
  package: runProject,
};
const unknown = chosen.find((name) => !(name in PARTS));
if (unknown !== undefined)
  throw new Error(`there is no part "${unknown}", only ${Object.keys(PARTS).join(", ")}`);

/** Vitest's results: of the files that count, and the first tries of those that run again. */
const [results, firstTries] = [[], []];
const parts = [];

const [isBuilt] = await Promise.all([
  runPart("install").then((ok) => ok && runPart("build")),
  runPart("agents"),
  runPart("vscode"),
]);
if (isBuilt) await Promise.all([runTests(), runPart("check")]);
if (firstTries.length > 0) await record("retry", retry);
printSummary();

async function runTests() {
  // Two at a time, so that a project that computes runs beside one that waits for agents.
  const running = [runPart("unit"), runPart("netns")];
  await Promise.race(running);
  await Promise.all([...running, runPart("interop")]);
  // The editor and the browser need both cores.
  await runPart("e2e");
  if (full) await runPart("package");
}

async function runPart(name) {
  return (chosen.length > 0 && !chosen.includes(name)) || record(name, PARTS[name]);
}

/** Runs a part, and keeps its outcome and duration for the summary. */
async function record(name, work) {
  console.log(`\n== ${name}`);
  const started = performance.now();
  const ok = await work(name);
  parts.push({ name, ok, minutes: (performance.now() - started) / 60_000 });
  return ok;
}

async function runProject(name) {
  const { ok, files } = await runVitest(name, ["--project", name]);
  const toRetry = files.filter(({ status }) => status === "failed" && RETRIED_PROJECTS.includes(name));
  firstTries.push(...toRetry);
  results.push(...files.filter((file) => !toRetry.includes(file)));
  return ok || toRetry.length > 0;
}

async function retry() {
  const names = firstTries.map(({ name }) => path.relative("", name));
  const { ok, files } = await runVitest("retry", names);
  results.push(...files);
  if (names.length <= RETRIED_FILES_MAX) return ok;
  console.log(`more than ${RETRIED_FILES_MAX} files needed a second try, which fails the run`);
  return false;
}

async function runVitest(name, filters) {
  const report = `out/results/${name}.json`;
  rmSync(report, { force: true });
  const command = `npx vitest run --reporter=default --reporter=json --outputFile=${report}`;
  const ok = await run(name, [command, ...filters].join(" "));
  return { ok, files: existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).testResults : [] };
}

/** Runs a command, and prints each line of its output behind the part's name. */
function run(name, command, { priority } = {}) {
  // On Windows npm and npx are scripts, which only a shell starts.
  const shell = process.platform === "win32";
  const [program, ...words] = shell ? [command] : command.split(" ");
  const child = spawn(program, words, { stdio: ["ignore", "pipe", "pipe"], env, shell });
  if (priority !== undefined && child.pid !== undefined) setPriority(child.pid, priority);
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => console.log(`${name} | ${line}`));
  return new Promise((resolve) => {
    child.on("error", (error) => console.log(`${name} | ${error.message}`));
    child.on("close", (code) => resolve(code === 0));
  });
}

function isInstalled() {
  // A linked node_modules belongs to another checkout, and npm would empty it.
  if (lstatSync("node_modules", { throwIfNoEntry: false })?.isSymbolicLink()) return true;
  const mark = "node_modules/.package-lock.json";
  return existsSync(mark) && statSync(mark).mtimeMs >= statSync("package-lock.json").mtimeMs;
}

/** Repeats the failures, since thousands of lines may stand between them and the end. */
function printSummary() {
  const times = parts.map(
    ({ name, ok, minutes }) => `${name} ${minutes.toFixed(1)} min${ok ? "" : " FAILED"}`,
  );
  console.log(`\n${times.join(" · ")}`);
  const tests = results.flatMap(({ assertionResults }) => assertionResults);
  const known = tests.filter(({ title }) => title.startsWith("known: ")).length;
  if (known > 0) console.log(`\n${known} answers are known to be wrong: grep -r known: test/fixtures/cases`);
  printFailures("failed at the first try", firstTries);
  printFailures("failed", results);
  const count = (wanted) => tests.filter(({ status }) => status === wanted).length;
  const skipped = tests.length - count("passed") - count("failed");
  // A part can fail without a failed test.
  const failed = Math.max(count("failed"), parts.filter(({ ok }) => !ok).length);
  console.log(`\n${count("passed")} passed, ${failed} failed, ${skipped} skipped`);
  process.exitCode = failed === 0 ? 0 : 1;
}

function printFailures(title, files) {
  const failedFiles = files.filter(({ status }) => status === "failed");
  if (failedFiles.length > 0) console.log(`\n${title}:`);
  for (const { name, message, assertionResults } of failedFiles) {
    const file = path.relative("", name);
    const tests = assertionResults.filter(({ status }) => status === "failed");
    if (tests.length === 0) console.log(`${file}: ${message}`);
    for (const { fullName, failureMessages } of tests)
      console.log(`${file} > ${fullName}\n${failureMessages.join("\n").slice(0, 2000)}`);
  }
}
