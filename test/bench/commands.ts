/**
 * The commands that read a pool, as whole processes, with 10 and with 10,000 members. With BENCH_BEFORE, each takes turns
 * with that build, unless it is new.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";
import { median } from "./statistics.ts";

const RUNS = 7;
const earlier = process.env["BENCH_BEFORE"];
const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));

const COMMANDS = [
  "check-pool URL",
  "observe URL --once",
  "observe GOSSIP --once",
  "force-leave --from URL --failed",
  "firewall --from URL --allow",
];
const NEW_COMMANDS = ["connect prod URL --yes", "observe prod --once"];

for (const [at, members] of [10, 10_000].entries()) {
  const { cluster, network } = await serveCluster(at + 1, members);
  Object.assign(cluster.agents.at(-1) ?? {}, { status: "failed" });
  const folder = mkdtempSync(path.join(home, "user-"));
  const env = { XDG_STATE_HOME: folder, XDG_CONFIG_HOME: folder, LANEKEEPER_NO_LOCAL_AGENT: "1" };
  writeFileSync(path.join(folder, "token"), cluster.token);

  for (const command of [...COMMANDS, ...NEW_COMMANDS]) {
    const line = command
      .replace("URL", `http://${network}.0.1:8500 --token-file ${folder}/token`)
      .replace("GOSSIP", `${network}.0.1:8301`);
    const dists = earlier !== undefined && COMMANDS.includes(command) ? ["dist", earlier] : ["dist"];
    const [now = NaN, before] = await inTurns(dists, line.split(" "), env);
    report({
      what: `\`${command}\`, ${members.toLocaleString("en")} members`,
      measured: `${now.toFixed(0)} ms`,
      beside:
        before === undefined
          ? ""
          : `${(now / before).toFixed(2)} × the release before, ${before.toFixed(0)} ms`,
    });
  }
}
rmSync(home, { recursive: true });
process.exit();

/** The median ms of each build. */
async function inTurns(dists: readonly string[], words: string[], env: NodeJS.ProcessEnv): Promise<number[]> {
  const builds = dists.map((dist) => ({ dist, times: [] as number[] }));
  for (let run = 0; run < RUNS; run += 1)
    for (const { dist, times } of run % 2 === 0 ? builds : builds.toReversed())
      times.push(await timeOf([`${dist}/lanekeeper.cjs`, ...words], env));
  return builds.map(({ times }) => median(times));
}

/** A failed client may give another exit code than 0, but a command that prints nothing has refused. */
function timeOf(words: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const startMs = performance.now();
  return new Promise((resolve, reject) => {
    execFile(process.execPath, words, { env, maxBuffer: Infinity }, (_, stdout, stderr) =>
      stdout === ""
        ? reject(new Error(`${words.join(" ")}: ${stderr}`))
        : resolve(performance.now() - startMs),
    );
  });
}
