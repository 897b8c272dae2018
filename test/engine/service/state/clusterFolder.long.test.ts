/** A watcher is killed around the moment at which it first writes its files. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { FolderStore } from "../../../../engine/io/files/stateFolder.ts";
import { killed, printed, User } from "../../../promises/user.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";
import { isFullRun } from "../../../support/fullRun.ts";

const KILLS = isFullRun ? 100 : 4;

it.for(["with room", "full"])("its folder opens after each kill, on a disk %s", async (disk, { skip }) => {
  const user = new User();
  onTestFinished(() => user.leave());
  const state = `${user.folder}/state`;
  mkdirSync(state);
  if (disk === "full") {
    skip(spawnSync("mount", ["-t", "tmpfs", "-o", "size=256k", "tmpfs", state]).status !== 0, "needs root");
    onTestFinished(() => void spawnSync("umount", ["--lazy", state]));
  }

  const fra = new StandInCluster("fra", `${LOOPBACK}.1`);
  const variables = { CONSUL_HTTP_ADDR: await fra.serve("fra-1"), CONSUL_HTTP_TOKEN: fra.token };
  const watch = () => user.start("exec lanekeeper observe --state-dir state", variables);

  const first = watch();
  const files = (): string[] => readdirSync(state, { recursive: true, encoding: "utf8" });
  await expect
    .poll(() => files().map((file) => path.basename(file)), { timeout: 60_000 })
    .toContain("stories.json");
  await killed(first);

  const random = new SeededRandom(1);
  for (let round = 0; round < KILLS; round += 1) {
    // A new server changes what is remembered. Every other time, a few blocks are free.
    fra.agents.push({
      name: `fra-${round + 4}`,
      ip: `${LOOPBACK}.2.${round + 1}`,
      datacenter: "fra",
      status: "left",
      raft: "nonvoter",
    });
    if (disk === "full") fill(`${state}/filler`, round % 2 === 0 ? 0 : 4_096 * random.below(3));

    const watcher = watch();
    await printed(watcher, /fra-3/);
    await sleep(950 + random.below(100));
    await killed(watcher);

    const warnings: string[] = [];
    const folder = `${state}/${files().find((name) => /^clusters\/[^/]+$/.test(name))}`;
    const store = new FolderStore<Record<string, unknown>>(folder, {
      mayWrite: () => false,
      warn: (text) => warnings.push(text),
    });
    const unread = ["index", "stories", "pools"].filter((part) => store.read(part) === undefined);
    expect({ unread, warnings }, `kill ${round}`).toEqual({ unread: [], warnings: [] });
  }
});

function fill(file: string, freeBytes: number): void {
  rmSync(file, { force: true });
  const { bavail, bsize } = statfsSync(path.dirname(file));
  writeFileSync(file, Buffer.alloc(Math.max(0, bavail * bsize - freeBytes), 1));
}
