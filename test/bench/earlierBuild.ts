/** With BENCH_BEFORE, the `dist` folder of an earlier build, a benchmark fails if this build takes longer than it may. */
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

/** `timeWith` runs the command of a `dist` folder, and returns its ms. The builds take turns in going first. */
export async function compareWithEarlierBuild(
  what: string,
  timeWith: (dist: string) => number | Promise<number>,
  ratioMax = 1.1,
  pairs = 41,
): Promise<void> {
  const earlier = process.env["BENCH_BEFORE"];
  if (earlier === undefined) return;

  const builds = ["dist", earlier].map((dist) => ({ dist, times: [] as number[] }));
  for (let pair = 0; pair < pairs; pair += 1)
    for (const build of pair % 2 === 0 ? builds : builds.toReversed())
      build.times.push(await timeWith(build.dist));

  const [now = NaN, before = NaN] = builds.map(({ times }) => median(times));
  report({
    what: `${what}, in turns with the release before`,
    measured: `${now.toFixed(0)} ms`,
    beside: `${(now / before).toFixed(2)} × its ${before.toFixed(0)} ms`,
  });
  if (now > ratioMax * before) process.exitCode = 1;
}
