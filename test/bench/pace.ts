/** What the quick pace of a check costs, beside the steady one of 0.6.0, in simulated time: findings, and the spread of news. */
import type { Fault } from "../../engine/view/testCluster/testCluster.ts";
import { causes, Scene, targets } from "../engine/observe/check/scene.ts";
import { report } from "./rows.ts";

const RUNS = Number(process.argv[2] ?? 50);
const SEEDS = Array.from({ length: RUNS }, (_, run) => run + 1);
const PAUSES: Fault = { kind: "slow", targets, stoppedMs: 2_000, runningMs: 3_000 };
const LOSS: Fault = { kind: "loss", probability: 0.3, from: targets, to: ["all"], isOneWay: false };
const QUICK = { isQuick: true };

type Options = Parameters<Scene["check"]>[1];

for (const [what, fault, cause, sinceMs, options] of [
  ["has paused 2 s in 5 for 20 s", PAUSES, "slowMember", 20_000, QUICK],
  ["has done that for 5 minutes", PAUSES, "slowMember", 300_000, QUICK],
  [
    "has done that for 20 s, before a watcher",
    PAUSES,
    "slowMember",
    20_000,
    { ...QUICK, suspects: new Set(targets) },
  ],
  ["loses 30 % of its packets", LOSS, "packetLoss", 20_000, QUICK],
] as const) {
  // The checks begin at different moments of the member's cycle.
  const found = (pace: Options): string => {
    const checks = SEEDS.map((seed) =>
      new Scene(5, { seed }).after(fault, sinceMs + (5_000 * seed) / RUNS).check(undefined, pace),
    );
    const named = checks.filter((check) => causes(check).includes(`${cause} ${targets.join()}`));
    return `${checks.filter(({ verdict }) => verdict !== "healthy").length} noticed, ${named.length} named`;
  };
  report({
    what: `${RUNS} checks: one of 5 members ${what}`,
    measured: found(options),
    beside: `steady: ${found({})}`,
  });
}

/** The mean time until a member of the pool lists one that joins while the check runs, ms. */
function spreadMs(options: Options): string {
  const times = SEEDS.flatMap((seed) => {
    const scene = new Scene(16, { seed });
    const { cluster, runtime } = scene;
    const waiting = new Set(cluster.agents.map(({ name }) => name));
    const heardAfterMs: number[] = [];
    const look = (sinceMs: number): void => {
      const newcomer = cluster.agents.at(-1)?.name ?? "";
      for (const name of waiting)
        if (scene.nodeOf(name)?.node.members.find(newcomer) && waiting.delete(name))
          heardAfterMs.push(sinceMs);
      if (waiting.size > 0) runtime.after(10, () => look(sinceMs + 10));
    };

    runtime.runFor(10_000);
    runtime.after(350 + (900 * seed) / RUNS, () => {
      scene.addClient();
      look(0);
    });
    scene.check(undefined, options);
    runtime.runFor(60_000, () => waiting.size === 0);
    return heardAfterMs;
  });
  const late = times.filter((ms) => ms > 2_000);
  const mean =
    times.filter((ms) => ms <= 2_000).reduce((sum, ms) => sum + ms, 0) / (times.length - late.length);
  return `${mean.toFixed(0)} ms; ${late.length} of ${times.length} over 2 s`;
}

report({
  what: "until each of 16 members hears of a join during a check",
  measured: spreadMs(QUICK),
  beside: `steady: ${spreadMs({})}`,
});
