/**
 * Runs the `console` blocks of the README and the manual, and compares what they print with what the pages show. `UPDATE=1`
 * rewrites the pages; review the diff. Only the time in "ready after 0.5 s" may differ: in namespaces, addresses and ports are
 * the same everywhere. An output that ends in a line "…" shows only its first lines.
 */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { Terminals, terminalsObstacle } from "./terminals.ts";

const DOCS = "extension/docs";
const EXAMPLE = /^\$ (.*)\n((?:(?!\$ |```).*\n)*)/gm;
const RECEIVER = `http.createServer((_, reply) => reply.end()).listen(8080, "127.0.0.1", () => console.log("listening"))`;
const obstacle = terminalsObstacle();

interface Scene {
  /** Where the commands are typed. */
  readonly host: string;

  /** The first command runs until Ctrl-C, and is ready when it has printed this. */
  readonly readyAt?: string;

  /** What the page tells its reader to set first. */
  readonly variable?: string;
}

/** The slowest comes first. `prepare` says what each host has. */
const SCENES: Readonly<Record<string, Scene>> = {
  [`${DOCS}/health.md`]: { host: "a2" },
  [`${DOCS}/known-conditions.md`]: { host: "a5" },
  [`${DOCS}/rolling-restart.md`]: { host: "a6" },
  "README.md": { host: "a1" },
  [`${DOCS}/separate-pools.md`]: { host: "a1" },
  [`${DOCS}/firewall.md`]: { host: "a1" },
  [`${DOCS}/ports.md`]: { host: "rt" },
  [`${DOCS}/observe.md`]: { host: "a7" },
  [`${DOCS}/merges.md`]: { host: "rt" },
  [`${DOCS}/automation.md`]: { host: "a7" },
  [`${DOCS}/alerts.md`]: { host: "a7", variable: "LANEKEEPER_WEBHOOK=http://127.0.0.1:8080" },
  [`${DOCS}/remote.md`]: { host: "laptop" },
  [`${DOCS}/test-clusters.md`]: { host: "a3", readyAt: "Ctrl-C" },
  [`${DOCS}/lint.md`]: { host: "a4" },
  [`${DOCS}/diagnose.md`]: { host: "b1" },
  [`${DOCS}/recordings.md`]: { host: "b1" },
  [`${DOCS}/quorum.md`]: { host: "b1" },
  [`${DOCS}/rings.md`]: { host: "b1" },
  [`${DOCS}/kubernetes.md`]: { host: "b1" },
};

it("every task of the manual begins with a command and what it prints, after one paragraph at most", () => {
  const [, tasks = ""] = readFileSync(`${DOCS}/README.md`, "utf8").split(/^## (?:Tasks|Reference)$/m);
  // What the service's page shows needs a browser, so `e2e/service.full.test.ts` follows it.
  const names = [...tasks.matchAll(/\((?!service)([\w-]+\.md)\)/g)];
  const pages = names.map(([, name]) => `${DOCS}/${name}`);
  expect(["README.md", ...pages].sort()).toEqual(Object.keys(SCENES).sort());
  for (const page of pages)
    expect(readFileSync(page, "utf8")).toMatch(/^# .*\n\n(?:(?:[^#`\n].*\n)+\n)?```console\n\$ .*\n[^`]/);
});

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("the product prints", () => {
  let terminals: Terminals;
  beforeAll(() => prepare((terminals = new Terminals())));
  afterAll(() => terminals.lab.remove());

  it.concurrent.for(Object.entries(SCENES))("what %s shows", async ([page, scene], test) => {
    const shown = readFileSync(page, "utf8");
    const examples = [...shown.matchAll(EXAMPLE)];
    test.expect(examples).not.toEqual([]);
    let renewed = shown;
    for (const [index, [whole, command = "", output = ""]] of examples.entries()) {
      const line = scene.variable === undefined ? command : `env ${scene.variable} ${command}`;
      const printed = await terminals.type(scene.host, line, index === 0 ? scene.readyAt : undefined);
      renewed = renewed.replace(whole, () => `$ ${command}\n${abridgedLike(output, printed)}`);
    }
    if (process.env["UPDATE"] !== "1") test.expect(timeless(renewed)).toBe(timeless(shown));
    else if (timeless(renewed) !== timeless(shown)) writeFileSync(page, renewed);
  });
});

async function prepare(terminals: Terminals): Promise<void> {
  await terminals.build(
    ["a1", "a2", "a3", "a4", "a5", "a6", "a7", "b1"],
    `"${process.execPath}" "${path.resolve("dist/lanekeeper.cjs")}"`,
  );
  terminals.copy("a4", "workspace/accident", ".");
  terminals.copy("b1", "outputs/P-serf.txt", "members.txt");
  terminals.copy("b1", "stored/v1/pool.lkrec", "pool.lkrec");
  terminals.copy("b1", "quorum/two-failed.txt", "servers.txt");
  terminals.addKubectl();
  await Promise.all([
    terminals.startLoki("b1"),
    terminals.startCluster("rt", "dc1=3+2,dc2=3+2"),
    terminals.startCluster("a1", "dc1=0+3,dc2=0+2 --product serf"),
    terminals.startCluster("a2", "dc1=3+1"),
    terminals.startTestCluster("a5", "dc1=3+2"),
    terminals.startTestCluster("a7", "dc1=3+2,dc2=3+2"),
    terminals.type("a7", `"${process.execPath}" -e '${RECEIVER}'`, "listening"),
    terminals.startConsul("a6"),
  ]);
  await Promise.all([
    terminals.type("a1", "lanekeeper cluster join dc1-client-1 dc2-client-1"),
    terminals.type("a2", "lanekeeper cluster fault blockUdp dc1-client-1"),
    killAndWait(terminals, "a5", "dc1-client-2"),
  ]);
}

async function killAndWait(terminals: Terminals, host: string, member: string): Promise<void> {
  await terminals.type(host, `lanekeeper cluster fault kill ${member}`);
  await eventually(`${member} to fail`, async () =>
    new RegExp(`^${member} +\\S+ +(failed|left)`, "m").test(
      await terminals.type(host, "lanekeeper observe 127.77.1.1:8301 --once"),
    ),
  );
}

function timeless(text: string): string {
  return text.replace(/ready after [\d.]+ s/, "ready after … s");
}

function abridgedLike(shown: string, printed: string): string {
  if (!shown.endsWith("\n…\n")) return printed;
  const count = shown.split("\n").length - 2;
  return [...printed.split("\n").slice(0, count), "…\n"].join("\n");
}
