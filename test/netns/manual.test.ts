/**
 * Runs the `console` blocks of the README and the manual, and compares what they print with what the pages show. `UPDATE=1`
 * rewrites the pages; review the diff. Only the time in "ready after 0.5 s" may differ: in namespaces, addresses and ports are
 * the same everywhere. An output that ends in a line "…" shows only its first lines.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { memberlistPage, pod, podList, ringPage } from "../support/pods.ts";
import { Bastion, bastionObstacle } from "./bastion.ts";
import { Lab, labObstacle } from "./lab.ts";

const DOCS = "extension/docs";
const EXAMPLE = /^\$ (.*)\n((?:(?!\$ |```).*\n)*)/gm;
const obstacle = bastionObstacle() ?? labObstacle([], ["jq"]);

interface Scene {
  /** Where the commands are typed. */
  readonly host: string;
  readonly prepare?: (host: string) => void | Promise<void>;
  /** The first command runs until Ctrl-C, and is ready when it has printed this. */
  readonly readyAt?: string;
}

/** The slowest comes first. The router, which is also the bastion, has two datacenters, and a1 has two merged pools. */
const SCENES: Readonly<Record<string, Scene>> = {
  [`${DOCS}/health.md`]: { host: "a2", prepare: blockUdpOfMember },
  "README.md": { host: "a1" },
  [`${DOCS}/separate-pools.md`]: { host: "a1" },
  [`${DOCS}/firewall.md`]: { host: "a1" },
  [`${DOCS}/observe.md`]: { host: "rt" },
  [`${DOCS}/merges.md`]: { host: "rt" },
  [`${DOCS}/automation.md`]: { host: "rt" },
  [`${DOCS}/alerts.md`]: { host: "rt", readyAt: "Members: " },
  [`${DOCS}/remote.md`]: { host: "laptop" },
  [`${DOCS}/test-clusters.md`]: { host: "a3", readyAt: "Ctrl-C" },
  [`${DOCS}/lint.md`]: { host: "a4", prepare: copy("workspace/accident", ".") },
  [`${DOCS}/diagnose.md`]: { host: "b1", prepare: copy("outputs/P-serf.txt", "members.txt") },
  [`${DOCS}/recordings.md`]: { host: "b1", prepare: copy("stored/v1/pool.lkrec", "pool.lkrec") },
  [`${DOCS}/rings.md`]: { host: "b1", prepare: answerAsCapturedLoki },
  [`${DOCS}/kubernetes.md`]: { host: "b1", prepare: standInForKubectl },
};

let lab: Lab;

it("every task of the manual begins with a command and what it prints", () => {
  const [tasks = ""] = readFileSync(`${DOCS}/README.md`, "utf8").split("## Reference");
  const pages = [...tasks.matchAll(/^\|.*\((.*\.md)\)/gm)].map(([, name]) => `${DOCS}/${name}`);
  expect(["README.md", ...pages].sort()).toEqual(Object.keys(SCENES).sort());
  for (const page of pages) expect(readFileSync(page, "utf8")).toMatch(/^# .*\n\n```console\n\$ .*\n[^`]/);
});

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("the product prints", () => {
  beforeAll(async () => {
    lab = new Lab("lkman");
    await lab.build(["a1", "a2", "a3", "a4", "b1"]);
    await new Bastion(lab).build(new Map([["loki-memberlist", "127.66.1.1"]]));
    await lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
    mkdirSync(path.join(lab.folder, "bin"));
    const size = lab.write("bin", "size.cjs", "Object.assign(process.stdout, { isTTY: true, columns: 110 })");
    const built = path.resolve("dist/lanekeeper.cjs");
    lab.write("bin", "lanekeeper", `#!/bin/sh\nexec "${process.execPath}" -r ${size} "${built}" "$@"\n`);
    await Promise.all([
      startCluster("rt", "dc1=3+2,dc2=3+2"),
      startCluster("a2", "dc1=3+1"),
      mergePools("a1"),
    ]);
  });
  afterAll(() => lab.remove());

  it.concurrent.for(Object.entries(SCENES))("what %s shows", async ([page, scene], test) => {
    await scene.prepare?.(scene.host);
    const shown = readFileSync(page, "utf8");
    const examples = [...shown.matchAll(EXAMPLE)];
    test.expect(examples).not.toEqual([]);
    let renewed = shown;
    for (const [index, [whole, command = "", output = ""]] of examples.entries()) {
      const printed = await type(scene.host, command, index === 0 ? scene.readyAt : undefined);
      renewed = renewed.replace(whole, () => `$ ${command}\n${abridgedLike(output, printed)}`);
    }
    if (process.env["UPDATE"] !== "1") test.expect(timeless(renewed)).toBe(timeless(shown));
    else if (timeless(renewed) !== timeless(shown)) writeFileSync(page, renewed);
  });
});

function timeless(text: string): string {
  return text.replace(/ready after [\d.]+ s/, "ready after … s");
}

function abridgedLike(shown: string, printed: string): string {
  if (!shown.endsWith("\n…\n")) return printed;
  const count = shown.split("\n").length - 2;
  return [...printed.split("\n").slice(0, count), "…\n"].join("\n");
}

/** What a terminal shows after this line. With `readyAt`, the command keeps running. */
async function type(host: string, line: string, readyAt?: string): Promise<string> {
  const variables = `PATH=${lab.folder}/bin:$PATH TMPDIR=$PWD XDG_STATE_HOME=$PWD NO_COLOR=1`;
  const words = ["-c", `export ${variables}; exec 2>&1; exec ${line}`];
  if (readyAt === undefined) return (await lab.exec(host, "sh", words)).stdout;
  const name = `${host} ${line}`;
  lab.start(host, name, "sh", words);
  await eventually(
    () => `${line} to print ${readyAt}: ${lab.log(name)}`,
    () => Promise.resolve(lab.log(name).includes(readyAt)),
  );
  return lab.log(name);
}

async function startCluster(host: string, shape: string): Promise<void> {
  await type(host, `lanekeeper cluster start --dc ${shape}`, "Ctrl-C");
}

async function mergePools(host: string): Promise<void> {
  await startCluster(host, "dc1=0+3,dc2=0+2 --product serf");
  await type(host, "lanekeeper cluster join dc1-client-1 dc2-client-1");
}

async function blockUdpOfMember(host: string): Promise<void> {
  await type(host, "lanekeeper cluster fault blockUdp dc1-client-1");
}

function copy(fixture: string, name: string): (host: string) => void {
  return (host) => cpSync(`test/fixtures/${fixture}`, path.join(lab.folder, host, name), { recursive: true });
}

/** Answers every push/pull as a real Loki did, whose pool had merged with that of a Tempo. */
async function answerAsCapturedLoki(host: string): Promise<void> {
  const hex = readFileSync("test/fixtures/rings/mixed-loki-0.hex", "utf8").replace(/\s/g, "");
  const server = `require("net").createServer((socket) => socket.on("error", () => {}).end("${hex}", "hex"))
    .listen(7946, "127.66.1.1", () => console.log("ready"))`;
  await type(host, `"${process.execPath}" ${lab.write(host, "loki.cjs", server)}`, "ready");
}

/** A cluster in which a pod of staging has been given the address of a member of production's Loki. */
function standInForKubectl(host: string): void {
  const members = ["loki-0 10.1.0.10", "loki-1 10.1.0.11", "loki-2 10.1.0.12"];
  const prod = [pod("loki", "prod/loki-0", "10.1.0.10"), pod("loki", "prod/loki-1", "10.1.0.11")];
  const answers = {
    "*/prod/pods\\?*": podList(prod),
    "*/v1/pods\\?*": podList([...prod, pod("loki", "staging/loki-5", "10.1.0.12")]),
    "*/endpointslices*": podList([]),
    "*/memberlist*": memberlistPage(members),
    "*/proxy/ring*": ringPage(members.slice(0, 2)),
  };
  const cases = Object.entries(answers).map(
    ([request, text], index) => `${request}) cat ${lab.write(host, `answer-${index}`, text)};;`,
  );
  const otherwise = `*) echo "Error from server (NotFound): the server could not find the requested resource" >&2; exit 1;;`;
  lab.write("bin", "kubectl", ["#!/bin/sh", 'case "$*" in', ...cases, otherwise, "esac"].join("\n"));
}
