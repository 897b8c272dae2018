/**
 * Runs benchmarks one after the other and keeps their rows in the tables of RESULTS.md.
 *
 *   npm run bench                    all of them
 *   npm run bench -- codec lint      these; the others' rows stay as they were
 *   npm run bench -- --only=lint 5   one, with arguments of its own
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";

const PROGRAMS = [
  "waits",
  "check",
  "largeCheck",
  "commands",
  "wide",
  "codec",
  "lint",
  "ansible",
  "startup",
  "activation",
  "simulator",
  "cluster",
  "realCluster",
  "lag",
  "suspicions",
  "dashboard",
  "pages",
  "memory",
  "history",
  "service",
  "rest",
  "wall",
  "text",
  "health",
  "pace",
  "links",
];
const PAGE = "test/bench/RESULTS.md";
const OUT = "out/bench";

const [first, ...words] = process.argv.slice(2);
const single = first?.startsWith("--only=") ? first.slice("--only=".length) : undefined;
const chosen = single !== undefined ? [single] : [first, ...words].filter((word) => word !== undefined);
const unknown = chosen.find((name) => !PROGRAMS.includes(name));
if (unknown !== undefined) throw new Error(`there is no benchmark "${unknown}", only ${PROGRAMS.join(", ")}`);

mkdirSync(OUT, { recursive: true });
for (const name of PROGRAMS) {
  if (chosen.length > 0 && !chosen.includes(name)) continue;
  console.log(`\n== ${name}`);
  const rows = measured(name, single === undefined ? [] : words);
  if (words.length === 0 || single === undefined) keep(name, rows);
}

/** Runs one benchmark, which writes its rows to a file. */
function measured(name, argv) {
  const file = `${OUT}/${name}.rows`;
  rmSync(file, { force: true });
  const { status } = spawnSync("node", ["test/script.mjs", `test/bench/${name}.ts`, ...argv], {
    stdio: "inherit",
    env: { ...process.env, BENCH_ROWS: file },
  });
  if (status !== 0) process.exitCode = 1;
  if (!existsSync(file)) return [];
  return readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Replaces the table that follows the benchmark's name in RESULTS.md. */
function keep(name, rows) {
  const lines = rows.filter(({ isDetail }) => isDetail !== true).map(lineOf);
  if (lines.length === 0) return;
  const mark = `<!-- ${name} -->`;
  const [head, rest] = readFileSync(PAGE, "utf8").split(mark);
  const titles = "| what | measured | beside it |\n| - | - | - |";
  const tail = rest.replace(/^\s*(?:\|.*\n)*/, "");
  writeFileSync(PAGE, `${head}${mark}\n\n${titles}\n${lines.join("\n")}\n\n${tail}`);
  spawnSync(`npx oxfmt ${PAGE}`, { shell: true });
}

function lineOf({ what, measured, beside }) {
  return `| ${what} | ${measured} | ${beside} |`;
}
