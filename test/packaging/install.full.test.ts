/** Every way to install the command: its tarball, and npm, npx, pre-commit or a GitHub Action with a git URL. Each then finds the accident. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as v from "valibot";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { online } from "../buildScripts/offline.mjs";
import { parse } from "yaml";
import { labObstacle } from "../netns/lab.ts";
import { terminalsObstacle } from "../netns/terminals.ts";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { packCli } from "../buildScripts/packCli.mjs";
import { expectReadmeToRun } from "./readme.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-install-"));
const repository = path.join(folder, "lanekeeper.git");
const fleet = path.join(folder, "fleet");
const url = `git+file://${repository}`;
const found = expect.stringContaining("lan-join-other-datacenter") as string;

interface Ended {
  readonly code: number | null;
  readonly out: string;
}

function run(line: string, cwd = fleet, variables: Readonly<Record<string, string>> = {}): Ended {
  const { status, stdout, stderr } = spawnSync("bash", ["-c", line], {
    cwd,
    encoding: "utf8",
    env: { ...process.env, ...variables },
  });
  return { code: status, out: stdout + stderr };
}

/** For a line that downloads packages. */
function runOnline(line: string, cwd = fleet, variables: Readonly<Record<string, string>> = {}): Ended {
  return run(`${online("bash").join(" ")} -c "$LINE"`, cwd, { ...variables, LINE: line });
}

/** The installed command lints, observes a test cluster that it started, and runs the README's commands. */
async function expectToWork(prefix: string): Promise<void> {
  const command = `${prefix}/bin/lanekeeper`;
  expect(run(`${command} lint .`)).toEqual({ code: 1, out: found });
  const words = `cluster start --name ${path.basename(folder)} --dc dc1=1+2 --range ${LOOPBACK}.0.0/16`;
  const cluster = spawn(command, words.split(" "), { cwd: fleet, stdio: "ignore" });
  try {
    await expect
      .poll(() => run(`${command} observe ${LOOPBACK}.1.1:8301 --once`), { timeout: 60_000, interval: 1_000 })
      .toEqual({ code: 0, out: expect.stringContaining("dc1-client-2") as string });
  } finally {
    cluster.kill();
    await once(cluster, "exit");
  }
  const obstacle = terminalsObstacle() ?? labObstacle(["consul"], []);
  if (!skip("netns", obstacle === undefined, obstacle ?? "")) await expectReadmeToRun(command);
}

beforeAll(() => {
  expect(run(`git clone --quiet --bare . ${repository}`, path.resolve())).toMatchObject({ code: 0 });
  cpSync("test/fixtures/stored/v1/lint", fleet, { recursive: true });
  expect(run("git init --quiet && git add .")).toMatchObject({ code: 0 });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it("the tarball is enough for npm install --global", async () => {
  const prefix = path.join(folder, "packed");
  expect(run(`npm install --global --prefix ${prefix} ${packCli(folder)}`)).toMatchObject({ code: 0 });
  await expectToWork(prefix);
});

describe.skipIf(!existsSync(".git"))("a git URL is enough for", () => {
  it("npm install --global, also over an older installation", async () => {
    const prefix = path.join(folder, "global");
    const install = `npm install --global --allow-git=root --prefix ${prefix} ${url}`;
    expect(runOnline(`${install} && ${install}`)).toMatchObject({ code: 0 });
    await expectToWork(prefix);
  }, 1_200_000);

  it("npx", () => {
    expect(runOnline(`npx --yes --allow-git=root ${url} lint .`)).toEqual({ code: 1, out: found });
  });

  it.skipIf(run("python3 -m venv --help", folder).code !== 0)("pre-commit", () => {
    const tools = path.join(folder, "tools");
    const installed = runOnline(`python3 -m venv ${tools} && ${tools}/bin/pip install --quiet pre-commit`);
    expect(installed).toMatchObject({ code: 0 });
    const commit = run("git rev-parse HEAD", repository).out.trim();
    const hook = { repo: repository, rev: commit, hooks: [{ id: "lanekeeper" }] };
    writeFileSync(path.join(fleet, ".pre-commit-config.yaml"), JSON.stringify({ repos: [hook] }));
    // pre-commit takes `nodejs` before `node`, and Debian's is too old.
    symlinkSync(process.execPath, `${tools}/bin/nodejs`);
    const home = {
      PRE_COMMIT_HOME: path.join(folder, "hooks"),
      PATH: `${tools}/bin:${process.env["PATH"] ?? ""}`,
    };
    expect(runOnline(`${tools}/bin/pre-commit run --all-files`, fleet, home)).toEqual({
      code: 1,
      out: found,
    });
  });

  it("a GitHub Action", () => {
    const action = path.join(folder, "action");
    expect(run(`git clone --quiet ${repository} ${action}`)).toMatchObject({ code: 0 });
    const { inputs, runs } = v.parse(Action, parse(readFileSync(path.join(action, "action.yml"), "utf8")));
    const given = (text: string): string =>
      text.replace(/\$\{\{ inputs\.([\w-]+) \}\}/g, (_whole, name: string) => inputs[name]?.default ?? "");
    const [setUp, ...scripts] = runs.steps;
    expect(setUp.with["node-version"]).toBe(26);
    const steps = scripts.map((step) => {
      const variables = Object.entries(step.env).map(([name, value]) => [name, given(value)] as const);
      const cwd = step["working-directory"] === undefined ? fleet : action;
      const env: Readonly<Record<string, string>> = Object.fromEntries(variables);
      return runOnline(step.run, cwd, { ...env, GITHUB_ACTION_PATH: action });
    });
    expect(steps).toMatchObject([{ code: 0 }, { code: 1, out: found }]);
  });
});

const Action = v.object({
  inputs: v.record(v.string(), v.object({ default: v.string() })),
  runs: v.object({
    steps: v.tupleWithRest(
      [v.object({ with: v.object({ "node-version": v.number() }) })],
      v.object({
        run: v.string(),
        "working-directory": v.optional(v.literal("${{ github.action_path }}")),
        env: v.optional(v.record(v.string(), v.string()), {}),
      }),
    ),
  }),
});
