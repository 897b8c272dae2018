/**
 * `npm test`: installs what is missing, builds, checks, and runs every kind of test; prints how long each part took.
 * Starts with nothing but Node. REQUIRE=interop,netns,vscode turns a skip of those parts into a failure.
 *
 *   node test/run.mjs [--full] [part …]     parts: install agents vscode build check unit interop netns e2e package
 */
import { spawn } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { constants, setPriority } from "node:os";
import path from "node:path";

const full = process.argv.includes("--full");
const chosen = process.argv.slice(2).filter((word) => !word.startsWith("--"));
const env = { ...process.env, npm_config_update_notifier: "false", LK_FULL: full ? "1" : "0" };
const totals = { passed: 0, failed: 0, skipped: 0 };
/** Said again at the end: thousands of lines may stand between a failure and the summary. */
const failures = [];
/** The same of files that are tried again. */
const firstTries = [];
/** Wrong answers that `test/fixtures/cases` marks as known. */
let known = 0;
const RESULTS = "out/results";
/**
 * Real agents and browsers have random timing, so a file that fails is run once more when all others are done. The whole
 * file, because each test continues from where the previous one left the pool. More than a few mean that something is wrong.
 */
const toTryAgain = [];
const TRIED_AGAIN_MAX = 2;
const PACKAGE_TEST = "test/packaging/vsix.full.test.ts";

const PARTS = {
  install: () => npmInstall(),
  agents: () => run("node", ["test/support/agents/install.mjs", ...(full ? ["--full"] : [])]),
  // Once, or each file that needs it first would.
  vscode: () => run("node", ["test/support/vscode/install.mjs"]),
  build: () => run("node", ["esbuild.mjs", "--notices"]),
  // Nothing in it waits for a timer, so tests come first. At the lowest priority it would never end on a busy machine.
  check: () => run("npm", ["run", "--silent", "check"], { isPatient: true }),
  // Some of these start programs and sockets too.
  unit: () =>
    vitest(
      "unit",
      [
        "test/engine",
        "test/extension",
        "test/webview",
        "test/simulation",
        "test/cases",
        "test/packaging",
        "test/wording",
        "test/syntaxes",
        "test/platforms",
        "test/promises",
      ],
      { isTriedAgain: true, flags: ["--exclude", PACKAGE_TEST] },
    ),
  // It builds `dist/` anew, which all others run.
  package: () => vitest("package", [PACKAGE_TEST]),
  // A third file computes while two wait for a member to fail.
  e2e: () => vitest("e2e", ["test/e2e"], { isTriedAgain: true, flags: ["--maxWorkers=3"] }),
  // Agents mostly wait for each other, so more test files than cores can run at a time.
  interop: () => vitest("interop", ["test/interop"], { isTriedAgain: true, flags: ["--maxWorkers=6"] }),
  netns: () => vitest("netns", ["test/netns"], { isTriedAgain: true, flags: ["--maxWorkers=6"] }),
};
/** Side by side, since each waits for downloads; those of one list one after the other. */
const FIRST = [["install", "build"], ["agents"], process.platform === "linux" ? ["vscode"] : []];
/** Two at a time, in this order, so that one that computes runs beside one that waits for agents. */
const THEN = ["unit", "netns", "interop"];
/** Editor and browser take both cores: beside anything else, each file takes ten times as long. */
const LAST = full ? ["e2e", "package"] : ["e2e"];

mkdirSync(RESULTS, { recursive: true });
const minutes = [];
if ((await Promise.all(FIRST.map(performAll))).every(Boolean)) {
  const tests = Promise.all([performAll(THEN), performAll(THEN)]).then(() => performAll(LAST));
  await Promise.all([tests, performAll(["check"])]);
}
if (toTryAgain.length > 0) await tryAgain();
console.log(`\n${minutes.join(" · ")}`);
if (known > 0) console.log(`\n${known} answers are known to be wrong: grep -r known: test/fixtures/cases`);
if (firstTries.length > 0) console.log(`\nfailed at the first try:\n${firstTries.join("\n")}`);
if (failures.length > 0) console.log(`\nfailed:\n${failures.join("\n")}`);
console.log(`\n${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
process.exitCode = totals.failed === 0 ? 0 : 1;

/** Takes parts from the list until it is empty; false when the others make no sense without one that failed. */
async function performAll(names) {
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    console.log(`\n== ${name}`);
    const started = performance.now();
    const good = await PARTS[name]();
    minutes.push(
      `${name} ${((performance.now() - started) / 60_000).toFixed(1)} min${good ? "" : " FAILED"}`,
    );
    if (!good && totals.failed === 0) totals.failed = 1;
    if (!good && ["install", "build"].includes(name)) return false;
  }
  return true;
}

async function tryAgain() {
  const names = toTryAgain.map((file) => path.relative("", file)).sort();
  console.log(`\n== once more, each file from its start:\n${names.join("\n")}`);
  const { good, files } = await vitestOnce("again", names, []);
  count(files);
  minutes.push(`needed a second try: ${names.length}${good ? "" : ", FAILED"}`);
  if (names.length > TRIED_AGAIN_MAX)
    console.log(`\nmore than ${TRIED_AGAIN_MAX} needed it, which fails the run`);
  if ((!good || names.length > TRIED_AGAIN_MAX) && totals.failed === 0) totals.failed = 1;
}

/** Runs a command and shows what it says line by line, behind its name where one is given. */
function run(command, words, { name, isPatient = false } = {}) {
  const child = spawn(command, words, { stdio: ["ignore", "pipe", "pipe"], env });
  if (isPatient && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  for (const stream of [child.stdout, child.stderr]) {
    let rest = "";
    const show = (text) => console.log(name === undefined ? text : text.replace(/^/gm, `${name} | `));
    stream.setEncoding("utf8").on("data", (chunk) => {
      const end = chunk.lastIndexOf("\n");
      if (end >= 0) show(rest + chunk.slice(0, end));
      rest = end >= 0 ? chunk.slice(end + 1) : rest + chunk;
    });
    stream.on("end", () => rest !== "" && show(rest));
  }
  return new Promise((resolve) => {
    child.on("error", () => resolve(false));
    child.on("close", (code) => resolve(code === 0));
  });
}

/** npm ci, unless node_modules is at least as new as the lock file. */
function npmInstall() {
  // A linked node_modules belongs to another checkout, and npm would empty it.
  if (lstatSync("node_modules", { throwIfNoEntry: false })?.isSymbolicLink()) return true;
  const mark = "node_modules/.package-lock.json";
  if (existsSync(mark) && statSync(mark).mtimeMs >= statSync("package-lock.json").mtimeMs) return true;
  return run("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"]);
}

/** Runs the test files below the folders that exist and adds up what they report. */
async function vitest(name, folders, { isTriedAgain = false, flags = [] } = {}) {
  const present = folders.filter((folder) => existsSync(folder));
  if (present.length === 0) return true;
  const { good, files } = await vitestOnce(name, present, flags);
  const failed = isTriedAgain ? files.filter(({ status }) => status === "failed") : [];
  toTryAgain.push(...failed.map((file) => file.name));
  firstTries.push(...failed.flatMap(failuresOf));
  count(files.filter((file) => !failed.includes(file)));
  return (good || failed.length > 0) && files.length > 0;
}

function count(files) {
  failures.push(...files.flatMap(failuresOf));
  for (const { status, title } of files.flatMap(({ assertionResults }) => assertionResults)) {
    if (title.startsWith("known: ")) known += 1;
    totals[status === "passed" || status === "failed" ? status : "skipped"] += 1;
  }
}

/** The failed tests of a file with their reasons; the file itself if it could not even be read. */
function failuresOf({ name, status, message, assertionResults }) {
  const file = path.relative("", name);
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (status === "failed" && failed.length === 0) return [`${file}: ${message}`];
  return failed.map(
    (test) => `${file} > ${test.fullName}\n${test.failureMessages.join("\n").slice(0, 2000)}`,
  );
}

async function vitestOnce(name, files, more) {
  const report = path.join(RESULTS, `${name}.json`);
  rmSync(report, { force: true });
  // Loading the engine again for each file would take longer than most of them run.
  const flags = [
    "--no-isolate",
    "--passWithNoTests",
    "--reporter=default",
    "--reporter=json",
    `--outputFile=${report}`,
  ];
  const good = await run("npx", ["vitest", "run", ...flags, ...more, ...files], { name });
  return { good, files: existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).testResults : [] };
}
