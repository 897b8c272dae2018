/**
 * What linting costs, with all rules on. The yardstick is jsonc-parser's parseTree of the same
 * config as JSON; both run in turn, and we take medians of the pairs, because only ratios of one run are reliable on a busy
 * machine. Run:
 *
 *     npm run bench -- --only=lint [pairs]
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseTree } from "jsonc-parser";
import { SeededRandom } from "../../engine/base/random.ts";
import { discover } from "../../engine/io/files/workspaceFiles.ts";
import { RULE_NAMES } from "../../engine/io/files/rulePages.ts";
import { ChangedValues } from "../../engine/lint/changes/changedValues.ts";
import { DEFAULT_CONFIG } from "../../engine/lint/config/config.ts";
import { filterFindings, createRefiner } from "../../engine/lint/config/filterFindings.ts";
import { fleetSummary } from "../../engine/lint/editor/fleetSummary.ts";
import { parseHcl1 } from "../../engine/lint/parse/hcl1.ts";
import { parseJsonConfig } from "../../engine/lint/parse/json.ts";
import { RULES } from "../../engine/lint/rules/index.ts";
import { FleetSession, createSession } from "../../engine/lint/session.ts";
import { findAgent } from "../support/agents/agents.ts";
import { compareWithEarlierBuild } from "./earlierBuild.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const pairs = Math.max(5, Number(process.argv[2] ?? 9));
const options = { rules: RULES };

/** A Consul server's config with about that many lines: 28 for the agent, the rest for services. */
function hclOf(lines: number, index = 0): string {
  const agent = `# Server ${index} of dc${index % 5}.
datacenter = "dc${index % 5}"
node_name = "server-${index}"
server = true
bootstrap_expect = 3
bind_addr = "10.${index % 5}.${(index >> 8) & 255}.${index & 255}"
client_addr = "127.0.0.1"
data_dir = "/opt/consul/data"
encrypt = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKR${"AEIMQ"[index % 5] ?? "A"}="
encrypt_verify_incoming = true
encrypt_verify_outgoing = true
retry_join = [
  "10.${index % 5}.255.1",
  "10.${index % 5}.255.2:8301", # the second seed
  "10.${index % 5}.255.3",
]
retry_interval = "30s"
ports {
  http = 8500
  serf_lan = 8301
  serf_wan = 8302
}
telemetry {
  prometheus_retention_time = "24h"
  disable_hostname = true
}
log_level = "INFO"
leave_on_terminate = false
`;
  const services = Array.from({ length: Math.max(0, Math.round((lines - 28) / 12)) }, (_, i) => serviceOf(i));
  return agent + services.join("");
}

function serviceOf(i: number): string {
  return `services {
  name = "web-${i}"
  id = "web-${i}"
  port = ${8000 + (i % 1000)}
  tags = ["v1", "primary", "eu"]
  check {
    id = "web-${i}-http"
    http = "http://127.0.0.1:${8000 + (i % 1000)}/health"
    interval = "10s"
    timeout = "2s"
  }
}
`;
}

/** The same settings as indented JSON. */
function jsonOf(hcl: string): string {
  const entries: Record<string, unknown> = {};
  for (const { keys, value } of parseHcl1(hcl).root.entries) {
    const name = keys[0]?.text ?? "";
    const plain = plainOf(value);
    entries[name] =
      name === "services" ? [...((entries[name] as unknown[] | undefined) ?? []), plain] : plain;
  }
  return JSON.stringify(entries, null, 2);
}

function plainOf(node: ReturnType<typeof parseHcl1>["root"]["entries"][number]["value"]): unknown {
  if (node.kind === "object") {
    return Object.fromEntries(node.entries.map(({ keys, value }) => [keys[0]?.text ?? "", plainOf(value)]));
  }
  if (node.kind === "list") return node.items.map(plainOf);
  return "value" in node ? node.value : null;
}

/** Mean CPU time of one call, ms. */
function cpuMs(rounds: number, run: () => unknown): number {
  const before = process.cpuUsage();
  for (let i = 0; i < rounds; i++) run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / rounds;
}

function percentile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? NaN;
}

interface Measure {
  readonly what: string;
  readonly rounds: number;
  readonly ours: () => unknown;
  readonly yardstick: () => unknown;
}

/** Rounds before measuring: after a minute of typing, an editor's worker has compiled this code too. */
const WARM_UP = 30;

function compare({ what, rounds, ours, yardstick }: Measure): void {
  cpuMs(WARM_UP * rounds, ours);
  cpuMs(WARM_UP * rounds, yardstick);
  const runs = Array.from({ length: pairs }, () => [cpuMs(rounds, ours), cpuMs(rounds, yardstick)] as const);
  const [own, other] = [median(runs.map(([ms]) => ms)), median(runs.map(([, ms]) => ms))];
  const ratio = median(runs.map(([mine, theirs]) => mine / theirs));
  report({
    what,
    isDetail: true,
    measured: `${own.toFixed(3)} ms`,
    beside: `${ratio.toFixed(2)} times parseTree's ${other.toFixed(3)} ms`,
  });
}

/** A session with one file that changes at every call, so that nothing can be reused. */
function lintsAgain(name: string, text: string): () => unknown {
  const session = new FleetSession(options);
  let turn = 0;
  return () => {
    session.open(name, turn++ % 2 === 0 ? text : `${text}# again\n`);
    session.update();
    return session.findings();
  };
}

const [small, large] = [hclOf(100), hclOf(5_000)];
const [smallJson, largeJson] = [jsonOf(small), jsonOf(large)];
console.log(`${small.split("\n").length} and ${large.split("\n").length} lines of HCL; ${pairs} pairs\n`);

compare({
  what: "parse HCL 1, 100 lines",
  rounds: 200,
  ours: () => parseHcl1(small),
  yardstick: () => parseTree(smallJson),
});
compare({
  what: "lint HCL, 100 lines, all rules",
  rounds: 100,
  ours: lintsAgain("server.hcl", small),
  yardstick: () => parseTree(smallJson),
});
compare({
  what: "parse HCL 1, 5,000 lines",
  rounds: 5,
  ours: () => parseHcl1(large),
  yardstick: () => parseTree(largeJson),
});
compare({
  what: "lint HCL, 5,000 lines, all rules",
  rounds: 5,
  ours: lintsAgain("server.hcl", large),
  yardstick: () => parseTree(largeJson),
});
compare({
  what: "parse JSON, 100 lines",
  rounds: 200,
  ours: () => parseJsonConfig(smallJson),
  yardstick: () => parseTree(smallJson),
});
compare({
  what: "parse JSON, 5,000 lines",
  rounds: 5,
  ours: () => parseJsonConfig(largeJson),
  yardstick: () => parseTree(largeJson),
});
throughput();
tenfold();
keystrokeRows();
changedValue();
await coldWorkspace();

function throughput(): void {
  const files = Array.from({ length: 400 }, (_, i) => [`dc${i % 5}/server-${i}.hcl`, hclOf(40, i)] as const);
  const run = (): unknown => {
    const session = new FleetSession(options);
    for (const [name, text] of files) session.open(name, text);
    session.update();
    return session.findings();
  };
  for (let i = 0; i < WARM_UP; i += 1) run();
  const ms = median(Array.from({ length: pairs }, () => cpuMs(1, run)));
  const perSecond = Math.round((400 / ms) * 1_000);
  report({
    what: "files a second, 40 lines each, 400 at once",
    isDetail: true,
    measured: `${perSecond}`,
    beside: `${ms.toFixed(0)} ms in all`,
  });
}

/** How the time grows with ten times the files. */
function tenfold(): void {
  const cpuOf = (count: number): number => {
    const files = Array.from(
      { length: count },
      (_, i) => [`dc${i % 5}/server-${i}.hcl`, hclOf(40, i)] as const,
    );
    return cpuMs(1, () => {
      const session = new FleetSession(options);
      for (const [name, text] of files) session.open(name, text);
      session.update();
      return session.findings();
    });
  };
  cpuOf(1_000);
  const runs = Array.from({ length: 3 }, () => [cpuOf(1_000), cpuOf(10_000)] as const);
  const times = median(runs.map(([few, many]) => many / few));
  report({
    what: "lint 10,000 files of 40 lines",
    measured: `${(median(runs.map(([, many]) => many)) / 1_000).toFixed(2)} s`,
    beside: `${times.toFixed(1)} times the time of 1,000`,
  });
}

function keystrokeRows(): void {
  const [few, long, many] = [amongAlike(100, 40), amongAlike(5_000, 40), amongAlike(100, 1_000)];
  const row = (what: string, { high }: typeof few, beside: string): void =>
    report({
      what: `findings after an edit, ${what}`,
      measured: `p95 ${high.toFixed(2)} ms`,
      beside,
    });
  row("100 lines among 40 files", few, `median ${few.middle.toFixed(2)} ms`);
  row("5000 lines among 40 files", long, `median ${long.middle.toFixed(2)} ms`);
  const times = many.high / few.high;
  row(
    "100 lines among 1,000 files",
    many,
    `${times.toFixed(1)} times that among 40; median ${many.middle.toFixed(2)} ms`,
  );
  // With scripts, roles, charts and a thousand findings.
  const mixed = keystrokes(discover(["test/fixtures"], () => false).texts, hclOf(100), WARM_UP);
  row("100 lines among all of test/fixtures", mixed, `median ${mixed.middle.toFixed(0)} ms`);
}

interface Latency {
  readonly middle: number;
  readonly high: number;
}

/** Each keystroke changes a join address, so that its way is traced. The peer is the same edit without a base commit. */
function changedValue(): void {
  const files = Array.from(
    { length: 1_000 },
    (_, i) => [`dc${i % 5}/server-${i}.hcl`, hclOf(40, i)] as const,
  );
  const session = createSession(files, options);
  const copied = new ChangedValues(new Map(files));
  const refine = createRefiner(DEFAULT_CONFIG, RULE_NAMES);
  let turn = 0;
  const edit = (hasBase: boolean) => (): unknown => {
    session.open("dc0/server-0.hcl", hclOf(40).replace("10.0.255.1", `10.${1 + (turn++ % 4)}.255.1`));
    session.update();
    const more = hasBase ? copied.find(session.files().map(({ source }) => source)) : [];
    return [filterFindings(session, more, { refine, baseline: [] }), session.coverage()];
  };
  const runs = Array.from(
    { length: 2 * WARM_UP },
    () => [cpuMs(1, edit(true)), cpuMs(1, edit(false))] as const,
  ).slice(WARM_UP);
  const ms = median(runs.map(([own]) => own));
  report({
    what: "findings after an edit of a join, compared with Git, 1,000 files",
    measured: `${ms.toFixed(0)} ms`,
    beside: `${median(runs.map(([own, other]) => own / other)).toFixed(2)} times that without a base`,
  });
}

function amongAlike(lines: number, count: number): Latency {
  const files = Array.from(
    { length: count - 1 },
    (_, i) => [`dc${(i + 1) % 5}/server-${i + 1}.hcl`, hclOf(40, i + 1)] as const,
  );
  return keystrokes(files, hclOf(lines), 30 * WARM_UP);
}

/** Types one character at random places of an agent's file, and measures until there is plain data for an editor; in ms. */
function keystrokes(files: Iterable<readonly [string, string]>, text: string, warmUp: number): Latency {
  const random = new SeededRandom(7);
  const session = createSession(files, options);
  const refine = createRefiner(DEFAULT_CONFIG, RULE_NAMES);
  const times = Array.from({ length: 200 + warmUp }, () => {
    const at = random.below(text.length);
    return cpuMs(1, () => {
      session.open("edited.hcl", text.slice(0, at) + "x" + text.slice(at));
      session.update();
      const { fresh } = filterFindings(session, [], { refine, baseline: [] });
      return fleetSummary(session.fleet, fresh, session.sourceOf);
    });
  }).slice(warmUp);
  return { middle: percentile(times, 0.5), high: percentile(times, 0.95) };
}

/** Whole processes in turn: the command line on 1,000 files, and `consul validate` on one of them. Needs a fresh `dist/`. */
async function coldWorkspace(): Promise<void> {
  const consul = findAgent("consul");
  if (consul === undefined) return;
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
  const fileOf = (i: number): string => path.join(folder, `dc${i % 5}`, `server-${i}`, "agent.hcl");
  const timeOf = (program: string, ...words: string[]): number => {
    const startMs = performance.now();
    execFileSync(program, words, { env: {}, stdio: "ignore" });
    return performance.now() - startMs;
  };
  try {
    for (let i = 0; i < 1_000; i++) {
      mkdirSync(path.dirname(fileOf(i)), { recursive: true });
      writeFileSync(fileOf(i), hclOf(60, i));
    }
    const runs = Array.from({ length: pairs }, () => ({
      ownMs: timeOf(process.execPath, "dist/lanekeeper.cjs", "lint", folder),
      peerMs: timeOf(consul, "validate", fileOf(0)),
    }));
    const times = median(runs.map(({ ownMs, peerMs }) => (1_000 * peerMs) / ownMs));
    report({
      what: "lint 1,000 files of 60 lines",
      measured: `${(median(runs.map(({ ownMs }) => ownMs)) / 1_000).toFixed(2)} s`,
      beside: `${times.toFixed(0)} times as fast a file as \`consul validate\``,
    });
    await compareWithEarlierBuild("the same", (dist) =>
      timeOf(process.execPath, `${dist}/lanekeeper.cjs`, "lint", folder),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}
