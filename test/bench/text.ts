/**
 * The processor time and the memory that `diagnose` and `explain` need for a long log, beside a bare
 * `readline` loop over the same file; and how the time grows with the number of member lists.
 *
 *   node test/bench/run.mjs --only=text
 *   node test/bench/run.mjs --only=text 2000     with a log of 2,000 MB
 */
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { report } from "./rows.ts";

const LOG_MB = Number(process.argv[2] ?? 100);
const ROUNDS = 3;
const CLI = "dist/lanekeeper.cjs";

/** A day of a busy Consul server: mostly requests and checks, and 3,000 clients that come and go. */
function logLine(number: number): string {
  const time = new Date(Date.UTC(2026, 0, 1) + 40 * number).toISOString();
  const worker = `worker-${Math.floor(number / 10) % 3_000} 10.1.3.${Math.floor(number / 10) % 250}`;
  const message =
    [
      `[INFO]  agent.server.serf.lan: serf: EventMemberFailed: ${worker}`,
      `[INFO]  agent.server.serf.lan: serf: EventMemberJoin: ${worker}`,
      `[INFO]  agent: Synced check: check=service:web-${number % 50}`,
    ][number % 10] ??
    `[DEBUG] agent.http: Request finished: method=GET url=/v1/kv/web?index=${number} from=127.0.0.1:4${number % 9_999} latency=1ms`;
  return `${time} ${message}\n`;
}

function writeLog(file: string): void {
  for (let [number, bytes] = [0, 0]; bytes < LOG_MB * 1e6; number += 10_000) {
    const part = Array.from({ length: 10_000 }, (_, index) => logLine(number + index)).join("");
    appendFileSync(file, part);
    bytes += part.length;
  }
}

/** One list from each agent of two merged datacenters with 200 members. */
function writeLists(folder: string, count: number): string[] {
  const nameOf = (index: number): string => `dc${1 + (index % 2)}-n${index >> 1}`;
  const rows = Array.from({ length: 200 }, (_, index) => {
    const [dc, type] = [1 + (index % 2), index < 6 ? "server" : "client"];
    return `${nameOf(index)}  10.${dc}.0.${1 + (index >> 1)}:8301  alive  ${type}  1.18.0  2  dc${dc}  <default>\n`;
  });
  return Array.from({ length: count }, (_, index) => {
    const file = path.join(folder, `${index}.txt`);
    const header = "Node  Address  Status  Type  Build  Protocol  DC  Segment";
    writeFileSync(file, `root@${nameOf(index)}:~# consul members\n${header}\n${rows.join("")}`);
    return file;
  });
}

interface Cost {
  readonly seconds: number;
  readonly peakMb: number;
}

const REPORT_USAGE = `data:text/javascript,import { writeSync } from "node:fs";
  process.on("exit", () => writeSync(3, JSON.stringify(process.resourceUsage())));`;
const READLINE_LOOP = `const input = require("node:fs").createReadStream(process.argv[1]);
  (async () => { for await (const line of require("node:readline").createInterface({ input })); })();`;

/** Of a whole process, from its start. */
function costOf(args: readonly string[]): Cost {
  const { output } = spawnSync(process.execPath, ["--import", REPORT_USAGE, ...args], {
    stdio: ["ignore", "ignore", "inherit", "pipe"],
  });
  const usage = JSON.parse(String(output[3])) as NodeJS.ResourceUsage;
  return { seconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6, peakMb: usage.maxRSS / 1_024 };
}

/** The programs take turns, so that a busy machine slows all of them. The least time of each counts. */
function leastCosts(...programs: readonly (readonly string[])[]): Cost[] {
  const rounds = Array.from({ length: ROUNDS }, () => programs.map(costOf));
  return programs.map((_, index) => ({
    seconds: Math.min(...rounds.map((costs) => costs[index]?.seconds ?? NaN)),
    peakMb: Math.max(...rounds.map((costs) => costs[index]?.peakMb ?? NaN)),
  }));
}

const folder = mkdtempSync(path.join(tmpdir(), "lk-bench-text-"));
try {
  const log = path.join(folder, "consul.log");
  writeLog(log);
  const [loop, ...costs] = leastCosts(
    ["-e", READLINE_LOOP, log],
    [CLI, "explain", log],
    [CLI, "diagnose", log],
  );
  for (const [index, { seconds }] of costs.entries()) {
    const ratio = seconds / (loop?.seconds ?? NaN);
    report({
      what: `${index === 0 ? "explain" : "diagnose"} a log of ${LOG_MB} MB`,
      measured: `${seconds.toFixed(2)} s, ${ratio.toFixed(1)} times`,
      beside: `a readline loop: ${loop?.seconds.toFixed(2) ?? ""} s`,
    });
  }
  const peakMb = Math.max(...costs.map((cost) => cost.peakMb));
  report({
    what: `memory for a log of ${LOG_MB} MB`,
    measured: `${peakMb.toFixed(0)} MB`,
    beside: "the whole process, at its peak",
  });

  const lists = writeLists(folder, 200);
  const [few, many] = leastCosts([CLI, "diagnose", ...lists.slice(0, 50)], [CLI, "diagnose", ...lists]);
  report({
    what: "diagnose 200 lists of 200 members",
    measured: `${many?.seconds.toFixed(2) ?? ""} s`,
    beside: `50 of them: ${few?.seconds.toFixed(2) ?? ""} s`,
  });
} finally {
  rmSync(folder, { recursive: true });
}
