/** How long a watch of a federation takes to name a cut between two other datacenters, in simulated time. */
import { WatchedFederation } from "../simulation/watchedFederation.ts";
import { report } from "./rows.ts";

const RUNS = 10;

function secondsToName(seed: number, servers: number): number {
  const federation = new WatchedFederation(seed, servers);
  federation.cut("ams", "nyc");
  const at = federation.watch(60).findIndex((told) => told.includes("link ams,nyc"));
  return at < 0 ? Infinity : at + 1;
}

for (const servers of [1, 3]) {
  const seconds = Array.from({ length: RUNS }, (_, run) => secondsToName(run + 1, servers)).sort(
    (a, b) => a - b,
  );
  report({
    what: `name a cut link among three datacenters, ${3 * servers} servers`,
    measured: `median ${seconds[RUNS / 2]} s`,
    beside: `longest: ${seconds.at(-1)} s; the goal: 20 s`,
  });
}
