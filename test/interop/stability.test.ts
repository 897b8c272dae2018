/** A pool of real agents and members of ours stays stable although one member comes and goes. */
import { randomBytes } from "node:crypto";
import { afterAll, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { flap } from "./flapping.ts";
import { MergedPool } from "./memberPools.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const pool = new MergedPool({ program: "serf", net: `${LOOPBACK}.40`, key: randomBytes(32), compress: true });
afterAll(() => pool.stop());

it.skipIf(isSkipped)(
  "among 10 agents and 40 members of ours, only the one that flaps is declared failed",
  { timeout: 300_000 },
  async () => {
    const { failed, notAlive, incomplete } = await flap(pool, 2);
    expect(failed.filter((name) => name !== "a10")).toEqual([]);
    expect({ notAlive, incomplete }).toEqual({ notAlive: 0, incomplete: 0 });
  },
);
