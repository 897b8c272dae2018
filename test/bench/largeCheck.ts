/** `check-pool` of named clusters that are large or many, on stand-ins. With BENCH_BEFORE, that build checks them too. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { cpuOfChildrenS } from "./processCpu.ts";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";

const earlier = process.env["BENCH_BEFORE"];
const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
let served = 0;

for (const [words, clusters, members] of [
  ["c0", 1, 10_000],
  ["--all", 20, 500],
] as const) {
  const started: Awaited<ReturnType<typeof startCluster>>[] = [];
  for (let at = 0; at < clusters; at += 1) started.push(await startCluster(`c${at}`, members));
  const connects = started.map(({ connect }) => connect);

  const now = await timeCheck("dist", connects, words);
  const before = earlier === undefined ? undefined : await timeCheck(earlier, connects, words);
  report({
    what: `\`check-pool ${clusters === 1 ? "NAME" : words}\`, ${clusters} × ${members.toLocaleString("en")} members`,
    measured: `${now.wallS.toFixed(1)} s, ${now.cpuS.toFixed(1)} CPU s`,
    beside:
      before === undefined
        ? ""
        : `${(now.wallS / before.wallS).toFixed(2)} and ${(now.cpuS / before.cpuS).toFixed(2)} × the release before`,
  });
  // Each member takes a descriptor.
  for (const { stopPings } of started) stopPings();
}
rmSync(home, { recursive: true });
process.exit();

/** `connect` is the command that names it. */
async function startCluster(name: string, members: number) {
  served += 1;
  const { cluster, network, stopPings } = await serveCluster(served, members);
  const tokenFile = path.join(home, cluster.datacenter);
  writeFileSync(tokenFile, cluster.token);
  const connect = `connect ${name} http://${network}.0.1:8500 --token-file ${tokenFile} --cidr ${network}.0.0/16 --yes`;
  return { connect, stopPings };
}

/** Each build has a file of clusters that it has written itself. A check that isn't healthy throws. */
async function timeCheck(dist: string, connects: readonly string[], words: string) {
  const folder = mkdtempSync(path.join(home, "user-"));
  const env = { XDG_STATE_HOME: folder, XDG_CONFIG_HOME: folder, LANEKEEPER_NO_LOCAL_AGENT: "1" };
  const run = (line: string) =>
    promisify(execFile)(process.execPath, [`${dist}/lanekeeper.cjs`, ...line.split(" ")], { env });
  for (const line of connects) await run(line);

  const [startMs, startS] = [performance.now(), cpuOfChildrenS()];
  await run(`check-pool ${words}`);
  return { wallS: (performance.now() - startMs) / 1_000, cpuS: cpuOfChildrenS() - startS };
}
