/** One project for each kind of test. `test/run.mjs` runs them side by side, `npx vitest run` one after the other. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { goOffline } from "./test/buildScripts/offline.mjs";

// Other tools read this file too, and a debugger has to reach the tests.
if (/vitest(?:\.mjs)?$/.test(process.argv[1] ?? "") && !process.argv.includes("--inspect-brk")) goOffline();

const isFull = process.env["LK_FULL"] === "1";
const PACKAGE_TEST = "test/packaging/vsix.full.test.ts";

/** One short scene of each real thing, for `npm test`. In the full run, they stay in their own projects. */
const SMOKE = isFull
  ? []
  : ["test/interop/consul.test.ts", "test/netns/serfIptables.test.ts", "test/e2e/demo.test.ts"];

/** What a test file mentions if it needs more than this system has: all of 127.0.0.0/8, or a Unix shell. */
const MISSING: Partial<Record<NodeJS.Platform, RegExp>> = {
  darwin: /\/(?:loopback|standInPeers)\.ts"/,
  win32: /\/(?:support\/shell|user)\.ts"|"(?:sh|bash|mkfifo|npm)"/,
};

function filesThatMention(mention: RegExp | undefined): string[] {
  if (mention === undefined) return [];
  return readdirSync("test", { recursive: true, encoding: "utf8" })
    .map((name) => `test/${name.replaceAll(path.sep, "/")}`)
    .filter((name) => name.endsWith(".test.ts") && mention.test(readFileSync(name, "utf8")));
}

const NOT_UNIT = [
  "test/{netns,interop,e2e}/**",
  PACKAGE_TEST,
  ...filesThatMention(MISSING[process.platform]),
];

const LONG = "test/**/*.long.test.ts";
/** Files of which the unit project runs only a part. */
const SHORTENED = isFull ? [] : filesThatMention(/\/support\/longRun\.ts"/);

const EDITOR_SETUP = ["test/support/vscode/explainFailures.ts"];

const AGENTS_SETUP = ["test/support/agents/waitForRoom.ts"];

const projects = [
  { name: "unit", include: ["test/**/*.test.ts"], exclude: [...NOT_UNIT, LONG] },
  { name: "smoke", include: SMOKE, maxWorkers: 3, setupFiles: EDITOR_SETUP },
  {
    name: "long",
    include: [LONG, ...SHORTENED],
    exclude: NOT_UNIT,
    env: { LK_LONG: "1" },
    // Many of them wait for a command's timers.
    maxWorkers: 3,
  },
  // Real agents mostly wait for each other, so more files than cores can run at a time.
  {
    name: "netns",
    include: ["test/netns/**/*.test.ts"],
    exclude: SMOKE,
    maxWorkers: 6,
    setupFiles: AGENTS_SETUP,
  },
  {
    name: "interop",
    include: ["test/interop/**/*.test.ts"],
    exclude: SMOKE,
    maxWorkers: 6,
    setupFiles: AGENTS_SETUP,
  },
  {
    name: "e2e",
    include: ["test/e2e/**/*.test.ts"],
    exclude: SMOKE,
    maxWorkers: 3,
    setupFiles: EDITOR_SETUP,
  },
  // Comes last, because it rebuilds the `dist/` that the others run.
  { name: "package", include: [PACKAGE_TEST] },
];

/** It computes for longer than any other file of its project. Vitest would start it last, because it is short. */
const SLOWEST = "test/histories/histories.test.ts";

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (moduleId.endsWith(SLOWEST) ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: SlowestFirst },
    maxWorkers: 2,
    projects: projects.map(({ exclude = [], env = {}, setupFiles = [], ...project }, index) => ({
      test: {
        ...project,
        exclude: isFull ? exclude : [...exclude, "**/*.full.test.ts"],
        setupFiles: ["test/support/ownState.ts", ...setupFiles],
        env: {
          ...env,
          // No test asks the developer's own agents.
          ...Object.fromEntries(
            ["CONSUL_HTTP_ADDR", "NOMAD_ADDR", "SERF_RPC_ADDR"].map((name) => [name, ""]),
          ),
          LANEKEEPER_NO_LOCAL_AGENT: "1",
          // Reading these can take Node longer than a command takes. Only the full run downloads anything.
          ...(!isFull && { NODE_EXTRA_CA_CERTS: "" }),
        },
        sequence: { groupOrder: index + 1 },
        // Loading the engine again for each file would take longer than most files run.
        isolate: false,
        // In another folder than its default, every start after a change of the lock file would delete it under other runs.
        fsModuleCache: true,
        // Generous, because tests share the machine with agents and browsers.
        testTimeout: isFull ? 600_000 : 240_000,
        hookTimeout: 240_000,
      },
    })),
  },
});
