/** The test of `stability.test.ts` for ten minutes, with the timing of a LAN. */
import { afterAll, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { flap } from "./flapping.ts";
import { MergedPool } from "./memberPools.ts";
import { runAheadOfOtherWork } from "./watching.ts";

const program = findAgent("serf-0.10") === undefined ? "serf" : "serf-0.10";
const isSkipped = skip("interop", findAgent(program) !== undefined, "serf is not installed");
const pool = new MergedPool({ program, net: `${LOOPBACK}.41`, key: undefined, compress: true });
afterAll(() => pool.stop());

runAheadOfOtherWork();

it.skipIf(isSkipped)("a mixed pool of 50 stays stable for ten minutes", { timeout: 1_200_000 }, async () => {
  expect(await flap(pool, 600_000)).toEqual(["a10"]);
});
