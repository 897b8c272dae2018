/** After any change on disk, the editor shows what `lanekeeper lint` prints. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text as readAll } from "node:stream/consumers";
import { afterEach, beforeEach, expect } from "vitest";
import { SeededRandom } from "../../../engine/base/random.ts";
import { runLint } from "../../../engine/cli/commands/lint/lint.ts";
import type { FileFindings } from "../../../engine/lint/editor/lintProtocol.ts";
import type { LintFinding } from "../../../engine/lint/finding.ts";
import { LintService } from "../../../engine/workers/lintService.ts";
import { changedPath } from "../../../extension/linting/fileNames.ts";
import { commit, COPIED, git, STAGING, TERRAFORM } from "../../support/lint/repository.ts";
import { seedsOf } from "../../support/longRun.ts";
import { itOnUnix } from "../../support/system.ts";

const STEPS = 30;
const FOLDERS = ["fra", "ams", "consul.d", "prod", "v1.2", "old (copy)", "vendor", "node_modules"];
const FILES = ["consul.hcl", "server.hcl", "consul.hcl.bak"];

let top: string;
let root: string;

beforeEach(() => {
  top = fs.mkdtempSync(path.join(tmpdir(), "lanekeeper-operations-"));
  root = path.join(top, "workspace");
});
afterEach(() => fs.rmSync(top, { recursive: true }));

/** Each entry of the workspace with its content. Links aren't followed. */
function snapshot(below = ""): Map<string, string> {
  const entries = fs.readdirSync(path.join(root, below), { withFileTypes: true });
  return new Map(
    entries.flatMap((entry): [string, string][] => {
      const name = path.posix.join(below, entry.name);
      const file = path.join(root, name);
      if (name === ".git") return [[".git/HEAD", git(root, "rev-parse", "HEAD")]];
      if (entry.isSymbolicLink()) return [[name, `link ${fs.readlinkSync(file)}`]];
      return entry.isDirectory()
        ? [[name, "folder"], ...snapshot(name)]
        : [[name, fs.readFileSync(file, "utf8")]];
    }),
  );
}

/** As VS Code reports them: one event for a folder, and none for what is in it. */
function eventsBetween(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): string[] {
  const names = [...new Set([...before.keys(), ...after.keys()])];
  const changed = names.filter((name) => before.get(name) !== after.get(name));
  return changed.filter((name) => !changed.some((other) => name.startsWith(`${other}/`)));
}

function operationsOf(random: SeededRandom): Record<string, () => void> {
  let commits = 0;
  const pick = (items: readonly string[]): string => items[random.below(items.length)] ?? "";
  const existing = (isWanted: (content: string) => boolean): string[] =>
    [...snapshot()].flatMap(([name, content]) => (name !== ".git/HEAD" && isWanted(content) ? name : []));
  const anyFolder = (): string => path.join(root, pick(["", ...existing((content) => content === "folder")]));
  const anything = (): string => path.join(root, pick(existing(() => true)) || "nothing");

  const writeConfig = (folder: string): void => {
    const text = [
      `datacenter = "${pick(["fra", "ams"])}"`,
      `bind_addr = "10.1.0.${1 + random.below(4)}"`,
      `retry_join = ["10.1.0.${1 + random.below(4)}${pick(["", ":8302"])}"]`,
      pick(['data_dir = "/d"', 'log_levl = "info"', "\0"]),
    ];
    fs.mkdirSync(folder, { recursive: true });
    replace(path.join(folder, pick(FILES)), (file) => fs.writeFileSync(file, text.join("\n")));
  };
  const replace = (place: string, make: (place: string) => void): void => {
    fs.rmSync(place, { recursive: true, force: true });
    make(place);
  };
  /** Gives something another place, as a file or as a folder. */
  const relocate = (how: (from: string, to: string) => void): void => {
    const from = anything();
    const to = path.join(anyFolder(), pick(/\.hcl/.test(path.basename(from)) ? FILES : FOLDERS));
    const isNested = `${to}/`.startsWith(`${from}/`) || from.startsWith(`${to}/`);
    if (fs.existsSync(from) && !isNested) replace(to, () => how(from, to));
  };

  return {
    write: () => writeConfig(anyFolder()),
    moveIn: () =>
      replace(path.join(anyFolder(), pick(FOLDERS)), (folder) => {
        writeConfig(folder);
        writeConfig(path.join(folder, pick(FOLDERS)));
      }),
    move: () => relocate(fs.renameSync),
    link: () => relocate((from, to) => fs.symlinkSync(path.relative(path.dirname(to), from), to)),
    remove: () => fs.rmSync(anything(), { recursive: true, force: true }),
    configure: () =>
      fs.writeFileSync(
        path.join(root, pick(["lanekeeper.yaml", "lanekeeper.yml"])),
        pick(["ignore: [vendor/, fra/]", "rules: { lan-join-wan-port: off }", ""]),
      ),
    copyValue: () => {
      if (fs.existsSync(path.join(root, STAGING))) fs.writeFileSync(path.join(root, STAGING), COPIED);
    },
    commit: () => {
      git(root, "add", "--all");
      git(root, "commit", "--allow-empty", "-m", `Step ${commits}`);
      git(root, "branch", `step-${commits}`);
      commits += 1;
    },
    checkout: () =>
      void git(
        root,
        "checkout",
        "--force",
        pick(Array.from({ length: commits }, (_, step) => `step-${step}`)),
      ),
  };
}

function lineOf({ path: name, line, column, severity, rule, message }: LintFinding): string {
  return `${name}:${line}:${column} ${severity} ${rule} ${message}`;
}

async function printedByLint(): Promise<{ findings: LintFinding[]; unreadable: string[] }> {
  const streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
  const options = { format: "json", failOn: "error", show: "hint", fix: false, resolve: false } as const;
  await runLint({ places: [root], ...options }, streams);
  const { findings } = JSON.parse(await readAll(streams.stdout.end())) as { findings: LintFinding[] };
  const unreadable = (await readAll(streams.stderr.end())).match(/(?<=^cannot read ).*?(?=: )/gm) ?? [];
  return { findings, unreadable: [...unreadable].sort() };
}

itOnUnix.each(seedsOf(3))("random file operations, seed %i", async (seed) => {
  const random = new SeededRandom(seed);
  const byName = operationsOf(random);
  // Changes of folders are drawn twice as often.
  const operations = [...Object.keys(byName), "moveIn", "move"];
  const wrongJoins = ["ams", "prod", "consul.d", "prod/v1.2", "old (copy)"].map(
    (folder, index) =>
      [`${folder}/consul.hcl`, `datacenter = "dc${index}"\nretry_join = ["10.1.0.${index}:8302"]\n`] as const,
  );
  commit(root, { ...TERRAFORM, ...Object.fromEntries(wrongJoins) });
  byName["moveIn"]?.();
  byName["commit"]?.();

  const files = new Map<string, FileFindings["findings"]>();
  let unreadable: string[] = [];
  const service = new LintService((reply) => {
    if (reply.kind === "findings") for (const file of reply.files) files.set(file.path, file.findings);
    if (reply.kind !== "fleet") return;
    const unread = reply.fleet.uncheckedFiles.filter(({ reason }) => reason === "it can't be read");
    unreadable = [...new Set(unread.map((file) => file.path))].sort();
  });
  const roots = [{ folder: root, prefix: "" }];
  await service.handle({
    kind: "start",
    start: { roots, configFile: "lanekeeper.yaml", baseline: "", files: [], isTrusted: true },
  });

  const history: string[] = [];
  const seen = new Set<string>();
  for (let step = 0; step < STEPS; step += 1) {
    const before = snapshot();
    const name = operations[random.below(operations.length)] ?? "";
    byName[name]?.();
    const events = eventsBetween(before, snapshot());
    history.push(`${name}: ${events.join(", ")}`);
    for (const changed of events.flatMap((event) => changedPath(event) ?? []))
      await service.handle({ kind: "changed", path: changed });

    const printed = await printedByLint();
    const findings = printed.findings.map(lineOf).sort();
    // The command prints a repeated finding once, with its other places. The editor underlines each.
    const isRepeated = (finding: LintFinding): boolean =>
      !findings.includes(lineOf(finding)) &&
      printed.findings
        .flatMap(({ rule, related }) => (rule === finding.rule ? related : []))
        .some((place) => place.path === finding.path && place.line === finding.line);
    const shown = () => ({
      findings: [...files.values()]
        .flat()
        .filter((finding) => !isRepeated(finding))
        .map(lineOf)
        .sort(),
      unreadable,
    });

    const options = { message: history.join("\n"), interval: 10, timeout: 20_000 };
    await expect.poll(shown, options).toEqual({ ...printed, findings });
    seen.add(findings.join());
  }
  expect(seen.size).toBeGreaterThan(2);
});
