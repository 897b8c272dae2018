/** How long `observe` takes to name a sick member, by the size of the pool, in simulated time. */
import { runTrouble, timeLimitMs, type Trouble } from "../simulation/sickPool.ts";
import { report } from "./rows.ts";

const SIZES = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [6, 50, 500];
const TROUBLES: readonly Trouble[] = ["udpBlocked", "packetLoss", "slowMember"];

for (const size of SIZES) {
  const seconds = TROUBLES.map(
    (trouble) => runTrouble(trouble, size, 1, timeLimitMs(size)).foundAfterMs / 1_000,
  );
  report({
    what: `name blocked UDP, loss, and pauses among ${size} members`,
    measured: `${seconds.join(", ")} s`,
    beside: `one round of pings: ${size} s`,
  });
}
