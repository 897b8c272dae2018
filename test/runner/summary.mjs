/**
 * The end of a run: what failed, what was skipped, and the counts.
 *
 *   node test/runner/summary.mjs    sums up all parts in out/results
 */
import { readdirSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { readPart, RESULTS } from "./parts.mjs";

const LOG_LINES_SHOWN = 300;

/** Returns the run's exit code. */
export function printSummary(names) {
  const parts = names.map(readPart);
  const failedParts = parts.filter(({ isFailed }) => isFailed);
  for (const part of failedParts) printFailures(part);
  console.log();
  printSkipped(parts);

  const tests = distinctFiles(parts).flatMap(({ assertionResults }) => assertionResults);
  // Such a test only shows that a wrong answer is still wrong, so it doesn't count as passed.
  const known = tests.filter(
    ({ title, status }) => title.startsWith("known: ") && status === "passed",
  ).length;
  if (known > 0) console.log(`${known} known failures: grep -o '"title":"known: [^"]*' ${RESULTS}/*.json`);
  const count = (wanted) => tests.filter(({ status }) => status === wanted).length;
  const skipped = tests.length - count("passed") - count("failed");
  // A part can fail without a failed test.
  const failed = Math.max(count("failed"), failedParts.length);
  console.log(`${count("passed") - known} passed, ${failed} failed, ${skipped} skipped`);
  return failed === 0 ? 0 : 1;
}

/** A file that ran with a few seeds and again with all of them counts once. */
function distinctFiles(parts) {
  const files = new Map();
  for (const part of parts)
    for (const file of part.files)
      if (part.name === "long" || !files.has(file.name)) files.set(file.name, file);
  return [...files.values()];
}

function printFailures({ name, log, files }) {
  console.log(`\n${name} failed. Its whole output is in ${RESULTS}/${name}.log.`);
  for (const file of files) if (file.status === "failed") console.log(`  ${path.relative("", file.name)}`);
  // Vitest repeats its failures at the end, below a ruled line.
  const failures = log.slice(Math.max(0, log.indexOf("⎯⎯⎯")));
  console.log(failures.trimEnd().split("\n").slice(-LOG_LINES_SHOWN).join("\n"));
}

/** `skip` of support/agents/agents.ts writes a line for each reason. */
function printSkipped(parts) {
  const reasons = new Set(parts.flatMap(({ log }) => log.match(/(?<=skipped: tests with ).*/g) ?? []));
  if (reasons.size === 0) return;
  const advice = "To get them, run this as root on Debian, or in a container with --privileged.";
  const lacksConsul = [...reasons].some((reason) => /consul/i.test(reason));
  const own = lacksConsul ? " Or name a Consul of your own: CONSUL=/path/to/consul npm test" : "";
  console.log(`Skipped the tests with ${[...reasons].sort().join(", ")}. ${advice}${own}`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const ended = readdirSync(RESULTS).filter((file) => file.endsWith(".exit"));
  process.exitCode = printSummary(ended.map((file) => path.basename(file, ".exit")));
}
