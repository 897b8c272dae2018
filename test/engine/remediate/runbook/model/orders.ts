/** No order of steps and faults that the runbook allows does harm. A failure prints its seed and the end of its journal. */
import { describe, expect, it } from "vitest";
import { Play } from "./play.ts";

/** Number of random orders for each kind. */
const ORDERS = process.env["LK_FULL"] === "1" ? 50_000 : 800;

/** Each kind has a test file of its own, so that they run in parallel. */
export function describeOrders(kind: "pools" | "raft", turns: number, mustDo: readonly string[]): void {
  describe(`a runbook of kind ${kind}`, () => {
    it(
      `loses no quorum, prunes nobody who lives, forces out no own member and lifts nothing early in ${ORDERS} random orders`,
      { timeout: 0 },
      () => {
        const done = new Set<string>();
        for (let seed = 1; seed <= ORDERS; seed += 1) {
          const outcome = new Play(seed, kind).run(turns);
          if (outcome.offence !== undefined) throw new Error(`seed ${seed}: ${outcome.offence}`);
          for (const each of outcome.done) done.add(each);
          if (outcome.isFinished) done.add("finished");
        }
        const wanted = [...mustDo, "restart", "rules lost", "stopped or started", "stuck"];
        expect(wanted.filter((each) => !done.has(each))).toEqual([]);
      },
    );
  });
}
