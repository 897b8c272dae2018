import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LintService } from "../../../engine/workers/lintService.ts";
import type {
  FileFindings,
  FleetSummary,
  LintReply,
  LintStart,
} from "../../../engine/lint/editor/lintProtocol.ts";
import type { LivePool } from "../../../engine/lint/live/comparison.ts";
import { eventually } from "../../support/agents/agents.ts";
import { commit, COPIED, STAGING, TERRAFORM } from "../../support/lint/repository.ts";
import { itOnUnix } from "../../support/system.ts";
import { agentIn } from "../../../engine/diagnose/evidence/member.ts";

let folder: string;
let replies: LintReply[];
let service: LintService;

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-service-"));
  // The service of an earlier test may still answer.
  const own: LintReply[] = [];
  replies = own;
  service = new LintService((reply) => own.push(structuredClone(reply)));
  write(
    "dc1/a.hcl",
    'datacenter = "dc1"\nserver = true\nbind_addr = "10.1.0.1"\nretry_join = ["10.1.0.2"]\n',
  );
  write(
    "dc2/b.hcl",
    'datacenter = "dc2"\nserver = true\nbind_addr = "10.2.0.1"\nretry_join = ["10.1.0.1"]\n',
  );
  await start();
});

afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string | Buffer): void {
  mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
  writeFileSync(path.join(folder, name), text);
}

async function start(more: Partial<LintStart> = {}): Promise<void> {
  const before = rounds();
  const roots = [{ folder, prefix: "" }];
  await service.handle({
    kind: "start",
    start: { roots, configFile: "lanekeeper.yaml", baseline: "", files: [], isTrusted: true, ...more },
  });
  await nextRound(before);
}

async function nextRound(before = rounds()): Promise<void> {
  await eventually("a round of linting", () => Promise.resolve(rounds() > before), 10_000);
}

function rounds(): number {
  return replies.filter(({ kind }) => kind === "fleet").length;
}

/** What the editor has in the end: the last word on each file. */
function shown(): Map<string, FileFindings> {
  const files = new Map<string, FileFindings>();
  for (const reply of replies)
    if (reply.kind === "findings") for (const file of reply.files) files.set(file.path, file);
  return files;
}

function rulesOf(name: string): string[] {
  return (shown().get(name)?.findings ?? []).map(({ rule }) => rule);
}

it("knows the open folder by its name when a unit file refers to it", async () => {
  write("consul.hcl", 'datacenter = "dc3"\ndata_dir = "/d"\nretry_join = ["10.3.0.1"]\n');
  write(
    "consul.service",
    `[Service]\nExecStart=/usr/bin/consul agent -advertise=127.0.0.1 -config-dir=/etc/${path.basename(folder)}\n`,
  );
  await start();
  expect(rulesOf("consul.service")).toContain("gossip-advertise-unreachable");
});

it("compares an edit with HEAD only in a trusted workspace, and until it is committed", async () => {
  commit(folder, TERRAFORM);
  await service.handle({ kind: "text", path: STAGING, text: COPIED, version: 2 });
  await start({ isTrusted: false });
  expect(rulesOf(STAGING)).toEqual([]);
  await start();
  expect(rulesOf(STAGING)).toEqual(["value-copied-from-other-environment"]);
  commit(folder, { [STAGING]: COPIED });
  await eventually("the warning's end", () => Promise.resolve(rulesOf(STAGING).length === 0), 20_000);
});

it("marks an edit once, on its own line, and offers the committed value there", async () => {
  const site = (name: string, seed: string): string => `datacenter = "${name}"\nretry_join = ["${seed}"]\n`;
  commit(folder, { "alpha.hcl": site("alpha", "10.7.1.9"), "omega.hcl": site("omega", "10.7.2.9") });
  write("omega.hcl", site("omega", "10.7.1.9"));
  await start();
  expect(["alpha.hcl", "omega.hcl"].map(rulesOf)).toEqual([[], ["lan-join-shared-seed"]]);
  const fixes = await service.fixes("omega.hcl", shown().get("omega.hcl")?.findings);
  expect(fixes?.[0]?.fix.edits).toMatchObject([{ line: 2, text: "10.7.2.9" }]);
});

it("reads the workspace and places each finding on its value", () => {
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
  const finding = shown()
    .get("dc2/b.hcl")
    ?.findings.find(({ rule }) => rule === "lan-join-other-datacenter");
  expect(finding).toMatchObject({ line: 4, column: 16, endLine: 4, endColumn: 24 });
  expect(finding?.related[0]).toMatchObject({ path: "dc1/a.hcl", line: 1 });
});

it("program code with a join list and scripts without an ending count, as on the command line", async () => {
  const fleet = (): FleetSummary | undefined =>
    replies.flatMap((reply) => (reply.kind === "fleet" ? [reply.fleet] : [])).at(-1);
  const before = fleet()?.gapCount ?? 0;
  write("stack.py", 'config = {"retry_join": seeds}\n');
  write("dc2/user-data", "#!/bin/sh\nconsul agent -datacenter dc2 -retry-join 10.1.0.1\n");
  await start();
  expect(fleet()?.gapCount).toBe(before + 1);
  expect(rulesOf("dc2/user-data")).toContain("lan-join-other-datacenter");
  await service.handle({ kind: "text", path: "stack.py", text: "config = {}\n", version: 2 });
  await nextRound();
  expect(fleet()?.gapCount).toBe(before);
});

it("an edited document counts instead of its file, until it is closed", async () => {
  const text = 'datacenter = "dc2"\nserver = true\nbind_addr = "10.2.0.1"\nretry_join = ["10.2.0.2"]\n';
  void service.handle({ kind: "text", path: "dc2/b.hcl", text, version: 7 });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).not.toContain("lan-join-other-datacenter");
  void service.handle({ kind: "read", path: "dc2/b.hcl" });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
});

it("findings carry the version of the document that they are about", async () => {
  const text =
    'datacenter = "dc2"\nserver = true\nbind_addr = "10.2.0.1"\nretry_join = ["10.1.0.1"]\n# more\n';
  void service.handle({ kind: "text", path: "dc2/b.hcl", text, version: 8 });
  await nextRound();
  expect(shown().get("dc2/b.hcl")?.version).toBe(8);
});

it("a file that is gone takes its findings, and those about it, along", async () => {
  rmSync(path.join(folder, "dc1"), { recursive: true });
  void service.handle({ kind: "changed", path: "dc1" });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).not.toContain("lan-join-other-datacenter");
});

itOnUnix("follows a change through links, also by way of an ignored folder", async () => {
  write("lanekeeper.yaml", "ignore: [vendor/]\n");
  write("shared.orig", 'retry_join = ["10.3.0.2"]\n');
  mkdirSync(path.join(folder, "vendor"));
  symlinkSync("../shared.orig", path.join(folder, "vendor/c.hcl"));
  symlinkSync("vendor/c.hcl", path.join(folder, "c.hcl"));
  await start();
  write("shared.orig", 'retry_join = ["10.3.0.2:8302"]\n');
  await service.handle({ kind: "changed", path: "shared.orig" });
  await nextRound();
  expect(rulesOf("c.hcl")).toEqual(["lan-join-wan-port"]);
});

it("takes the lanekeeper.yaml of a folder above, as the command does", async () => {
  write("lanekeeper.yaml", "overrides: [{ files: [dc2/b.hcl], rules: { lan-join-wan-port: off } }]\n");
  for (const name of ["b", "c"]) write(`dc2/${name}.hcl`, 'retry_join = ["10.2.0.2:8302"]\n');
  const roots = [{ folder: path.join(folder, "dc2"), prefix: "" }];
  await start({ roots });
  expect(["b.hcl", "c.hcl"].map(rulesOf)).toEqual([[], ["lan-join-wan-port"]]);
});

it("doesn't offer a committed value that would be an error", async () => {
  const site = (name: string, seed: string): string => `datacenter = "${name}"\nretry_join = ["${seed}"]\n`;
  commit(folder, { "alpha.hcl": site("alpha", "10.7.1.9"), "omega.hcl": site("omega", "10.7.2.9:8302") });
  write("omega.hcl", site("omega", "10.7.1.9"));
  await start();
  expect(rulesOf("omega.hcl")).toEqual(["lan-join-shared-seed"]);
  const fixes = await service.fixes("omega.hcl", shown().get("omega.hcl")?.findings);
  expect(fixes?.map(({ fix }) => fix.title)).not.toContain("Restore the committed value");
});

it("unsaved edits count although their file changes on disk", async () => {
  await service.handle({ kind: "text", path: "dc2/b.hcl", text: 'datacenter = "dc2"\n', version: 2 });
  await service.handle({ kind: "changed", path: "dc2" });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).toEqual([]);
});

it("follows the folders of a workspace that isn't on disk", async () => {
  const roots = [{ folder: undefined, prefix: "" }];
  await start({ roots });
  const send = async (changed: string, texts: Record<string, string>): Promise<void> => {
    await service.handle({ kind: "files", path: changed, texts: new Map(Object.entries(texts)) });
    await nextRound();
  };
  const text = 'retry_join = ["10.1.0.2:8302"]\n';
  await send("", { "old/a.hcl": text, "older/a.hcl": text });
  await send("old", {});
  expect(["old/a.hcl", "older/a.hcl"].map(rulesOf)).toEqual([[], ["lan-join-wan-port"]]);
  await send("lanekeeper.yaml", { "lanekeeper.yaml": "ignore: [older/]\n" });
  expect(rulesOf("older/a.hcl")).toEqual([]);
});

it("keeps the folders of one workspace apart", async () => {
  const roots = ["dc1", "dc2"].map((name) => ({ folder: path.join(folder, name), prefix: `${name}/` }));
  await start({ roots, configFile: "dc1/lanekeeper.yaml" });
  write("dc1/more/c.hcl", 'retry_join = ["10.1.0.2:8302"]\n');
  await service.handle({ kind: "changed", path: "dc1" });
  await eventually("the new finding", () => Promise.resolve(rulesOf("dc1/more/c.hcl").length > 0), 10_000);
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
});

it("lanekeeper.yaml has the last word, also while it is edited", async () => {
  const rules = "rules:\n  lan-join-other-datacenter: off\n";
  void service.handle({ kind: "text", path: "lanekeeper.yaml", text: rules, version: 1 });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).not.toContain("lan-join-other-datacenter");
  void service.handle({ kind: "text", path: "lanekeeper.yaml", text: "rule: x\n", version: 2 });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
  expect(rulesOf("lanekeeper.yaml")).toEqual(["syntax"]);
});

it("names the config that counts, so that no new file hides it", async () => {
  expect(await service.configFor("dc2/b.hcl")).toEqual({ path: "lanekeeper.yaml", glob: "dc2/b.hcl" });

  mkdirSync(path.join(folder, ".git"));
  write("lanekeeper.yml", "extends: strict\n");
  await start({ roots: [{ folder: path.join(folder, "dc2"), prefix: "" }] });
  expect(await service.configFor("b.hcl")).toEqual({ path: "../lanekeeper.yml", glob: "dc2/b.hcl" });
});

it("a baseline hides what it knows, and nothing else", async () => {
  write("known.json", (await service.baselineText()) ?? "");
  await start({ baseline: "known.json" });
  expect(
    [...shown().values()].flatMap(({ findings }) => findings.filter(({ severity }) => severity === "error")),
  ).toEqual([]);
  write("dc2/c.hcl", 'datacenter = "dc2"\nbind_addr = "10.2.0.9"\nretry_join = ["10.2.0.7:8302"]\n');
  void service.handle({ kind: "read", path: "dc2/c.hcl" });
  await nextRound();
  expect(rulesOf("dc2/c.hcl")).toContain("lan-join-wan-port");
});

it("reads a baseline that PowerShell has saved", async () => {
  write("known.json", Buffer.from(`\ufeff${await service.baselineText()}`, "utf16le"));
  expect(rulesOf("dc2/b.hcl")).not.toEqual([]);
  await start({ baseline: "known.json" });
  expect(rulesOf("dc2/b.hcl")).toEqual([]);
});

it("a finding about a live pool can be silenced by a comment, lanekeeper.yaml and the baseline", async () => {
  const rule = "differs-from-live-pool";
  const seed = {
    name: "t1",
    ip: "10.1.0.2",
    port: 8301,
    state: "alive",
    agent: agentIn("consul", "dc2"),
    known: "tags",
    lastSeenMs: 0,
  } as const;
  const pool: LivePool = {
    id: "1",
    name: "dc2 LAN",
    plane: "lan",
    atMs: 0,
    isWhole: true,
    askedOf: ["10.2.0.1:8301"],
    keyFingerprints: [],
    members: [seed],
  };
  await service.handle({ kind: "live", pools: [pool] });
  await nextRound();
  expect(rulesOf("dc1/a.hcl")).toContain(rule);
  const text = readFileSync(path.join(folder, "dc1/a.hcl"), "utf8");
  const excused = text.replace("retry_join", `# lanekeeper-disable-next-line ${rule}\nretry_join`);
  void service.handle({ kind: "text", path: "dc1/a.hcl", text: excused, version: 1 });
  await nextRound();
  expect(rulesOf("dc1/a.hcl")).toEqual([]);
  await service.handle({ kind: "live", pools: [] });
  await nextRound();
  expect(rulesOf("dc1/a.hcl")).toEqual([]);

  void service.handle({ kind: "read", path: "dc1/a.hcl" });
  void service.handle({ kind: "live", pools: [pool] });
  void service.handle({ kind: "text", path: "lanekeeper.yaml", text: `rules: { ${rule}: off }`, version: 1 });
  await nextRound();
  expect(rulesOf("dc1/a.hcl")).toEqual([]);
  void service.handle({ kind: "read", path: "lanekeeper.yaml" });
  await nextRound();
  const [finding] = shown().get("dc1/a.hcl")?.findings ?? [];
  expect(finding?.rule).toBe(rule);
  write("known.json", (await service.baselineText(finding)) ?? "");
  await start({ baseline: "known.json" });
  expect(rulesOf("dc1/a.hcl")).toEqual([]);
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
});

it("the choices of a finding are tried when they are asked for, and come with the places of their edits", async () => {
  write("dc2/c.hcl", 'datacenter = "dc2"\nbind_addr = "10.2.0.9"\nretry_join = ["10.2.0.7:8302"]\n');
  void service.handle({ kind: "read", path: "dc2/c.hcl" });
  await nextRound();
  const finding = shown()
    .get("dc2/c.hcl")
    ?.findings.find(({ rule }) => rule === "lan-join-wan-port");
  expect(finding).not.toHaveProperty("choices");
  const fixes = (await service.fixes("dc2/c.hcl", finding === undefined ? [] : [finding])) ?? [];
  expect(fixes.map(({ fix }) => fix.title)).toEqual([
    "It is an agent of this datacenter: use the LAN port 8301",
  ]);
  expect(fixes.flatMap(({ fix }) => fix.edits.map(({ path: file, line }) => [file, line - 1]))).toEqual([
    ["dc2/c.hcl", 2],
  ]);
});

it("answers what is known about a setting", async () => {
  expect(await service.hover("dc2/b.hcl", 0, 2)).toMatchObject({ title: "datacenter" });
});

it("says which config it could not read, also in a rehearsal", async () => {
  write("dc3/c.hcl", 'datacenter = "dc3"\0');
  await start();
  expect((await service.rehearse())?.markdown).toContain("dc3/c.hcl");
  const naming = replies.filter((reply) => JSON.stringify(reply).includes("dc3/c.hcl"));
  expect(naming.map(({ kind }) => kind)).toEqual(["trouble", "fleet"]);
});

it("checks files that are no longer ignored, and open ones with their unsaved text", async () => {
  write("lanekeeper.yaml", 'ignore: ["dc2/", "dc3/"]\n');
  write("dc3/c.hcl", 'datacenter = "dc3"\n');
  await start();
  expect(rulesOf("dc2/b.hcl")).toEqual([]);
  const text = 'datacenter = "dc3"\nretry_join = ["10.1.0.1"]\n';
  await service.handle({ kind: "text", path: "dc3/c.hcl", text, version: 2 });
  await service.handle({ kind: "text", path: "lanekeeper.yaml", text: "", version: 2 });
  await nextRound();
  expect(rulesOf("dc2/b.hcl")).toContain("lan-join-other-datacenter");
  expect(rulesOf("dc3/c.hcl")).toContain("lan-join-other-datacenter");
});
