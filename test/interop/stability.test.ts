/** A pool of real agents and members of ours stays stable although one member comes and goes. */
import { randomBytes } from "node:crypto";
import { afterAll, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { flap } from "./flapping.ts";
import { MergedPool } from "./memberPools.ts";
import { runAheadOfOtherWork } from "./watching.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
// Our 40 members share one thread. If a busy machine starves it for 7 s, a LAN pool rightly declares them failed. A WAN
// pool gives them 50 s, and a fifth of the probes to answer.
const pool = new MergedPool({
  program: "serf",
  net: `${LOOPBACK}.40`,
  key: randomBytes(32),
  compress: true,
  profile: "wan",
});
runAheadOfOtherWork();

afterAll(() => pool.stop());

it.skipIf(isSkipped)(
  "among 10 agents and 40 members of ours, only the one that flaps is declared failed",
  { timeout: 600_000 },
  async () => {
    expect(await flap(pool)).toEqual(["a10"]);
  },
);
