/**
 * Rows X1 and X2: what a log ten times as long costs `diagnose` and `explain`, in time and in memory.
 *
 *   node test/bench/run.mjs --only=text
 *   node test/bench/run.mjs --only=text 2000     with a log of 2,000 MB
 */
import { performance } from "node:perf_hooks";
import { textParts } from "../../engine/io/files/readText.ts";
import { PasteStream } from "../../engine/diagnose/input/paste.ts";
import { explainMessages } from "../../engine/diagnose/explain/explain.ts";
import { report } from "./rows.ts";

const LONG_MB = Number(process.argv[2] ?? 100);
const GOAL_MB = 300;

/** A day of a busy Consul server: mostly requests and checks, and clients that come and go. */
async function* logOf(sizeMb: number): AsyncGenerator<Uint8Array> {
  await Promise.resolve();
  let number = 0;
  for (let left = sizeMb * 1_000_000; left > 0;) {
    let part = "";
    while (part.length < 1_000_000) {
      number += 1;
      const time = new Date(Date.UTC(2026, 0, 1) + 40 * number).toISOString();
      const worker = `worker-${Math.floor(number / 10) % 3_000} 10.1.3.${Math.floor(number / 10) % 250}`;
      part += `${time} ${
        [
          `[INFO]  agent.server.serf.lan: serf: EventMemberFailed: ${worker}`,
          `[INFO]  agent.server.serf.lan: serf: EventMemberJoin: ${worker}`,
          `[INFO]  agent: Synced check: check=service:web-${number % 50}`,
        ][number % 10] ??
        `[DEBUG] agent.http: Request finished: method=GET url=/v1/kv/web?index=${number} from=127.0.0.1:4${number % 9_999} latency=1ms`
      }\n`;
    }
    left -= part.length;
    yield Buffer.from(part);
  }
}

async function secondsFor(sizeMb: number): Promise<number> {
  const startMs = performance.now();
  const together = new PasteStream("bench");
  for await (const part of textParts(logOf(sizeMb))) {
    together.add(part);
  }
  explainMessages(together.end().messages);
  return (performance.now() - startMs) / 1_000;
}

const short = await secondsFor(LONG_MB / 10);
const long = await secondsFor(LONG_MB);
const peakMb = process.resourceUsage().maxRSS / 1_024;
report({
  id: "X1",
  what: `explain a log of ${LONG_MB} MB`,
  measured: `${long.toFixed(1)} s`,
  beside: `a tenth of it: ${short.toFixed(1)} s`,
  goal: "at most ten times as long, and a fifth for noise",
  met: long <= 12 * short,
});
report({
  id: "X2",
  what: `memory for a log of ${LONG_MB} MB`,
  measured: `${peakMb.toFixed(0)} MB`,
  beside: "the whole process, at its peak",
  goal: `at most ${GOAL_MB} MB`,
  met: peakMb <= GOAL_MB,
});
