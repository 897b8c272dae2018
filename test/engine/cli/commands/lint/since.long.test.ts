import { spawnSync } from "node:child_process";
import { chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { commit, COPIED, git, STAGING, TERRAFORM } from "../../../../support/lint/repository.ts";
import { itOnUnix } from "../../../../support/system.ts";

const CLI = path.resolve("dist/lanekeeper.cjs");
const RULE = "value-copied-from-other-environment";
/** The join is computed, which would fail every run. */
const ACCEPTED = { "lanekeeper.yaml": "rules:\n  join-not-checked: off\n" };
let top: string;
let folder: string;

beforeEach(() => {
  top = mkdtempSync(path.join(tmpdir(), "lanekeeper-since-"));
  commit((folder = path.join(top, "origin")), { ...TERRAFORM, ...ACCEPTED });
  writeFileSync(path.join(folder, STAGING), COPIED);
});
afterEach(() => rmSync(top, { recursive: true }));

function lint(cwd: string, ...args: string[]) {
  return spawnSync(process.execPath, [CLI, "lint", ...args], { cwd, encoding: "utf8" });
}

/** Runs the Action's last step, which gets its inputs as variables. */
function action(cwd: string, inputs: Readonly<Record<string, string>>) {
  const { runs } = parse(readFileSync("action.yml", "utf8")) as { runs: { steps: { run: string }[] } };
  const env = { ...process.env, GITHUB_ACTION_PATH: process.cwd(), PLACES: ".", ...inputs };
  const step = ["-e", "-o", "pipefail", "-c", runs.steps.at(-1)?.run ?? ""];
  return spawnSync("bash", step, { cwd, env, encoding: "utf8" });
}

/** A program that leaves a mark when it runs. */
function trap(): { program: string; hasRun: () => boolean } {
  const [program, mark] = [path.join(top, "trap"), path.join(top, "mark")];
  writeFileSync(program, `#!/bin/sh\ntouch ${mark}\nexit 1\n`, { mode: 0o755 });
  return { program, hasRun: () => existsSync(mark) };
}

it("compares with HEAD, and --fix doesn't revert the edit", () => {
  expect(lint(folder, "--fix", "--format", "text")).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(RULE),
  });
  expect(readFileSync(path.join(folder, STAGING), "utf8")).toBe(COPIED);
});

it("compares with --since, and a shallow checkout says that it can't", () => {
  commit(folder, {});
  expect(lint(folder, "--since", "HEAD~1").stdout).toContain(RULE);
  git(top, "clone", "--depth=1", `file://${folder}`, "shallow");
  expect(lint(path.join(top, "shallow"), "--since", "HEAD~1")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("HEAD~1"),
  });
});

itOnUnix("the Action compares a pull request with the commit that it was merged into", () => {
  const base = git(folder, "rev-parse", "HEAD");
  commit(folder, {});
  const head = git(folder, "rev-parse", "HEAD");
  git(folder, "checkout", "-b", "moved", base);
  commit(folder, { "notes.txt": "Somebody else's work\n" });
  git(folder, "merge", "--no-edit", head);
  git(top, "clone", "--depth=2", `file://${folder}`, "checkout");

  const inputs = { SINCE: base, EVENT_BASE: base, EVENT_HEAD: head, FAIL_ON: "warning" };
  expect(action(path.join(top, "checkout"), inputs)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(RULE),
  });
});

itOnUnix("the Action fails on a join that it can't follow, until its baseline has it", () => {
  rmSync(path.join(folder, "lanekeeper.yaml"));
  commit(folder, {});
  expect(action(folder, { FAIL_ON: "error", BASELINE: "" })).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^::error .*title=Not checked/m),
  });

  lint(folder, "--write-baseline", "our baseline.json");
  expect(action(folder, { FAIL_ON: "error", BASELINE: "our baseline.json" }).status).toBe(0);
});

it("takes a name with a dash for no option", () => {
  expect(lint(folder, "--since=--output=made")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("weren't checked"),
  });
  expect(existsSync(path.join(folder, "made"))).toBe(false);
});

itOnUnix("runs no program that the repository configures", () => {
  const { program, hasRun } = trap();
  const keys =
    "core.fsmonitor core.pager pager.cat-file pager.ls-tree diff.external diff.a.textconv filter.a.clean filter.a.smudge filter.a.process";
  for (const key of keys.split(" ")) git(folder, "config", key, program);
  writeFileSync(path.join(folder, ".gitattributes"), "* diff=a filter=a\n");
  mkdirSync(path.join(folder, ".git/hooks"), { recursive: true });
  for (const hook of ["post-index-change", "reference-transaction"])
    writeFileSync(path.join(folder, ".git/hooks", hook), readFileSync(program), { mode: 0o755 });
  expect(lint(folder).stdout).toContain(RULE);
  expect(hasRun()).toBe(false);
  spawnSync("git", ["status"], { cwd: folder });
  expect(hasRun()).toBe(true);
});

itOnUnix("fetches nothing that a partial clone lacks", () => {
  const { program, hasRun } = trap();
  commit(folder, {});
  const partial = path.join(top, "partial");
  const id = git(folder, "rev-parse", `HEAD~1:${STAGING}`);
  git(top, "clone", folder, partial);
  rmSync(path.join(partial, ".git/objects", id.slice(0, 2), id.slice(2)));
  git(partial, "config", "remote.origin.promisor", "true");
  git(partial, "config", "remote.origin.uploadpack", program);
  expect(lint(partial, "--since", "HEAD~1")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("weren't checked"),
  });
  expect(hasRun()).toBe(false);
  spawnSync("git", ["cat-file", "-p", id], { cwd: partial, env: { ...process.env, GIT_NO_LAZY_FETCH: "0" } });
  expect(hasRun()).toBe(true);
});

it("says that edits to a computed join were searched only if Git has its file", () => {
  const places = (): unknown => JSON.parse(lint(folder, "--format=json").stdout);
  expect(places()).toMatchObject({ notChecked: [{ path: "mesh/consul.hcl.tftpl", isWatched: true }] });
  rmSync(path.join(folder, ".git"), { recursive: true });
  expect(places()).toMatchObject({ notChecked: [{ path: "mesh/consul.hcl.tftpl", isWatched: false }] });
});

it.runIf(process.getuid?.() === 0)("says why Git refuses the checkout of another user", () => {
  chownSync(folder, 12_345, 12_345);
  const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_NOSYSTEM: "1" };
  const { stdout } = spawnSync(process.execPath, [CLI, "lint", "--format=github"], {
    cwd: folder,
    env,
    encoding: "utf8",
  });
  expect(stdout).toContain(`safe.directory ${folder}`);
  expect(stdout).not.toContain("were searched");
});

it("blames only the changed line, and accepts both sides in a baseline", () => {
  const site = (name: string, seed: string): string => `datacenter = "${name}"\nretry_join = ["${seed}"]\n`;
  commit(folder, { "alpha.hcl": site("alpha", "10.7.1.9"), "omega.hcl": site("omega", "10.7.2.9") });
  writeFileSync(path.join(folder, "omega.hcl"), site("omega", "10.7.1.9"));
  expect(JSON.parse(lint(folder, "--format=json", "--show=warning").stdout)).toMatchObject({
    findings: [{ path: "omega.hcl", severity: "error", related: [{ path: "alpha.hcl", line: 2 }] }],
  });
  lint(folder, "--write-baseline=../known.json");
  commit(folder, {});
  expect(lint(folder).stdout).toContain("2 errors");
  expect(lint(folder, "--baseline=../known.json").status).toBe(0);
});
